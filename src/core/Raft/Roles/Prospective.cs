namespace KafkaCompatBroker.Raft.Roles;

/// <summary>
/// Requests pre-votes before it increments the epoch (KIP-996), so that a node returning from a network partition does not disturb a leader
/// that a majority follows.
/// </summary>
internal sealed class Prospective(RaftState state, long nowMs) : Role(state)
{
    private readonly Ballot _ballot = new(state.Log.Voters, state.Options.Local.Id, needsAll: state.WaitsForAllVoters(nowMs));
    private long _deadlineMs = nowMs + state.RandomElectionTimeoutMs();
    private bool _isRefused;

    public override RoleKind Kind => RoleKind.Prospective;

    public override long DeadlineMs => _ballot.Undecided.Select(State.Requests.ReadyAtMs).Append(_deadlineMs).Min();

    public void Start(long nowMs)
    {
        if (_ballot.IsWon) State.BecomeCandidate(nowMs);
        else Tick(nowMs);
    }

    public override void Tick(long nowMs)
    {
        if (nowMs >= _deadlineMs)
        {
            Lost(nowMs);
            return;
        }
        foreach (var voter in _ballot.Undecided)
        {
            if (State.Requests.CanSend(voter, nowMs)) State.Send(ElectionRules.CreateVoteRequest(State, voter, preVote: true, nowMs));
        }
    }

    public override bool Grants(RaftVoteRequest request, bool isLogUpToDate, long nowMs) =>
        ElectionRules.CanGrant(State, request, isLogUpToDate);

    public override void OnVoteResponse(RaftVoteResponse response, long nowMs)
    {
        if (response.Error != RaftError.None)
        {
            State.Requests.BackOff(response.Source, nowMs);
            return;
        }
        _ballot.Count(response.Source, response.Granted);

        // A voter grants a pre-vote only if its log is no newer than the candidate's.
        if (response.Granted) State.Doubt.Note(response.Source, State.Log.End);
        if (_ballot.IsWon && !State.YieldsToRecords(nowMs) && State.Doubt.Supports(State.Log.End, nowMs))
        {
            State.BecomeCandidate(nowMs);
        }
        else if (_ballot.IsWon || _ballot.IsLost)
        {
            Lost(nowMs);
        }
        else if (!response.Granted && !_isRefused)
        {
            // The rejecting voter may be about to time out on the leader, and the silent ones, including the leader, may be down. So retry
            // soon.
            _isRefused = true;
            _deadlineMs = Math.Min(_deadlineMs, nowMs + State.RandomContestBackoffMs());
        }
    }

    private void Lost(long nowMs)
    {
        // Voters that still reach the leader reject pre-votes, so this node tries to follow that leader again.
        if (State.LeaderId != QuorumStateRecord.NoLeader && State.LeaderId != State.Options.Local.Id)
        {
            State.BecomeFollower(State.Epoch, State.LeaderId, nowMs);
        }
        else
        {
            State.BecomeUnattached(State.Epoch, nowMs);
        }
    }
}
