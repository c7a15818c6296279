using System.Buffers.Binary;

namespace KafkaCompatBroker.Schemas;

/// <summary>Finds the application's key in the key that Kafka Streams writes for a window, a session or an outer join.</summary>
internal static class WindowKeys
{
    private const int TimeBytes = sizeof(long);

    /// <summary>Every reading of the bytes, because a key does not say which kind it is. None for most keys.</summary>
    public static (Range Key, long StartMs)[] In(ReadOnlySpan<byte> key)
    {
        (Range Key, long StartMs)[] found = [];
        if (key.Length <= TimeBytes) return found;

        // The changelog of a window store has the start and a sequence number.
        const int WindowBytes = TimeBytes + sizeof(int);
        if (key.Length > WindowBytes && TimeIn(key[^WindowBytes..]) is { } windowMs && key[^sizeof(int)] < 0x80)
        {
            found = [(..^WindowBytes, windowMs)];
        }

        if (TimeIn(key[^TimeBytes..]) is { } startMs)
        {
            // A session has its end before its start. A windowed key in any other topic has only the start.
            const int SessionBytes = 2 * TimeBytes;
            if (key.Length > SessionBytes && TimeIn(key[^SessionBytes..]) >= startMs) found = [.. found, (..^SessionBytes, startMs)];
            found = [.. found, (..^TimeBytes, startMs)];
        }

        // The store of a left or outer join has the time and the side in front.
        return key[TimeBytes..] is [0 or 1, _, ..] && TimeIn(key) is { } joinMs ? [.. found, ((TimeBytes + 1).., joinMs)] : found;
    }

    /// <summary>Whether it lies between the years 2000 and 2100.</summary>
    public static bool IsPlausible(long startMs) => startMs is >= 946_684_800_000 and < 4_102_444_800_000;

    // Until the year 10889, a time begins with two zero bytes. No text has those, so the end of a longer key is never taken for a time.
    private static long? TimeIn(ReadOnlySpan<byte> bytes) => bytes is [0, 0, ..] ? BinaryPrimitives.ReadInt64BigEndian(bytes) : null;
}
