using System.Globalization;
using System.Text;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// A file of one offset a partition at the top of a log directory: version 0, number of lines, then "topic partition offset". The last
/// entry is a checksum. A torn or garbled file reads as null; what it held is then worked out from the logs.
/// </summary>
public static class OffsetCheckpoint
{
    public const string RecoveryPointFile = "recovery-point-offset-checkpoint";
    public const string LogStartFile = "log-start-offset-checkpoint";
    public const string HighWatermarkFile = "replication-offset-checkpoint";
    public const string CleanerFile = "cleaner-offset-checkpoint";
    public const string IncompleteFile = "incomplete-log-checkpoint";
    public const string AbsentFile = "absent-replica-checkpoint";

    private const string Version = "0";

    /// <summary>The offsets; empty when the file does not exist, null when it cannot be trusted.</summary>
    public static Dictionary<(string Topic, int Partition), long>? Read(IFileStore store, string fileName) => Read(store, fileName, out _);

    internal static Dictionary<(string Topic, int Partition), long>? Read(IFileStore store, string fileName, out Integrity integrity)
    {
        byte[]? content = store.ReadAll(Path.Combine(store.Root, fileName));
        integrity = Checksums.CheckLine(content);
        if (content is null) return [];
        return integrity == Integrity.Damaged ? null : Parse(content);
    }

    internal static byte[] ToBytes(
        IFileStore store, string fileName, IReadOnlyCollection<KeyValuePair<(string Topic, int Partition), long>> offsets) =>
        Format(offsets, leadingZeros: 0, ChecksumPrefix(store, fileName));

    /// <summary>Whether the checksum's entry lacks this directory's prefix: an earlier release wrote it, or the directory moved.</summary>
    internal static bool NeedsChecksumPrefix(IFileStore store, string fileName) =>
        Encoding.UTF8.GetString(store.ReadAll(Path.Combine(store.Root, fileName)) ?? []).Split(Checksums.LineName) is [var before, _]
        && !before.EndsWith(ChecksumPrefix(store, fileName), StringComparison.Ordinal);

    /// <summary>
    /// Writes the offsets over the file's bytes, which needs no free space. A power loss meanwhile may tear the file, so this is
    /// only for a full disk. False if the offsets need more bytes than the file has.
    /// </summary>
    internal static bool TryOverwrite(
        IFileStore store, string fileName, IReadOnlyCollection<KeyValuePair<(string Topic, int Partition), long>> offsets)
    {
        // The file keeps its length, so that one call changes it.
        string path = Path.Combine(store.Root, fileName);
        int spareBytes = (store.ReadAll(path)?.Length ?? 0) - Format(offsets, leadingZeros: 0).Length;
        if (spareBytes < 0) return false;
        store.WriteFrom(path, 0, Format(offsets, spareBytes));
        return true;
    }

    /// <summary>Makes the file one without a checksum, which needs no free space.</summary>
    internal static void RemoveChecksum(IFileStore store, string fileName)
    {
        string path = Path.Combine(store.Root, fileName);
        if (store.ReadAll(path) is not { } content || Parse(content) is not { } offsets) return;
        byte[] plain = Encoding.UTF8.GetBytes(Lines(offsets, offsets.Count, leadingZeros: 0));
        store.WriteFrom(path, 0, Encoding.UTF8.GetBytes(Lines(offsets, offsets.Count, Math.Max(0, content.Length - plain.Length))));
    }

    internal static Dictionary<(string Topic, int Partition), long>? Parse(byte[] content)
    {
        string[] lines = Encoding.UTF8.GetString(content).Split('\n');
        if (lines.Length < 2 || lines[0] != Version || !TryNumber(lines[1], out long count) || lines.Length < count + 2)
        {
            return null;
        }

        var offsets = new Dictionary<(string, int), long>((int)count);
        foreach (string line in lines.AsSpan(2, (int)count))
        {
            string[] fields = line.Split(' ');
            if (fields.Length != 3 || !TryNumber(fields[1], out long partition) || partition > int.MaxValue
                || !TryNumber(fields[2], out long offset))
            {
                return null;
            }

            if (!fields[0].EndsWith(Checksums.LineName, StringComparison.Ordinal)) offsets[(fields[0], (int)partition)] = offset;
        }

        return offsets;
    }

    // Apache Kafka merges the cleaner's checkpoints of all log directories, and its cleaner dies if two have an entry of the same name.
    private static string ChecksumPrefix(IFileStore store, string fileName) =>
        fileName == CleanerFile ? $"#{Crc32C.Compute(Encoding.UTF8.GetBytes(store.Root)):x8}" : "";

    private static byte[] Format(
        IReadOnlyCollection<KeyValuePair<(string Topic, int Partition), long>> offsets, int leadingZeros, string checksumPrefix = "") =>
        Checksums.WithLine(Lines(offsets, offsets.Count + 1, leadingZeros) + checksumPrefix);

    private static string Lines(IReadOnlyCollection<KeyValuePair<(string Topic, int Partition), long>> offsets, int count, int leadingZeros)
    {
        var text = new StringBuilder(16 + (offsets.Count * 32));
        text.Append(Version + "\n").Append('0', leadingZeros).Append(CultureInfo.InvariantCulture, $"{count}\n");
        foreach (((string topic, int partition), long offset) in offsets)
        {
            text.Append(CultureInfo.InvariantCulture, $"{topic} {partition} {offset}\n");
        }

        return text.ToString();
    }

    private static bool TryNumber(string text, out long number)
        => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
