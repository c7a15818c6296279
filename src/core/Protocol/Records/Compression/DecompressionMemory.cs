using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>
/// Bounds the unusually large buffers of all batches that are being decompressed. A batch of a few kilobytes can need hundreds of megabytes
/// for one record, one Snappy block or the window of zstd. Nobody waits here, because readers may hold the lock of a log. Thread-safe.
/// </summary>
internal sealed class DecompressionMemory(long bytesMax)
{
    /// <summary>Clients with default settings need no larger buffer. The number of threads bounds those.</summary>
    internal const int UncountedBytesMax = 4 * 1024 * 1024;

    private long _usedBytes;

    internal static DecompressionMemory OfProcess { get; } = new(MemoryPlan.OfProcess.LargestItemBytes);

    /// <summary>Counts a buffer that grows to <paramref name="bytes"/>, of which <paramref name="heldBytes"/> are counted.</summary>
    /// <param name="mayUseFreeHeap">For a record that a log may hold already, and that compaction must therefore be able to read.</param>
    /// <exception cref="DecompressionMemoryException">There is no room for it.</exception>
    internal void Grow(ref long heldBytes, long bytes, bool mayUseFreeHeap = false)
    {
        if (bytes <= Math.Max(heldBytes, UncountedBytesMax)) return;
        long usedBytes = Interlocked.Add(ref _usedBytes, bytes - heldBytes);

        // Beyond the limit, there must also be room for the largest request.
        bool fits = usedBytes <= bytesMax
            ? MemoryPlan.OfProcess.HasRoom(bytes) : mayUseFreeHeap && MemoryPlan.OfProcess.HasRoom(usedBytes + bytesMax);
        if (!fits)
        {
            Interlocked.Add(ref _usedBytes, heldBytes - bytes);
            throw new DecompressionMemoryException(bytes, bytesMax);
        }

        heldBytes = bytes;
    }

    internal void Release(ref long heldBytes)
    {
        if (heldBytes > 0) Interlocked.Add(ref _usedBytes, -heldBytes);
        heldBytes = 0;
    }
}

/// <summary>A batch may be valid, but this process has no memory to decompress it.</summary>
public sealed class DecompressionMemoryException(long bytes, long bytesMax) : Exception(
    $"Decompressing a batch needs at least {bytes} bytes, and all batches together may use {bytesMax}, a sixth of the heap. "
    + "Write smaller batches, or raise the memory limit.")
{
    /// <summary>Whether the batch may fit once others have been read.</summary>
    public bool IsRetriable => bytes <= bytesMax;
}
