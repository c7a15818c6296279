using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Network.Requests;

/// <summary>
/// A pooled array that frames are slices of. The connection holds one reference while it fills the buffer, every open slot one;
/// the array goes back to the pool with the last.
/// </summary>
internal sealed class ReceiveBuffer(MemoryQueue budget) : MemoryQueue.User(budget)
{
    private int _references = 1;

    public byte[] Bytes { get; private set; } = [];

    /// <summary>No slot references the bytes, so they may be moved or overwritten.</summary>
    public bool IsExclusive => Volatile.Read(ref _references) == 1;

    /// <summary>Gets the array, and counts it whether the budget has room or not.</summary>
    public ReceiveBuffer Rent(long bytes)
    {
        Bytes = BufferPool.OfProcess.Rent((int)bytes);
        Resize(Bytes.Length);
        return this;
    }

    public void AddReference() => Interlocked.Increment(ref _references);

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) != 0) return;
        if (Bytes.Length > 0) BufferPool.OfProcess.Return(Bytes);
        Resize(0);
    }
}
