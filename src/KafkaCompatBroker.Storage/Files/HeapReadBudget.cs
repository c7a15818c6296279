using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Counts the records that were copied to the heap for responses that are not sent yet. The limits of a fetch bound one response, but not
/// those of all consumers together. Thread-safe.
/// </summary>
internal sealed class HeapReadBudget(long bytesMax)
{
    private readonly MemoryShare _share = new(bytesMax, MemoryShare.Common);

    /// <summary>Twice the bound of unread responses, so that clients which stop reading cannot keep it spent.</summary>
    public static HeapReadBudget OfProcess { get; } = new(2 * ProcessLimits.FitMemory(256 * 1024 * 1024));

    public bool IsSpent => _share.IsSpent;

    public void Take(int bytes) => _share.Add(bytes);

    public void Give(int bytes) => _share.Add(-bytes);
}
