namespace KafkaCompatBroker.Raft.Roles;

/// <summary>Waits for a leader, sends fetches to discover one, and starts a pre-vote when the election timeout expires.</summary>
internal sealed class Unattached(RaftState state, long electionDeadlineMs) : Role(state)
{
    private readonly int[] _candidatesToAsk = [.. state.NodesToAsk];
    private long _electionDeadlineMs = electionDeadlineMs;
    private long _askAgainMs = long.MinValue;
    private int _nextToAsk;

    public override RoleKind Kind => RoleKind.Unattached;

    public override long DeadlineMs
    {
        get
        {
            var askMs = _candidatesToAsk.Length == 0 ? long.MaxValue : _askAgainMs;
            return State.MayStand ? Math.Min(_electionDeadlineMs, askMs) : askMs;
        }
    }

    public override void Tick(long nowMs)
    {
        if (State.MayStand && nowMs >= _electionDeadlineMs) State.BecomeProspective(nowMs);
        else if (_candidatesToAsk.Length > 0 && nowMs >= _askAgainMs) AskForLeader(nowMs);
    }

    public override bool Grants(RaftVoteRequest request, bool isLogUpToDate) => ElectionRules.CanGrant(State, request, isLogUpToDate);

    public override void OnLeaderResigned(int timeoutMs, long nowMs) =>
        _electionDeadlineMs = Math.Min(_electionDeadlineMs, nowMs + timeoutMs);

    /// <summary>After granting a vote, gives the candidate a full election timeout to win.</summary>
    public void RestartElectionTimeout(long nowMs) => _electionDeadlineMs = nowMs + State.RandomElectionTimeoutMs();

    private void AskForLeader(long nowMs)
    {
        var node = _candidatesToAsk[_nextToAsk++ % _candidatesToAsk.Length];
        if (State.Requests.CanSend(node, nowMs)) State.Send(Follower.Fetch(State, node, nowMs));
        _askAgainMs = nowMs + State.Options.FetchWaitMs;
    }
}
