using System.Buffers.Binary;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>Reconstructs the record of a segment that has no manifest, from its indexes and the headers of its last batches.</summary>
internal static class SegmentInspection
{
    private const int OffsetEntryBytes = 8;
    private const int TimeEntryBytes = 12;

    public static async Task<RemoteLogSegmentMetadataRecord> DescribeAsync(
        IRemoteSegmentStore store, StoredSegment segment, CancellationToken cancellation)
    {
        RemoteSegmentKey key = segment.Key;
        if (segment.LogBytes is <= 0 or > int.MaxValue) throw Malformed(key, $"its log has {segment.LogBytes} bytes");
        long endOffset = await FindEndOffsetAsync(store, key, (int)segment.LogBytes, cancellation).ConfigureAwait(false);

        // The last entry of a full segment's time index has its largest timestamp.
        byte[] times = await store.ReadIndexAsync(key, SegmentIndexKind.Time, cancellation).ConfigureAwait(false);
        long maxTimestampMs = times.Length >= TimeEntryBytes ? BinaryPrimitives.ReadInt64BigEndian(times.AsSpan(^TimeEntryBytes)) : -1;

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

    private static async Task<long> FindEndOffsetAsync(
        IRemoteSegmentStore store, RemoteSegmentKey key, int logBytes, CancellationToken cancellation)
    {
        byte[] index = await store.ReadIndexAsync(key, SegmentIndexKind.Offset, cancellation).ConfigureAwait(false);
        long position = index.Length >= OffsetEntryBytes ? BinaryPrimitives.ReadUInt32BigEndian(index.AsSpan(^sizeof(int))) : 0;
        long endOffset = -1;
        byte[] header = new byte[RecordBatchLayout.LastOffsetDelta + sizeof(int)];
        while (position < logBytes)
        {
            await store.ReadAsync(key, (int)position, header, cancellation).ConfigureAwait(false);
            int length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(RecordBatchLayout.Length));
            if (length <= 0) break;

            // Before magic 2, a batch carries the offset of its last record.
            endOffset = BinaryPrimitives.ReadInt64BigEndian(header) + (header[RecordBatchLayout.Magic] < 2
                ? 0 : BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(RecordBatchLayout.LastOffsetDelta)));
            position += (long)RecordBatchLayout.Overhead + length;
        }

        return position == logBytes && endOffset >= key.StartOffset ? endOffset : throw Malformed(key, "its log does not end with a batch");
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
