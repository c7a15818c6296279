using KafkaCompatBroker.Network.Requests;
using KafkaCompatBroker.Network.Tls;

namespace KafkaCompatBroker.Network.Limits;

/// <summary>
/// Whether one connection has authenticated, and so which limits apply to it: its listener's <see cref="UnauthenticatedLimits"/> or the
/// usual ones. The handler calls it while no later request of the connection can start.
/// </summary>
public sealed class ConnectionAuthentication
{
    private readonly Connection _connection;
    private readonly UnauthenticatedConnections _unauthenticated;
    private readonly FrameReader _frames;
    private readonly ConnectionServices _services;
    private readonly int _usualFrameBytesMax;
    private volatile bool _isPending;
    private volatile string? _failure;
    private long _deadlineMs;
    private long _expiresMs = long.MaxValue;
    private (long FrameCount, bool IsHandling)? _phase;
    private TlsHandshakes.Handshake? _handshake;

    internal ConnectionAuthentication(
        Connection connection, UnauthenticatedConnections unauthenticated, FrameReader frames, ConnectionServices services)
    {
        _connection = connection;
        _unauthenticated = unauthenticated;
        _frames = frames;
        _services = services;
        _usualFrameBytesMax = frames.FrameBytesMax;
    }

    /// <summary>Where the costly steps of authentication run; one for all connections of the listener.</summary>
    public AuthenticationQueue Queue => _unauthenticated.Queue;

    internal bool IsPending => _isPending;

    internal string? Failure => _failure;

    private UnauthenticatedLimits Limits => _unauthenticated.Limits;

    /// <summary>Puts the connection under the limits for unauthenticated ones: when it opens, and again when it re-authenticates.</summary>
    public void Begin()
    {
        long nowMs = _services.NowMs();
        Volatile.Write(ref _deadlineMs, nowMs + Limits.TimeoutMs);
        _frames.Budget = _unauthenticated.Memory;
        _frames.FrameBytesMax = Math.Min(Limits.FrameBytesMax ?? int.MaxValue, _usualFrameBytesMax);
        // A step of SASL may be empty.
        _frames.FrameBytesMin = Limits.EndsAt == AuthenticationPoint.Handler ? 0 : 1;
        _isPending = true;
        _unauthenticated.Add(_connection, nowMs);
    }

    /// <summary>The peer has authenticated: the usual limits apply from now on.</summary>
    /// <param name="lifetimeMs">After this time it may not send large frames until it has re-authenticated; 0 for never.</param>
    public void Complete(long lifetimeMs)
    {
        long nowMs = _services.NowMs();
        Volatile.Write(ref _expiresMs, lifetimeMs > 0 ? nowMs + Math.Min(lifetimeMs, long.MaxValue - nowMs) : long.MaxValue);
        _frames.Budget = _connection.Budgets.Frames;
        _frames.FrameBytesMax = _usualFrameBytesMax;
        _frames.FrameBytesMin = 1;
        End();
    }

    /// <summary>The peer is refused. Whichever side closes the connection first, it counts and is logged as that failure.</summary>
    public void Fail(string cause) => _failure = cause;

    /// <summary>Waits until the listener has room for another TLS handshake. Returns false when the connection closes first.</summary>
    internal Task<bool> WaitForHandshakeAsync()
    {
        TlsHandshakes.Handshake handshake = _unauthenticated.Handshakes.Add(_connection);
        // A full fence: either a concurrent close finds the handshake, or this thread sees the close.
        Interlocked.Exchange(ref _handshake, handshake);
        if (_connection.IsClosed) EndHandshake();
        else _unauthenticated.Handshakes.Advance(_services.NowMs());
        return handshake.Admission.Task;
    }

    internal void OnHandshakeWaitsForPeer()
    {
        if (_handshake is { } handshake) _unauthenticated.Handshakes.OnWaitingForPeer(handshake, _services.NowMs());
    }

    internal void OnHandshakeBytesArrived()
    {
        if (_handshake is { } handshake) _unauthenticated.Handshakes.OnPeerSent(handshake);
    }

    internal void OnHandshakeCompleted()
    {
        if (_handshake is { } handshake) _unauthenticated.Handshakes.OnCompleted(handshake, _services.NowMs());
        if (Limits.EndsAt == AuthenticationPoint.Never) EndHandshake();
        if (Limits.EndsAt == AuthenticationPoint.TlsHandshake) Complete(0);
    }

    internal void AccountMemory()
    {
        if (_isPending) _unauthenticated.Account(_connection);
    }

    internal void End()
    {
        _isPending = false;
        EndHandshake();
        _unauthenticated.Remove(_connection);
    }

    /// <summary>From the timer: the reason to close the connection, if there is one.</summary>
    internal CloseReason? Check(in ConnectionSample sample, long nowMs)
    {
        if (!_isPending)
        {
            // The handler would refuse this frame once it is complete; until then it would hold the memory of authenticated clients.
            bool isReceivingLargeFrame = sample is { IsReading: true, OpenRequests: 0 } && sample.PartialFrameBytes > Limits.FrameBytesMax;
            return isReceivingLargeFrame && nowMs > Volatile.Read(ref _expiresMs) ? CloseReason.AuthenticationTimeout : null;
        }

        if (Limits.EndsAt != AuthenticationPoint.Never)
        {
            return nowMs > Volatile.Read(ref _deadlineMs) ? CloseReason.AuthenticationTimeout : null;
        }

        bool isIdle = sample is { PartialFrameBytes: 0, OpenRequests: 0, UnsentBytes: 0 };
        (long, bool)? phase = isIdle ? null : (sample.FrameCount, sample.OpenRequests > 0);
        if (isIdle || phase != _phase) _deadlineMs = nowMs + Limits.TimeoutMs;
        _phase = phase;
        return nowMs <= _deadlineMs ? null : sample.UnsentBytes > 0 ? CloseReason.WriteStalled : CloseReason.FrameTooSlow;
    }

    private void EndHandshake()
    {
        if (Interlocked.Exchange(ref _handshake, null) is { } handshake) _unauthenticated.Handshakes.Remove(handshake, _services.NowMs());
    }
}
