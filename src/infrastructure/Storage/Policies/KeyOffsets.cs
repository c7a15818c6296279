using System.Security.Cryptography;

namespace KafkaCompatBroker.Storage.Policies;

/// <summary>
/// The latest offset of each key of the dirty part of a log. Holds 128 bits of a hash with a random secret in place of a key, so its size
/// does not depend on the keys and no client can make two of them collide. One thread.
/// </summary>
public sealed class KeyOffsets
{
    /// <summary>Memory that one entry takes.</summary>
    public const int SlotBytes = 24;

    private const int SlotsLeast = 16;
    private const int PendingMax = 32;

    private readonly SipHash _hash = new(RandomNumberGenerator.GetBytes(SipHash.KeyBytes));
    private readonly Slot[] _slots;
    private readonly int _capacity;
    private int _count;

    // A large table misses the processor's cache on every access. Entries go into it in groups, so that their misses overlap.
    private readonly Slot[] _pending = new Slot[PendingMax];
    private int _pendingCount;

    /// <summary>Allocates the table.</summary>
    /// <param name="bytesMax">Memory to use at most.</param>
    /// <param name="loadFactor">Share of the slots that may be filled.</param>
    /// <param name="keysMax">How many keys there can be at most; no memory is used beyond.</param>
    public KeyOffsets(long bytesMax, double loadFactor, long keysMax)
    {
        double slots = Math.Min(bytesMax / (double)SlotBytes, (keysMax / loadFactor) + 1);
        _slots = new Slot[(int)Math.Clamp(slots, SlotsLeast, Array.MaxLength / SlotBytes)];
        _capacity = Math.Max(1, (int)(_slots.Length * loadFactor));
    }

    /// <summary>The highest offset that was seen, with or without a key; -1 before the first.</summary>
    public long LatestOffset { get; private set; } = -1;

    /// <summary>Notes a key. False, and nothing is noted, when there is no room for another one.</summary>
    public bool TryPut(ReadOnlySpan<byte> key, long offset)
    {
        (ulong high, ulong low) = _hash.Of(key);
        if (_pendingCount == PendingMax || _count + _pendingCount >= _capacity) PutPending();
        if (_count == _capacity && SlotOf(high, low).OffsetPlusOne == 0) return false;

        _pending[_pendingCount++] = new Slot(high, low, offset + 1);
        LatestOffset = Math.Max(LatestOffset, offset);
        return true;
    }

    /// <summary>Notes that everything up to an offset was seen.</summary>
    public void Pass(long offset) => LatestOffset = Math.Max(LatestOffset, offset);

    /// <summary>The latest offset of a key; -1 when it is not known.</summary>
    public long Find(ReadOnlySpan<byte> key)
    {
        if (_pendingCount > 0) PutPending();
        (ulong high, ulong low) = _hash.Of(key);
        return SlotOf(high, low).OffsetPlusOne - 1;
    }

    private void PutPending()
    {
        foreach (Slot entry in _pending.AsSpan(0, _pendingCount))
        {
            ref Slot slot = ref SlotOf(entry.High, entry.Low);
            if (slot.OffsetPlusOne == 0) _count++;
            slot = entry;
        }

        _pendingCount = 0;
    }

    private ref Slot SlotOf(ulong high, ulong low)
    {
        int at = (int)(high % (uint)_slots.Length);
        while (_slots[at].OffsetPlusOne != 0 && (_slots[at].High != high || _slots[at].Low != low))
        {
            at = at + 1 == _slots.Length ? 0 : at + 1;
        }

        return ref _slots[at];
    }

    private readonly record struct Slot(ulong High, ulong Low, long OffsetPlusOne);
}
