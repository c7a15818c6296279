using System.Globalization;
using System.Numerics;
using System.Text;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>What a checksum says of a file.</summary>
internal enum Integrity
{
    /// <summary>There is no checksum: Apache Kafka or an earlier release wrote the file.</summary>
    Unchecked,

    Intact,

    /// <summary>One bit was flipped, and has been flipped back in memory.</summary>
    Corrected,

    Damaged,
}

/// <summary>
/// CRC-32C of small files that cannot be derived from a log. It also tells which bit has flipped, if only one has. As the last line of a
/// file it is replaced together with the content, so neither a crash nor a program that rewrites the file leaves a stale one.
/// </summary>
internal static class Checksums
{
    /// <summary>
    /// The first word of that line. Apache Kafka takes the line for a comment in a properties file, and in an offset checkpoint for the
    /// entry of a topic that cannot exist.
    /// </summary>
    public const string LineName = "#crc32c";

    private const string LinePrefix = LineName + " 0 ";
    private const int LineBytes = 21;
    private const uint Polynomial = 0x82F63B78;

    /// <summary>The bytes of a text, followed by their checksum, which ends the last line.</summary>
    public static byte[] WithLine(string text)
    {
        byte[] content = Encoding.UTF8.GetBytes(text);
        return [.. content, .. LineOf(content)];
    }

    /// <summary>Checks a file against its last line, and corrects a flipped bit in place.</summary>
    public static Integrity CheckLine(Span<byte> file)
    {
        if (file.Length < LineBytes) return Integrity.Unchecked;

        Span<byte> content = file[..^LineBytes];
        Span<byte> line = file[^LineBytes..];
        byte[] expected = LineOf(content);
        int differentBits = 0;
        for (int at = 0; at < LineBytes; at++) differentBits += BitOperations.PopCount((uint)(line[at] ^ expected[at]));
        if (differentBits <= 1)
        {
            expected.CopyTo(line);
            return differentBits == 0 ? Integrity.Intact : Integrity.Corrected;
        }

        if (!line.StartsWith(expected.AsSpan(0, LinePrefix.Length))) return Integrity.Unchecked;
        return uint.TryParse(line[LinePrefix.Length..^1], NumberStyles.None, CultureInfo.InvariantCulture, out uint checksum)
            && TryCorrect(content, checksum) ? Integrity.Corrected : Integrity.Damaged;
    }

    /// <summary>Flips the one bit that keeps the content from having the checksum; false when there is no such bit.</summary>
    public static bool TryCorrect(Span<byte> content, uint checksum)
    {
        // A CRC is linear: a flipped bit changes it by a value that depends only on the bit's distance from the end.
        uint difference = Crc32C.Compute(content) ^ checksum;
        uint change = 1;
        for (long bit = (content.Length * 8L) - 1; bit >= 0; bit--)
        {
            change = (change >> 1) ^ ((change & 1) * Polynomial);
            if (change == difference)
            {
                content[(int)(bit / 8)] ^= (byte)(1 << (int)(bit % 8));
                return true;
            }
        }

        return false;
    }

    private static byte[] LineOf(ReadOnlySpan<byte> content) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{LinePrefix}{Crc32C.Compute(content):D10}\n"));
}
