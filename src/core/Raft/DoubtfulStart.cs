namespace KafkaCompatBroker.Raft;

/// <summary>
/// The first seconds of a voter whose log may have gone on elsewhere, because it was restored or has accepted a loss. A majority of such
/// voters could elect one of them just before the voter with the newer log responds. So each of them first hears where the logs of all
/// others end, and supports only the newest. Both rules expire, because a voter may be gone, or never be able to lead.
/// </summary>
internal sealed class DoubtfulStart(RaftState state)
{
    // Twice this must end before a broker on the same node gives up its registration, which it does after a minute.
    private const long WaitMsMax = 20_000;

    private readonly Dictionary<int, LogPosition> _ends = [];

    private long WaitMs => Math.Min(RaftState.RestoredWaitElections * state.Options.ElectionTimeoutMs, WaitMsMax);

    // The records that have added a voter may be among those that this log lacks.
    private IEnumerable<int> Others => state.OtherVoters.Concat(state.Log.VotersInLostRecords);

    public void Note(int nodeId, LogPosition end)
    {
        if (state.Log.IsDoubtful && Others.Contains(nodeId)) _ends[nodeId] = end;
    }

    public bool AwaitsOthers(long nowMs) => state.Log.IsDoubtful && nowMs - state.StartedMs < WaitMs && !Others.All(_ends.ContainsKey);

    /// <summary>Whether this node may stand with a log, or vote for one.</summary>
    public bool Supports(LogPosition end, long nowMs) => !state.Log.IsDoubtful || nowMs - state.StartedMs >= 2 * WaitMs
        || (!AwaitsOthers(nowMs) && _ends.Values.All(end.IsAtLeastAsNewAs));
}
