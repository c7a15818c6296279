using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage;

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

/// <summary>Reads one segment in full at a start, and makes its indexes, aborted transactions, producer state and epochs anew.</summary>
internal sealed class SegmentRecovery(
    LogEnvironment environment, Segment segment, ProducerStates producers, EpochLog epochs, LogConfig config)
{
    private readonly IndexBuilder _indexes = new(segment.BaseOffset, config.IndexIntervalBytes);
    private readonly TransactionIndex _transactions = new();
    private long _nextOffset = segment.BaseOffset;

    /// <summary>A full segment below the recovery point: it keeps its size and its end, whatever is damaged in it.</summary>
    public void Reindex(long nextBaseOffset, DerivedState made)
    {
        ISegmentFile file = segment.File;
        using var scanner = new BatchScanner(file.ReadInto, file.FileLength, segment.BaseOffset, nextBaseOffset);
        Publish(nextBaseOffset, file.FileLength, scanner.ScanPastDamage(Visit), made);
        segment.HasCompleteIndexFiles = true;
    }

    /// <summary>
    /// A segment that reaches above the recovery point. Damage that lies wholly below <paramref name="flushedEnd"/> and is followed by an
    /// intact batch stays in place; the segment ends before any other. The caller cuts the file.
    /// </summary>
    /// <param name="flushedEnd">Everything below was on the device.</param>
    /// <param name="checkpointedEpochs">The epochs of the checkpoint file, of which one may begin with a damaged batch.</param>
    public SegmentTail Recover(long flushedEnd, IReadOnlyList<EpochStart> checkpointedEpochs)
    {
        ISegmentFile file = segment.File;
        int length = file.FileLength;
        using var scanner = new BatchScanner(file.ReadInto, length, segment.BaseOffset, segment.OffsetLimit) { FlushedEnd = flushedEnd };
        using var bytes = new ScanBuffer(file.ReadInto, length);
        var kept = new List<DamagedRange>();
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
            if (range.EndPosition == length || range.FirstOffset >= flushedEnd || range.NextOffset > flushedEnd)
            {
                validBytes = range.Position;
                tail = range.EndPosition == length && bytes.IsTornBatch(range.Position, _nextOffset)
                    ? SegmentTail.Torn : SegmentTail.Damaged;
                break;
            }

            kept.Add(range);
            foreach (EpochStart epoch in checkpointedEpochs.Where(epoch => epoch.StartOffset >= range.FirstOffset))
            {
                if (epoch.StartOffset < range.NextOffset) NoteEpoch(epoch.Epoch, epoch.StartOffset);
            }
        }

        Publish(_nextOffset, validBytes, [.. kept], DerivedState.Producers);
        segment.HasCompleteIndexFiles = false;
        return tail;
    }

    private void Publish(long nextOffset, int sizeBytes, DamagedRange[] damage, DerivedState made)
    {
        segment.StartLoaded(nextOffset, sizeBytes, _indexes.Finish(), _transactions);
        segment.IndexesWritten = false;
        segment.Verified.OnlyFrom(0);
        segment.Damage = new SegmentDamage(damage);
        segment.StateMadeOverDamage = damage.Length > 0 ? made : DerivedState.None;
        segment.Damage.LogOnce(environment.Logger, segment.PathOf(SegmentName.LogSuffix));
    }

    private void Visit(in RecordBatchView batch, int position)
    {
        _indexes.Note(position, batch.LastOffset, batch.MaxTimestamp);
        _nextOffset = batch.NextOffset;
        NoteEpoch(batch.PartitionLeaderEpoch, batch.BaseOffset);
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
