using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>What a log directory says of one log before it is loaded: how the last run ended, and the checkpointed offsets.</summary>
internal readonly record struct LogCheckpoint(RunEnding Ending, long RecoveryPoint = 0, long LogStartOffset = 0, long HighWatermark = 0)
{
    /// <summary>
    /// Whether the log began exactly at <see cref="LogStartOffset"/>. We record a start before its segments go, but Apache Kafka does so
    /// later, and leaves out a start at which a segment begins.
    /// </summary>
    public bool IsStartExact { get; init; }

    /// <inheritdoc cref="LastRun.IsCopyOfRunningNode"/>
    public bool IsCopyOfRunningNode { get; init; }
}

/// <summary>The file names and checkpoints of a log as a start finds them, and what follows from them. It changes nothing.</summary>
internal sealed record LogEvidence(string[] Names, LogCheckpoint Checkpoint, EpochHistory Epochs, LogConfig Config)
{
    private readonly long[] _indexed = SegmentName.OffsetsIn(Names, SegmentName.OffsetIndexSuffix);
    private readonly long _producersEnd = SegmentName.OffsetsIn(Names, SegmentName.SnapshotSuffix).LastOrDefault();

    // Only the metadata log has such snapshots.
    private readonly long _snapshotEnd = Names.Max(static name => SnapshotName.TryParse(name, out var id) ? id?.Offset : null) ?? 0;

    public long[] BaseOffsets { get; } = SegmentName.OffsetsIn(Names, SegmentName.LogSuffix);

    /// <summary>The part of a segment that a recovery state covers; null if there is no such state, or it cannot be used.</summary>
    public RecoveredPrefix? Prefix { get; init; }

    public bool WasClosed => Checkpoint.Ending == RunEnding.Clean;

    /// <summary>Where the log ended at a clean shutdown; 0 after a crash.</summary>
    public long CleanEnd => WasClosed ? Checkpoint.RecoveryPoint : 0;

    /// <summary>The records below it were synced together with their side files.</summary>
    public long RecoveryPoint => Math.Max(Checkpoint.RecoveryPoint, Prefix?.LastBaseOffset ?? 0);

    public bool HasGapMark { get; } = Names.Contains(LogMark.Gaps);

    /// <summary>Whether offsets may rightly lack a batch, so that the place of a batch does not tell its offset.</summary>
    public bool MayHaveGaps => Config.IsCompacted || HasGapMark;

    /// <summary>A log that never had a record below its first segment lacks none: it was moved, or began at its leader's start.</summary>
    public bool LacksOldestSegments => Checkpoint.IsStartExact && Checkpoint.LogStartOffset < FirstOffset
        && ((Epochs.Entries is [var oldest, ..] && oldest.StartOffset < FirstOffset) || CleanEnd >= FirstOffset);

    /// <summary>Local files cannot show that a tiered log has no remote part. If its checkpoint is stale, the leader raises this.</summary>
    public long LogStartOffset => Math.Max(Checkpoint.LogStartOffset, Config.Tiering is not null || LacksOldestSegments ? 0 : FirstOffset);

    /// <summary>
    /// Up to where the log's own files show that its transaction indexes are complete: a producer snapshot is written after them. In a copy
    /// of a running node, the checkpoints and the clean-shutdown marker may claim more. If the producer state of a remote part is missing,
    /// the indexes could not be made again, so they count.
    /// </summary>
    public long IndexedEnd => Math.Max(_producersEnd, LogStartOffset) is var end && end >= FirstOffset ? end : long.MaxValue;

    private long SyncedEnd => WasClosed ? long.MaxValue : Math.Max(RecoveryPoint, _snapshotEnd);

    private long FirstOffset => BaseOffsets.FirstOrDefault();

    public bool HasOffsetIndex(long baseOffset) => Array.BinarySearch(_indexed, baseOffset) >= 0;

    /// <summary>What the end of the last run can have done to the records below an offset.</summary>
    public Durability DurabilityBelow(long offset) =>
        offset <= SyncedEnd ? Durability.Synced : Checkpoint.Ending == RunEnding.Killed ? Durability.Cached : Durability.Unsynced;

    /// <summary>The checkpoint of the epochs says nothing reliable about records that were not synced.</summary>
    public EpochRange SyncedEpochFrom(long offset) => offset < SyncedEnd ? Epochs.EpochFrom(offset).Below(SyncedEnd) : EpochRange.Unknown;
}
