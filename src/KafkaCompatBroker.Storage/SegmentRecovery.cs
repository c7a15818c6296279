using System.Buffers.Binary;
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
    public void Reindex(long nextBaseOffset)
    {
        ISegmentFile file = segment.File;
        using var scanner = new BatchScanner(file.ReadInto, file.FileLength, segment.BaseOffset, nextBaseOffset);
        Publish(nextBaseOffset, file.FileLength, scanner.ScanPastDamage(Visit));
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
        var kept = new List<DamagedRange>();
        SegmentTail tail = SegmentTail.Empty;
        int validBytes = length;
        while (!scanner.TryScanToEnd(Visit))
        {
            if (IsZeroFrom(file, scanner.Position))
            {
                validBytes = scanner.Position;
                break;
            }

            DamagedRange range = scanner.SkipDamage();
            if (range.EndPosition == length || range.FirstOffset >= flushedEnd || range.NextOffset > flushedEnd)
            {
                validBytes = range.Position;
                tail = range.EndPosition == length && IsTorn(file, range.Position) ? SegmentTail.Torn : SegmentTail.Damaged;
                break;
            }

            kept.Add(range);
            foreach (EpochStart epoch in checkpointedEpochs.Where(epoch => epoch.StartOffset >= range.FirstOffset))
            {
                if (epoch.StartOffset < range.NextOffset) NoteEpoch(epoch.Epoch, epoch.StartOffset);
            }
        }

        Publish(_nextOffset, validBytes, new SegmentDamage([.. kept]));
        segment.HasCompleteIndexFiles = false;
        return tail;
    }

    private void Publish(long nextOffset, int sizeBytes, SegmentDamage damage)
    {
        segment.StartLoaded(nextOffset, sizeBytes, _indexes.Finish(), _transactions);
        segment.IndexesWritten = false;
        segment.Damage = damage;
        foreach (DamagedRange range in damage.Ranges)
        {
            DamageLog.Found(environment.Logger, segment.PathOf(SegmentName.LogSuffix), range);
        }
    }

    private void Visit(in RecordBatchView batch, int position)
    {
        _indexes.Note(position, batch.LastOffset, batch.MaxTimestamp);
        _nextOffset = batch.NextOffset;
        NoteEpoch(batch.PartitionLeaderEpoch, batch.BaseOffset);
        if (batch.HasProducerId && producers.Apply(ProducerFacts.Of(batch, batch.BaseOffset, -1)) is { } completed)
        {
            if (completed.IsAborted)
            {
                long lastStableOffset = producers.LastStableOffsetAfter(completed);
                _transactions.Append(
                    new AbortedTransaction(completed.ProducerId, completed.FirstOffset, completed.LastOffset, lastStableOffset));
            }

            producers.Complete(completed);
        }
    }

    private void NoteEpoch(int epoch, long startOffset)
    {
        if (epoch > epochs.History.LatestEpoch)
        {
            epochs.Changed(epochs.History.Assign(epoch, startOffset));
        }
    }

    private bool IsTorn(ISegmentFile file, int position)
    {
        Span<byte> header = stackalloc byte[RecordBatchLayout.Records];
        if (file.ReadInto(position, header) < header.Length)
        {
            return true;
        }

        long length = BinaryPrimitives.ReadInt32BigEndian(header[RecordBatchLayout.Length..]);
        if (BinaryPrimitives.ReadInt64BigEndian(header) != _nextOffset
            || header[RecordBatchLayout.Magic] != 2
            || position + RecordBatchLayout.Overhead + length <= file.FileLength)
        {
            return false;
        }

        // A whole batch whose length field was damaged upwards looks the same, but its checksum is right.
        using var bytes = new ScanBuffer(file.ReadInto, file.FileLength);
        return bytes.StoredChecksum(position) != bytes.AppendChecksum(0, position + RecordBatchLayout.Attributes, bytes.Length);
    }

    private static bool IsZeroFrom(ISegmentFile file, int position)
    {
        using var bytes = new ScanBuffer(file.ReadInto, file.FileLength);
        while (position < bytes.Length && bytes.At(position, 64 * 1024) is { IsEmpty: false } chunk)
        {
            if (chunk.ContainsAnyExcept((byte)0)) return false;
            position += chunk.Length;
        }

        return true;
    }
}
