namespace KafkaCompatBroker.Network;

/// <summary>A snapshot of a connection, taken by the timer.</summary>
internal readonly record struct ConnectionSample(
    long ReceivedBytes,
    long SentBytes,
    long FrameCount,
    int PartialFrameBytes,
    long UnsentBytes,
    int OpenRequests,
    bool IsReading,
    bool WaitsForMemory);

/// <summary>
/// Decides from successive samples whether a connection has timed out. Sampling keeps timeouts off the hot path: no clock is read for a
/// request, and a deadline is accurate to one watch interval.
/// </summary>
internal struct ConnectionWatch
{
    private long _receivedBytes;
    private long _sentBytes;
    private long _activeMs;
    private long _partialFrame;
    private long _partialSinceMs;
    private long _partialReceivedBytes;
    private long _memorySinceMs;
    private bool _started;

    /// <summary>When a sample last showed traffic on the connection.</summary>
    public readonly long ActiveMs => _activeMs;

    public CloseReason? Check(in ConnectionSample sample, long nowMs, NetworkOptions options)
    {
        if (!_started)
        {
            _started = true;
            _partialFrame = -1;
            _activeMs = _memorySinceMs = nowMs;
        }
        bool sentMore = sample.SentBytes != _sentBytes;
        // A request in progress keeps the connection active; a response that the peer does not read does not.
        bool active = sentMore || (sample.UnsentBytes == 0 && (sample.OpenRequests > 0 || sample.ReceivedBytes != _receivedBytes));
        if (active) _activeMs = nowMs;
        if (!sample.WaitsForMemory) _memorySinceMs = nowMs;
        _sentBytes = sample.SentBytes;
        _receivedBytes = sample.ReceivedBytes;

        if (nowMs - _memorySinceMs > options.MemoryWaitMsMax) return CloseReason.RequestMemoryExhausted;
        if (IsTooSlow(sample, nowMs, options)) return CloseReason.FrameTooSlow;
        bool isIdle = options.IdleMsMax >= 0 && nowMs - _activeMs > options.IdleMsMax;
        return !isIdle ? null : sample.UnsentBytes > 0 ? CloseReason.WriteStalled : CloseReason.Idle;
    }

    private bool IsTooSlow(in ConnectionSample sample, long nowMs, NetworkOptions options)
    {
        bool sameFrame = sample.PartialFrameBytes > 0 && sample.IsReading && sample.FrameCount == _partialFrame;
        if (!sameFrame)
        {
            _partialFrame = sample.PartialFrameBytes > 0 && sample.IsReading ? sample.FrameCount : -1;
            _partialSinceMs = nowMs;
            _partialReceivedBytes = sample.ReceivedBytes;
            return false;
        }
        long overGraceMs = nowMs - _partialSinceMs - options.FrameGraceMs;
        return overGraceMs > 0 && sample.ReceivedBytes - _partialReceivedBytes < overGraceMs * options.FrameBytesPerSecondMin / 1000;
    }
}
