using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>Reads a remote segment batch by batch, past every cache.</summary>
public static class StoredBatches
{
    private const int PrefixBytes = sizeof(long) + sizeof(int);

    /// <summary>Returns false if the batch is wrong. It is followed by at least the base offset and length of the next, if any.</summary>
    public delegate bool Visitor(in RecordBatchView batch, ReadOnlySpan<byte> following);

    /// <summary>Returns false if the range, which ends with the segment, does not consist of batches that the visitor accepts.</summary>
    public static async Task<bool> ScanAsync(
        this IRemoteSegmentStore store, RemoteSegmentKey key, (int From, int To) range, int blockBytes, Visitor visit,
        CancellationToken cancellation)
    {
        byte[] buffer = new byte[Math.Min(blockBytes, range.To - range.From)];
        for (int position = range.From; position < range.To;)
        {
            int left = range.To - position;
            Memory<byte> bytes = buffer.AsMemory(0, Math.Min(buffer.Length, left));
            await store.ReadAsync(key, position, bytes, cancellation).WithoutHostPool();
            int taken = Visit(bytes.Span, isLast: bytes.Length == left, visit);
            if (taken < 0 || (taken == 0 && (bytes.Length == left || bytes.Length > SegmentObjects.IndexBytesMax))) return false;
            if (taken == 0) buffer = new byte[Math.Min(2L * buffer.Length, left)];
            position += taken;
        }

        return true;
    }

    // Returns the size of the batches that are whole and followed by the prefix of the next; -1 if one is wrong.
    private static int Visit(ReadOnlySpan<byte> bytes, bool isLast, Visitor visit)
    {
        int taken = 0;
        RecordBatchStatus status;
        while ((status = RecordBatchView.TryRead(bytes[taken..], out RecordBatchView batch)) == RecordBatchStatus.Ok)
        {
            ReadOnlySpan<byte> following = bytes[(taken + batch.SizeInBytes)..];
            if (!isLast && following.Length < PrefixBytes) break;
            if (!visit(batch, following)) return -1;
            BulkWork.Advance(batch.SizeInBytes);
            taken += batch.SizeInBytes;
        }

        return status == RecordBatchStatus.Corrupt ? -1 : taken;
    }
}
