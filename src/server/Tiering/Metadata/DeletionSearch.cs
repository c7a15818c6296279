using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Tiering.Metadata;

/// <summary>
/// Reads a partition of __remote_log_metadata from its start, to find which of some segments were deleted. The catalog forgets deleted
/// segments, so that it does not grow with the age of the cluster.
/// </summary>
internal static class DeletionSearch
{
    public static async Task<HashSet<Uuid>> FindAsync(MetadataTopicPartition source, HashSet<Uuid> wanted, CancellationToken cancellation)
    {
        HashSet<Uuid> found = [];
        long offset = await source.ListOffsetAsync(OffsetListing.Earliest).WaitAsync(cancellation).WithoutHostPool();
        long end = await source.ListOffsetAsync(OffsetListing.Latest).WaitAsync(cancellation).WithoutHostPool();
        while (offset < end && found.Count < wanted.Count)
        {
            MetadataBatches read = await source.ReadAsync(offset, lastEpoch: -1, cancellation).WaitAsync(cancellation).WithoutHostPool();
            long next = Collect(read.Batches.Span, wanted, found);
            offset = next > offset ? next
                : throw new MetadataUnavailableException($"{source.Name} returned no records at offset {offset}.", isBrief: true);
        }

        return found;
    }

    // Returns the offset after the last whole batch.
    private static long Collect(ReadOnlySpan<byte> bytes, HashSet<Uuid> wanted, HashSet<Uuid> found)
    {
        long next = -1;
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            next = batch.NextOffset;
            if (batch.IsControl || !batch.IsCrcValid()) continue;
            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                if (DeletedBy(records.Current) is { } id && wanted.Contains(id)) found.Add(id);
            }
        }

        return next;
    }

    private static Uuid? DeletedBy(in RecordView record)
    {
        try
        {
            return RemoteLogRecords.Read(record.Value.ToArray()) is RemoteLogSegmentMetadataUpdateRecord update
                && (RemoteSegmentState)update.RemoteLogSegmentState is RemoteSegmentState.DeleteStarted or RemoteSegmentState.DeleteFinished
                ? update.RemoteLogSegmentId.Id : null;
        }
        catch (WireFormatException)
        {
            // MetadataFeed has reported this record.
            return null;
        }
    }
}
