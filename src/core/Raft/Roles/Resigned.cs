namespace KafkaCompatBroker.Raft.Roles;

/// <summary>
/// The former leader of this epoch. It notifies the voters until all have responded or the timeout expires, and never leads the same epoch
/// again. A restarted leader starts in this role, because it cannot know what happened in its epoch meanwhile.
/// </summary>
internal sealed class Resigned(RaftState state, IReadOnlyList<ReplicaKey> preferredSuccessors, long nowMs) : Role(state)
{
    private readonly SortedSet<int> _unaware = [.. state.OtherVoters];
    private readonly long _deadlineMs = nowMs + state.RandomElectionTimeoutMs();

    public override RoleKind Kind => RoleKind.Resigned;

    public override long DeadlineMs => _unaware.Select(State.Requests.ReadyAtMs).Append(_deadlineMs).Min();

    public override void Tick(long nowMs)
    {
        if (nowMs >= _deadlineMs)
        {
            // Move to the next epoch, so that no node still takes this one for the leader.
            State.BecomeUnattached(State.Epoch + 1, nowMs);
            return;
        }
        foreach (var voter in _unaware)
        {
            if (!State.Requests.CanSend(voter, nowMs)) continue;
            State.Send(
                new RaftEndQuorumEpochRequest(
                    State.Requests.Sent(voter, nowMs), State.Options.Local.Id, voter, State.Epoch, preferredSuccessors));
        }
    }

    public override bool Grants(RaftVoteRequest request, bool isLogUpToDate, long nowMs) => request.PreVote && isLogUpToDate;

    public override void OnEndQuorumEpochResponse(RaftEndQuorumEpochResponse response, long nowMs)
    {
        if (response.Error == RaftError.None) _unaware.Remove(response.Source);
        else State.Requests.BackOff(response.Source, nowMs);
    }
}
