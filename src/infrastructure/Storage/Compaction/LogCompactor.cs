using System.Diagnostics;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>
/// Compacts one log: reads the dirty part for the latest offset of each key, then rewrites groups of adjacent segments without the
/// superseded records. Appends and reads continue meanwhile; only the segment swap takes the log's lock. A crash at any moment leaves
/// either the old segments or the new one. One round runs at a time.
/// </summary>
internal sealed class LogCompactor(LogState log, SegmentSwap swap, CompactionDeadline deadline)
{
    // A merge takes about as many syncs as the flush of two segments.
    private const int MergedSegmentsMin = 4;

    private long _syncingSinceTicks;

    /// <summary>Whether the round waits for a sync, so that another may work.</summary>
    public bool IsSyncing => Volatile.Read(ref _syncingSinceTicks) > 0;

    /// <summary>Whether the round has been waiting for syncs for a second or more.</summary>
    public bool IsSyncSlow =>
        Volatile.Read(ref _syncingSinceTicks) is > 0 and var since && Stopwatch.GetElapsedTime(since).TotalSeconds >= 1;

    public bool IsDiskStalled => log.Environment.Disk.IsStalled;

    /// <summary>What cannot be parsed in a log that is left alone until the next start; null for any other.</summary>
    public string? UncleanableReason { get; set; }

    /// <summary>What the last round has kept only for other replicas; null if nothing.</summary>
    public HeldTombstones? Held { get; private set; }

    public FailureBackoff Backoff { get; } = new();

    public CompactionDeadline Deadline => deadline;

    /// <summary>What may be compacted now.</summary>
    public CompactionRange RangeAt(long wallClockMs)
    {
        Segment[] segments = log.Segments.All.ToArray();
        CompactionFacts[] facts = FactsOf(segments, withIndexes: false);
        LogConfig config = log.Config;
        long firstDirty = CompactionPlan.FirstDirty(log.CleanedUpTo, log.LogStartOffset, log.LogEndOffset);
        long lastStable = log.LastStableOffset;
        ExpiryTime now = log.Environment.ReadClock(wallClockMs);
        long firstUncleanable = CompactionPlan.FirstUncleanable(
            facts, firstDirty, lastStable, config, at => segments[at].RetentionTimestampMs(), now.For(config.MinCompactionLagMs));
        (long clean, long dirty) = CompactionPlan.Sizes(facts, firstDirty, firstUncleanable);
        CompactionRange range = deadline.Apply(new(firstDirty, firstUncleanable, clean, dirty), segments, facts, now);
        return range with { FirstUncleanable = CompactionPlan.RoundEnd(facts, range, config) };
    }

    /// <summary>
    /// Runs one round. False when the log was truncated or deleted under it: what was done so far stays done.
    /// The caller ends the round's last turn with <see cref="CleanerPace.EndTurn"/>.
    /// </summary>
    /// <exception cref="DamagedSegmentException">A segment cannot be read to its end.</exception>
    /// <exception cref="RecordFormatException">A batch cannot be read.</exception>
    /// <exception cref="OperationCanceledException">The broker stops.</exception>
    public bool Run(in CompactionRange range, KeyOffsets keys, CleanerOptions options, CleanerPace pace, long wallClockMs)
    {
        using Lock.Scope rewriting = swap.Rewriting.EnterScope();
        int truncations = log.Truncations;
        pace.AwaitTurn(this);
        long logEndOffset = log.LogEndOffset;
        if (!TryMergeUnflushed(range, truncations, pace, wallClockMs)) return false;

        // A superseding record, and the marker that commits it, must be on disk before the older record is removed from it.
        Syncing(pace, () => log.Flusher.Flush(logEndOffset));
        if (log.IsClosed) return false;
        ReadDirty(log.Segments.All.ToArray(), range, keys, pace);
        if (!log.Gaps.IsSet) Syncing(pace, () => log.Gaps.Set(log.Directory));
        long endOffset = keys.LatestOffset + 1;
        var round = new CleaningRound(
            keys, range.FirstUncleanable, LastBatches(), log.Config.DeleteRetentionMs, log.Environment.ReadClock(wallClockMs));
        BatchCleaner cleaner;
        while (true)
        {
            cleaner = new(round, options.ReplicatedEnd(log.TopicPartition), options.HoldMsMax);
            Segment[] segments = log.Segments.All.ToArray();
            if (log.Truncations != truncations) return false;
            if (TryClean(segments, endOffset, cleaner, truncations, pace, wallClockMs)) break;

            // After retention the keys stay true, because only older records have gone. But a cleaner must see every batch from the
            // log's start on, or it would mistake transactions and leave older values behind a tombstone.
            if (!HasExpired(segments[0])) return false;
        }

        lock (log.Lock)
        {
            if (log.Truncations != truncations) return false;
            log.NoteCleanedUpTo(endOffset);
        }

        Held = cleaner.Held;
        deadline.FirstHorizonMs = cleaner.FirstHorizonMs;
        return true;
    }

    private bool TryClean(Segment[] segments, long endOffset, BatchCleaner cleaner, int truncations, CleanerPace pace, long wallClockMs)
    {
        int at = 0;
        foreach (int count in CompactionPlan.Groups(FactsOf(segments, withIndexes: true), endOffset, log.Config))
        {
            if (!TryReplace(segments[at..(at + count)], segments[at + count].BaseOffset, cleaner, truncations, pace, wallClockMs))
            {
                return false;
            }

            at += count;
        }

        return true;
    }

    private bool HasExpired(Segment segment) => !log.IsClosed && segment.BaseOffset < log.Segments.First.BaseOffset;

    // A segment whose files are deleted has no more bytes to read, which looks like damage.
    private bool IsDueToRetention(Exception cause, Segment segment) =>
        cause is ObjectDisposedException or DamagedSegmentException && HasExpired(segment);

    // A flush takes several syncs for each segment, so it never catches up with a log that rolls faster. A merge removes no record, and
    // therefore needs nothing on the disk before it.
    private bool TryMergeUnflushed(CompactionRange range, int truncations, CleanerPace pace, long wallClockMs)
    {
        long firstOffset = Math.Max(range.FirstDirty, log.Flusher.RecoveryPoint);
        Segment[] segments = Array.FindAll(log.Segments.All.ToArray(), segment => segment.BaseOffset >= firstOffset);
        int at = 0;
        foreach (int count in CompactionPlan.Groups(FactsOf(segments, withIndexes: true), range.FirstUncleanable, log.Config))
        {
            Segment[] group = segments[at..(at + count)];
            at += count;
            if (count < MergedSegmentsMin) continue;
            bool isMerged = TryReplace(group, segments[at].BaseOffset, cleaner: null, truncations, pace, wallClockMs);
            if (!isMerged && !HasExpired(group[0])) return false;
        }

        return true;
    }

    // Without a cleaner, every batch stays as it is.
    private bool TryReplace(Segment[] group, long upperOffset, BatchCleaner? cleaner, int truncations, CleanerPace pace, long wallClockMs)
    {
        if (Write(group, upperOffset, cleaner, pace, wallClockMs) is not { } written) return false;
        bool isExchanged = false;
        Syncing(pace, () => isExchanged = swap.TryExchange(group, written, truncations, wallClockMs));
        return isExchanged;
    }

    private static CompactionFacts[] FactsOf(Segment[] segments, bool withIndexes)
    {
        var facts = new CompactionFacts[segments.Length];
        for (int at = 0; at < facts.Length; at++)
        {
            Segment segment = segments[at];
            long upper = at + 1 < segments.Length ? segments[at + 1].BaseOffset : segment.End.NextOffset;
            IIndexSearch? indexes = withIndexes ? segment.IndexSearch : null;
            facts[at] = new CompactionFacts(
                segment.BaseOffset, upper, segment.SizeBytes, (indexes?.OffsetEntryCount ?? 0) * OffsetIndex.EntryBytes,
                (indexes?.TimeEntryCount ?? 0) * TimeIndex.EntryBytes);
        }

        return facts;
    }

    // The latest offsets of keys, of records that will stay: not of aborted transactions, which would hide older values.
    private void ReadDirty(Segment[] segments, CompactionRange range, KeyOffsets keys, CleanerPace pace)
    {
        // A round that only removes tombstones has no dirty part.
        keys.Pass(Math.Min(range.FirstDirty, range.FirstUncleanable) - 1);
        var transactions = new CleanedTransactions();
        bool isFull = false;
        for (int at = 0; at < segments.Length - 1 && segments[at].BaseOffset < range.FirstUncleanable && !isFull; at++)
        {
            if (segments[at + 1].BaseOffset <= range.FirstDirty)
            {
                continue;
            }

            bool isRead = TryScan(segments[at], segments[at + 1].BaseOffset, transactions.Expect, pace, (in RecordBatchView batch, int _) =>
            {
                bool isUseless = transactions.IsDiscardable(batch, out AbortedTransaction? _);
                if (isFull || batch.LastOffset < range.FirstDirty)
                {
                    return;
                }

                isFull = !batch.IsControl && !isUseless && !TryNote(keys, batch, range.FirstDirty);
                if (!isFull)
                {
                    keys.Pass(batch.LastOffset);
                }
            });

            // After a missed abort marker, all later transactions of its producer would count as aborted.
            if (!isRead) transactions = new();
            if (!isFull)
            {
                // Earlier rounds may have left a hole at its end.
                keys.Pass(segments[at + 1].BaseOffset - 1);
            }
        }
    }

    private static bool TryNote(KeyOffsets keys, in RecordBatchView batch, long firstDirty)
    {
        using var records = new RecordReader(batch);
        while (records.MoveNext())
        {
            RecordView record = records.Current;
            if (record.HasKey && record.Offset >= firstDirty && !keys.TryPut(record.Key, record.Offset, isTombstone: !record.HasValue))
            {
                return false;
            }
        }

        return true;
    }

    private Dictionary<long, ProducerRecord> LastBatches()
    {
        lock (log.Lock)
        {
            return log.Producers.States.Producers.ToDictionary(producer => producer.ProducerId, producer => producer.ToRecord());
        }
    }

    private Segment? Write(Segment[] group, long upperOffset, BatchCleaner? cleaner, CleanerPace pace, long wallClockMs)
    {
        // Retention may have deleted them while the round waited for a sync.
        if (!group.All(log.Segments.Contains)) return null;
        var cleaned = new Segment(
            log.Environment.Store, log.Directory, group[0].BaseOffset, log.Config, wallClockMs, group[0].JitterMs)
        { LastUsedMs = wallClockMs, SuccessorOffset = upperOffset };
        bool isSynced = false;
        try
        {
            if (!swap.TryBegin(cleaned)) return null;
            using var writer = new BufferedSegmentWriter(cleaned, log.Environment.Reserve);
            for (int at = 0; at < group.Length; at++)
            {
                long end = at + 1 < group.Length ? group[at + 1].BaseOffset : upperOffset;
                Scan(group[at], end, cleaner is null ? null : cleaner.Expect, pace, (in RecordBatchView batch, int _) =>
                {
                    AbortedTransaction? aborted = null;
                    writer.Add(cleaner is null ? batch.Bytes : cleaner.Clean(batch, out aborted));
                    if (aborted is { } stays)
                    {
                        cleaned.AppendAborted(stays);
                    }

                    swap.SpillIndexes(cleaned);
                });
                if (cleaner is null) swap.CopyAborted(group[at], cleaned);
            }

            writer.Finish();
            long acceptedMs = ReadAcceptedMs(group);
            cleaned.FutureDate = InheritFutureDate(group, acceptedMs, log.Environment.ReadClock(wallClockMs));
            Syncing(pace, () => isSynced = swap.TrySync(cleaned, acceptedMs));
            return isSynced ? cleaned : null;
        }
        catch (Exception cause) when (IsDueToRetention(cause, group[0]))
        {
            return null;
        }
        finally
        {
            if (!isSynced) swap.Discard(cleaned);
        }
    }

    // The file of an empty segment may stand for a lost one, and is new then.
    private static long ReadAcceptedMs(Segment[] group) => group
        .Where(static segment => segment.SizeBytes > 0).DefaultIfEmpty(group[^1])
        .Max(segment => segment.ReadAcceptedMs() is >= 0 and var ms ? ms : segment.RetentionTimestampMs());

    // Each round of compaction would otherwise begin the wait anew. The youngest segment of the group decides.
    private static FutureDate? InheritFutureDate(Segment[] group, long acceptedMs, ExpiryTime now) =>
        AgeLimit.FindFutureDate(acceptedMs, known: null, now) is not { } future ? null : future with
        {
            NoticedMs = group.Max(segment => segment.ReadAcceptedMs() is var ms
                && AgeLimit.FindFutureDate(ms, segment.FutureDate, now) is { } own ? own.NoticedMs : now.NowMs - (now.EarliestMs - ms)),
        };

    private void Syncing(CleanerPace pace, Action work)
    {
        pace.EndTurn(this);
        Volatile.Write(ref _syncingSinceTicks, Stopwatch.GetTimestamp());
        try
        {
            work();
        }
        finally
        {
            Volatile.Write(ref _syncingSinceTicks, 0);
        }

        pace.AwaitTurn(this);
    }

    // False if retention has deleted the segment. A cleaner that is slower than retention would otherwise never finish a round.
    private bool TryScan(Segment segment, long endOffset, Action<List<AbortedTransaction>> expect, CleanerPace pace, BatchVisitor visit)
    {
        if (HasExpired(segment)) return false;
        try
        {
            Scan(segment, endOffset, expect, pace, visit);
            return true;
        }
        catch (Exception cause) when (IsDueToRetention(cause, segment))
        {
            return false;
        }
    }

    // A segment may have millions of aborted transactions, so they are passed to `expect` in steps, each before its first batch.
    private void Scan(Segment segment, long endOffset, Action<List<AbortedTransaction>>? expect, CleanerPace pace, BatchVisitor visit)
    {
        long expectedEnd = segment.BaseOffset;
        ExpectBeyond(expectedEnd);
        int size = segment.SizeBytes;
        if (size == 0)
        {
            return;
        }

        // A bad sector is damage for a repair, and no reason to take the whole directory offline.
        using var scanner = new BatchScanner(
            new BadSectorReader(segment.File.ReadInto).ReadInto, size, segment.BaseOffset, segment.End.NextOffset, segment.TryMap);
        _ = scanner.TryScanToEnd((in RecordBatchView batch, int position) =>
        {
            // The batch may be in a mapping, so it is not touched after a wait.
            int batchBytes = batch.SizeInBytes;
            RecordBatchView safe = batch;
            if (expect is not null && batch.LastOffset >= expectedEnd)
            {
                _ = RecordBatchView.TryRead(batch.Bytes.ToArray(), out safe);
                ExpectBeyond(safe.LastOffset);
            }

            visit(safe, position);
            pace.Throttle(batchBytes);
        });
        if (scanner.Position < Math.Min(size, segment.SizeBytes))
        {
            segment.FindDamage();
            throw new DamagedSegmentException(segment.PathOf(SegmentName.LogSuffix), scanner.Position);
        }

        void ExpectBeyond(long offset)
        {
            long from = expectedEnd;
            expectedEnd = Math.Min(segment.Transactions.WindowEnd(offset), endOffset);
            expect?.Invoke(AbortedTransactionReader.Read(log, from, expectedEnd));
        }
    }
}
