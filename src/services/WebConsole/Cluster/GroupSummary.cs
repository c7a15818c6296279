using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Where a group stands in one partition. What is not known is null.</summary>
/// <param name="Committed">Null for an assigned partition without a commit.</param>
/// <param name="Next">The first record that is left to read.</param>
/// <param name="Lag">What is left for certain.</param>
internal sealed record GroupPosition(LedPartition Partition, long? Committed, OffsetRange? Log, long? Next, long? Lag)
{
    // Consumers commit every five seconds by default.
    private const long StuckMs = 60_000;

    /// <summary>Without a commit, the records from before the assignment. Whether they are left depends on auto.offset.reset.</summary>
    public long OlderLag { get; init; }

    /// <summary>The aborted records before <see cref="Next"/>. Whether they are left depends on isolation.level.</summary>
    public int Aborted { get; init; }

    /// <summary>
    /// A share group that is behind has finished so many records above its start offset, but it is not known which. They are counted
    /// into <see cref="Committed"/>.
    /// </summary>
    public long Settled { get; init; }

    /// <summary>As the metric kafka_consumer_lag_millis has it.</summary>
    public long? LagMs { get; init; }

    /// <summary>Zero only if nothing can be left. An age of zero beside a lag comes from a timestamp in the future.</summary>
    public long? BehindMs => Lag > 0 ? (LagMs > 0 ? LagMs : null) : Lag + OlderLag + Aborted == 0 ? 0 : null;

    /// <summary>When the committed offset last changed.</summary>
    public long? MovedMs { get; init; }

    /// <summary>For a share group, whose moves no broker times: it has not advanced since then, and perhaps for longer.</summary>
    public long? StillSinceMs { get; init; }

    /// <summary>When the offset was last committed; -1 if that is not known.</summary>
    public long CommittedMs { get; init; } = -1;

    /// <summary>Whether a record has waited for a while, in which the offset has not moved.</summary>
    public bool StandsStill(long wallClockMs) =>
        Lag > 0 && LagMs > StuckMs && (Committed is null || wallClockMs - (MovedMs ?? StillSinceMs) > StuckMs);

    /// <summary>Sets <see cref="StillSinceMs"/> by comparing this position of a share group with that in the previous snapshot.</summary>
    public GroupPosition After(GroupPosition? earlier, long wallClockMs) => this with
    {
        // Not by Committed alone, which also grows with the records that arrive while a snapshot is taken.
        StillSinceMs = Lag >= earlier?.Lag && Committed - Settled == earlier.Committed - earlier.Settled ? earlier.StillSinceMs
            : wallClockMs,
    };

    /// <summary>By offsets alone, where no broker of ours has looked into the log.</summary>
    public static GroupPosition Estimate(LedPartition partition, long? committed, OffsetRange? log) => committed is { } offset
        ? new(partition, offset, log, log?.Clamp(offset), log?.End - log?.Clamp(offset))
        : new(partition, null, log, log?.Start, log is null ? null : 0) { OlderLag = log?.Count ?? 0 };
}

/// <summary>A group as its coordinator lists it, with its positions in the topics that the user may describe.</summary>
internal sealed record GroupSummary(string Name, string Type, string State, int Coordinator, IReadOnlyList<GroupPosition> Positions)
{
    public const string Share = GroupDescription.Share;

    public LagSum Sum { get; } = Positions.Count == 0 ? default : LagSum.Of(Positions);

    public long? Lag => Sum.Lag;

    /// <summary>The partition that is furthest behind. One whose age is not known is worse than one that has nothing left.</summary>
    public GroupPosition? Worst => Positions.MaxBy(static at => (at.BehindMs > 0 ? at.BehindMs : null, at.BehindMs is null, at.Lag));

    // Clients may commit any number, and the sum of theirs need not fit a long.
    public double Committed => Positions.Sum(static position => (double)(position.Committed ?? position.Next + position.OlderLag ?? 0));
}
