using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>What follows the last batch that recovery keeps of a segment.</summary>
internal enum SegmentTail
{
    /// <summary>Nothing, or zeros: space that was allocated and never written.</summary>
    Empty,

    /// <summary>The beginning of one batch: the process was killed while it wrote, and no client or replica knows of that batch.</summary>
    Torn,

    /// <summary>Anything else; it may hold acknowledged records.</summary>
    Damaged,
}

/// <summary>
/// Reads one segment at a start, and makes its indexes, aborted transactions, producer state and epochs anew.
/// <paramref name="checkpointed"/> has the epochs of the checkpoint file, which is complete below the recovery point.
/// </summary>
internal sealed class SegmentRecovery(
    LogEnvironment environment, Segment segment, ProducerStates producers, EpochLog epochs, EpochHistory checkpointed, LogConfig config)
{
    private readonly List<DamagedRange> _damage = [];
    private IndexBuilder _indexes = new(segment.BaseOffset, config.IndexIntervalBytes);
    private TransactionIndex _transactions = new();
    private long _nextOffset = segment.BaseOffset;

    // The state from which the recovery continues; null if it reads the whole segment.
    private RecoveryState? _resumed;

    /// <inheritdoc cref="BatchScanner.ExpectsNoGap"/>
    public bool ExpectsNoGap { get; init; }

    /// <summary>Whether the log may have gaps, so that the place of a batch does not tell its offset.</summary>
    public bool MayHaveGaps { get; init; } = config.IsCompacted;

    /// <summary>A full segment below the recovery point: it keeps its size and its end, whatever is damaged in it.</summary>
    public void Reindex(long nextBaseOffset, DerivedState made)
    {
        ISegmentFile file = segment.File;
        var reader = new BadSectorReader(file.ReadInto);
        using var scanner = new BatchScanner(reader.ReadInto, file.FileLength, segment.BaseOffset, nextBaseOffset)
        {
            EpochOf = checkpointed.EpochOf,
        };
        while (!scanner.TryScanToEnd(Visit)) Keep(scanner.SkipDamage());
        Publish(nextBaseOffset, file.FileLength, made, reader.HasBadSectors);
        segment.HasCompleteIndexFiles = true;
    }

    /// <summary>
    /// A segment that reaches above the recovery point. Damage that lies wholly below <paramref name="flushedEnd"/> and is followed by an
    /// intact batch, or is only in the header of the last, stays in place; the segment ends before any other. The caller cuts the file.
    /// </summary>
    /// <param name="flushedEnd">Everything below was on the device.</param>
    /// <param name="cleanEnd">See <see cref="BatchScanner.CleanEnd"/>.</param>
    /// <param name="prefix">What need not be read. The producers must have its state.</param>
    public SegmentTail Recover(long flushedEnd, long cleanEnd, RecoveredPrefix? prefix)
    {
        if (prefix is not null)
        {
            _indexes = new(prefix.Indexes, prefix.State.Largest, config.IndexIntervalBytes);
            (_resumed, _nextOffset, _transactions) = (prefix.State, prefix.LastBaseOffset, prefix.Transactions);
        }

        ISegmentFile file = segment.File;
        int length = file.FileLength;
        using var scanner = new BatchScanner(file.ReadInto, length, _nextOffset, segment.OffsetLimit)
        {
            // The last batch of the prefix is read too, because each batch is checked against the one before it.
            Position = _resumed?.LastBatchPosition ?? 0,
            CleanEnd = cleanEnd,
            ExpectsNoGap = ExpectsNoGap,
            MayEndInLowerEpoch = true,
            EpochOf = offset => offset < flushedEnd ? checkpointed.EpochOf(offset) : -1,
        };
        using var bytes = new ScanBuffer(file.ReadInto, length);
        SegmentTail tail = SegmentTail.Empty;
        int validBytes = length;
        while (!scanner.TryScanToEnd(Visit))
        {
            if (bytes.IsZeroFrom(scanner.Position))
            {
                validBytes = scanner.Position;
                break;
            }

            DamagedRange range = scanner.SkipDamage();
            bool isTail = range.EndPosition == length;
            long keptEnd = flushedEnd;
            if (!MayHaveGaps && BatchHeaderRepair.TryRead(file.ReadInto, range) is { } batch)
            {
                long next = range.FirstOffset + BatchHeaderRepair.OffsetCount(batch);
                if (isTail)
                {
                    range = range with { NextOffset = next };
                    isTail = false;
                }

                // Only a power loss leaves a valid checksum behind a header that was never written.
                if (range.NextOffset == next && environment.Run.HasKernelSurvived()) keptEnd = long.MaxValue;
            }

            if (isTail || range.FirstOffset >= keptEnd || range.NextOffset > keptEnd)
            {
                validBytes = range.Position;
                tail = range.EndPosition == length && bytes.IsTornBatch(range.Position, _nextOffset)
                    ? SegmentTail.Torn : SegmentTail.Damaged;
                break;
            }

            Keep(range);
        }

        Publish(_nextOffset, validBytes, DerivedState.Producers);
        segment.HasCompleteIndexFiles = false;
        return tail;
    }

    /// <summary>Keeps the epochs that begin in a range of offsets whose batches are damaged or missing.</summary>
    public void KeepEpochs(long firstOffset, long nextOffset)
    {
        foreach (EpochStart epoch in checkpointed.Entries.Where(epoch => epoch.StartOffset >= firstOffset))
        {
            if (epoch.StartOffset < nextOffset) NoteEpoch(epoch.Epoch, epoch.StartOffset);
        }
    }

    private void Keep(DamagedRange range)
    {
        _damage.Add(range);
        _nextOffset = range.NextOffset;
        KeepEpochs(range.FirstOffset, range.NextOffset);
    }

    private void Publish(long nextOffset, int sizeBytes, DerivedState made, bool hasBadSectors = false)
    {
        segment.StartLoaded(nextOffset, sizeBytes, _indexes.Finish(), _transactions);
        segment.IndexesWritten = false;
        segment.Verified.OnlyFrom(_resumed?.LastBatchPosition ?? 0);
        segment.Damage = new SegmentDamage([.. _damage]) { HasBadSectors = hasBadSectors };
        segment.StateMadeOverDamage = _damage.Count > 0 ? made : DerivedState.None;
        segment.Damage.LogOnce(environment.Logger, segment.PathOf(SegmentName.LogSuffix));
    }

    private void Visit(in RecordBatchView batch, int position)
    {
        _nextOffset = batch.NextOffset;
        NoteEpoch(batch.PartitionLeaderEpoch, batch.BaseOffset);
        if (position < _resumed?.End.SizeBytes) return;
        _indexes.Note(position, batch.LastOffset, batch.MaxTimestamp);
        ProducerReplay.Apply(producers, batch, _transactions);
    }

    private void NoteEpoch(int epoch, long startOffset)
    {
        if (epoch > epochs.History.LatestEpoch)
        {
            epochs.Changed(epochs.History.Assign(epoch, startOffset));
        }
    }
}
