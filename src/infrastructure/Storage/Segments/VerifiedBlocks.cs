namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The index blocks that one thread has read last. A fetch goes through its partitions in turn, so one is too few.</summary>
internal sealed class VerifiedBlocks(int blockBytes)
{
    private const int BytesMax = 64 * 1024;

    private readonly Slot?[] _slots = new Slot?[BytesMax / blockBytes];
    private int _oldest;

    /// <summary>The slot that has a block, or else the oldest one, emptied.</summary>
    public Slot SlotFor(object summary, int number)
    {
        foreach (Slot? slot in _slots)
        {
            if (slot?.Summary == summary && slot.Number == number) return slot;
        }

        Slot emptied = _slots[_oldest] ??= new(blockBytes);
        _oldest = (_oldest + 1) % _slots.Length;
        emptied.Summary = null;
        return emptied;
    }

    public void Forget(object summary)
    {
        foreach (Slot? slot in _slots)
        {
            if (slot?.Summary == summary) slot.Summary = null;
        }
    }

    public sealed class Slot(int bytes)
    {
        public byte[] Bytes { get; } = new byte[bytes];

        /// <summary>The summary that the bytes were verified by; null if they were not. No summary ever changes.</summary>
        public object? Summary { get; set; }

        public int Number { get; set; }
    }
}
