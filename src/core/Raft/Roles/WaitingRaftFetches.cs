namespace KafkaCompatBroker.Raft.Roles;

/// <summary>Fetches that the leader holds because there is nothing new for them; at most one a replica.</summary>
internal sealed class WaitingRaftFetches(RaftState state)
{
    private readonly Dictionary<ReplicaKey, (RaftFetchRequest Request, long UntilMs)> _parked = [];

    public long DeadlineMs => _parked.Count == 0 ? long.MaxValue : _parked.Values.Min(parked => parked.UntilMs);

    public void RespondOrPark(RaftFetchRequest request, long highWatermark, long nowMs)
    {
        // A new fetch from a replica means that it has abandoned the earlier one.
        if (_parked.Remove(request.Replica, out var earlier)) Respond(earlier.Request, highWatermark);
        if (request.Position.Offset < state.Log.EndOffset || request.HighWatermark < highWatermark || request.WaitMs <= 0)
        {
            Respond(request, highWatermark);
        }
        else
        {
            _parked[request.Replica] = (request, nowMs + Math.Min(request.WaitMs, state.Options.FetchWaitMs));
        }
    }

    public void CompleteAll(long highWatermark) => CompleteWhere(_ => true, highWatermark);

    public void CompleteExpired(long highWatermark, long nowMs) => CompleteWhere(parked => parked.UntilMs <= nowMs, highWatermark);

    public void CompleteBehind(long highWatermark) => CompleteWhere(parked => parked.Request.HighWatermark < highWatermark, highWatermark);

    public void RefuseAll()
    {
        foreach (var (_, parked) in _parked) state.Send(Responses.Fetch(state, parked.Request, RaftError.NotLeaderOrFollower));
        _parked.Clear();
    }

    private void CompleteWhere(Func<(RaftFetchRequest Request, long UntilMs), bool> condition, long highWatermark)
    {
        foreach (var (replica, parked) in _parked.Where(parked => condition(parked.Value)).ToList())
        {
            _parked.Remove(replica);
            Respond(parked.Request, highWatermark);
        }
    }

    private void Respond(RaftFetchRequest request, long highWatermark) =>
        state.Send(Responses.Fetch(state, request) with
        {
            HighWatermark = highWatermark,
            ReadFrom = request.Position.Offset < state.Log.EndOffset ? request.Position.Offset : null,
        });
}
