using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Threading.Buffers;

/// <summary>
/// Counts the memory of one kind of buffers. A quarter of the share is guaranteed, so that no kind can starve another. The rest is
/// available only while a common share has room, so that the kinds cannot all be at their limits at once. Thread-safe.
/// </summary>
/// <param name="common">Null if the whole share is guaranteed.</param>
public sealed class MemoryShare(long bytesMax, MemoryShare? common = null)
{
    private long _usedBytes;

    public static MemoryShare Common { get; } = new(MemoryPlan.OfProcess.CommonBytes);

    /// <summary>What shrinks the share while client state needs the memory; null for a size that the user has set.</summary>
    public MemoryPlan? Plan { get; init; } = MemoryPlan.OfProcess;

    public long BytesMax => bytesMax;

    public long UsedBytes => Volatile.Read(ref _usedBytes);

    /// <summary>How much may be used now.</summary>
    public long LimitBytes => Shrink(common is { IsSpent: true } ? bytesMax / 4 : bytesMax);

    public bool IsSpent => UsedBytes >= LimitBytes;

    /// <summary>Counts bytes, or gives them back if negative.</summary>
    public void Add(long bytes)
    {
        Interlocked.Add(ref _usedBytes, bytes);
        common?.Add(bytes);
    }

    internal long Shrink(long bytes) => Plan?.Shrink(bytes) ?? bytes;
}
