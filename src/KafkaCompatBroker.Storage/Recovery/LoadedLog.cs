using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>What the checkpoints of a log directory say of one log before it is loaded.</summary>
/// <param name="CleanShutdown">The directory was shut down cleanly, so nothing needs recovery.</param>
/// <param name="RecoveryPoint">Everything below was durable.</param>
/// <param name="LogStartOffset">Start of the log if it was moved into a segment.</param>
/// <param name="HighWatermark">As last written.</param>
public readonly record struct LogCheckpoint(bool CleanShutdown, long RecoveryPoint, long LogStartOffset, long HighWatermark)
{
    /// <summary>
    /// Whether the log began exactly at <see cref="LogStartOffset"/>. We record a start before its segments go, but Apache Kafka does so
    /// later, and leaves out a start at which a segment begins.
    /// </summary>
    public bool IsStartExact { get; init; }
}

/// <summary>A log as it was found on disk, or as recovery left it.</summary>
internal sealed record LoadedLog(
    SegmentList Segments,
    ProducerLog Producers,
    EpochLog Epochs,
    long LogStartOffset,
    long LogEndOffset,
    long RecoveryPoint,
    long HighWatermark)
{
    /// <summary>Whether the checkpoint vouches for something that had to be recovered.</summary>
    public bool IsCheckpointAhead { get; init; }

    /// <summary>Whether the checkpoint vouches for offsets that the log does not have.</summary>
    public bool IsCheckpointBeyondEnd { get; init; }

    /// <summary>Whether the log has had segments from <see cref="LogStartOffset"/> on that are not on this disk.</summary>
    public bool LacksOldestSegments { get; init; }

    /// <summary>Segments that lack the records from an offset up to the next segment, by their checksum files.</summary>
    public IReadOnlyList<(Segment Segment, long Offset)> Missing { get; init; } = [];

    /// <summary>The leader epoch of the last batch, if the epochs were not read from the batches; otherwise -1.</summary>
    public int LastBatchEpoch { get; init; } = -1;

    public bool HasGapMark { get; init; }

    /// <summary>Whether the last run did not close the log, so that its high watermark may have been above the checkpointed one.</summary>
    public bool IsRecovered { get; init; }

    public LostRange[] Lost { get; init; } = [];

    public required UnflushedEnds UnflushedEnds { get; init; }

    public required RecoveryStateFile RecoveryState { get; init; }

    public required ReplayMarks ReplayMarks { get; init; }
}
