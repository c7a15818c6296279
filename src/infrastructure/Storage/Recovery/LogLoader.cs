using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>
/// Loads one log. It gathers the <see cref="LogEvidence"/>, asks <see cref="RecoveryRules"/> about each segment from the oldest on, and
/// performs the steps in an order that survives a crash. The result is a <see cref="LogVerdict"/>.
/// </summary>
internal sealed class LogLoader(
    IFileStore store, ILogger logger, string directory, TopicPartition partition, LogConfig config, long wallClockMs)
{
    // It describes the log up to the segment that is being loaded.
    private readonly LoadedLog _log = new(
        new(), new(store, logger, directory), new(store, logger, directory), new(store, directory), new(store, directory),
        new(store, directory));

    private readonly SetAsideFiles _setAside = new(store, logger, directory, wallClockMs);
    private readonly List<(long BaseOffset, long Offset)> _missing = [];
    private readonly List<Segment> _segments = [];
    private long _recoveredFrom = long.MaxValue;
    private bool _hasDroppedRecords;
    private int _lastBatchEpoch = -1;

    // Producer state at the end of the segment that was reindexed last, so that the next one need not replay it.
    private ProducerStates? _statesAfterReindexed;

    public ProducerMemory? Producers { init => _log.Producers.States.Memory = value; }

    private bool IsRecovering => _recoveredFrom != long.MaxValue;

    /// <summary>Creates the log of a new directory, without scanning it.</summary>
    public LoadedLog Create()
    {
        _log.Segments.Add(NewEmpty(0));
        _ = _log.Producers.Restore(0, 0, wallClockMs, config.ProducerExpirationMs);
        return _log;
    }

    public LoadedLog Load(LogCheckpoint checkpoint)
    {
        try
        {
            return LoadSegments(checkpoint);
        }
        catch
        {
            _log.Producers.States.Memory = null;
            throw;
        }
    }

    private LoadedLog LoadSegments(LogCheckpoint checkpoint)
    {
        string[] names = Leftovers.Clear(store, directory);
        if (checkpoint.IsCopyOfRunningNode)
        {
            SetAside(new RunningCopy(store, new(names, default, new(), config), Open).Prepare());
            store.SyncDirectory(directory);
            names = store.FileNames(directory);
        }

        LogEvidence evidence = Observe(names, checkpoint);
        for (int at = 0; at < evidence.BaseOffsets.Length; at++)
        {
            if (!LoadSegment(evidence, at)) break;
        }

        if (IsRecovering) EndRecovery();
        long start = evidence.LogStartOffset;
        _log.Segments.Replace(_segments.Count > 0 ? [.. _segments] : [NewEmpty(start)]);
        if (_log.Segments.Active.End.NextOffset < start) StartOver(start);
        else if (!IsRecovering) RebuildProducers(evidence, _log.Segments.Active.End.NextOffset);

        long end = _log.Segments.Active.End.NextOffset;
        LogVerdict verdict = new(checkpoint, start, end, evidence.WasClosed && !IsRecovering ? end : Math.Min(evidence.RecoveryPoint, end))
        {
            RecoveredFrom = _recoveredFrom,
            HasDroppedRecords = _hasDroppedRecords,
            LacksOldestSegments = evidence.LacksOldestSegments,
            Missing = _missing.ToArray(),
            Lost = LostRange.In(evidence.Names),
            HasGapMark = evidence.HasGapMark,
            HasErasedKeysMark = evidence.Names.Contains(LogMark.ErasedKeys),
            HasLongAbsenceMark = evidence.Names.Contains(LogMark.LongAbsence),
            LastBatchEpoch = _lastBatchEpoch,
        };
        FitSideFiles(verdict);
        return _log with { Verdict = verdict };
    }

    private LogEvidence Observe(string[] names, LogCheckpoint checkpoint)
    {
        _log.Producers.Found(SegmentName.OffsetsIn(names, SegmentName.SnapshotSuffix));
        _log.UnflushedEnds.Found(names);
        _log.ReplayMarks.Found(names);
        _log.Epochs.Load(names);

        // The epochs as their file has them tell the epochs of damaged batches.
        LogEvidence evidence = new(names, checkpoint, new(), config);
        evidence.Epochs.Load(_log.Epochs.History.Entries);
        return evidence with { Prefix = ConfirmState(evidence) };
    }

    // Null unless recovery is needed, and may begin at the recovery state.
    private RecoveredPrefix? ConfirmState(LogEvidence evidence)
    {
        try
        {
            RecoveryState? state = _log.RecoveryState.Load(evidence.Names);
            if (state is null || evidence.WasClosed || _log.ReplayMarks.First != long.MaxValue) return null;
            if (state.BaseOffset > evidence.IndexedEnd) return null;
            long passed = Math.Max(evidence.RecoveryPoint, state.End.NextOffset - 1);
            if (evidence.BaseOffsets.LastOrDefault(offset => offset <= passed, -1) != state.BaseOffset) return null;
            using Segment segment = Open(state.BaseOffset);
            return RecoveredPrefix.TryConfirm(state, segment, evidence.Epochs, evidence.LogStartOffset);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // The full recovery reads neither the state nor the index files, and reports a segment that it cannot read.
            return null;
        }
    }

    // False if the later segments were set aside.
    private bool LoadSegment(LogEvidence evidence, int at)
    {
        Segment segment = Open(evidence.BaseOffsets[at]);
        long? next = at + 1 < evidence.BaseOffsets.Length ? evidence.BaseOffsets[at + 1] : null;
        Finding finding = Inspect(evidence, segment, next, out ClosedSegment? closed);
        RecoveryStep step = RecoveryRules.Decide(finding, evidence.DurabilityBelow(next ?? long.MaxValue));
        if (step is RecoveryStep.Replay or RecoveryStep.Scan) ContinueRecovery(evidence, segment, next);
        _segments.Add(segment);
        switch (step)
        {
            case RecoveryStep.Trust:
                segment.StartLoaded(closed!.NextOffset, segment.File.FileLength, indexes: null, closed.Transactions);
                if (next is null && segment.SizeBytes == 0) segment.StartEmpty();
                _lastBatchEpoch = closed.LastBatchEpoch;
                break;
            case RecoveryStep.Reindex:
                Reindex(evidence, segment, next!.Value);
                break;
            case RecoveryStep.Replay:
                Reader(evidence, segment).Reindex(next!.Value, DerivedState.Producers);
                break;
            default:
                return Scan(evidence, segment, next);
        }

        segment.File.CloseDescriptor();
        return true;
    }

    private Finding Inspect(LogEvidence evidence, Segment segment, long? nextBaseOffset, out ClosedSegment? closed)
    {
        closed = null;
        long trustedEnd = Math.Min(evidence.WasClosed ? long.MaxValue : evidence.RecoveryPoint, _log.ReplayMarks.First);
        if (nextBaseOffset is not { } next)
        {
            if (trustedEnd == long.MaxValue) closed = ClosedSegment.TryReadLast(store, evidence, segment);
            return closed is null || closed.NextOffset > evidence.IndexedEnd ? Finding.OpenSegment : Finding.ClosedSegment;
        }

        IndexChecksums checksums = IndexChecksums.Read(store, segment);
        if (ClosedSegment.MissingFrom(segment, next, checksums) is { } offset) NoteMissing(segment, offset);
        if (next > Math.Min(trustedEnd, evidence.IndexedEnd)) return Finding.StaleProducerState;
        closed = ClosedSegment.TryRead(store, evidence, segment, next, checksums);
        return closed is null ? Finding.BadIndexes : Finding.ClosedSegment;
    }

    // The start of a transaction that ends in this segment comes from the producer state before it.
    private void Reindex(LogEvidence evidence, Segment segment, long nextBaseOffset)
    {
        if (!evidence.Checkpoint.IsCopyOfRunningNode) StorageLog.IndexesDamaged(logger, segment.PathOf(SegmentName.LogSuffix));
        ProducerStates? states = _statesAfterReindexed;
        if (states?.EndOffset != segment.BaseOffset)
        {
            states = _log.Producers.ReadBefore(segment.BaseOffset, wallClockMs, config.ProducerExpirationMs);
            ProducerReplay.Run(states, [.. _segments[..^1]], states.EndOffset, segment.BaseOffset);
        }

        Reader(evidence, segment, states).Reindex(nextBaseOffset, DerivedState.Transactions);
        states!.AdvanceTo(nextBaseOffset);
        _statesAfterReindexed = states;
    }

    // Brings producer state and epochs to the place where the reading of a segment begins.
    private void ContinueRecovery(LogEvidence evidence, Segment segment, long? nextBaseOffset)
    {
        if (IsRecovering)
        {
            _log.Producers.States.AdvanceTo(segment.BaseOffset);
            _log.Producers.TakeSnapshot();
        }
        else
        {
            _recoveredFrom = segment.BaseOffset;
            _log.Segments.Replace([.. _segments]);
            RebuildProducers(evidence, segment.BaseOffset);
            if (evidence.Prefix is { State: var state }) _log.Producers.States.Load(state.Producers, state.End.NextOffset);
            else _log.RecoveryState.DeleteIfAbove(0);
            _log.Epochs.Changed(_log.Epochs.History.TruncateFromEnd(evidence.Prefix?.LastBaseOffset ?? segment.BaseOffset));
        }

        if (nextBaseOffset is { } next && segment.File.FileLength == 0) Reader(evidence, segment).KeepEpochs(segment.BaseOffset, next);
    }

    private bool Scan(LogEvidence evidence, Segment segment, long? nextBaseOffset)
    {
        int length = segment.File.FileLength;
        SegmentRecovery reader = Reader(evidence, segment);
        (Finding tail, RecoveryStep tailStep) = reader.Scan(isLast: nextBaseOffset is null);
        (long end, int valid) = segment.End;
        long next = nextBaseOffset ?? end;
        RecoveryStep gapStep = RecoveryRules.Decide(InspectGap(end, next, isWhole: valid == length), evidence.DurabilityBelow(next));
        _hasDroppedRecords |= tailStep == RecoveryStep.SetAside || gapStep != RecoveryStep.Trust;
        if (gapStep == RecoveryStep.KeepAsDamage)
        {
            reader.KeepEpochs(end, next);
            NoteMissing(segment, end);
        }

        // The later segments go first, or a crash would leave a gap.
        long[] later = gapStep == RecoveryStep.SetAside ? Array.FindAll(evidence.BaseOffsets, offset => offset >= next) : [];
        if (tail != Finding.Zeros || later.Length > 0) StorageLog.TailCut(logger, directory, length - valid, end, later.Length);
        SetAside(later);
        if (tailStep == RecoveryStep.SetAside) _setAside.Copy(segment.File, valid, length, end);
        if (valid < length)
        {
            // Durably, or the bytes may reappear after later appends.
            segment.TruncateFile(valid);
            segment.File.Flush();
        }

        return later.Length == 0;
    }

    private Finding InspectGap(long end, long nextBaseOffset, bool isWhole)
    {
        if (end == nextBaseOffset) return Finding.NextSegmentFollows;
        if (!isWhole || end > nextBaseOffset) return Finding.BrokenSequence;
        if (!_log.UnflushedEnds.IsAnyLost(end, nextBaseOffset)) return Finding.NextSegmentFollows;
        using Segment next = Open(nextBaseOffset);
        return next.File.FileLength > 0 ? Finding.MissingRecords : Finding.BrokenSequence;
    }

    private void NoteMissing(Segment segment, long offset)
    {
        if (_missing.Exists(known => known.BaseOffset == segment.BaseOffset)) return;
        segment.SuccessorOffset = offset > segment.BaseOffset ? offset : Segment.NoBatchesLeft;
        _missing.Add((segment.BaseOffset, offset));
    }

    private void EndRecovery()
    {
        // With an empty last segment after a gap, no reader or replica could ever reach the log end offset.
        while (_segments is [.., var before, { SizeBytes: 0 } empty] && before.End.NextOffset < empty.BaseOffset)
        {
            empty.Dispose();
            _segments.Remove(empty);
            SetAside([empty.BaseOffset]);
        }

        _segments[^1].SuccessorOffset = 0;
        for (int at = 1; at < _segments.Count; at++)
        {
            if (_segments[at].BaseOffset <= _recoveredFrom) continue;
            _log.Epochs.NoteGap(_segments[at - 1].End.NextOffset, _segments[at].BaseOffset, config);
            _segments[at - 1].ReachTo(_segments[at].BaseOffset);
        }

        _log.Producers.States.AdvanceTo(_segments[^1].End.NextOffset);
    }

    // Nothing beside the segments may describe records that the log does not have.
    private void FitSideFiles(LogVerdict verdict)
    {
        _log.RecoveryState.DeleteIfAbove(verdict.LogEndOffset);
        _log.Producers.RemoveStray(_log.Segments.All.ToArray().Select(static segment => segment.BaseOffset).ToHashSet());
        _log.Epochs.RebuildIfDamaged(_log.Segments.All, isRequired: config.Tiering is not null);
        _log.Epochs.Changed(_log.Epochs.History.TruncateFromEnd(verdict.LogEndOffset));
        _log.Epochs.Changed(_log.Epochs.History.TruncateFromStart(verdict.LogStartOffset));
        if (_log.UnflushedEnds.Remove(end => end <= verdict.RecoveryPoint || end > verdict.LogEndOffset)) store.SyncDirectory(directory);
    }

    private void SetAside(long[] baseOffsets)
    {
        if (baseOffsets.Length == 0) return;
        foreach (long baseOffset in baseOffsets.OrderDescending())
        {
            using Segment segment = Open(baseOffset);
            _setAside.Take(segment);
            segment.MarkDeleted();
            segment.DeleteFiles();
        }

        _log.Producers.RemoveAt(baseOffsets);
        store.SyncDirectory(directory);
    }

    // All records that are left lie below the log start offset.
    private void StartOver(long offset)
    {
        _hasDroppedRecords = true;
        foreach (Segment segment in _segments)
        {
            segment.MarkDeleted();
            segment.DeleteFiles();
        }

        _log.Segments.Replace([NewEmpty(offset)]);
        _log.Producers.RemoveAll(offset);
        _log.Epochs.Changed(_log.Epochs.History.Clear());
    }

    private void RebuildProducers(LogEvidence evidence, long end) => ProducerReplay.Rebuild(
        _log.Producers, _log.Segments, Math.Min(evidence.LogStartOffset, end), evidence.Checkpoint.HighWatermark, end, config, wallClockMs);

    private SegmentRecovery Reader(LogEvidence evidence, Segment segment, ProducerStates? states = null) =>
        new(evidence, segment, states ?? _log.Producers.States, _log.Epochs, logger);

    private Segment Open(long baseOffset) =>
        new(store, directory, baseOffset, config, wallClockMs, RollPolicy.Jitter(config, partition, baseOffset))
        {
            LastUsedMs = wallClockMs,
        };

    private Segment NewEmpty(long baseOffset)
    {
        Segment segment = Open(baseOffset);
        segment.StartEmpty();
        if (baseOffset > 0) _ = segment.OpenFile();
        return segment;
    }
}
