using System.Globalization;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>Why records are in a stray directory. The number is the digit with which the directory's id ends.</summary>
public enum StrayKind
{
    /// <summary>Nothing is known to replace the log, so it stays until a person decides.</summary>
    Unexplained = -1,

    /// <summary>What a truncation took after a crash. Probably no loss, so no alert.</summary>
    Precaution = 0,

    /// <summary>What a truncation took below the high watermark.</summary>
    Truncated = 1,

    /// <summary>A whole log whose topic this node has seen deleted, or whose partition has moved to other brokers.</summary>
    Obsolete = 2,
}

/// <summary>
/// A directory TOPIC-PARTITION.ID-stray. One that may expire has a version 7 UUID as its id, which holds the time, and ends with eight
/// times the digit of its kind. Every other id means that it stays, whether Apache Kafka, an earlier release or this one has made it.
/// </summary>
/// <param name="Path">The directory.</param>
/// <param name="Name">The partition. A topic name of more than 200 characters may lack its end.</param>
/// <param name="Kind">Why it was made.</param>
/// <param name="KeptMs">When it was made; 0 if it does not expire.</param>
public sealed record StrayLog(string Path, TopicPartition Name, StrayKind Kind, long KeptMs)
{
    private const int TimeDigits = 12;
    private const int KindDigits = 8;

    /// <summary>The ID in its name.</summary>
    public string Id => Path[(Path.LastIndexOf('.') + 1)..^SegmentName.StrayDirectorySuffix.Length];

    /// <summary>The size of its segments.</summary>
    public long Bytes { get; init; }

    /// <summary>When it is deleted at the latest; null if it stays until a person decides.</summary>
    public long? DeadlineMs { get; init; }

    /// <summary>Whether it has only the end of a log, which a truncation took.</summary>
    public bool IsTruncatedEnd => Kind is StrayKind.Precaution or StrayKind.Truncated;

    internal static string NewDirectoryName(TopicPartition name, StrayKind kind, long wallClockMs)
    {
        // Earlier releases delete every directory with a version 7 UUID after a day, so one that must stay gets a random id.
        Guid id = kind == StrayKind.Unexplained ? Guid.NewGuid() : Guid.Parse(
            Guid.CreateVersion7(DateTimeOffset.FromUnixTimeMilliseconds(wallClockMs)).ToString("N")[..^KindDigits] + DigitsOf(kind));
        return SegmentName.MarkedDirectory(name.Topic, name.Partition, id, SegmentName.StrayDirectorySuffix);
    }

    /// <summary>What the name of a directory says; null if it is not that of a stray log.</summary>
    internal static StrayLog? Parse(string path)
    {
        string name = System.IO.Path.GetFileName(path);
        int dot = name.LastIndexOf('.');
        if (dot < 0 || !name.EndsWith(SegmentName.StrayDirectorySuffix, StringComparison.Ordinal)
            || !SegmentName.TryParseDirectory(name[..dot], out string topic, out int partition))
        {
            return null;
        }

        string id = name[(dot + 1)..^SegmentName.StrayDirectorySuffix.Length];
        bool hasTime = Guid.TryParseExact(id, "N", out Guid unique) && unique.Version == 7;
        for (StrayKind kind = StrayKind.Precaution; hasTime && kind <= StrayKind.Obsolete; kind++)
        {
            if (!id.EndsWith(DigitsOf(kind), StringComparison.Ordinal)) continue;
            long keptMs = long.Parse(id.AsSpan(0, TimeDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
            return new(path, new(topic, partition), kind, keptMs);
        }

        return new(path, new(topic, partition), StrayKind.Unexplained, KeptMs: 0);
    }

    private static string DigitsOf(StrayKind kind) => new((char)('0' + (int)kind), KindDigits);
}
