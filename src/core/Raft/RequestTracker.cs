namespace KafkaCompatBroker.Raft;

/// <summary>Tracks in-flight requests: at most one per node, with a timeout and a backoff after a failure.</summary>
internal sealed class RequestTracker(int requestTimeoutMs, int retryBackoffMs)
{
    private readonly Dictionary<int, (long CorrelationId, long SentMs)> _inFlight = [];
    private readonly Dictionary<int, long> _backoffUntilMs = [];
    private long _lastCorrelationId;

    public bool CanSend(int node, long nowMs) => nowMs >= ReadyAtMs(node);

    /// <summary>When the next request may be sent to this node, unless a response arrives earlier.</summary>
    public long ReadyAtMs(int node) =>
        _inFlight.TryGetValue(node, out var request)
            ? request.SentMs + requestTimeoutMs : _backoffUntilMs.GetValueOrDefault(node, long.MinValue);

    /// <summary>Notes a request to <paramref name="node"/> and returns its correlation id.</summary>
    public long Sent(int node, long nowMs)
    {
        _inFlight[node] = (++_lastCorrelationId, nowMs);
        _backoffUntilMs.Remove(node);
        return _lastCorrelationId;
    }

    /// <summary>Whether this is the response to the in-flight request. A response to a timed-out request is stale.</summary>
    public bool Accept(RaftResponse response) =>
        _inFlight.TryGetValue(response.Source, out var request) && request.CorrelationId == response.CorrelationId
            && _inFlight.Remove(response.Source);

    public void ExtendTimeouts(long byMs)
    {
        foreach (var (node, request) in _inFlight) _inFlight[node] = request with { SentMs = request.SentMs + byMs };
    }

    public void BackOff(int node, long nowMs) => _backoffUntilMs[node] = nowMs + retryBackoffMs;

    /// <summary>Called on a role change, because the new role sends different requests.</summary>
    public void Reset()
    {
        _inFlight.Clear();
        _backoffUntilMs.Clear();
    }
}
