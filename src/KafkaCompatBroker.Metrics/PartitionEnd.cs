using System.Buffers.Binary;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Metrics;

/// <summary>Where a partition ends for consumers.</summary>
/// <param name="Offset">First offset that they cannot read yet.</param>
/// <param name="Log">The replica of this broker; null when it has none.</param>
/// <param name="NowMs">The time at which it was looked at, in milliseconds since 1970.</param>
internal sealed record PartitionEnd(long Offset, PartitionLog? Log, long NowMs)
{
    private const int TimestampAt = 27;
    private const int TimestampEnd = TimestampAt + sizeof(long);

    /// <summary>How long ago the batch with a record was made, by its own timestamp; null when that is not known here.</summary>
    public long? AgeMs(long offset)
    {
        if (Log is null) return null;

        // Records that retention has deleted will never be read, so the oldest remaining one counts.
        long oldest = Math.Max(offset, Log.LogStartOffset);
        LogSlice slice = Log.Read(oldest, TimestampEnd, Offset, atLeastOneBatch: true, isToSend: true);
        try
        {
            if (slice.Length < TimestampEnd) return null;

            Span<byte> timestamp = stackalloc byte[sizeof(long)];
            if (slice.File is { } file)
            {
                RandomAccess.Read(file, timestamp, slice.Position + TimestampAt);
            }
            else
            {
                slice.Memory.Span[TimestampAt..TimestampEnd].CopyTo(timestamp);
            }

            return BinaryPrimitives.ReadInt64BigEndian(timestamp) is >= 0 and var madeMs ? Math.Max(0, NowMs - madeMs) : null;
        }
        catch (IOException)
        {
            return null;
        }
        finally
        {
            slice.Lease.Dispose();
        }
    }
}
