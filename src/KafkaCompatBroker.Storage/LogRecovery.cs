using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// Brings a log up from its files. After a clean shutdown it only finds the end. Otherwise every segment that reaches above the recovery
/// point is read in full: the log is cut at the first batch that is torn, damaged or out of order, and indexes, producer state and epochs
/// are made anew from there.
/// </summary>
internal sealed class LogRecovery
{
    private readonly LogEnvironment _environment;
    private readonly string _directory;
    private readonly LogConfig _config;
    private readonly long _nowMs;
    private readonly int _partition;
    private readonly SegmentList _segments = new();
    private readonly ProducerLog _producers;
    private readonly EpochLog _epochs;
    private readonly UnflushedEnds _unflushed;
    private IReadOnlySet<long> _indexed = new HashSet<long>();
    private ProducerStates? _statesAfterReindexed;

    private LogRecovery(LogEnvironment environment, string directory, int partition, LogConfig config, long nowMs)
    {
        _environment = environment;
        _directory = directory;
        _partition = partition;
        _config = config;
        _nowMs = nowMs;
        _producers = new ProducerLog(environment, directory);
        _epochs = new EpochLog(environment, directory);
        _unflushed = new UnflushedEnds(environment.Store, directory);
    }

    public static LoadedLog Load(
        LogEnvironment environment, string directory, int partition, LogConfig config, in LogCheckpoint checkpoint, long nowMs)
        => new LogRecovery(environment, directory, partition, config, nowMs).Load(checkpoint);

    /// <summary>The log of a directory that was made just now: there is nothing to look for in it.</summary>
    public static LoadedLog Create(LogEnvironment environment, string directory, int partition, LogConfig config, long nowMs)
        => new LogRecovery(environment, directory, partition, config, nowMs).Create();

    /// <summary>Makes producer state at <paramref name="endOffset"/> from the newest snapshot before it and the batches since.</summary>
    public static void RebuildProducers(
        ProducerLog producers, SegmentList segments, long logStartOffset, long endOffset, LogConfig config, long nowMs)
    {
        long from = producers.Restore(logStartOffset, endOffset, nowMs, config.ProducerExpirationMs);
        Replay(producers.States, segments.All, from, endOffset);
    }

    private static void Replay(ProducerStates states, ReadOnlySpan<Segment> segments, long from, long endOffset)
    {
        for (int at = Math.Max(0, SegmentList.Floor(segments, from)); at < segments.Length && from < endOffset; at++)
        {
            Segment segment = segments[at];
            if (segment.End.NextOffset > from && SegmentSearch.TryFindBatch(segment, from, segment.SizeBytes, out int position, out _))
            {
                Replay(states, segment, position, endOffset);
            }
        }

        states.AdvanceTo(endOffset);
    }

    private static void Replay(ProducerStates states, Segment segment, int position, long endOffset)
    {
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        walk.At(position);
        while (walk.MoveNext() && walk.Current.BaseOffset < endOffset)
        {
            if (walk.TryReadBatch(out RecordBatchView batch)
                && batch.HasProducerId
                && states.Apply(ProducerFacts.Of(batch, batch.BaseOffset, -1)) is { } completed)
            {
                states.Complete(completed);
            }
        }
    }

    private LoadedLog Create()
    {
        AddEmpty(0);
        _ = _producers.Restore(0, 0, _nowMs, _config.ProducerExpirationMs);
        return new LoadedLog(_segments, _producers, _epochs, LogStartOffset: 0, LogEndOffset: 0, RecoveryPoint: 0, HighWatermark: 0)
        {
            UnflushedEnds = _unflushed,
        };
    }

    private LoadedLog Load(in LogCheckpoint checkpoint)
    {
        LogFiles files = LogFiles.Collect(_environment.Store, _directory);
        _producers.Found(files.Snapshots);
        _unflushed.Found(files.Unflushed);
        _indexed = files.Indexed;
        _epochs.Load();
        _segments.Replace([.. files.BaseOffsets.Select(OpenSegment)]);
        long logStartOffset = Math.Max(checkpoint.LogStartOffset, files.BaseOffsets.Length > 0 ? files.BaseOffsets[0] : 0);
        if (files.BaseOffsets.Length == 0)
        {
            AddEmpty(logStartOffset);
        }

        int trusted = checkpoint.CleanShutdown ? LoadClean(files.BaseOffsets) : LoadTrusted(files.BaseOffsets, checkpoint.RecoveryPoint);
        long logEndOffset = trusted == files.BaseOffsets.Length
            ? _segments.Active.End.NextOffset : Recover(files.BaseOffsets, trusted, logStartOffset);
        if (logEndOffset < Math.Max(logStartOffset, checkpoint.HighWatermark))
        {
            _environment.Run.NoteLoss();
        }

        if (logEndOffset < logStartOffset)
        {
            StartOver(logStartOffset);
            logEndOffset = logStartOffset;
        }
        else if (trusted == files.BaseOffsets.Length)
        {
            RebuildProducers(_producers, _segments, logStartOffset, logEndOffset, _config, _nowMs);
        }

        _producers.RemoveStray(_segments.All.ToArray().Select(segment => segment.BaseOffset).ToHashSet());
        _epochs.Changed(_epochs.History.TruncateFromEnd(logEndOffset));
        _epochs.Changed(_epochs.History.TruncateFromStart(logStartOffset));
        bool clean = checkpoint.CleanShutdown && trusted == files.BaseOffsets.Length;
        // What had to be recovered is flushed again: the checkpoint may be of a time before it was cut and written anew.
        long recovered = trusted < files.BaseOffsets.Length ? files.BaseOffsets[trusted] : logEndOffset;
        long recoveryPoint = clean ? logEndOffset : Math.Min(checkpoint.RecoveryPoint, Math.Min(recovered, logEndOffset));
        if (_unflushed.Remove(end => end <= recoveryPoint || end > logEndOffset))
        {
            _environment.Store.SyncDirectory(_directory);
        }

        return new LoadedLog(_segments, _producers, _epochs, logStartOffset, logEndOffset, recoveryPoint, checkpoint.HighWatermark)
        {
            UnflushedEnds = _unflushed,
            IsCheckpointAhead = trusted < files.BaseOffsets.Length && checkpoint.RecoveryPoint > files.BaseOffsets[trusted],
        };
    }

    private Segment OpenSegment(long baseOffset)
        => new(_environment.Store, _directory, baseOffset, _config, _nowMs,
            RollPolicy.Jitter(_config, _partition, baseOffset))
        { LastUsedMs = _nowMs };

    private void AddEmpty(long baseOffset)
    {
        Segment segment = OpenSegment(baseOffset);
        segment.StartEmpty();
        if (baseOffset > 0)
        {
            _ = segment.OpenFile();
        }

        _segments.Add(segment);
    }

    // Number of segments, from the oldest, that need no recovery.
    private int LoadClean(long[] baseOffsets)
    {
        for (int at = 0; at < baseOffsets.Length - 1; at++)
        {
            LoadFull(at, baseOffsets[at + 1]);
        }

        return baseOffsets.Length == 0 || TryLoadLast(_segments.Active) ? baseOffsets.Length : baseOffsets.Length - 1;
    }

    private int LoadTrusted(long[] baseOffsets, long recoveryPoint)
    {
        int trusted = 0;
        while (trusted < baseOffsets.Length - 1 && baseOffsets[trusted + 1] <= recoveryPoint)
        {
            LoadFull(trusted, baseOffsets[trusted + 1]);
            trusted++;
        }

        return trusted;
    }

    private void LoadFull(int at, long nextBaseOffset)
    {
        Segment segment = _segments.All[at];
        int length = segment.File.FileLength;
        if (ReadTransactions(segment, nextBaseOffset) is { } transactions)
        {
            segment.StartLoaded(nextBaseOffset, length, indexes: null, transactions);
        }
        else
        {
            Reindex(at, nextBaseOffset, length);
        }

        segment.File.Rest();
    }

    // Null when the file is damaged. A missing one says that nothing was aborted, unless the offset index is missing, too.
    private TransactionIndex? ReadTransactions(Segment segment, long nextOffset)
    {
        if (!_indexed.Contains(segment.BaseOffset))
        {
            return null;
        }

        byte[]? bytes = _environment.Store.ReadAll(segment.PathOf(SegmentName.TransactionIndexSuffix));
        return bytes is null ? new TransactionIndex() : TransactionIndex.TryParse(segment.BaseOffset, nextOffset, bytes);
    }

    // Where a transaction began that ends in the segment is known from what was before.
    private void Reindex(int at, long nextBaseOffset, int length)
    {
        Segment segment = _segments.All[at];
        StorageLog.IndexesDamaged(_environment.Logger, segment.PathOf(SegmentName.LogSuffix));
        ProducerStates? states = _statesAfterReindexed;
        if (states?.EndOffset != segment.BaseOffset)
        {
            states = _producers.ReadBefore(segment.BaseOffset, _nowMs, _config.ProducerExpirationMs);
            Replay(states, _segments.All[..at], states.EndOffset, segment.BaseOffset);
        }

        _ = RecoverSegment(segment, states!);

        // Damage below the recovery point is left for who reads there to see.
        segment.StartLoaded(nextBaseOffset, length, segment.Indexes, segment.Transactions);
        states!.AdvanceTo(nextBaseOffset);
        _statesAfterReindexed = states;
    }

    // The last segment of a clean log: its index leads near the end, and batch headers must reach the end of the file exactly.
    private bool TryLoadLast(Segment segment)
    {
        int length = segment.File.FileLength;
        segment.StartLoaded(segment.BaseOffset + int.MaxValue, length, indexes: null, new TransactionIndex());
        long nextOffset = segment.BaseOffset;
        int position = 0;
        if (length > 0)
        {
            if (_environment.Store.ReadAll(segment.PathOf(SegmentName.OffsetIndexSuffix)) is not { } bytes
                || OffsetIndex.TryParse(segment.BaseOffset, bytes, length) is not { } offsets)
            {
                return false;
            }

            position = BatchScanner.Scan(
                segment.File, offsets.Last.Position, segment.BaseOffset, segment.BaseOffset + int.MaxValue,
                (in RecordBatchView batch, int _) => nextOffset = batch.NextOffset);
        }

        if (length == 0)
        {
            segment.StartEmpty();
        }
        else if (position == length && ReadTransactions(segment, nextOffset) is { } transactions)
        {
            segment.StartLoaded(nextOffset, length, indexes: null, transactions);
        }
        else
        {
            return false;
        }

        segment.File.Rest();
        return true;
    }

    private long Recover(long[] baseOffsets, int first, long logStartOffset)
    {
        long start = baseOffsets[first];
        _segments.Replace(_segments.All[..(first + 1)].ToArray());
        RebuildBefore(start, logStartOffset);
        _epochs.Changed(_epochs.History.TruncateFromEnd(start));
        for (int at = first; at < baseOffsets.Length; at++)
        {
            Segment segment = at == first ? _segments.Active : OpenSegment(baseOffsets[at]);
            if (at > first)
            {
                _producers.States.AdvanceTo(segment.BaseOffset);
                _producers.TakeSnapshot();
                _segments.Add(segment);
            }

            int length = segment.File.FileLength;
            int valid = RecoverSegment(segment, _producers.States);
            bool isCut = valid < length && !IsUnwritten(segment.File, valid);
            bool isLast = at + 1 == baseOffsets.Length;
            bool isTorn = isCut && isLast && IsTorn(segment.File, valid, segment.End.NextOffset);

            // A compacted segment may end early; one with room behind its last batch had more, unless it goes on without a gap.
            long end = segment.End.NextOffset;
            bool continues = isLast
                || end == baseOffsets[at + 1]
                || (valid == length && end < baseOffsets[at + 1] && !_unflushed.IsAnyLost(end, baseOffsets[at + 1]));
            if ((isCut && !isTorn) || !continues)
            {
                _environment.Run.NoteLoss();
            }

            if (isCut || !continues)
            {
                StorageLog.TailCut(
                    _environment.Logger, _directory, length - valid, segment.End.NextOffset, continues ? 0 : baseOffsets.Length - at - 1);
            }

            if (!continues)
            {
                Drop(baseOffsets[(at + 1)..]);
            }

            if (valid < length)
            {
                // At once, or it may come back behind what is appended next; after the later segments, or a crash would leave a gap.
                segment.File.Truncate(valid);
                segment.File.Flush();
            }

            if (!continues) break;
        }

        DropEmptyEnd();
        _producers.States.AdvanceTo(_segments.Active.End.NextOffset);
        return _segments.Active.End.NextOffset;
    }

    // A segment without batches behind a gap: what led there is lost, and no reader or replica would ever come to the end of the log.
    private void DropEmptyEnd()
    {
        ReadOnlySpan<Segment> all = _segments.All;
        int count = all.Length;
        while (count > 1 && all[count - 1].SizeBytes == 0 && all[count - 2].End.NextOffset < all[count - 1].BaseOffset)
        {
            count--;
        }

        if (count < all.Length)
        {
            Segment[] empty = all[count..].ToArray();
            Array.ForEach(empty, segment => segment.Dispose());
            _segments.Replace(all[..count].ToArray());
            Drop([.. empty.Select(segment => segment.BaseOffset)]);
        }
    }

    // Producer state at the start of what is recovered. Snapshots above are made anew on the way.
    private void RebuildBefore(long offset, long logStartOffset)
    {
        Segment[] recovered = _segments.All.ToArray();
        _segments.Replace(recovered[..^1]);
        RebuildProducers(_producers, _segments, Math.Min(logStartOffset, offset), offset, _config, _nowMs);
        _segments.Replace(recovered);
    }

    private int RecoverSegment(Segment segment, ProducerStates producers)
    {
        var builder = new IndexBuilder(segment.BaseOffset, _config.IndexIntervalBytes);
        var transactions = new TransactionIndex();
        long nextOffset = segment.BaseOffset;
        int valid = BatchScanner.Scan(
            segment.File, 0, segment.BaseOffset, segment.BaseOffset + int.MaxValue, (in RecordBatchView batch, int position) =>
        {
            builder.Note(position, batch.LastOffset, batch.MaxTimestamp);
            nextOffset = batch.NextOffset;
            if (batch.PartitionLeaderEpoch > _epochs.History.LatestEpoch)
            {
                _epochs.Changed(_epochs.History.Assign(batch.PartitionLeaderEpoch, batch.BaseOffset));
            }

            if (batch.HasProducerId)
            {
                Track(producers, transactions, ProducerFacts.Of(batch, batch.BaseOffset, -1));
            }
        });
        segment.StartLoaded(nextOffset, valid, builder.Finish(), transactions);
        segment.IndexesWritten = false;
        return valid;
    }

    private static void Track(ProducerStates producers, TransactionIndex transactions, in ProducerBatch batch)
    {
        if (producers.Apply(batch) is not { } completed)
        {
            return;
        }

        if (completed.IsAborted)
        {
            long lastStableOffset = producers.LastStableOffsetAfter(completed);
            transactions.Append(
                new AbortedTransaction(completed.ProducerId, completed.FirstOffset, completed.LastOffset, lastStableOffset));
        }

        producers.Complete(completed);
    }

    private void Drop(long[] baseOffsets)
    {
        foreach (long baseOffset in baseOffsets.OrderDescending())
        {
            using Segment segment = OpenSegment(baseOffset);
            segment.MarkDeleted();
            segment.DeleteFiles();
        }

        _producers.RemoveAt(baseOffsets);
        _environment.Store.SyncDirectory(_directory);
    }

    private void StartOver(long offset)
    {
        foreach (Segment segment in _segments.All)
        {
            segment.MarkDeleted();
            segment.DeleteFiles();
        }

        _segments.Replace([]);
        AddEmpty(offset);
        _producers.RemoveAll(offset);
        _epochs.Changed(_epochs.History.Clear());
    }

    // The beginning of the next batch and nothing else: the process was killed while it wrote, and nobody has heard of that batch.
    private static bool IsTorn(ISegmentFile file, int position, long nextOffset)
    {
        Span<byte> header = stackalloc byte[RecordBatchLayout.Records];
        int size = file.ReadInto(position, header);
        if (size < RecordBatchLayout.Records)
        {
            return position + size == file.FileLength;
        }

        long length = BinaryPrimitives.ReadInt32BigEndian(header[RecordBatchLayout.Length..]);
        return BinaryPrimitives.ReadInt64BigEndian(header) == nextOffset
            && header[RecordBatchLayout.Magic] == 2
            && position + RecordBatchLayout.Overhead + length > file.FileLength;
    }

    // Allocated but not written: what a killed broker leaves behind, and no damage.
    private static bool IsUnwritten(ISegmentFile file, int position)
    {
        Span<byte> header = stackalloc byte[RecordBatchLayout.Records];
        return !header[..file.ReadInto(position, header)].ContainsAnyExcept((byte)0);
    }
}
