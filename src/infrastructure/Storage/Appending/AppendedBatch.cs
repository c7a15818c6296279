using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading.Buffers;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Appending;

/// <summary>
/// A batch that was just appended, shared by fetches so that none of them searches or reads the file. A small one is a copy, which goes
/// back to the pool when the log and all readers have released it. A large one is a range of the file, or a copy too if the file cannot
/// be held open.
/// </summary>
internal sealed class AppendedBatch
{
    /// <summary>Above this size sendfile is cheaper than a copy.</summary>
    public const int CopiedBytesMax = 32 * 1024;

    private readonly LogSlice _slice;
    private readonly long _baseOffset;
    private readonly long _nextOffset;
    private readonly int _truncations;

    /// <summary>The batch with which the log ends. Called under the log's lock.</summary>
    public AppendedBatch(LogState log, in BatchValidation batch, int leaderEpoch, bool isKept)
    {
        IsKept = isKept;
        _baseOffset = log.LogEndOffset - batch.RecordCount;
        _nextOffset = log.LogEndOffset;
        _truncations = log.Truncations;
        Segment segment = log.Segments.Active;
        int length = batch.Bytes.Length;
        _slice = new LogSlice(ReadStatus.Ok, default, SegmentLease.None, segment.BaseOffset, segment.SizeBytes - length)
        {
            Length = length,
            AvailableBytes = length,
            Segment = segment,
        };
        if (length > CopiedBytesMax && TryHold(segment, out SafeFileHandle file, out SegmentLease held))
        {
            _slice = _slice with { File = file, Lease = held };
            return;
        }

        // The pool may refuse a very large array, and the append has happened. Such a batch matches no read, so fetches search the log.
        if (length >= MemoryPlan.OfProcess.VeryLargeBytes)
        {
            _nextOffset = -1;
            return;
        }

        byte[] copy = BufferPool.OfProcess.Rent(length);
        batch.Bytes.CopyTo(copy);
        batch.Stamp(copy.AsSpan(..RecordBatchLayout.Records), copy.AsSpan(RecordBatchLayout.Records..length), _baseOffset, leaderEpoch);
        _slice = _slice with { Memory = copy.AsMemory(0, length), Lease = new(copy, isKept ? log.Environment.HeapReads : null) };
    }

    /// <summary>Whether it stays for later fetches. Its memory then counts as that of a read.</summary>
    public bool IsKept { get; }

    /// <summary>True, with a lease, if a read of the file would return exactly this batch.</summary>
    public bool TryRead(LogState log, long offset, long endOffset, int bytesMax, out LogSlice slice)
    {
        slice = _slice;

        // Compaction and repairs change records only by replacing their segment.
        return offset == _baseOffset && endOffset == _nextOffset && slice.Length <= bytesMax && log.Truncations == _truncations
            && slice.Segment == log.Segments.Active && slice.Lease.TryAcquire();
    }

    /// <summary>Releases the log's reference.</summary>
    public void Release() => _slice.Lease.Dispose();

    // The file may have been closed since the write, for lack of descriptors. That must not fail an append that has happened.
    private static bool TryHold(Segment segment, out SafeFileHandle file, out SegmentLease lease)
    {
        try
        {
            return segment.TryHold(out file, out lease);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            file = null!;
            lease = SegmentLease.None;
            return false;
        }
    }
}
