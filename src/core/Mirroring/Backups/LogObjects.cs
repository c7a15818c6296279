using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>Describes and checks the bytes of a backup's objects.</summary>
public static class LogObjects
{
    /// <summary>Describes whole batches that are about to be stored.</summary>
    public static (LogObject Object, BatchMark LastBatch) Describe(ReadOnlySpan<byte> batches, Func<long, string> keyOfBaseOffset)
    {
        RecordBatchView.TryRead(batches, out RecordBatchView first);
        RecordBatchView last = first;
        long maxTimestampMs = -1;
        for (ReadOnlySpan<byte> rest = batches; TryTake(ref rest, out RecordBatchView batch); last = batch)
        {
            maxTimestampMs = Math.Max(maxTimestampMs, BatchRewriting.LargestTimestamp(batch));
        }

        string key = keyOfBaseOffset(first.BaseOffset);
        return (new(key, first.BaseOffset, last.NextOffset, batches.Length, Crc32C.Compute(batches), maxTimestampMs), SameLog.MarkOf(last));
    }

    /// <summary>Why bytes are not those of the object; null if they are.</summary>
    public static string? FindDamage(LogObject expected, ReadOnlySpan<byte> bytes) =>
        bytes.Length != expected.Bytes ? $"The object {expected.Key} does not have its {expected.Bytes} bytes."
        : Crc32C.Compute(bytes) != expected.Crc32c ? $"The object {expected.Key} is damaged: its checksum is wrong."
        : null;

    /// <summary>The same, and checks every batch and the order of their offsets.</summary>
    public static string? FindDamagedBatch(LogObject expected, ReadOnlySpan<byte> bytes)
    {
        long next = expected.BaseOffset;
        ReadOnlySpan<byte> rest = bytes;
        while (TryTake(ref rest, out RecordBatchView batch) && batch.BaseOffset >= next && batch.IsCrcValid()) next = batch.NextOffset;
        return bytes.Length == expected.Bytes && next != expected.NextOffset
            ? $"The object {expected.Key} is damaged at offset {next}." : FindDamage(expected, bytes);
    }

    /// <summary>The first batch from an offset on that has a record after a time: its base offset, or null.</summary>
    public static long? FindFirstAfter(ReadOnlySpan<byte> bytes, long offset, long timeMs)
    {
        while (TryTake(ref bytes, out RecordBatchView batch))
        {
            if (batch.NextOffset > offset && BatchRewriting.LargestTimestamp(batch) > timeMs) return Math.Max(offset, batch.BaseOffset);
        }

        return null;
    }

    /// <summary>Reads the objects of a partition as one log.</summary>
    public static LogRead AsLog(PointPartition partition, Func<LogObject, byte[]> read) => offset => new(
        partition.Objects.FirstOrDefault(stored => stored.NextOffset > Math.Max(offset, partition.Start)) is { } next ? read(next) : [],
        new(partition.Start, partition.End));

    private static bool TryTake(scoped ref ReadOnlySpan<byte> rest, out RecordBatchView batch)
    {
        if (RecordBatchView.TryRead(rest, out batch) != RecordBatchStatus.Ok) return false;
        rest = rest[batch.SizeInBytes..];
        return true;
    }
}
