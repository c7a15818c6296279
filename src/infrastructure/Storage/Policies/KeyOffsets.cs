using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;
using System.Security.Cryptography;

namespace KafkaCompatBroker.Storage.Policies;

/// <summary>
/// The latest offset of each key of the dirty part of a log. Holds 128 bits of a hash with a random secret in place of a key, so its size
/// does not depend on the keys and no client can make two of them collide. The table misses the processor's cache on nearly every access,
/// so the fate of each record is noted beside it, which spares most of them a second lookup. One thread.
/// </summary>
public sealed class KeyOffsets
{
    /// <summary>Memory that one entry takes.</summary>
    public const int SlotBytes = 24;

    /// <summary>How many keys to <see cref="Prepare"/> before their slots are used, so that the cache misses overlap.</summary>
    internal const int GroupSize = 32;

    private const int SlotsLeast = 16;

    // With the default buffer, the fates take at most 4 MiB, for 16 million offsets.
    private const int TableBytesPerFateByte = 32;

    private readonly SipHash _hash = new(RandomNumberGenerator.GetBytes(SipHash.KeyBytes));
    private readonly Slot[] _slots;
    private readonly int _capacity;
    private readonly Slot[] _pending = new Slot[GroupSize];
    private RecordFates _fates;
    private int _count;
    private int _pendingCount;

    /// <summary>Allocates the table.</summary>
    /// <param name="bytesMax">Memory for the table at most.</param>
    /// <param name="loadFactor">Share of the slots that may be filled.</param>
    /// <param name="keysMax">How many offsets the dirty part spans; no memory is used beyond.</param>
    public KeyOffsets(long bytesMax, double loadFactor, long keysMax)
    {
        double slots = Math.Min(bytesMax / (double)SlotBytes, (keysMax / loadFactor) + 1);
        _slots = new Slot[(int)Math.Clamp(slots, SlotsLeast, Array.MaxLength / SlotBytes)];
        _capacity = Math.Max(1, (int)(_slots.Length * loadFactor));
        long fateBytes = Math.Min(bytesMax / TableBytesPerFateByte, (keysMax / RecordFates.OffsetsPerByte) + 1);
        _fates = new((int)Math.Clamp(fateBytes, 0, Array.MaxLength / TableBytesPerFateByte));
    }

    /// <summary>The highest offset that was seen, with or without a key; -1 before the first.</summary>
    public long LatestOffset { get; private set; } = -1;

    /// <summary>Notes a key. False, and nothing is noted, when there is no room for another one.</summary>
    public bool TryPut(ReadOnlySpan<byte> key, long offset, bool isTombstone)
    {
        (ulong high, ulong low) = _hash.Of(key);
        if (_pendingCount == GroupSize || _count + _pendingCount >= _capacity) PutPending();
        if (_count == _capacity && SlotOf(high, low).OffsetPlusOne == 0) return false;

        // In a malformed batch, an offset may not identify one record.
        if (offset <= LatestOffset) _fates = new(bytes: 0);
        _fates[offset] = isTombstone ? RecordFate.LatestTombstone : RecordFate.LatestValue;
        _pending[_pendingCount++] = new Slot(high, low, offset + 1);
        LatestOffset = Math.Max(LatestOffset, offset);
        return true;
    }

    /// <summary>Notes that everything up to an offset was seen.</summary>
    public void Pass(long offset) => LatestOffset = Math.Max(LatestOffset, offset);

    /// <summary>Hashes a key, and has the processor begin to load its slot.</summary>
    internal (ulong High, ulong Low) Prepare(ReadOnlySpan<byte> key)
    {
        (ulong high, ulong low) = _hash.Of(key);
        Prefetch(high);
        return (high, low);
    }

    /// <summary>The latest offset of a prepared key; -1 when it is not known.</summary>
    internal long Find((ulong High, ulong Low) key)
    {
        if (_pendingCount > 0) PutPending();
        return SlotOf(key.High, key.Low).OffsetPlusOne - 1;
    }

    /// <summary>What <see cref="Find"/> would show for the record at an offset, if that is known without its key.</summary>
    internal RecordFate FateOf(long offset)
    {
        if (_pendingCount > 0) PutPending();
        return _fates[offset];
    }

    private void PutPending()
    {
        // In a row, so that the processor also translates their addresses side by side.
        foreach (Slot entry in _pending.AsSpan(0, _pendingCount)) Prefetch(entry.High);
        foreach (Slot entry in _pending.AsSpan(0, _pendingCount))
        {
            ref Slot slot = ref SlotOf(entry.High, entry.Low);
            if (slot.OffsetPlusOne == 0) _count++;
            else _fates[slot.OffsetPlusOne - 1] = RecordFate.Superseded;
            slot = entry;
        }

        _pendingCount = 0;
    }

    // A prefetch cannot fault, so the table need not be pinned.
    private unsafe void Prefetch(ulong high)
    {
        if (Sse.IsSupported) Sse.Prefetch0(Unsafe.AsPointer(ref _slots[FirstSlotOf(high)]));
    }

    private int FirstSlotOf(ulong high) => (int)(((high >> 32) * (uint)_slots.Length) >> 32);

    private ref Slot SlotOf(ulong high, ulong low)
    {
        int at = FirstSlotOf(high);
        while (_slots[at].OffsetPlusOne != 0 && (_slots[at].High != high || _slots[at].Low != low))
        {
            at = at + 1 == _slots.Length ? 0 : at + 1;
        }

        return ref _slots[at];
    }

    private readonly record struct Slot(ulong High, ulong Low, long OffsetPlusOne);
}
