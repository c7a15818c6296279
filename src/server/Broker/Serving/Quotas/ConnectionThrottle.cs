using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Broker.Serving.Quotas;

/// <summary>
/// Mutes a connection for the throttle time that was sent to its client (KIP-219). If throttles overlap, the latest end applies.
/// </summary>
internal sealed class ConnectionThrottle(Connection connection, TimerQueue timers) : TimerEntry
{
    private readonly Lock _gate = new();
    private long _untilMs;
    private long _imposedMs;
    private bool _isClosed;

    /// <summary>How long the connection has been muted so far.</summary>
    public long ThrottledMs
    {
        get
        {
            lock (_gate) return _imposedMs - Math.Max(0, _untilMs - timers.NowMs);
        }
    }

    /// <summary>Starts no further request during the throttle time. Call this before the response is sent.</summary>
    public void Mute(int throttleMs)
    {
        lock (_gate)
        {
            long untilMs = timers.NowMs + throttleMs;
            if (_isClosed || untilMs <= _untilMs) return;
            _imposedMs += Math.Min(throttleMs, untilMs - _untilMs);
            _untilMs = untilMs;
            timers.Cancel(this);
            timers.Add(this, throttleMs);
            connection.Mute();
        }
    }

    /// <summary>Called when the connection closes.</summary>
    public void End()
    {
        lock (_gate)
        {
            _isClosed = true;
            timers.Cancel(this);
        }
    }

    protected internal override void OnDue()
    {
        lock (_gate)
        {
            // The throttle may have been extended after this timer fired.
            if (!_isClosed && timers.NowMs >= _untilMs) connection.Unmute();
        }
    }
}
