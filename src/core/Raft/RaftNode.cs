using KafkaCompatBroker.Raft.Roles;

namespace KafkaCompatBroker.Raft;

/// <summary>
/// One replica of a KRaft quorum (KIP-595, 853, 996) as a pure state machine: the log is pulled by followers, leaders are elected by epoch,
/// what a majority has on its disks is committed. It does nothing by itself: the caller feeds messages and time, takes a <see
/// cref="Ready"/>, carries it out in the order given there and calls <see cref="Advance"/>. Not safe for concurrent use: one thread drives
/// it.
/// </summary>
public sealed class RaftNode
{
    private readonly RaftState _state;
    private readonly RequestHandling _requests;
    private Ready? _outstanding;

    /// <summary>Restores a replica from its state on disk. A sole voter becomes leader at once.</summary>
    /// <param name="options">The node's identity and timeouts.</param>
    /// <param name="log">What is on the disk.</param>
    /// <param name="saved">The persisted election facts, null when the node has never seen an epoch.</param>
    /// <param name="staticVoters">The configured voters, in force until the log names others; empty with dynamic voters.</param>
    /// <param name="random">Source of all timeout jitter.</param>
    /// <param name="nowMs">The time, on any scale that never goes back.</param>
    public RaftNode(RaftOptions options, RaftLogState log, QuorumStateRecord? saved, VoterSet staticVoters, Random random, long nowMs)
    {
        _state = new RaftState(options, new LogView(log, staticVoters), saved, random) { StartedMs = nowMs };
        _requests = new RequestHandling(_state);
        if (_state.Log.Voters.IsOnly(options.Local))
        {
            _state.BecomeUnattached(_state.Epoch, nowMs);
            return;
        }
        // The followers' progress is lost in a restart, but voters that are not named as successors would wait a whole election timeout.
        ReplicaKey[] successors = _state.Log.Voters.KeysExcept(options.Local.Id);
        if (_state.LeaderId == options.Local.Id) _state.BecomeResigned(successors, nowMs);
        else if (_state.LeaderId != QuorumStateRecord.NoLeader) _state.BecomeFollower(_state.Epoch, _state.LeaderId, nowMs);
        else if (FirstDiscovery.AppliesTo(_state)) _state.BeginFirstDiscovery(nowMs);
        else _state.BecomeUnattached(_state.Epoch, nowMs);
    }

    /// <summary>The current role.</summary>
    public RoleKind Role => _state.Role.Kind;

    /// <summary>The current epoch.</summary>
    public int Epoch => _state.Epoch;

    /// <summary>The candidate that this node voted for in its epoch, or null.</summary>
    public ReplicaKey? Voted => _state.Voted;

    /// <summary>The leader of the current epoch that this node follows or is, -1 when there is none.</summary>
    public int LeaderId => _state.Role.LeaderToFollow;

    /// <summary>Offset after the last record, durable or not.</summary>
    public long EndOffset => _state.Log.EndOffset;

    /// <summary>
    /// The end that the log had before it lost synced records; null when it is whole. Until it has fetched as much again, the node
    /// becomes no candidate, and votes only for one that has those records.
    /// </summary>
    public LogPosition? LostEnd => _state.Log.LostEnd;

    /// <summary>The end that the log had before it lost records which no other voter has either; null if there were none.</summary>
    public LogPosition? GivenUpEnd => _state.Log.GivenUpEnd;

    /// <summary>Whether the leader lacks records that this node knows as committed, so that the quorum must have lost them.</summary>
    public bool IsAheadOfLeader => _state.IsAheadOfLeader;

    /// <summary>
    /// The epoch of the last record here, if the latest response came from a voter in an earlier epoch; otherwise null. That voter is
    /// usually just behind. If it leads, the quorum has lost that epoch, and this node can never follow it.
    /// </summary>
    public int? EpochAheadOfVoter { get; private set; }

    /// <summary>Every record below this is committed and will never change.</summary>
    public long HighWatermark => _state.Log.HighWatermark;

    /// <summary>
    /// The first high watermark of a leader that this node has learned since it started; null before. State that was built from fewer
    /// records, such as that of a snapshot, may be outdated. It can lie beyond the end of this node's log.
    /// </summary>
    public long? InitialHighWatermark => _state.InitialHighWatermark;

    /// <summary>The voters in force.</summary>
    public VoterSet Voters => _state.Log.Voters;

    /// <summary>Whether the voters are recorded in the log (kraft.version 1, KIP-853); otherwise they are static configuration.</summary>
    public bool AreVotersRecorded => _state.Log.VoterHistory.LatestOffset is not null;

    /// <summary>
    /// When <see cref="Tick"/> must be called at the latest; long.MaxValue when only a message or a proposal can change anything.
    /// </summary>
    public long DeadlineMs => _state.Role.DeadlineMs;

    /// <summary>
    /// When a voter gives up on its silent leader, or a leader on its silent followers. Null if no leadership depends on such a timeout.
    /// </summary>
    public long? SilenceDeadlineMs => _state.Role.SilenceDeadlineMs;

    /// <summary>Whether <see cref="TakeReady"/> has something to carry out.</summary>
    public bool HasReady => _outstanding is null && _state.HasReady;

    /// <summary>Advances time and handles expired timeouts.</summary>
    public void Tick(long nowMs) => _state.Role.Tick(nowMs);

    /// <summary>Gives the other nodes more time to respond. It changes when elections begin, and never who can win them.</summary>
    public void ExtendTimeouts(long byMs)
    {
        _state.Role.ExtendTimeouts(byMs);
        _state.Requests.ExtendTimeouts(byMs);
    }

    /// <summary>
    /// Handles a request from another node or a response to one of ours. Nothing that another node sends makes this throw.
    /// </summary>
    public void Step(RaftMessage message, long nowMs)
    {
        switch (message)
        {
            case RaftVoteRequest request: _requests.Handle(request, nowMs); break;
            case RaftBeginQuorumEpochRequest request: _requests.Handle(request, nowMs); break;
            case RaftEndQuorumEpochRequest request: _requests.Handle(request, nowMs); break;
            case RaftFetchRequest request: _requests.Handle(request, nowMs); break;
            case RaftFetchSnapshotRequest request: _requests.Handle(request, nowMs); break;
            case AddVoterRequest request: _requests.Handle(request, nowMs); break;
            case RemoveVoterRequest request: _requests.Handle(request, nowMs); break;
            case UpdateVoterRequest request: _requests.Handle(request, nowMs); break;
            case RaftResponse response: OnResponse(response, nowMs); break;
        }
    }

    /// <summary>Appends a batch as the leader.</summary>
    /// <param name="recordCount">Records in the batch, at least one.</param>
    /// <param name="bytes">The encoded batch; the driver stamps its offset and epoch when it writes it.</param>
    /// <returns>The offset of the first record, null when this node does not lead.</returns>
    public long? Propose(int recordCount, ReadOnlyMemory<byte> bytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(recordCount, 1);
        return _state.Role is Leader leader ? leader.Propose(recordCount, bytes) : null;
    }

    /// <summary>Raises kraft.version, which the voters record in the log (KIP-853).</summary>
    /// <param name="kraftVersion">The level to run: 1.</param>
    /// <param name="onlyCheck">Whether nothing is to be appended.</param>
    public KRaftVersionOutcome UpgradeKRaftVersion(short kraftVersion, bool onlyCheck, long nowMs) =>
        _state.Role is Leader leader
            ? leader.Changes.Upgrade(kraftVersion, onlyCheck, nowMs) : new KRaftVersionOutcome(RaftError.NotLeaderOrFollower);

    /// <summary>Gives up leadership of <paramref name="epoch"/>; does nothing when this node does not lead it.</summary>
    public void Resign(int epoch, long nowMs)
    {
        if (_state.Role is Leader leader && _state.Epoch == epoch) leader.Resign(nowMs);
    }

    /// <summary>What to carry out now. The next one is given only after <see cref="Advance"/>.</summary>
    /// <exception cref="InvalidOperationException">The previous one has not been carried out.</exception>
    public Ready TakeReady()
    {
        if (_outstanding is not null) throw new InvalidOperationException("The previous Ready is not carried out yet.");
        _outstanding = _state.TakeReady();
        return _outstanding;
    }

    /// <summary>
    /// Everything in <paramref name="ready"/> is done and durable. A leader may count itself now, so a new one may be ready.
    /// </summary>
    public void Advance(Ready ready, long nowMs)
    {
        if (!ReferenceEquals(ready, _outstanding)) throw new InvalidOperationException("Only the Ready taken last can be carried out.");
        _outstanding = null;
        _state.Log.HandedOutIsDurable();
        if (_state.Role is Leader leader) leader.OnLogDurable(nowMs);
    }

    /// <summary>The identity of a snapshot of everything below <paramref name="offset"/>, and the voters that it must record.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="offset"/> is not committed or no longer in the log.</exception>
    public (LogPosition Id, VoterSet? Voters) SnapshotIdentity(long offset)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, HighWatermark);
        return (_state.Log.PositionAt(offset), _state.Log.VoterHistory.RecordedBelow(offset));
    }

    /// <summary>
    /// The snapshot whose last <see cref="SnapshotChunk"/> came is whole, durable and will be found by <see cref="IRaftLog.Load"/>: it
    /// takes the place of the log, which the next <see cref="Ready"/> starts over, unless the node has got further by itself.
    /// </summary>
    /// <param name="id">The snapshot's identity.</param>
    /// <param name="voters">The voters that it records, null when it has none.</param>
    public void SnapshotInstalled(LogPosition id, VoterSet? voters, long nowMs)
    {
        if (_state.Log.IsReplacedBy(id)) _state.Log.ReplaceBy(id, voters);
        _state.Role.OnSnapshotDone(isInstalled: true, nowMs);
    }

    /// <summary>The snapshot whose last <see cref="SnapshotChunk"/> came is damaged and was thrown away.</summary>
    public void SnapshotRefused(long nowMs) => _state.Role.OnSnapshotDone(isInstalled: false, nowMs);

    /// <summary>A snapshot with this identity is complete and durable.</summary>
    public void SnapshotTaken(LogPosition id) => _state.Log.SnapshotTaken(id);

    /// <summary>The driver deleted the log, and older snapshots, below this snapshot.</summary>
    public void LogStartRaised(LogPosition earliestSnapshot) => _state.Log.StartRaised(earliestSnapshot);

    /// <summary>The quorum as this node sees it; progress of replicas only when it leads.</summary>
    public QuorumDescription Describe(long nowMs) =>
        _state.Role is Leader leader ? leader.Describe(nowMs) : new QuorumDescription(LeaderId, Epoch, HighWatermark, Voters, [], []);

    private void OnResponse(RaftResponse response, long nowMs)
    {
        if (!_state.Requests.Accept(response)) return;
        switch (response)
        {
            case KRaftVersionResponse version:
                _state.Role.OnKRaftVersionResponse(version, nowMs);
                return;
            case AddVoterResponse or RemoveVoterResponse when response.Error != RaftError.Disconnected:
                _state.Role.OnVoterChangeResponse(response, nowMs);
                return;
        }
        if (response.Error == RaftError.Disconnected)
        {
            _state.Requests.BackOff(response.Source, nowMs);
            return;
        }
        if (response.LeaderId == _state.Options.Local.Id) _state.NoteRecordsAt(response.Source, nowMs);
        EpochAheadOfVoter = response.Epoch < _state.Log.LastEpoch ? _state.Log.LastEpoch : null;
        if (response.Epoch < _state.Epoch)
        {
            _state.Requests.BackOff(response.Source, nowMs);
            return;
        }
        if (IsOfSecondLeader(response))
        {
            _state.IsAheadOfLeader = true;
            _state.Requests.BackOff(response.Source, nowMs);
            return;
        }
        if (RevealsLeader(response))
        {
            if (response.LeaderId >= 0 && response.LeaderId != _state.Options.Local.Id)
            {
                _state.BecomeFollower(response.Epoch, response.LeaderId, nowMs);
            }
            else
            {
                _state.BecomeUnattached(response.Epoch, nowMs);
            }
            return;
        }
        switch (response)
        {
            case RaftVoteResponse vote: _state.Role.OnVoteResponse(vote, nowMs); break;
            case RaftFetchResponse fetch: _state.Role.OnFetchResponse(fetch, nowMs); break;
            case RaftFetchSnapshotResponse piece: _state.Role.OnFetchSnapshotResponse(piece, nowMs); break;
            case UpdateVoterResponse update: _state.Role.OnVoterChangeResponse(update, nowMs); break;
            case RaftBeginQuorumEpochResponse begin: _state.Role.OnBeginQuorumEpochResponse(begin, nowMs); break;
            case RaftEndQuorumEpochResponse end: _state.Role.OnEndQuorumEpochResponse(end, nowMs); break;
        }
    }

    /// <summary>Whether the sender has won an epoch that another node has won before, so that a majority has lost its votes.</summary>
    private bool IsOfSecondLeader(RaftResponse response) =>
        response is RaftFetchResponse { Error: RaftError.None } or RaftVoteResponse { Error: RaftError.None }
        && response.Epoch == _state.Epoch && response.LeaderId >= 0 && _state.LeaderId >= 0 && response.LeaderId != _state.LeaderId
        && (response is RaftFetchResponse || response.LeaderId == response.Source);

    /// <summary>Whether the response reveals a newer epoch, or this epoch's leader to a node that follows none.</summary>
    private bool RevealsLeader(RaftResponse response)
    {
        if (response.Epoch > _state.Epoch) return true;
        if (response.LeaderId < 0 || response.LeaderId == _state.Options.Local.Id) return false;
        return _state.LeaderId == QuorumStateRecord.NoLeader || (_state.Role is Unattached && _state.LeaderId == response.LeaderId);
    }
}
