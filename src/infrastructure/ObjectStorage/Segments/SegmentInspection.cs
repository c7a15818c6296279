using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Remote;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>
/// Reconstructs the record of a segment from its indexes and its last batches. No checksum covers the indexes, or a batch's offset and
/// epoch, so each counts only where something else bears it out.
/// </summary>
internal static class SegmentInspection
{
    private const int BlockBytes = 4 * 1024 * 1024;

    /// <param name="statedEndOffset">The last offset according to a manifest, if the layout has one.</param>
    public static async Task<RemoteLogSegmentMetadataRecord> DescribeAsync(
        IRemoteSegmentStore store, StoredSegment segment, long? statedEndOffset, CancellationToken cancellation)
    {
        RemoteSegmentKey key = segment.Key;
        if (segment.LogBytes is <= 0 or > int.MaxValue) throw Malformed(key, $"its log has {segment.LogBytes} bytes");
        byte[] index = await store.ReadIndexOrNoneAsync(key, SegmentIndexKind.Offset, cancellation).WithoutHostPool();
        byte[] checkpoint = await store.ReadIndexOrNoneAsync(key, SegmentIndexKind.LeaderEpochs, cancellation).WithoutHostPool();
        List<EpochStart> epochs = EpochCheckpoint.Parse(checkpoint);

        // From the entry before the last, so that the last batch is seen to follow another.
        long lastIndexed = RemoteIndexes.FindPosition(index, key.StartOffset, long.MaxValue).LastOffset;
        int position = RemoteIndexes.FindPosition(index, key.StartOffset, lastIndexed - 1).Position;
        bool hasOneEpoch = epochs is [.., var last] && last.StartOffset <= key.StartOffset;
        Batches? tail = hasOneEpoch && position > 0 && position < segment.LogBytes
            ? await ReadAsync(store, segment, position, epochs, cancellation).WithoutHostPool() : null;
        if (tail is not { FitEpochs: true }) tail = await ReadAsync(store, segment, 0, epochs, cancellation).WithoutHostPool();
        if (tail is null) throw Malformed(key, "its log has a wrong batch");
        long endOffset = tail.NextOffset - 1;
        if (tail.EndsAfterGap && endOffset != lastIndexed && endOffset != statedEndOffset
            && !await store.ListAsync(key.Topic, new(key.TopicId, key.Partition), cancellation)
                .AnyAsync(next => next.Key.StartOffset == tail.NextOffset, cancellation).WithoutHostPool())
        {
            throw Malformed(key, "the offset of its last batch follows from nothing else");
        }

        // Retention goes by this timestamp, so a damaged index must not make the segment older than its last batches.
        byte[] times = await store.ReadIndexOrNoneAsync(key, SegmentIndexKind.Time, cancellation).WithoutHostPool();
        long maxTimestampMs = Math.Max(tail.MaxTimestampMs, RemoteIndexes.FindLargestTimestamp(times));

        epochs = tail.FitEpochs ? epochs.FindAll(epoch => epoch.StartOffset <= endOffset) : tail.Epochs;
        if (epochs.Count == 0) throw Malformed(key, "it has no leader epoch");
        if (epochs.Zip(epochs.Skip(1)).Any(static pair => pair.First.Epoch >= pair.Second.Epoch)) throw Malformed(key, "its epochs fall");
        int first = Math.Max(0, epochs.FindLastIndex(epoch => epoch.StartOffset <= key.StartOffset));
        return new RemoteLogSegmentMetadataRecord
        {
            RemoteLogSegmentId = key.ToRecordId(),
            StartOffset = key.StartOffset,
            EndOffset = endOffset,
            BrokerId = -1,
            MaxTimestampMs = maxTimestampMs >= 0 ? maxTimestampMs : segment.ModifiedMs,
            EventTimestampMs = segment.ModifiedMs,
            SegmentLeaderEpochs = epochs.Skip(first).ToArray(epoch => new RemoteLogSegmentMetadataRecord.SegmentLeaderEpochEntry
            {
                LeaderEpoch = epoch.Epoch,
                Offset = Math.Max(epoch.StartOffset, key.StartOffset),
            }),
            SegmentSizeInBytes = (int)segment.LogBytes,
            TxnIndexEmpty = await HasNoAbortedTransactionsAsync(store, key, cancellation).WithoutHostPool(),
        };
    }

    private static async Task<Batches?> ReadAsync(
        IRemoteSegmentStore store, StoredSegment segment, int position, List<EpochStart> epochs, CancellationToken cancellation)
    {
        Batches batches = new(segment.Key.StartOffset, epochs);
        bool isIntact = await store.ScanAsync(segment.Key, (position, (int)segment.LogBytes), BlockBytes, batches.Accept, cancellation)
            .WithoutHostPool();
        return isIntact ? batches : null;
    }

    private static async Task<bool> HasNoAbortedTransactionsAsync(
        IRemoteSegmentStore store, RemoteSegmentKey key, CancellationToken cancellation)
    {
        try
        {
            await store.ReadIndexAsync(key, SegmentIndexKind.Transaction, cancellation).WithoutHostPool();
            return false;
        }
        catch (ObjectStoreException failure) when (failure.Error is ObjectStoreError.NotFound or ObjectStoreError.Corrupt)
        {
            // An empty index has the checksum 0.
            return failure.Error == ObjectStoreError.NotFound && SegmentId.ChecksumIn(key.SegmentId) is null or 0;
        }
    }

    private static ObjectStoreException Malformed(RemoteSegmentKey key, string reason) =>
        new(ObjectStoreError.Corrupt, $"The {key} is damaged: {reason}.");

    /// <summary>What the batches up to the end of a segment say.</summary>
    private sealed class Batches(long startOffset, List<EpochStart> checkpoint)
    {
        public long NextOffset { get; private set; } = startOffset;

        public long MaxTimestampMs { get; private set; } = -1;

        public bool EndsAfterGap { get; private set; }

        /// <summary>Whether each batch has the epoch that the checkpoint gives its offset.</summary>
        public bool FitEpochs { get; private set; } = true;

        public List<EpochStart> Epochs { get; } = [];

        public bool Accept(in RecordBatchView batch, ReadOnlySpan<byte> following)
        {
            if (batch.BaseOffset < NextOffset || !batch.IsCrcValid()) return false;
            int epoch = batch.PartitionLeaderEpoch;
            long offset = batch.BaseOffset;
            if (epoch >= 0)
            {
                int at = checkpoint.FindLastIndex(entry => entry.StartOffset <= offset);
                FitEpochs &= at >= 0 && checkpoint[at].Epoch == epoch;
                if (Epochs is [] || Epochs[^1].Epoch != epoch) Epochs.Add(new(epoch, NextOffset));
            }

            EndsAfterGap = offset > NextOffset;
            NextOffset = batch.NextOffset;
            MaxTimestampMs = Math.Max(MaxTimestampMs, batch.MaxTimestamp);
            return true;
        }
    }
}
