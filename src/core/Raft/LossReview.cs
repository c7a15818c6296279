namespace KafkaCompatBroker.Raft;

/// <summary>
/// Decides whether a voter that has lost records must go on waiting for them. Vote and fetch requests show where the logs of the other
/// voters end. Once all of them have shown that, nothing newer can come back. A position stays valid however old it is: whatever was
/// committed before the loss, and is still anywhere, was there when this node started.
/// </summary>
internal sealed class LossReview(RaftState state)
{
    private readonly Dictionary<int, LogPosition> _ends = [];

    // Only a voter with a whole log asks for votes. If all have lost records, a person may have a better copy than any of them,
    // unless a person has chosen this one.
    private bool _hasWholeVoter;

    public void Note(ReplicaKey voter, LogPosition end, bool asksForVote)
    {
        if (state.Log is not { LostEnd: not null, MayGiveUpLoss: true } log) return;
        if (!log.Voters.Contains(voter) && !log.VotersInLostRecords.Contains(voter.Id)) return;

        _ends[voter.Id] = end;
        _hasWholeVoter |= asksForVote || log.IsOlderOnPurpose;
        bool haveAllShown = state.OtherVoters.Concat(log.VotersInLostRecords).All(_ends.ContainsKey);
        if (_hasWholeVoter && haveAllShown) log.ExpectNoMoreThan(_ends.Values.Aggregate(LogPosition.Newest));
    }
}
