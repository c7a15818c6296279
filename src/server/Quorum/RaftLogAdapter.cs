using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Quorum;

/// <summary>Adapts the log of __cluster_metadata-0 to the Raft core. Used on the driver's thread only.</summary>
internal sealed class RaftLogAdapter(
    PartitionLog log, SnapshotStore snapshots, SyncedEndFile synced, VoterIdsFile voterIds, MetadataRunFile lastRun, TimeProvider time)
    : IRaftLog
{
    private const int ScanBytes = 1024 * 1024;
    private const int NoOpBatchBytesMax = 80;
    private const long CommitNoteIntervalMs = 1_000;

    private readonly GroupCommit _syncedFlushes = new(() => TryFlush(synced));
    private long _highWatermark;
    private long _nextCommitNoteMs;

    public string DirectoryPath => log.DirectoryPath;

    public long StartOffset => log.LogStartOffset;

    public long EndOffset => log.LogEndOffset;

    public int FirstEpoch => log.EpochOf(StartOffset);

    /// <inheritdoc cref="StartupCheck.IsReplacedByOlder"/>
    public bool IsReplacedByOlder { get; init; }

    /// <summary>Whether a start has set damaged records aside, which a person may be able to mend.</summary>
    public bool HasCutFiles { get; init; }

    /// <inheritdoc cref="RaftLogState.IsWiped"/>
    public bool IsWiped { get; init; }

    /// <summary>Where the log ended at the start, if it may have gone on elsewhere; otherwise -1.</summary>
    public long DoubtfulEndOffset { get; init; } = -1;

    /// <inheritdoc cref="StartupCheck.IsOlderCopy"/>
    public bool IsOlderCopy { get; init; }

    /// <summary>The epoch that has continued an older copy of the log; -1 if it was none. Any thread.</summary>
    public int EpochAfterOlderCopy => IsOlderCopy && DoubtfulEndOffset > 0 ? log.EpochOf(DoubtfulEndOffset) : -1;

    /// <summary>The records below it were committed, in this run or an earlier one.</summary>
    public long CommittedOffset => lastRun.CommittedOffset;

    /// <summary>Bytes of all segments.</summary>
    public long SizeBytes => log.SizeBytes;

    private long WallClockMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    public RaftLogState Load()
    {
        // The core treats the whole log as durable, but the previous process may have ended between an append and its sync.
        log.Flush();
        snapshots.RefreshNewest();
        var newest = snapshots.Newest;
        // If the log ends below its snapshot, it was lost or the snapshot was copied here without it.
        if (newest is { } id && log.LogEndOffset < id.Id.Offset) log.TruncateFullyAndStartAt(id.Id.Offset, WallClockMs);
        // No log continues these any more, so they can serve no one.
        if (newest is not null) DeleteSnapshotsBelow(Math.Min(log.LogStartOffset, newest.Id.Offset));
        var voters = new List<(long, VoterSet)>();
        if (newest?.Voters is { } inSnapshot) voters.Add((newest.Id.Offset - 1, inSnapshot));
        foreach (var batch in Scan(Math.Max(log.LogStartOffset, newest?.Id.Offset ?? 0)))
        {
            if (batch.Voters is { } change && (voters.Count == 0 || change.Offset > voters[^1].Item1)) voters.Add(change);
        }

        var epochs = log.Epochs.Select(static start => new Raft.EpochStart(start.Epoch, start.StartOffset)).ToList();
        return new RaftLogState(log.LogStartOffset, log.LogEndOffset, epochs, snapshots.Oldest, newest?.Id, voters)
        {
            SyncedEnd = synced.End,
            VoterIds = voterIds.Ids,
            MayGiveUpLoss = !HasCutFiles,
            IsOlderOnPurpose = IsReplacedByOlder,
            IsWiped = IsWiped && log.LogEndOffset == 0,
            CandidateEpochMin = log.LogEndOffset == DoubtfulEndOffset ? ClockEpochs.At(WallClockMs) : 0,
        };
    }

    public void Append(IReadOnlyList<RaftEntry> entries)
    {
        var wallClockMs = WallClockMs;
        foreach (var entry in entries)
        {
            var outcome = log.AppendFromLeader(Encode(entry, wallClockMs), wallClockMs);
            if (outcome.Error == ErrorCode.None) continue;
            if (!log.IsOffline && outcome.Error == ErrorCode.KafkaStorageError) throw new DiskFullException(log.DirectoryPath);
            throw new IOException(
                $"Metadata log {log.DirectoryPath}: append at {entry.BaseOffset} failed with {outcome.Error} {outcome.Message}");
        }
    }

    public void ResetTo(long offset) => log.TruncateFullyAndStartAt(offset, WallClockMs);

    public void TruncateTo(long endOffset)
    {
        // The next start must not take this for a loss, nor forget a loss that is not made up for yet.
        if (PositionAt(EndOffset).IsAtLeastAsNewAs(synced.End)) synced.Set(PositionAt(endOffset), synced.WasOnlyVoter == true);
        log.TruncateTo(endOffset, WallClockMs);
    }

    /// <summary>Copies the log before a truncation below <see cref="CommittedOffset"/>; returns where to.</summary>
    public string KeepCopy(long endOffset)
    {
        string path = ReplacedMetadataLog.Keep(log, WallClockMs);
        lastRun.Set(endOffset);
        return path;
    }

    /// <summary>Empties the log. The records below the offset count as lost, so the node cannot lead with what is left.</summary>
    public void Discard(long endOffset)
    {
        TruncateTo(endOffset);
        log.TruncateTo(0, WallClockMs);
    }

    public QuorumException StopAheadOfController()
    {
        lastRun.EndAheadOfQuorum();
        return new(
            "The metadata of this node is ahead of the active controller's: the quorum has lost committed records, for example with its "
            + "disks or by a restore. The node stops, because it would acknowledge records by metadata that the cluster no longer has. To "
            + $"get that metadata back, stop all nodes and put a copy of {DirectoryPath} in place of the controllers', and run "
            + "kafka-broker recover restored on each. To continue without it, start the node again. If a controller stops again, first "
            + $"move that directory out of its log directory and delete {synced.Path}.")
        { IsAheadOfController = true };
    }

    public void Flush() => log.Flush();

    /// <summary>Records that the whole log is synced.</summary>
    /// <param name="isOnlyVoter">Whether the quorum has no other voter.</param>
    /// <param name="appended">What the sync added, if an append caused it.</param>
    public void NoteSynced(bool isOnlyVoter, IReadOnlyList<RaftEntry>? appended = null)
    {
        // An idle leader writes a NoOpRecord twice a second. If these counted, no file copy of a running single node would open.
        bool hasNoChanges = appended is not null && appended.All(IsNoOp);
        if (isOnlyVoter && hasNoChanges) return;
        try
        {
            synced.Raise(PositionAt(EndOffset), isOnlyVoter);

            // Beside the commit, which would otherwise take twice as long.
            if (!hasNoChanges) _syncedFlushes.Request(log.Disk).IgnoreFailure();
        }
        catch (DiskFullException)
        {
            // The file may be behind the log, and a full disk must not keep the node out of the quorum.
        }
    }

    public void StoreVoterIds(IReadOnlyList<int> ids) => voterIds.Set(ids);

    public void HighWatermarkMoved(long highWatermark)
    {
        log.UpdateHighWatermark(_highWatermark = highWatermark);
        if (highWatermark <= lastRun.CommittedOffset || time.MonotonicMs() < _nextCommitNoteMs) return;
        _nextCommitNoteMs = time.MonotonicMs() + CommitNoteIntervalMs;
        lastRun.Set(highWatermark);
    }

    public IReadOnlyList<RaftEntry> Read(long offset, int bytesMax)
    {
        var slice = Slice(offset, bytesMax, log.LogEndOffset);
        using var lease = slice.Lease;
        return Entries(Intact(slice.Memory.Span, offset, log.LogEndOffset));
    }

    /// <summary>Copies the complete, valid batches at the beginning of <paramref name="bytes"/>.</summary>
    public static IReadOnlyList<RaftEntry> Entries(ReadOnlySpan<byte> bytes)
    {
        var entries = new List<RaftEntry>();
        while (RecordBatchView.TryRead(bytes, out var batch) == RecordBatchStatus.Ok && batch.IsCrcValid())
        {
            entries.Add(
                new RaftEntry(
                    batch.BaseOffset, batch.LastOffsetDelta + 1, batch.PartitionLeaderEpoch, batch.Bytes.ToArray(), Control(batch)));
            bytes = bytes[batch.SizeInBytes..];
        }
        return entries;
    }

    /// <summary>The batches from <paramref name="offset"/> on, as many as are read at once; none at the end of the log.</summary>
    public IReadOnlyList<BatchContents> ReadContents(long offset, long endOffset)
    {
        var contents = new List<BatchContents>();
        var slice = Slice(offset, ScanBytes, endOffset);
        using var lease = slice.Lease;
        var rest = Intact(slice.Memory.Span, offset, endOffset);
        while (RecordBatchView.TryRead(rest, out var batch) == RecordBatchStatus.Ok)
        {
            contents.Add(BatchContents.Decode(batch));
            rest = rest[batch.SizeInBytes..];
        }
        return contents;
    }

    /// <summary>Deletes the whole segments below a snapshot.</summary>
    public void DeleteBelow(long offset)
    {
        log.AdvanceLogStartOffset(offset);
        log.DeleteOldSegments(WallClockMs);
    }

    /// <summary>Runs the storage layer's periodic task, which removes files that are scheduled for deletion.</summary>
    public void Tick() => log.Tick(WallClockMs, long.MaxValue);

    public void Close(bool clean)
    {
        if (clean && _highWatermark > lastRun.CommittedOffset) lastRun.Set(_highWatermark);
        log.Close(clean);
        if (clean) lastRun.End();
        if (clean) TryFlush(synced);
    }

    /// <summary>Lets a snapshot replace the older ones and the log below it, for this node and for nodes that fetch from it.</summary>
    public void StartAt(LogPosition snapshot)
    {
        DeleteSnapshotsBelow(snapshot.Offset);
        log.UpdateHighWatermark(Math.Max(snapshot.Offset, log.HighWatermark));
        DeleteBelow(snapshot.Offset);
    }

    private static ErrorCode TryFlush(SyncedEndFile synced)
    {
        try
        {
            synced.Flush();
            return ErrorCode.None;
        }
        catch (IOException)
        {
            // As after a crash, the file may then be behind the log.
            return ErrorCode.KafkaStorageError;
        }
    }

    private void DeleteSnapshotsBelow(long offset)
    {
        foreach (LogPosition older in snapshots.Ids.Where(id => id.Offset < offset).ToArray()) snapshots.Delete(older);
    }

    private LogPosition PositionAt(long offset) =>
        LogPosition.Newest(new LogPosition(offset, Math.Max(0, log.EpochOf(offset - 1))), snapshots.Ids.LastOrDefault());

    /// <summary>The batches before the first damaged one. The checksum does not cover the offset and the epoch.</summary>
    /// <exception cref="MetadataDamageException">The first one is damaged.</exception>
    private ReadOnlySpan<byte> Intact(ReadOnlySpan<byte> bytes, long offset, long endOffset)
    {
        int length = 0;
        while (RecordBatchView.TryRead(bytes[length..], out var batch) == RecordBatchStatus.Ok && batch.IsCrcValid()
            && (length == 0 ? batch.BaseOffset <= offset && offset < batch.NextOffset : batch.BaseOffset == offset)
            && batch.PartitionLeaderEpoch == log.EpochOf(offset))
        {
            offset = batch.NextOffset;
            length += batch.SizeInBytes;
        }

        return length > 0 || offset < StartOffset || offset >= endOffset ? bytes[..length] : throw DamageAt(offset);
    }

    private static bool IsNoOp(RaftEntry entry) =>
        entry is { RecordCount: 1, Bytes.Length: <= NoOpBatchBytesMax }
        && RecordBatchView.TryRead(entry.Bytes.Span, out var batch) == RecordBatchStatus.Ok
        && BatchContents.Decode(batch).Records is [NoOpRecord];

    private static MetadataDamageException DamageAt(long offset) => new($"the batch at offset {offset} cannot be read", offset);

    private IEnumerable<BatchContents> Scan(long offset)
    {
        while (ControlBatches(ref offset) is { } found)
        {
            foreach (var batch in found) yield return batch;
        }
    }

    /// <summary>The control batches in the next chunk of the log; null at its end.</summary>
    private List<BatchContents>? ControlBatches(ref long offset)
    {
        var found = new List<BatchContents>();
        var slice = Slice(offset, ScanBytes, log.LogEndOffset);
        using var lease = slice.Lease;
        var rest = slice.Memory.Span;
        if (rest.IsEmpty) return null;
        while (RecordBatchView.TryRead(rest, out var batch) == RecordBatchStatus.Ok)
        {
            if (batch.IsControl) found.Add(BatchContents.Decode(batch));
            offset = batch.NextOffset;
            rest = rest[batch.SizeInBytes..];
        }
        return found;
    }

    private LogSlice Slice(long offset, int bytesMax, long endOffset)
    {
        var slice = log.Read(offset, bytesMax, endOffset, atLeastOneBatch: true);
        if (slice.Status == ReadStatus.Corrupt) throw DamageAt(offset);
        return slice.Status == ReadStatus.Failed
            ? throw new IOException($"Metadata log {log.DirectoryPath} cannot be read at offset {offset}") : slice;
    }

    private static byte[] Encode(RaftEntry entry, long wallClockMs)
    {
        if (entry.Bytes.IsEmpty && entry.Control is LeaderChange change)
        {
            return MetadataBatches.EpochStart(change, entry.BaseOffset, entry.Epoch, wallClockMs);
        }

        if (entry.Bytes.IsEmpty && entry.Control is VotersChange voters)
        {
            return MetadataBatches.Voters(voters, entry.BaseOffset, entry.Epoch, wallClockMs);
        }

        // The batch was encoded before its offset was known. The checksum does not cover the offset and the epoch.
        var bytes = entry.Bytes.ToArray();
        RecordBatchEdit.SetBaseOffset(bytes, entry.BaseOffset);
        RecordBatchEdit.SetPartitionLeaderEpoch(bytes, entry.Epoch);
        return bytes;
    }

    private static VotersChange? Control(RecordBatchView batch) =>
        batch.IsControl && BatchContents.Decode(batch) is { Voters: { } voters } contents
            ? new VotersChange(voters.Offset, voters.Voters, contents.KRaftVersion) : null;
}
