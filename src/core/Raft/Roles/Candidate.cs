namespace KafkaCompatBroker.Raft.Roles;

/// <summary>
/// Has incremented the epoch and voted for itself, and requests the other votes. Epoch and vote are on disk before a request is sent.
/// </summary>
internal sealed class Candidate(RaftState state, long nowMs) : Role(state)
{
    private readonly Ballot _ballot = new(state.Log.Voters, state.Options.Local.Id);
    private long _deadlineMs = nowMs + state.RandomElectionTimeoutMs();
    private bool _isContested;
    private bool _isLost;

    public override RoleKind Kind => RoleKind.Candidate;

    public override long DeadlineMs => _isLost
        ? _deadlineMs : _ballot.Undecided.Select(State.Requests.ReadyAtMs).Append(_deadlineMs).Min();

    public void Start(long nowMs)
    {
        if (_ballot.IsWon) State.BecomeLeader(_ballot.Granting, nowMs);
        else Tick(nowMs);
    }

    public override void Tick(long nowMs)
    {
        if (nowMs >= _deadlineMs)
        {
            State.BecomeProspective(nowMs);
            return;
        }
        if (_isLost) return;
        foreach (var voter in _ballot.Undecided)
        {
            if (State.Requests.CanSend(voter, nowMs)) State.Send(ElectionRules.CreateVoteRequest(State, voter, preVote: false, nowMs));
        }
    }

    /// <summary>A candidate has voted for itself, but a pre-vote is not binding.</summary>
    public override bool Grants(RaftVoteRequest request, bool isLogUpToDate, long nowMs) => request.PreVote && isLogUpToDate;

    public override void OnVoteResponse(RaftVoteResponse response, long nowMs)
    {
        if (response.Error != RaftError.None)
        {
            State.Requests.BackOff(response.Source, nowMs);
            return;
        }
        _ballot.Count(response.Source, response.Granted);
        if (_ballot.IsWon)
        {
            State.BecomeLeader(_ballot.Granting, nowMs);
            return;
        }
        _isLost = _ballot.IsLost;
        if (response.Granted || _isContested) return;
        // Another candidate has that vote, and the silent voters, including the old leader, may be down; waiting for them would waste a
        // whole timeout. The backoff is random, so that two candidates do not split the vote again.
        _isContested = true;
        _deadlineMs = Math.Min(_deadlineMs, nowMs + State.RandomContestBackoffMs());
    }
}
