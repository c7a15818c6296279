namespace KafkaCompatBroker.Raft.Roles;

/// <summary>Waits for a leader, sends fetches to discover one, and starts a pre-vote when the election timeout expires.</summary>
internal sealed class Unattached(RaftState state, long electionDeadlineMs) : Role(state)
{
    private readonly int[] _discoveryNodes = [.. state.DiscoveryNodes];
    private long _electionDeadlineMs = electionDeadlineMs;
    private long _nextDiscoveryMs = long.MinValue;
    private int _nextNode;

    public override RoleKind Kind => RoleKind.Unattached;

    public override long DeadlineMs
    {
        get
        {
            var discoveryMs = _discoveryNodes.Length == 0 ? long.MaxValue : _nextDiscoveryMs;
            return State.CanBeCandidate ? Math.Min(_electionDeadlineMs, discoveryMs) : discoveryMs;
        }
    }

    public override void Tick(long nowMs)
    {
        if (State.CanBeCandidate && nowMs >= _electionDeadlineMs) State.BecomeProspective(nowMs);
        else if (_discoveryNodes.Length > 0 && nowMs >= _nextDiscoveryMs) DiscoverLeader(nowMs);
    }

    public override bool Grants(RaftVoteRequest request, bool isLogUpToDate, long nowMs) =>
        ElectionRules.CanGrant(State, request, isLogUpToDate);

    public override void OnLeaderResigned(int timeoutMs, long nowMs) =>
        _electionDeadlineMs = Math.Min(_electionDeadlineMs, nowMs + timeoutMs);

    /// <summary>After granting a vote, gives the candidate a full election timeout to win.</summary>
    public void RestartElectionTimeout(long nowMs) => _electionDeadlineMs = nowMs + State.RandomElectionTimeoutMs();

    private void DiscoverLeader(long nowMs)
    {
        var node = _discoveryNodes[_nextNode++ % _discoveryNodes.Length];
        if (State.Requests.CanSend(node, nowMs)) State.Send(Follower.Fetch(State, node, nowMs));
        _nextDiscoveryMs = nowMs + State.Options.FetchWaitMs;
    }
}
