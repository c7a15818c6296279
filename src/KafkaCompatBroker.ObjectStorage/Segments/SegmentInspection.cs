using System.Buffers.Binary;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Remote;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>Reconstructs the record of a segment from its indexes and its last batches.</summary>
internal static class SegmentInspection
{
    public static async Task<RemoteLogSegmentMetadataRecord> DescribeAsync(
        IRemoteSegmentStore store, StoredSegment segment, CancellationToken cancellation)
    {
        RemoteSegmentKey key = segment.Key;
        if (segment.LogBytes is <= 0 or > int.MaxValue) throw Malformed(key, $"its log has {segment.LogBytes} bytes");
        (long endOffset, long tailTimestampMs) = await ReadTailAsync(store, key, (int)segment.LogBytes, cancellation).ConfigureAwait(false);

        // Retention goes by this timestamp, so a damaged index must not make the segment older than its last batches.
        byte[] times = await store.ReadIndexAsync(key, SegmentIndexKind.Time, cancellation).ConfigureAwait(false);
        long maxTimestampMs = Math.Max(tailTimestampMs, RemoteIndexes.FindLargestTimestamp(times));

        byte[] checkpoint = await store.ReadIndexAsync(key, SegmentIndexKind.LeaderEpochs, cancellation).ConfigureAwait(false);
        List<EpochStart> epochs = EpochCheckpoint.Parse(checkpoint).FindAll(epoch => epoch.StartOffset <= endOffset);
        if (epochs.Count == 0) throw Malformed(key, "it has no leader epoch");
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
            TxnIndexEmpty = await HasNoAbortedTransactionsAsync(store, key, cancellation).ConfigureAwait(false),
        };
    }

    // The last offset, and the largest timestamp of the batches from the last index entry on.
    private static async Task<(long EndOffset, long TimestampMs)> ReadTailAsync(
        IRemoteSegmentStore store, RemoteSegmentKey key, int logBytes, CancellationToken cancellation)
    {
        byte[] index = await store.ReadIndexAsync(key, SegmentIndexKind.Offset, cancellation).ConfigureAwait(false);
        long position = (uint)RemoteIndexes.FindPosition(index, key.StartOffset, long.MaxValue).Position;
        (long EndOffset, long TimestampMs) tail = (-1, -1);
        while (position + RecordBatchLayout.Overhead <= logBytes)
        {
            byte[] header = new byte[RecordBatchLayout.Overhead];
            await store.ReadAsync(key, (int)position, header, cancellation).ConfigureAwait(false);
            long size = (long)RecordBatchLayout.Overhead + BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(RecordBatchLayout.Length));
            if (size <= RecordBatchLayout.Overhead || size > Math.Min(logBytes - position, SegmentObjects.IndexBytesMax)) break;
            byte[] bytes = new byte[size];
            await store.ReadAsync(key, (int)position, bytes, cancellation).ConfigureAwait(false);
            if (RecordBatchView.TryRead(bytes, out RecordBatchView batch) != RecordBatchStatus.Ok || !batch.IsCrcValid()) break;
            tail = (batch.LastOffset, Math.Max(tail.TimestampMs, batch.MaxTimestamp));
            position += size;
        }

        return position == logBytes && tail.EndOffset >= key.StartOffset ? tail : throw Malformed(key, "its log does not end with a batch");
    }

    private static async Task<bool> HasNoAbortedTransactionsAsync(
        IRemoteSegmentStore store, RemoteSegmentKey key, CancellationToken cancellation)
    {
        try
        {
            return (await store.ReadIndexAsync(key, SegmentIndexKind.Transaction, cancellation).ConfigureAwait(false)).Length == 0;
        }
        catch (ObjectStoreException missing) when (missing.Error == ObjectStoreError.NotFound)
        {
            return true;
        }
    }

    private static ObjectStoreException Malformed(RemoteSegmentKey key, string reason) =>
        new(ObjectStoreError.Corrupt, $"The {key} is damaged: {reason}.");
}
