using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Where a group stands in one partition. What is not known is null.</summary>
/// <param name="Committed">Null for an assigned partition without a commit.</param>
/// <param name="Next">The first record that is left to read.</param>
internal sealed record GroupPosition(LedPartition Partition, long? Committed, OffsetRange? Log, long? Next, long? Lag)
{
    /// <summary>As the metric kafka_consumer_lag_millis has it.</summary>
    public long? LagMs { get; init; }

    /// <summary>When the committed offset last changed.</summary>
    public long? MovedMs { get; init; }

    /// <summary>By offsets alone, where no broker of ours has looked into the log.</summary>
    public static GroupPosition Estimate(LedPartition partition, long? committed, OffsetRange? log) =>
        new(partition, committed, log, log?.Clamp(committed ?? 0), log?.End - log?.Clamp(committed ?? 0));
}

/// <summary>A group as its coordinator lists it, with its positions in the topics that the user may describe.</summary>
internal sealed record GroupSummary(string Name, string Type, string State, int Coordinator, IReadOnlyList<GroupPosition> Positions)
{
    public const string Share = GroupDescription.Share;

    public long? Lag { get; } = Positions.Count == 0 ? null : Positions.Total(static position => position.Lag);

    // Clients may commit any number, and the sum of theirs need not fit a long.
    public double Committed => Positions.Sum(static position => (double)(position.Committed ?? position.Next ?? 0));
}
