using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Storage.Policies;

/// <summary>What the reading of the dirty part has shown about a record.</summary>
internal enum RecordFate
{
    /// <summary>Its key must be looked up.</summary>
    Unknown,
    Superseded,
    LatestValue,
    LatestTombstone,
}

/// <summary>Two bits for each offset from the first that is set. Offsets beyond its size, as after a wide gap, stay unknown.</summary>
internal sealed class RecordFates(int bytes)
{
    public const int OffsetsPerByte = 4;

    private readonly byte[] _bits = new byte[bytes];
    private long _firstOffset = -1;

    public RecordFate this[long offset]
    {
        get => TryLocate(offset, out int at, out int shift) ? (RecordFate)((_bits[at] >> shift) & 3) : RecordFate.Unknown;
        set
        {
            if (_firstOffset < 0) _firstOffset = offset;
            if (TryLocate(offset, out int at, out int shift)) _bits[at] = (byte)((_bits[at] & ~(3 << shift)) | ((int)value << shift));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryLocate(long offset, out int at, out int shift)
    {
        ulong distance = (ulong)(offset - _firstOffset);
        (at, shift) = ((int)(distance / OffsetsPerByte), 2 * (int)(distance % OffsetsPerByte));
        return distance / OffsetsPerByte < (ulong)_bits.Length;
    }
}
