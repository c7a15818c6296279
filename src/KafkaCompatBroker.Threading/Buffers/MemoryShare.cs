namespace KafkaCompatBroker.Threading.Buffers;

/// <summary>
/// Counts the memory of one kind of buffers. A quarter of the share is guaranteed, so that no kind can starve another. The rest also counts
/// against a common share, and is available only while that has room, so that the kinds cannot all be at their limits at once. Thread-safe.
/// </summary>
/// <param name="common">Null if the whole share is guaranteed.</param>
public sealed class MemoryShare(long bytesMax, MemoryShare? common = null)
{
    private long _usedBytes;

    /// <summary>The guaranteed parts add up to about another eighth of the heap.</summary>
    public static MemoryShare Common { get; } = new(ProcessMemory.HeapBytesMax / 8);

    public long BytesMax => bytesMax;

    public long UsedBytes => Volatile.Read(ref _usedBytes);

    /// <summary>How much may be used now.</summary>
    public long LimitBytes => common is { IsSpent: true } ? GuaranteedBytes : bytesMax;

    public bool IsSpent => UsedBytes >= LimitBytes;

    private long GuaranteedBytes => bytesMax / 4;

    /// <summary>Counts bytes, or gives them back if negative. Returns the bytes in use afterwards.</summary>
    public long Add(long bytes)
    {
        long used = Interlocked.Add(ref _usedBytes, bytes);
        long commonBytes = Math.Max(used, GuaranteedBytes) - Math.Max(used - bytes, GuaranteedBytes);
        if (commonBytes != 0) common?.Add(commonBytes);
        return used;
    }
}
