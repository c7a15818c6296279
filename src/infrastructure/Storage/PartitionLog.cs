using KafkaCompatBroker.Protocol;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Appending;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Deleting;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Flushing;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Storage.Recovery;
using KafkaCompatBroker.Storage.Remote;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// The log of one partition in one directory. Writers come one at a time, and the log's own short lock excludes background work. Readers
/// need no lock and are never blocked by writers. Appended data survives a crash of the process; data below <see cref="RecoveryPoint"/>
/// also survives a power loss.
/// </summary>
public sealed class PartitionLog : IDisposable
{
    private readonly LogState _log;
    private readonly LogReader _reader;
    private readonly LogAppender _appender;
    private readonly LogTrimmer _trimmer;
    private readonly RecoveryStateWriter _recoveryStates;
    private bool _lacksOldestSegments;

    internal PartitionLog(
        LogEnvironment environment, TopicPartition topicPartition, Uuid topicId, string directory, LogConfig config, LoadedLog loaded,
        long? cleanedAtStart = null)
    {
        TopicId = topicId;
        _log = new(environment, topicPartition, directory, config, loaded, cleanedAtStart, () => _trimmer!.DeleteUnsyncedBelowStart());
        var missing = new MissingBatches(_log);
        foreach ((long baseOffset, long offset) in Verdict.Missing) missing.NoteMissingFrom(baseOffset, offset);
        _reader = new LogReader(_log.Segments, missing, _log.Environment.HeapReads);
        Producers = new LogProducers(_log);
        _appender = new LogAppender(_log);
        LastBatch = new LastBatch(_log);
        _trimmer = new LogTrimmer(_log, _appender);
        Retention = new LogRetention(_log, _trimmer);
        _recoveryStates = new RecoveryStateWriter(_log);
        SegmentSwap swap = new(_log, _trimmer.Deletions);
        Compactor = new LogCompactor(_log, swap, new(_log, _trimmer));
        Damage = new LogDamage(_log, _reader, _appender, swap, Verdict.Lost);
        _lacksOldestSegments = Verdict.LacksOldestSegments;
        if (config.Tiering is null) FinishLoad(config);
    }

    public TopicPartition TopicPartition => _log.TopicPartition;

    /// <summary>Zero while the partition directory has no topic id.</summary>
    public Uuid TopicId { get; private set; }

    /// <summary>Whether this process made its directory: the replica is new, or its files were lost.</summary>
    public bool WasCreated => Verdict.WasCreated;

    internal LogVerdict Verdict => _log.Verdict;

    /// <summary>The directory of the partition; changes when it is renamed for deletion.</summary>
    public string DirectoryPath => _log.Directory;

    /// <summary>Whether compaction has given up on it until the next start.</summary>
    public bool IsUncleanable => Config.IsCompacted && Compactor.UncleanableReason is not null;

    /// <summary>The log directory (an entry of log.dirs) it is in.</summary>
    public string LogDirectory => _log.Environment.Store.Root;

    /// <summary>Properties in force; a new value acts from the next append or clean-up on.</summary>
    public LogConfig Config
    {
        get => _log.Config;
        set => _log.Configure(value);
    }

    public long LogStartOffset => _log.LogStartOffset;

    /// <inheritdoc cref="LogState.RecordedStartOffset"/>
    public long RecordedStartOffset => _log.RecordedStartOffset;

    internal void NoteStartRecorded(long offset, int truncations) => _log.NoteStartRecorded(offset, truncations);

    internal long PlannedStartOffset => _log.PlannedStartOffset;

    /// <summary>Offset of the next record.</summary>
    public long LogEndOffset => _log.LogEndOffset;

    /// <summary>The high watermark as last updated; after a start, that of the checkpoint.</summary>
    public long HighWatermark => _log.HighWatermark;

    /// <summary>Below it every transaction is decided and replicated.</summary>
    public long LastStableOffset => _log.LastStableOffset;

    /// <summary>Everything below is on the device.</summary>
    public long RecoveryPoint => _log.Flusher.RecoveryPoint;

    /// <summary>Whether the partition has no other replica. See <see cref="LogStoreOptions.SyncsSoleReplicas"/>.</summary>
    public bool IsSoleReplica { get => Flusher.IsSoleReplica; set => Flusher.IsSoleReplica = value; }

    public long SizeBytes => _log.Segments.SizeBytes;

    public int SegmentCount => _log.Segments.All.Length;

    internal long TrustedEnd => _log.Flusher.TrustedEnd;

    /// <summary>Base offset of the segment that is appended to.</summary>
    public long ActiveSegmentBaseOffset => _log.Segments.Active.BaseOffset;

    public int LatestEpoch => _log.Epochs.History.LatestEpoch;

    /// <summary>As <see cref="LatestEpoch"/>, but also right for segments that were put here without their epoch checkpoint.</summary>
    public int HighestEpoch => Math.Max(LatestEpoch, Truncations == 0 ? Verdict.LastBatchEpoch : -1);

    public LogProducers Producers { get; }

    public LogDamage Damage { get; }

    public HeldTombstones? HeldTombstones => Config.IsCompacted ? Compactor.Held : null;

    public FutureSegment? FutureSegment => _trimmer.FutureSegment;

    /// <summary>The records below this offset were copied as history, so they are older than their arrival here says.</summary>
    public long DatedEndOffset => _appender.DatedEndOffset;

    /// <inheritdoc cref="LogMark.ErasedKeys"/>
    public bool MayHaveErasedKeys => _log.ErasedKeys.IsSet;

    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public void MarkErasedKeys() => _log.ErasedKeys.Set(DirectoryPath);

    /// <inheritdoc cref="LogMark.LongAbsence"/>
    /// <exception cref="IOException">It is set, and the disk is full or has failed.</exception>
    public bool WasLongAbsent
    {
        get => _log.LongAbsence.IsSet;
        set => _log.LongAbsence.Change(DirectoryPath, value);
    }

    /// <inheritdoc cref="ExpiryClock.Read"/>
    public ExpiryTime ReadClock(long wallClockMs) => Environment.ReadClock(wallClockMs);

    public LogTier Tier => new(_log, Damage);

    public IReadOnlyList<EpochStart> Epochs => _log.Epochs.History.Entries;

    /// <summary>Everything below went through a round of compaction; 0 before the first.</summary>
    public long CleanedUpTo => _log.CleanedUpTo;

    /// <summary>How often the log was truncated since it was opened.</summary>
    public int Truncations => _log.Truncations;

    /// <summary>Whether the log directory has failed; appends are refused then, reads are not.</summary>
    public bool IsOffline => _log.Environment.Failure is not null;

    /// <summary>How the disk of the log directory responds.</summary>
    public DiskActivity Disk => _log.Environment.Disk;

    /// <summary>Whether the number of unflushed records has reached flush.messages.</summary>
    public bool IsFlushDue => LogEndOffset - RecoveryPoint >= Config.FlushMessages;

    /// <summary>
    /// Gives a loaded log the properties of its topic. A broker with tiered storage loads every log as tiered, so only now is it known
    /// whether missing oldest segments may be in the remote store. It may wait for the disk, and move the log start offset.
    /// </summary>
    public void FinishLoad(LogConfig config)
    {
        if (_lacksOldestSegments && config.Tiering is null)
        {
            // Tiering may have been switched off while this broker was down, which gives up the remote part.
            if (!config.DeletesRemoteOnDisable) Damage.NoteMissingStart(LogStartOffset);

            // Without room for that note the log goes on as Apache Kafka's does.
            _log.MoveStart(Segments.First.BaseOffset);
        }

        if (_lacksOldestSegments && config.Tiering is not null) _log.NoteLoadedWithoutOldestSegments();
        _lacksOldestSegments = false;
        Config = config;
    }

    /// <summary>
    /// Validates, assigns offsets and appends what a client or coordinator sends to the leader. Durable on return only when flush.messages
    /// asks for it and the context does not defer the flush.
    /// </summary>
    public AppendOutcome Append(ReadOnlyMemory<byte> records, in AppendContext context)
    {
        LogConfig config = Config;
        FaultPoints.Pass("validation of a batch");
        if (!RecordAdmission.TryAdmit(
            records, _log.Rules, config.SegmentBytes, context, out BatchValidation admitted, out AppendOutcome refused))
        {
            return refused with { LogStartOffset = LogStartOffset };
        }

        AppendOutcome outcome;
        lock (_log.Lock)
        {
            outcome = Guarded("append", (Log: this, admitted, context), static x => x.Log._appender.Append(x.admitted, x.context));
            if (outcome is { Error: ErrorCode.None, IsDuplicate: false }) LastBatch.Appended(admitted, context);
        }

        if (!admitted.Bytes.Span.Overlaps(records.Span)) outcome = outcome with { RebuiltBytes = admitted.Bytes.Length };
        return outcome.Error == ErrorCode.None && !outcome.IsDuplicate && !context.DefersFlush ? FlushIfDue(outcome, config) : outcome;
    }

    /// <summary>Ends what <see cref="AppendContext.SharesBatch"/> began, so that the log holds no large batch and no open file.</summary>
    public void EndSharing() => LastBatch.EndSharing();

    /// <summary>
    /// Appends batches that have offsets and epochs already: from the leader, or of a log whose offsets are given elsewhere. A partial
    /// batch at the end is left out. CORRUPT_MESSAGE for a bad checksum, OFFSET_OUT_OF_RANGE for offsets that do not go on from the end.
    /// </summary>
    /// <param name="acceptedMs">
    /// For batches that are history, <see cref="LogSlice.ReadAcceptedMs"/> of their source or <see cref="LogSlice.UnknownMs"/>. Null for
    /// those that have only just been accepted.
    /// </param>
    public AppendOutcome AppendFromLeader(ReadOnlyMemory<byte> batches, long wallClockMs, bool defersFlush = false, long? acceptedMs = null)
    {
        LogConfig config = Config;
        batches = AssignedBatches.WithoutLostOffsetsBelow(batches, LogEndOffset);

        // After DeleteRecords the leader's log may start inside a batch. An empty log needs that whole batch.
        if (LogEndOffset == _log.LocalStartOffset && AssignedBatches.FirstBaseOffsetAround(batches.Span, LogEndOffset) is { } baseOffset)
        {
            TruncateFullyAndStartAt(baseOffset, wallClockMs);
        }

        AppendOutcome outcome;
        lock (_log.Lock)
        {
            outcome = Guarded(
                "append", (Log: this, batches, wallClockMs, acceptedMs),
                static x => x.Log._appender.AppendAssigned(x.batches, x.wallClockMs, x.acceptedMs));
        }

        // After a gap that no segment can span, the write may have failed in a new segment beyond the end of the log.
        if (outcome.Error != ErrorCode.None && ActiveSegmentBaseOffset > LogEndOffset && !IsOffline) UndoRoll(wallClockMs);
        return outcome.Error == ErrorCode.None && !defersFlush ? FlushIfDue(outcome, config) : outcome;
    }

    /// <summary>
    /// Whole batches from the one that contains <paramref name="offset"/> on that end before <paramref name="endOffsetExclusive"/>. Those
    /// <paramref name="isToSend"/> to Kafka's clients may end with a part of a batch, and stay in <see cref="LogSlice.File"/> when many.
    /// With <paramref name="onlyCached"/> the result is <see cref="ReadStatus.Cold"/> where the read would wait for the device.
    /// </summary>
    public LogSlice Read(
        long offset, int bytesMax, long endOffsetExclusive, bool atLeastOneBatch, bool isToSend = false, bool onlyCached = false)
    {
        long end = LogEndOffset;
        if (offset < LogStartOffset || offset > end)
        {
            return LogSlice.OutOfRange;
        }

        if (offset >= endOffsetExclusive || offset == end) return LogSlice.Empty;
        if (offset < _log.LocalStartOffset) return LogSlice.Remote;

        end = Math.Min(endOffsetExclusive, end);
        if (isToSend && LastBatch.TryRead(offset, end, bytesMax, out LogSlice slice)) return slice;
        try
        {
            slice = _reader.Read(offset, bytesMax, end, atLeastOneBatch, isToSend, onlyCached);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // Do not fence the directory: descriptors may have run out temporarily, or a single sector may be bad.
            StorageLog.ReadFailed(_log.Environment.Logger, DirectoryPath, offset, cause.Message);
            if (BadSectorReader.IsDeviceError(cause)) Damage.ReportUnreadable(offset);
            return LogSlice.Failed;
        }

        if (slice.Status == ReadStatus.Corrupt) Damage.Report();
        if (offset >= _log.LocalStartOffset)
        {
            return slice;
        }

        // Retention has deleted the segment of this read, which may have returned a later one.
        slice.Lease.Dispose();
        return offset < LogStartOffset ? LogSlice.OutOfRange : LogSlice.Remote;
    }

    /// <summary>The first record whose timestamp is not below the given one; null when there is none.</summary>
    /// <exception cref="StorageException">The log cannot be read now; that fences nothing.</exception>
    public TimestampedOffset? FindByTimestamp(long timestampMs) =>
        TimestampSearch.Guarded(_log, () => TimestampSearch.FirstAtOrAfter(_log.Segments, timestampMs, LogStartOffset, LogEndOffset));

    /// <summary>The first record that has the largest timestamp of the log; null when no record has one.</summary>
    /// <exception cref="StorageException">The log cannot be read now; that fences nothing.</exception>
    public TimestampedOffset? MaxTimestamp() =>
        TimestampSearch.Guarded(_log, () => TimestampSearch.Largest(_log.Segments, LogStartOffset, LogEndOffset));

    /// <summary>Where an epoch ended here (OffsetForLeaderEpoch); epoch and offset are -1 when it is not known.</summary>
    public EpochStart OffsetForEpoch(int epoch) => _log.Epochs.History.EndOf(epoch, LogEndOffset);

    /// <summary>Epoch of the batch at an offset; -1 when unknown.</summary>
    public int EpochOf(long offset) => _log.Epochs.History.EpochOf(offset);

    /// <summary>Where the segment that holds an offset ends.</summary>
    public long UpperBoundAt(long offset) => _reader.UpperBoundAt(offset, LogEndOffset);

    /// <inheritdoc cref="AbortedTransactionReader.Read(LogState, long, long, Segment)"/>
    public IReadOnlyList<AbortedTransaction> AbortedTransactions(long from, long to) => AbortedTransactionReader.Read(_log, from, to);

    /// <inheritdoc cref="AbortedTransactionReader.TryRead"/>
    public ReadStatus ReadAbortedTransactions(long from, long to, bool onlyCached, out IReadOnlyList<AbortedTransaction> found) =>
        AbortedTransactionReader.TryRead(_log, from, to, onlyCached, out found);

    /// <summary>Whether the marker of an aborted transaction is at or above an offset.</summary>
    public bool HasAbortedTransactionsFrom(long offset) => _reader.HasAbortedTransactionsFrom(offset);

    /// <summary>Sets the high watermark. It never exceeds the log end offset, and may go back when leadership changes.</summary>
    public void UpdateHighWatermark(long highWatermark)
    {
        lock (_log.MemoryLock)
        {
            _log.MoveHighWatermark(highWatermark);
            _log.Producers.States.HighWatermarkMovedTo(HighWatermark);
            _log.PublishUnstable();
            _log.CheckOffsets();
        }
    }

    /// <summary>Notes that this replica leads from the end of the log on. The caller keeps appends and truncations out.</summary>
    public void BeginEpoch(int epoch)
    {
        lock (_log.MemoryLock)
        {
            _log.NoteEpoch(epoch, LogEndOffset);
        }
    }

    /// <summary>Names the topic of a log that does not know it yet.</summary>
    public void AssignTopicId(Uuid topicId)
    {
        lock (_log.Lock)
        {
            TopicId = topicId;
            Checkpoints.PartitionMetadata.Write(_log.Environment.Store, DirectoryPath, topicId, durable: true);
        }
    }

    /// <summary>Removes everything from an offset on; a batch that contains it goes as a whole. Nothing when the log ends before.</summary>
    public void TruncateTo(long offset, long wallClockMs)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        using KeptTruncation? kept = KeptTruncation.Begin(_log, offset, wallClockMs);
        kept?.CopyEndOfSegment();
        Truncate(() => _trimmer.TruncateTo(offset, wallClockMs, kept));
    }

    /// <summary>The largest timestamp of the last segment with records; null if there is none or it cannot be read. May block.</summary>
    public long? ReadNewestTimestampMs()
    {
        try
        {
            return Array.FindLast(_log.Segments.All.ToArray(), static segment => segment.SizeBytes > 0)?.RetentionTimestampMs();
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            return null;
        }
    }

    /// <summary>Removes everything; the log is empty and begins at the offset.</summary>
    public void TruncateFullyAndStartAt(long offset, long wallClockMs)
    {
        using KeptTruncation? kept = KeptTruncation.Begin(_log, offset, wallClockMs);

        // Otherwise the next start would miss the records below the offset. A new replica has had none, and there may be thousands.
        bool isRecordedFirst = _log.IsReplica && offset > LogStartOffset && (LogEndOffset > 0 || LatestEpoch >= 0);
        try
        {
            _log.PlanStart(isRecordedFirst ? offset : 0);
            if (isRecordedFirst && Environment.TryWriteLogStarts() != ErrorCode.None) throw Environment.Failure!;
            Truncate(() => _trimmer.Restart(offset, wallClockMs, kept));
        }
        finally
        {
            _log.PlanStart(0);
            _log.ForgetHigherRecordedStart();
            if (isRecordedFirst && LogStartOffset < offset) Environment.TryWriteLogStarts();
        }
    }

    /// <summary>Removes everything; the log continues after a remote part, with its epochs and producers.</summary>
    public void RestartAfter(LogHead head, long wallClockMs) => Truncate(() => _trimmer.RestartAfter(head, wallClockMs));

    /// <summary>Removes everything; the log continues where the local files of another begin.</summary>
    public void RestartAsCopyOf(PartitionLog source, long wallClockMs)
    {
        if (source.Tier.Head(wallClockMs) is { } head) RestartAfter(head, wallClockMs);
        else TruncateFullyAndStartAt(source.LogStartOffset, wallClockMs);
    }

    /// <summary>
    /// Moves the start forward (DeleteRecords); segments below go at the next clean-up. False when it is above the high watermark.
    /// </summary>
    public bool AdvanceLogStartOffset(long offset)
    {
        lock (_log.Lock)
        {
            if (offset > HighWatermark)
            {
                return false;
            }

            _log.MoveStart(offset);
            lock (_log.MemoryLock) _log.CheckOffsets();
        }

        _log.RecordStartSoon();
        return true;
    }

    /// <summary>Completes when no crash can take the log start offset back; KAFKA_STORAGE_ERROR if the directory has failed.</summary>
    public Task<ErrorCode> RecordLogStartAsync() =>
        RecordedStartOffset < LogStartOffset ? Environment.WriteLogStartsSoon() : Task.FromResult(ErrorCode.None);

    /// <summary>Makes everything appended so far durable and moves the recovery point.</summary>
    /// <exception cref="StorageException">The log directory has failed and is fenced now.</exception>
    public void Flush() => _log.Flusher.Flush(LogEndOffset);

    /// <summary>Deletes segments that retention or the log start offset make due; the files follow after file.delete.delay.ms.</summary>
    public int DeleteOldSegments(long wallClockMs) => Retention.Apply(wallClockMs);

    /// <summary>
    /// Periodic work: flush.ms, delayed deletions, producer expiration, and closing segments that were idle for <paramref name="idleMs"/>.
    /// </summary>
    public void Tick(long wallClockMs, long idleMs)
    {
        if (_log.IsClosed || IsOffline)
        {
            return;
        }

        _log.ForgetChange();
        if (Config.FlushMs != long.MaxValue && RecoveryPoint < LogEndOffset) _log.NoteChange();

        if (_trimmer.Deletions.AnyDue(wallClockMs))
        {
            _log.FilesLock.TryRun(_ => _trimmer.Deletions.Run(Environment.Remover, wallClockMs));
        }

        _recoveryStates.Tick(wallClockMs);
        _appender.ExtendIndexFilesSoon(wallClockMs);
        long producerClockMs = _log.Environment.ProducerClockMs(_log.Config, wallClockMs);
        lock (_log.Lock)
        {
            _log.Flusher.FlushSoonIfDue(Config.FlushMs, wallClockMs);
            lock (_log.MemoryLock) _log.Producers.RemoveExpired(Config, producerClockMs);
            ReadOnlySpan<Segment> all = _log.Segments.All;
            for (int at = 0; at < all.Length && !_log.IsClosed; at++)
            {
                all[at].CloseIfIdle(wallClockMs, idleMs, isActive: at == all.Length - 1);
            }
        }
    }

    /// <summary>Closes the log. After a clean close everything is durable and the next start needs no recovery.</summary>
    public void Close(bool clean) => Close(clean, durable: true);

    /// <summary>As <see cref="Close(bool)"/>; when not <paramref name="durable"/> the caller flushes the file system afterwards.</summary>
    internal void Close(bool clean, bool durable)
    {
        // With very many logs that never had a record, writing three files for each would dominate the shutdown and the next start.
        bool isUnused = !durable && LogEndOffset == 0 && !_log.Segments.Active.HasFile;
        if (clean && !isUnused && !_log.IsClosed && !IsOffline)
        {
            lock (_log.Lock)
            {
                // Without it the next start replays the producers that were dropped, and so recognizes their retries.
                if (!_log.Producers.States.HasDropped) _log.Producers.TakeSnapshot();
            }

            _log.Flusher.Close(durable);
        }

        Dispose();
    }

    /// <summary>Call it after that flush of the file system.</summary>
    internal void RemoveMarksOfSyncedSegments() => _log.Flusher.UnflushedEnds.Remove(end => end <= RecoveryPoint);

    internal LogRetention Retention { get; }

    internal LogCompactor Compactor { get; }

    internal LastBatch LastBatch { get; }

    internal LogFlusher Flusher => _log.Flusher;

    internal SegmentList Segments => _log.Segments;

    internal LogEnvironment Environment => _log.Environment;

    internal bool IsLockedByCurrentThread =>
        _log.FilesLock.IsHeldByCurrentThread || _log.Lock.IsHeldByCurrentThread || _log.MemoryLock.IsHeldByCurrentThread;

    /// <summary>Whether it was closed, or deleted.</summary>
    public bool IsClosed => _log.IsClosed;

    public void Dispose() => _log.FilesLock.Close(DisposeSegments);

    /// <summary>Closes the log and renames its directory, so that it no longer counts as the partition's.</summary>
    internal void RenameDirectory(string path) => _log.FilesLock.Close(() =>
    {
        DisposeSegments();
        _log.Environment.Store.Rename(DirectoryPath, path);
        _log.NoteRenamed(path);
    });

    private void UndoRoll(long wallClockMs) => Environment.Attempt("truncate", DirectoryPath, () => TruncateTo(LogEndOffset, wallClockMs));

    private void DisposeSegments()
    {
        lock (_log.Lock)
        {
            _log.Close();
            LastBatch.Release();
            _trimmer.Deletions.Close();
            foreach (Segment segment in _log.Segments.All)
            {
                segment.Dispose();
            }
        }
    }

    private AppendOutcome FlushIfDue(in AppendOutcome outcome, LogConfig config)
    {
        if (config.FlushMessages == long.MaxValue || outcome.LastOffset + 1 - RecoveryPoint < config.FlushMessages)
        {
            return outcome;
        }

        try
        {
            Flush();
            return outcome;
        }
        catch (IOException)
        {
            return AppendOutcome.Refused(ErrorCode.KafkaStorageError, logStartOffset: LogStartOffset);
        }
    }

    // Appends return KAFKA_STORAGE_ERROR instead of throwing. A full disk fails only this append; any other file failure fences the
    // directory.
    private AppendOutcome Guarded<TState>(string operation, in TState state, Func<TState, AppendOutcome> append)
    {
        if (_log.IsClosed || IsOffline)
        {
            return AppendOutcome.Refused(ErrorCode.KafkaStorageError, logStartOffset: LogStartOffset);
        }

        try
        {
            return append(state);
        }
        catch (DiskFullException)
        {
            bool isDue = Environment.Failing.ShouldLog(operation, LogDirectory);
            if (isDue) StorageLog.DiskFull(Environment.Logger, LogDirectory, operation, DirectoryPath);
            return AppendOutcome.Refused(ErrorCode.KafkaStorageError, DiskReserve.RefusalMessage, logStartOffset: LogStartOffset);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            _log.Environment.Fence(operation, cause);
        }

        return AppendOutcome.Refused(ErrorCode.KafkaStorageError, logStartOffset: LogStartOffset);
    }

    private void Truncate(Action change)
    {
        long startOffset = LogStartOffset;
        _log.FilesLock.Rewrite(() => _log.ChangeSegments("truncate", () =>
        {
            lock (_log.MemoryLock) change();

            // The replay of producer state may have met damage.
            if (Damage.IsKnown) Damage.Report();
        }));

        // After a crash, a checkpoint with the higher start would hide the records that come next.
        if (_log.IsReplica && LogStartOffset < startOffset) Environment.TryWriteLogStarts();
        else _log.RecordStartSoon();
    }
}
