namespace KafkaCompatBroker.Raft.Roles;

/// <summary>
/// The start of the voter with the lowest id in a cluster that may be new. The first election timeout exists to find a leader that this
/// node does not know. Once every other voter and every bootstrap server has responded that it is in epoch 0 too, there is none to find,
/// and the pre-vote begins. A majority is not enough: those may be voters whose disks were replaced, beside one that has the log.
/// </summary>
internal sealed class FirstDiscovery(RaftState state, long electionDeadlineMs) : Role(state)
{
    private readonly List<int> _notResponded = [.. state.DiscoveryNodes];

    public override RoleKind Kind => RoleKind.Unattached;

    public override long DeadlineMs => _notResponded.Select(State.Requests.ReadyAtMs).Append(electionDeadlineMs).Min();

    /// <summary>Only one voter shortens its wait, so that the votes are not split.</summary>
    public static bool AppliesTo(RaftState state) =>
        state is { Epoch: 0, CanBeCandidate: true } && state.OtherVoters.All(voter => voter > state.Options.Local.Id);

    public override void Tick(long nowMs)
    {
        if (nowMs >= electionDeadlineMs || _notResponded.Count == 0)
        {
            State.BecomeProspective(nowMs);
            return;
        }
        foreach (var node in _notResponded)
        {
            if (State.Requests.CanSend(node, nowMs)) State.Send(Follower.Fetch(State, node, nowMs));
        }
    }

    public override bool Grants(RaftVoteRequest request, bool isLogUpToDate, long nowMs) =>
        ElectionRules.CanGrant(State, request, isLogUpToDate);

    // A response that has a later epoch or a leader ends this role before it gets here.
    public override void OnFetchResponse(RaftFetchResponse response, long nowMs)
    {
        if (response.Error == RaftError.NotLeaderOrFollower) _notResponded.Remove(response.Source);
        else State.Requests.BackOff(response.Source, nowMs);
        Tick(nowMs);
    }
}
