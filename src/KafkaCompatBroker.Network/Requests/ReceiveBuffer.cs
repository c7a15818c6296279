using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Network.Requests;

/// <summary>
/// A pooled array that frames are slices of. The connection holds one reference while it fills the buffer, every open slot one;
/// the array goes back to the pool with the last.
/// </summary>
internal sealed class ReceiveBuffer
{
    private readonly MemoryBudget _budget;
    private int _references = 1;

    private ReceiveBuffer(byte[] bytes, MemoryBudget budget)
    {
        Bytes = bytes;
        _budget = budget;
    }

    public byte[] Bytes { get; }

    /// <summary>Whether it was taken beyond the budget.</summary>
    public bool IsFromReserve { get; private init; }

    /// <summary>No slot references the bytes, so they may be moved or overwritten.</summary>
    public bool IsExclusive => Volatile.Read(ref _references) == 1;

    public static ReceiveBuffer Rent(int bytes, MemoryBudget budget)
    {
        byte[] array = BufferPool.OfProcess.Rent(bytes);
        budget.Take(array.Length);
        return new ReceiveBuffer(array, budget);
    }

    /// <summary>The successor of this buffer; null when the budget is used up.</summary>
    public ReceiveBuffer? TryRentLarger(int bytes, MemoryBudget budget)
    {
        bool isFromReserve = !budget.TryTake(bytes);
        if (isFromReserve && !budget.TryUseReserve(bytes, IsFromReserve)) return null;
        try
        {
            byte[] array = BufferPool.OfProcess.Rent(bytes);
            budget.Take(array.Length - bytes);
            if (isFromReserve) budget.CountReserve(array.Length);
            return new ReceiveBuffer(array, budget) { IsFromReserve = isFromReserve };
        }
        catch (OutOfMemoryException)
        {
            // A frame that the heap cannot hold costs only its own connection.
            if (isFromReserve) budget.ReleaseReserve(0);
            budget.Give(bytes);
            throw;
        }
    }

    public void AddReference() => Interlocked.Increment(ref _references);

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) != 0) return;
        BufferPool.OfProcess.Return(Bytes);
        if (IsFromReserve) _budget.ReleaseReserve(Bytes.Length);
        _budget.Give(Bytes.Length);
    }
}
