using System.Numerics;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// How much is downloaded for a reader beyond what it has requested. Readers share the memory in proportion to their traffic, because
/// bytes that are evicted before they are read must be downloaded, and paid for, again.
/// </summary>
/// <param name="DownloadBytesMin">The least size of a download, unless the segment ends or the following bytes are there already.</param>
/// <param name="Bytes">How far beyond the end of the read downloads are started.</param>
internal readonly record struct ReadAhead(int DownloadBytesMin, long Bytes)
{
    private const int BlocksMax = 8;

    /// <summary>The memory that all readers share.</summary>
    public static long MemoryBytes(TieringOptions options) => options.ReadMemoryBytes / 4 * 3;

    /// <param name="options">The memory and the size of a block.</param>
    /// <param name="readBytes">How much one read takes from the cache.</param>
    /// <param name="runBytes">How much the reader has read without a jump.</param>
    /// <param name="trafficShare">Its <see cref="TrafficShare"/>.</param>
    public static ReadAhead For(TieringOptions options, long readBytes, long runBytes, double trafficShare)
    {
        double shareBytes = MemoryBytes(options) * trafficShare;
        int block = options.BlockBytes;

        // Only half of the share is planned, because a read that spans two downloads keeps both in memory.
        int downloadBytes = 1 << BitOperations.Log2((uint)Math.Clamp(shareBytes / 2, block / 16, block));
        long blocksAhead = (long)Math.Clamp((shareBytes / 2 / block) - 1, 0, BlocksMax);

        // A consumer of many partitions gets no more than its next read, which is downloaded while it receives this one.
        long nextReadBytes = shareBytes >= readBytes ? readBytes : 0;
        return new ReadAhead(downloadBytes, Math.Max(nextReadBytes, Math.Min(4 * runBytes, blocksAhead * block)));
    }
}
