namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>How far a group is in one partition; the log is null when its leader did not tell.</summary>
internal sealed record GroupPosition(LedPartition Partition, long Committed, OffsetRange? Log)
{
    public long? Lag => Log is null ? null : Math.Max(0, Log.End - Committed);
}

/// <summary>A group as its coordinator lists it, with its offsets in the topics that the visitor may describe.</summary>
internal sealed record GroupFacts(string Name, string Type, string State, int Coordinator, IReadOnlyList<GroupPosition> Positions)
{
    public const string Share = "share";

    public long? Lag { get; } = Positions.Count == 0 ? null : Positions.Total(static one => one.Lag);

    // Clients may commit any number, and the sum of theirs need not fit a long.
    public double Committed => Positions.Sum(static one => (double)one.Committed);
}
