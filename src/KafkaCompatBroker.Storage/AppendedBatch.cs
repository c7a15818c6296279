using System.Buffers;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// A copy of the batch that was just appended, which the fetches that waited for it share. It saves each of them the search and the read of
/// the file, and their responses leave in one system call. The copy goes back to the pool when the log and all readers have released it.
/// </summary>
internal sealed class AppendedBatch
{
    /// <summary>Above this size sendfile is cheaper.</summary>
    public const int BytesMax = 128 * 1024;

    private readonly LogSlice _slice;
    private readonly long _baseOffset;
    private readonly long _nextOffset;
    private readonly int _truncations;

    /// <summary>Copies the batch with which the log ends. Called under the log's lock.</summary>
    public AppendedBatch(LogState log, in BatchValidation batch, int leaderEpoch)
    {
        (_baseOffset, _nextOffset, _truncations) = (log.LogEndOffset - batch.RecordCount, log.LogEndOffset, log.Truncations);
        int length = batch.Bytes.Length;
        byte[] copy = ArrayPool<byte>.Shared.Rent(length);
        batch.Bytes.CopyTo(copy);
        batch.Stamp(copy.AsSpan(..RecordBatchLayout.Records), copy.AsSpan(RecordBatchLayout.Records..length), _baseOffset, leaderEpoch);

        Segment segment = log.Segments.Active;
        SegmentLease lease = new(() => ArrayPool<byte>.Shared.Return(copy));
        _slice = new LogSlice(ReadStatus.Ok, copy.AsMemory(0, length), lease, segment.BaseOffset, segment.SizeBytes - length)
        {
            AvailableBytes = length,
            Segment = segment,
        };
    }

    /// <summary>True, with a lease, if a read of the file would return exactly this batch.</summary>
    public bool TryRead(long offset, long endOffset, int bytesMax, int truncations, out LogSlice slice)
    {
        slice = _slice;
        return offset == _baseOffset && endOffset == _nextOffset && slice.Length <= bytesMax && truncations == _truncations
            && slice.Lease.TryAcquire();
    }

    /// <summary>Releases the log's reference.</summary>
    public void Release() => _slice.Lease.Dispose();
}
