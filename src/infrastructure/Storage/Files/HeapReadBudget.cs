using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Counts the records that were copied to the heap for responses that are not sent yet. The limits of a fetch bound one response, but not
/// those of all consumers together. Thread-safe.
/// </summary>
internal sealed class HeapReadBudget(long bytesMax)
{
    // Copies that stay for a while outlive garbage collections, and make those longer.
    private const long SpareBytesMax = 2 * 1024 * 1024;

    private readonly MemoryShare _share = new(bytesMax, MemoryShare.Common);

    public static HeapReadBudget OfProcess { get; } = new(MemoryPlan.OfProcess.RecordReadBytes);

    public bool IsSpent => _share.IsSpent;

    /// <summary>Whether so little is used that a copy which may never be read takes nothing from a response.</summary>
    public bool HasPlenty => _share.UsedBytes < Math.Min(SpareBytesMax, _share.LimitBytes / 8);

    public void Take(int bytes) => _share.Add(bytes);

    public void Give(int bytes) => _share.Add(-bytes);
}
