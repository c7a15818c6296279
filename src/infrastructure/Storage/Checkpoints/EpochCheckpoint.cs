using System.Globalization;
using System.Text;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>leader-epoch-checkpoint of a partition: version 0, number of lines, then "epoch startOffset".</summary>
public static class EpochCheckpoint
{
    public const string FileName = "leader-epoch-checkpoint";

    private const string Version = "0";
    private const string ChecksumPrefix = FileName + ".";

    /// <summary>
    /// The name of an empty file that holds a CRC-32C of the checkpoint, in which Apache Kafka allows no further line. A name needs no
    /// flush of its own, and a start has it from the listing of the directory.
    /// </summary>
    internal static string ChecksumName(uint checksum) =>
        string.Create(CultureInfo.InvariantCulture, $"{ChecksumPrefix}{checksum:x8}{SegmentName.ChecksumSuffix}");

    internal static uint[] ChecksumsIn(string[] fileNames)
    {
        var checksums = new List<uint>();
        foreach (string name in fileNames.Where(static name => name.StartsWith(ChecksumPrefix, StringComparison.Ordinal)))
        {
            string digits = name[ChecksumPrefix.Length..].Split('.')[0];
            if (uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint checksum))
            {
                checksums.Add(checksum);
            }
        }

        return [.. checksums];
    }

    public static byte[] ToBytes(IReadOnlyList<EpochStart> epochs)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{Version}\n{epochs.Count}\n");
        foreach (EpochStart entry in epochs)
        {
            text.Append(CultureInfo.InvariantCulture, $"{entry.Epoch} {entry.StartOffset}\n");
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    public static List<EpochStart> Parse(byte[] content)
    {
        string[] lines = Encoding.UTF8.GetString(content).Split('\n');
        if (lines.Length < 2 || lines[0] != Version
            || !int.TryParse(lines[1], NumberStyles.None, CultureInfo.InvariantCulture, out int count) || lines.Length - 2 < count)
        {
            return [];
        }

        var epochs = new List<EpochStart>(count);
        foreach (string line in lines.AsSpan(2, count))
        {
            string[] fields = line.Split(' ');
            if (fields.Length != 2
                || !int.TryParse(fields[0], NumberStyles.None, CultureInfo.InvariantCulture, out int epoch)
                || !long.TryParse(fields[1], NumberStyles.None, CultureInfo.InvariantCulture, out long startOffset))
            {
                return [];
            }

            epochs.Add(new EpochStart(epoch, startOffset));
        }

        return epochs;
    }
}
