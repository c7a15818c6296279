using System.Buffers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>
/// Describes and reads a stray log from its segments, and from its <see cref="StrayStart"/> if it has one. It changes no file, and
/// waits for the disk. A failure does not take the log directory offline. Thread-safe.
/// </summary>
public sealed class StrayLogReader
{
    private const int SearchStepBytes = 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly IFileStore _store;
    private readonly KeptSegments _segments;
    private LogEnd? _end;

    // Where the last read ended. A segment may have no index, and searching it for every read would take quadratic time.
    private (long BaseOffset, int Position, long NextOffset) _last = (-1, 0, 0);

    internal StrayLogReader(IFileStore store, StrayLog stray)
    {
        _store = store;
        _segments = new(store, stray.Path);
        Stray = stray;
    }

    public StrayLog Stray { get; }

    /// <summary>The entry of log.dirs that it is in.</summary>
    public string LogDirectory => _store.Root;

    /// <summary>What the name of the directory says. It does not wait for the disk.</summary>
    public DescribeStraysResponse.LogData DescribeName() => new()
    {
        Path = Stray.Path,
        Id = Stray.Id,
        Topic = Stray.Name.Topic,
        PartitionIndex = Stray.Name.Partition,
        IsTruncatedEnd = Stray.IsTruncatedEnd,
        DeadlineMs = Stray.DeadlineMs ?? -1,
        SizeBytes = Stray.Bytes,
    };

    /// <summary>Null if the directory is gone. The first call reads the end of the log.</summary>
    public DescribeStraysResponse.LogData? Describe()
    {
        if (!_store.DirectoryExists(Stray.Path)) return null;
        DescribeStraysResponse.LogData log = DescribeName();
        try
        {
            log.TopicId = PartitionMetadata.Read(_store, Stray.Path);
            long[] baseOffsets = _segments.BaseOffsets();
            log.LogStartOffset = baseOffsets.FirstOrDefault();
            log.IsTruncatedEnd |= log.LogStartOffset > 0 && IsUnmarkedEnd();
            lock (_lock) (_, _, log.EndOffset, log.LastEpoch) = EndOf(baseOffsets);
            log.LogStartOffset = Math.Max(log.LogStartOffset, Math.Min(StrayStart.Read(_store, Stray.Path), log.EndOffset));
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            log.ErrorCode = ErrorCode.KafkaStorageError;
            log.ErrorMessage = cause.Message;
        }

        return log;
    }

    /// <summary>Intact batches of one segment, from the first that ends at or after the offset; at least one if there is any.</summary>
    public FetchDeletedResponse.PartitionResult Read(long offset, int bytesMax)
    {
        try
        {
            lock (_lock)
            {
                long[] baseOffsets = _segments.BaseOffsets();
                long endOffset = EndOf(baseOffsets).Offset;
                if (offset < baseOffsets.FirstOrDefault() || offset > endOffset) return new() { ErrorCode = ErrorCode.OffsetOutOfRange };
                for (int at = Math.Max(0, Array.FindLastIndex(baseOffsets, first => first <= offset)); at < baseOffsets.Length; at++)
                {
                    long segmentEnd = at + 1 < baseOffsets.Length ? baseOffsets[at + 1] : endOffset;
                    if (ReadSegment(baseOffsets[at], segmentEnd, offset, bytesMax) is { } result) return result;
                    if (at + 1 < baseOffsets.Length && _segments.LacksBatchesBefore(baseOffsets[at], segmentEnd))
                    {
                        return new() { ErrorCode = ErrorCode.CorruptMessage, DamageEndOffset = segmentEnd };
                    }
                }

                return new() { Records = ReadOnlyMemory<byte>.Empty };
            }
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            return new() { ErrorCode = ErrorCode.KafkaStorageError, ErrorMessage = cause.Message };
        }
    }

    private static BatchScanner Scanner(ISegmentFile file, int position, long nextOffset, long endOffset) =>
        new(new BadSectorReader(file.ReadInto).ReadInto, file.FileLength, nextOffset, endOffset) { Position = position };

    private static long OffsetAt(ISegmentFile file, int position, long baseOffset) =>
        position > 0 && KeptSegments.HeaderAt(file, position) is { } batch ? batch.BaseOffset : baseOffset;

    // An earlier release gave ends and whole logs the same kind of name. An end has no epochs, indexes or snapshots.
    private bool IsUnmarkedEnd() => Guid.TryParseExact(Stray.Id, "N", out Guid id) && id.Version == 7 && Array.TrueForAll(
        _store.FileNames(Stray.Path),
        static name => name == PartitionMetadata.FileName || name.EndsWith(SegmentName.LogSuffix, StringComparison.Ordinal));

    /// <summary>Null if the segment has neither a batch nor damage from the offset on.</summary>
    private FetchDeletedResponse.PartitionResult? ReadSegment(long baseOffset, long endOffset, long offset, int bytesMax)
    {
        using ISegmentFile file = _segments.Open(baseOffset);
        bool continues = _last.BaseOffset == baseOffset && _last.NextOffset <= offset;
        int from = continues ? _last.Position : _segments.IndexedPosition(file, baseOffset, offset);
        using BatchScanner scanner = Scanner(file, from, continues ? _last.NextOffset : OffsetAt(file, from, baseOffset), endOffset);
        ArrayBufferWriter<byte> batches = new(Math.Max(1, Math.Min(bytesMax, file.FileLength - from)));
        bool isFull = false;
        while (!isFull && scanner.Position < file.FileLength)
        {
            if (scanner.TryScanTo((int)Math.Min((long)scanner.Position + SearchStepBytes, file.FileLength), Take)) continue;
            if (batches.WrittenCount > 0) break;

            // Bytes that stand for no offset, such as a torn end, are no loss.
            DamagedRange damage = scanner.SkipDamage();
            long damageEnd = Math.Min(damage.NextOffset, endOffset);
            if (Math.Max(damage.FirstOffset, offset) < damageEnd)
            {
                return new() { ErrorCode = ErrorCode.CorruptMessage, DamageEndOffset = damageEnd };
            }
        }

        return batches.WrittenCount == 0 ? null : new() { Records = batches.WrittenMemory };

        void Take(in RecordBatchView batch, int position)
        {
            isFull |= batches.WrittenCount > 0 && batch.SizeInBytes > bytesMax - batches.WrittenCount;
            if (isFull) return;
            if (batch.NextOffset > offset) batches.Write(batch.Bytes);
            _last = (baseOffset, position + batch.SizeInBytes, batch.NextOffset);
        }
    }

    // It is found anew if a person has changed the last segment.
    private LogEnd EndOf(long[] baseOffsets)
    {
        if (baseOffsets is not [.., var last]) return new(0, 0, 0, -1);
        using ISegmentFile file = _segments.Open(last);
        if (_end?.BaseOffset == last && _end.FileLength == file.FileLength) return _end;

        (long offset, int? epoch) = ScanEnd(last);
        for (int at = baseOffsets.Length - 2; at >= 0 && epoch is null; at--) epoch = ScanEnd(baseOffsets[at]).Epoch;
        _last = (-1, 0, 0);
        return _end = new(last, file.FileLength, offset, epoch ?? -1);
    }

    /// <summary>The end of a segment, and the epoch of its last intact batch if it has one.</summary>
    private (long Offset, int? Epoch) ScanEnd(long baseOffset)
    {
        using ISegmentFile file = _segments.Open(baseOffset);
        long offsetMax = baseOffset + int.MaxValue + 1;
        for (int from = _segments.IndexedPosition(file, baseOffset, offsetMax); ; from = 0)
        {
            (long Offset, int? Epoch) end = (baseOffset, null);
            using BatchScanner scanner = Scanner(file, from, OffsetAt(file, from, baseOffset), offsetMax);
            DamagedRange[] damage =
                scanner.ScanPastDamage((in RecordBatchView batch, int _) => end = (batch.NextOffset, batch.PartitionLeaderEpoch));
            if (end.Epoch is null && from > 0) continue;
            if (damage is not [.., var tail] || tail.EndPosition < file.FileLength) return end;

            // A last batch that is whole but damaged counts as one offset, so that a read reports it.
            using ScanBuffer bytes = new(new BadSectorReader(file.ReadInto).ReadInto, file.FileLength);
            bool isTorn = bytes.IsTornBatch(tail.Position, tail.FirstOffset) || bytes.IsZeroFrom(tail.Position);
            return isTorn ? end : (end.Offset + 1, end.Epoch);
        }
    }

    private sealed record LogEnd(long BaseOffset, int FileLength, long Offset, int Epoch);
}
