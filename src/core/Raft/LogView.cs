namespace KafkaCompatBroker.Raft;

/// <summary>
/// The log as it will be once all decisions so far are written: the driver's disk plus the truncation and the batches that wait for the
/// next <see cref="Ready"/>.
/// </summary>
internal sealed class LogView
{
    private readonly (long EndOffset, int CandidateEpochMin) _loaded;
    private readonly EpochHistory _epochs;
    private readonly VoterHistory _voters;
    private readonly IReadOnlyList<int> _voterIdsBeforeLoss;
    private List<RaftEntry> _entries = [];
    private long? _truncateTo;
    private LogPosition? _resetTo;
    private long _handedOutTo;

    public LogView(RaftLogState disk, VoterSet staticVoters)
    {
        StartOffset = disk.StartOffset;
        EndOffset = DurableEndOffset = _handedOutTo = disk.EndOffset;
        EarliestSnapshot = disk.EarliestSnapshot;
        LatestSnapshot = disk.LatestSnapshot;
        _epochs = new EpochHistory(disk.EpochStarts);
        _voters = new VoterHistory(staticVoters, disk.RecordedVoters);
        // What a snapshot holds was committed when it was taken.
        HighWatermark = disk.LatestSnapshot?.Offset ?? 0;
        if (StartOffset > 0 && (LatestSnapshot is null || LatestSnapshot.Value.Offset < StartOffset))
        {
            throw new InvalidOperationException($"The log starts at {StartOffset} but no snapshot holds what was below.");
        }

        // The node stopped between receiving the last chunk of a snapshot and resetting the log that it replaces.
        if (LatestSnapshot is { } snapshot && !End.IsAtLeastAsNewAs(snapshot)) StartAfter(snapshot);
        if (HighWatermark > EndOffset)
        {
            throw new InvalidOperationException($"The log ends at {EndOffset}, below its snapshot {LatestSnapshot}.");
        }

        LostEnd = disk.SyncedEnd;
        bool isWiped = disk is { IsWiped: true, SyncedEnd.Offset: 0 } && Voters.Count > 1;
        if (isWiped) LostEnd = RaftLogState.AnyRecord;
        MayGiveUpLoss = disk.MayGiveUpLoss;
        _voterIdsBeforeLoss = isWiped ? [] : disk.VoterIds;
        IsOlderOnPurpose = disk.IsOlderOnPurpose || isWiped;
        _loaded = (disk.EndOffset, disk.CandidateEpochMin);
        ForgetRestoredLoss();
    }

    public long StartOffset { get; private set; }

    public long EndOffset { get; private set; }

    public long DurableEndOffset { get; private set; }

    public long HighWatermark { get; private set; }

    public LogPosition? EarliestSnapshot { get; private set; }

    public LogPosition? LatestSnapshot { get; private set; }

    /// <inheritdoc cref="RaftNode.LostEnd"/>
    public LogPosition? LostEnd { get; private set; }

    /// <inheritdoc cref="RaftLogState.MayGiveUpLoss"/>
    public bool MayGiveUpLoss { get; }

    /// <summary>While records are lost or the log is doubtful: the voters that only the missing records name.</summary>
    public IEnumerable<int> VotersInLostRecords => _voterIdsBeforeLoss.Except(Voters.Ids);

    /// <summary>Whether the log may have gone on elsewhere, and has not grown since the start.</summary>
    public bool IsDoubtful => _loaded.CandidateEpochMin > 0 && End.Offset == _loaded.EndOffset;

    /// <inheritdoc cref="RaftLogState.CandidateEpochMin"/>
    /// <remarks>Voters of a dynamic quorum may have lost the records that added others, and would depose their leader.</remarks>
    public int CandidateEpochMin => IsDoubtful && (Voters.Count > 1 || _voters.LatestOffset is null) && !VotersInLostRecords.Any()
        ? _loaded.CandidateEpochMin : 0;

    /// <inheritdoc cref="RaftLogState.IsOlderOnPurpose"/>
    public bool IsOlderOnPurpose { get; }

    /// <inheritdoc cref="RaftNode.GivenUpEnd"/>
    public LogPosition? GivenUpEnd { get; private set; }

    /// <summary>The end that a candidate's log must reach for this node's vote: what this log has, or has had.</summary>
    public LogPosition AcknowledgedEnd => LostEnd ?? End;

    public VoterSet Voters => _voters.Latest;

    public VoterHistory VoterHistory => _voters;

    public bool HasPending => _entries.Count > 0 || _truncateTo is not null || _resetTo is not null;

    public LogPosition End => new(EndOffset, LastEpoch);

    /// <summary>Epoch of the last record; the snapshot's when the log above it is empty.</summary>
    public int LastEpoch => _epochs.EpochAt(EndOffset - 1) ?? LatestSnapshot?.Epoch ?? 0;

    /// <summary>The largest epoch in the log not above <paramref name="epoch"/>, and where it ends.</summary>
    public LogPosition EndOfEpoch(int epoch) =>
        _epochs.EndOf(epoch, EndOffset) ?? new LogPosition(StartOffset, StartOffset > 0 ? EarliestSnapshot?.Epoch ?? 0 : 0);

    /// <summary>The position at <paramref name="offset"/>, which must be within the log. It is the id of a snapshot taken there.</summary>
    public LogPosition PositionAt(long offset)
    {
        if (LatestSnapshot is { } snapshot && snapshot.Offset == offset) return snapshot;
        if (offset < StartOffset || offset > EndOffset)
        {
            throw new ArgumentOutOfRangeException(nameof(offset), offset, $"The log is {StartOffset}..{EndOffset}.");
        }

        return new LogPosition(offset, _epochs.EpochAt(offset - 1) ?? 0);
    }

    public void Append(RaftEntry entry)
    {
        if (entry.BaseOffset != EndOffset || entry.RecordCount <= 0)
        {
            throw new InvalidOperationException(
                $"A batch of {entry.RecordCount} at {entry.BaseOffset} does not follow the end {EndOffset}.");
        }

        _epochs.Add(entry.Epoch, entry.BaseOffset);
        _entries.Add(entry);
        EndOffset = entry.NextOffset;
        switch (entry.Control)
        {
            case LeaderChange { BootstrapVoters: { } voters }: _voters.Add(entry.NextOffset - 1, voters); break;
            case VotersChange change: _voters.Add(change.Offset, change.Voters); break;
        }

        ForgetRestoredLoss();
    }

    public void TruncateTo(long endOffset)
    {
        if (endOffset < HighWatermark)
        {
            throw new InvalidOperationException($"Truncation to {endOffset} would take back committed records below {HighWatermark}.");
        }

        if (endOffset >= EndOffset) return;
        _entries.RemoveAll(entry => entry.BaseOffset >= endOffset);
        if (_entries.Count > 0 && _entries[^1].NextOffset > endOffset)
        {
            throw new InvalidOperationException($"Offset {endOffset} is inside a batch.");
        }

        if (endOffset < _handedOutTo)
        {
            _truncateTo = Math.Min(endOffset, _truncateTo ?? long.MaxValue);
            _handedOutTo = endOffset;
            DurableEndOffset = Math.Min(DurableEndOffset, endOffset);
        }
        _epochs.TruncateTo(endOffset);
        _voters.TruncateTo(endOffset);
        EndOffset = endOffset;
    }

    public void RaiseHighWatermark(long offset)
    {
        if (offset < HighWatermark || offset > EndOffset)
        {
            throw new InvalidOperationException($"High watermark {offset} outside {HighWatermark}..{EndOffset}.");
        }

        HighWatermark = offset;
    }

    public void SnapshotTaken(LogPosition id)
    {
        if (id.Offset > HighWatermark) throw new InvalidOperationException($"Snapshot {id} above the high watermark {HighWatermark}.");
        // A leader's snapshot may have come while this one was written.
        if (LatestSnapshot is { } latest && id.Offset <= latest.Offset) return;
        LatestSnapshot = id;
        EarliestSnapshot ??= id;
    }

    public void StartRaised(LogPosition earliestSnapshot)
    {
        if (LatestSnapshot is not { } latest || earliestSnapshot.Offset > latest.Offset || earliestSnapshot.Offset < StartOffset)
        {
            throw new InvalidOperationException($"The log cannot start at snapshot {earliestSnapshot}.");
        }

        EarliestSnapshot = earliestSnapshot;
        StartOffset = earliestSnapshot.Offset;
        _epochs.TrimTo(StartOffset);
        _voters.TrimTo(StartOffset);
    }

    /// <summary>
    /// Whether a log that starts after <paramref name="snapshot"/> would hold more than this one, and nothing committed would be lost.
    /// </summary>
    public bool IsReplacedBy(LogPosition snapshot) => snapshot.Offset >= HighWatermark && !End.IsAtLeastAsNewAs(snapshot);

    /// <summary>A leader's snapshot is on the disk: it takes the place of the whole log (KIP-630).</summary>
    /// <param name="snapshot">The snapshot's identity.</param>
    /// <param name="voters">The voters that it records, null when it has none.</param>
    public void ReplaceBy(LogPosition snapshot, VoterSet? voters)
    {
        if (!IsReplacedBy(snapshot)) throw new InvalidOperationException($"Snapshot {snapshot} does not replace a log that ends at {End}.");
        StartAfter(snapshot);
        _voters.ResetTo(snapshot.Offset - 1, voters);
        ForgetRestoredLoss();
    }

    public (LogPosition? ResetTo, long? TruncateTo, IReadOnlyList<RaftEntry> Entries) TakePending()
    {
        var taken = (_resetTo, _truncateTo, (IReadOnlyList<RaftEntry>)_entries);
        _entries = [];
        _truncateTo = null;
        _resetTo = null;
        _handedOutTo = EndOffset;
        return taken;
    }

    /// <summary>The driver has synced everything handed out, except what has been truncated since.</summary>
    public void HandedOutIsDurable() => DurableEndOffset = _handedOutTo;

    /// <summary>No other voter has records after this position, so lost records beyond it are not waited for.</summary>
    public void ExpectNoMoreThan(LogPosition newest)
    {
        if (LostEnd is not { } lost || newest.IsAtLeastAsNewAs(lost)) return;
        GivenUpEnd ??= lost;
        LostEnd = newest;
        ForgetRestoredLoss();
    }

    // A record of a later epoch is enough: its leader had everything that was committed, and what it lacked can never be committed.
    private void ForgetRestoredLoss()
    {
        if (LostEnd is { } lost && End.IsAtLeastAsNewAs(lost)) LostEnd = null;
    }

    private void StartAfter(LogPosition snapshot)
    {
        EarliestSnapshot = LatestSnapshot = _resetTo = snapshot;
        StartOffset = EndOffset = DurableEndOffset = HighWatermark = _handedOutTo = snapshot.Offset;
        _entries = [];
        _truncateTo = null;
        _epochs.ResetTo(snapshot);
        _voters.TruncateTo(snapshot.Offset);
    }
}
