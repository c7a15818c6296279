using System.Text;
using System.Text.Unicode;

namespace KafkaCompatBroker.Protocol.Types;

/// <summary>Decodes what people have written. A replacement character would silently change a password, a schema or a record.</summary>
public static class StrictText
{
    /// <summary>Decodes UTF-8, unless a byte-order mark names UTF-16.</summary>
    /// <exception cref="FormatException">The message has the number of the line, and none of its contents.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes is [0xFF, 0xFE, .. var littleEndian]) return Encoding.Unicode.GetString(littleEndian);
        if (bytes is [0xFE, 0xFF, .. var bigEndian]) return Encoding.BigEndianUnicode.GetString(bigEndian);
        if (bytes is [0xEF, 0xBB, 0xBF, .. var marked]) bytes = marked;
        if (Utf8.IsValid(bytes)) return Encoding.UTF8.GetString(bytes);
        Utf8.ToUtf16(bytes, new char[bytes.Length], out int valid, out _, replaceInvalidSequences: false);
        throw new FormatException($"line {bytes[..valid].Count((byte)'\n') + 1} is not UTF-8");
    }
}
