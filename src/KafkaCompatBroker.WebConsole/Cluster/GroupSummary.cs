using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>A group's committed offset in one partition; the log is null when the leader did not respond.</summary>
internal sealed record GroupPosition(LedPartition Partition, long Committed, OffsetRange? Log)
{
    public long? Lag => Log is null ? null : Math.Max(0, Log.End - Committed);
}

/// <summary>A group as its coordinator lists it, with its offsets in the topics that the user may describe.</summary>
internal sealed record GroupSummary(string Name, string Type, string State, int Coordinator, IReadOnlyList<GroupPosition> Positions)
{
    public const string Share = GroupDescription.Share;

    public long? Lag { get; } = Positions.Count == 0 ? null : Positions.Total(static position => position.Lag);

    // Clients may commit any number, and the sum of theirs need not fit a long.
    public double Committed => Positions.Sum(static position => (double)position.Committed);
}
