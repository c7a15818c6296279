using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Network;

/// <summary>
/// Accepts the connections of one listener. When a limit is reached or the process is out of descriptors, it holds any socket already
/// accepted and leaves the rest in the kernel's backlog. It resumes when a connection closes or the timer ticks.
/// </summary>
public sealed class TcpListenerLoop
{
    private readonly ListenerOptions _listener;
    private readonly ConnectionServices _services;
    private readonly ConnectionLimits _limits;
    private readonly IConnectionHandler _handler;
    private readonly ILogger _logger;
    private readonly Func<long> _nextConnectionId;
    private readonly UnauthenticatedConnections? _unauthenticated;
    private readonly (ListenerOptions Listener, UnauthenticatedConnections? Connections)? _otherFraming;
    private readonly Socket _socket;
    private readonly SocketAsyncEventArgs _accept = new(unsafeSuppressExecutionContextFlow: true);
    private readonly Lock _gate = new();

    // Accepts on the listener's socket for IPv6, within the same limits.
    private readonly TcpListenerLoop? _second;
    private readonly bool _isIPv6OfLocalhost;
    private Socket? _held;
    private bool _isWaiting;
    private long _waitingSinceMs;
    private long _blockedMs;
    private bool _isStopped;

    internal TcpListenerLoop(
        ListenerOptions listener,
        ConnectionServices services,
        ConnectionLimits limits,
        IConnectionHandler handler,
        ILogger logger,
        Func<long> nextConnectionId)
    {
        _listener = listener;
        _services = services;
        _limits = limits;
        _handler = handler;
        _logger = logger;
        _nextConnectionId = nextConnectionId;
        ListeningSockets sockets = ListeningSockets.Bind(listener, services.Options);
        _socket = sockets.First;
        _unauthenticated = limits.AddListener(listener);
        _unauthenticated?.Released += Retry;
        if (listener.OtherFraming is { } other)
        {
            ListenerOptions auxiliary = new() { Name = $"{listener.Name}/other", Port = 0, IsAuxiliary = true, Unauthenticated = other };
            _otherFraming = (auxiliary, limits.AddListener(auxiliary));
        }

        LocalEndPoint = (IPEndPoint)_socket.LocalEndPoint!;
        _accept.Completed += (_, _) => AcceptAll(alreadyAccepted: true);
        if (sockets.Second is { } second) _second = new(this, second);
        if (sockets.IsIPv6Taken) NetworkLog.IPv6PortTaken(logger, Name, LocalEndPoint.Port);
    }

    private TcpListenerLoop(TcpListenerLoop first, Socket socket)
    {
        (_listener, _services, _limits, _handler) = (first._listener, first._services, first._limits, first._handler);
        (_nextConnectionId, _unauthenticated, _otherFraming) = (first._nextConnectionId, first._unauthenticated, first._otherFraming);
        _logger = first._logger;
        _socket = socket;
        LocalEndPoint = (IPEndPoint)socket.LocalEndPoint!;
        _isIPv6OfLocalhost = IPAddress.IsLoopback(LocalEndPoint.Address);
        _accept.Completed += (_, _) => AcceptAll(alreadyAccepted: true);
    }

    public string Name => _listener.Name;

    internal ListenerOptions Options => _listener;

    /// <summary>The first bound address, with the port that the kernel chose when 0 was asked for.</summary>
    public IPEndPoint LocalEndPoint { get; }

    /// <summary>The total time that limits have blocked accepting.</summary>
    public long BlockedMs => Math.Max(_blockedMs, _second?.BlockedMs ?? 0);

    /// <summary>Starts to accept; until then connections wait in the backlog.</summary>
    public void Start()
    {
        NetworkLog.ListenerStarted(_logger, Name, LocalEndPoint);
        // Never on the caller: with a full backlog the loop would handle requests on the thread that starts the broker.
        Workers.Queue(static loop => loop.AcceptAll(alreadyAccepted: false), this);
        _second?.Start();
    }

    /// <summary>Stops accepting and frees the port; open connections stay open.</summary>
    public void Stop()
    {
        Socket? held;
        lock (_gate)
        {
            if (_isStopped) return;
            _isStopped = true;
            held = _held;
            _held = null;
        }
        held?.Dispose();
        SocketCalls.Close(_socket);
        _accept.Dispose();
        NetworkLog.ListenerStopped(_logger, Name, LocalEndPoint);
        _second?.Stop();
    }

    /// <summary>Called by the timer, because nothing else happens when a stalled handshake's grace period ends.</summary>
    internal void AdmitHandshakes(long nowMs) => _unauthenticated?.Handshakes.Advance(nowMs);

    /// <summary>Resumes a blocked accept loop after a connection closed or the timer ticked.</summary>
    internal void Retry()
    {
        _second?.Retry();
        lock (_gate)
        {
            if (!_isWaiting || _isStopped) return;
            _isWaiting = false;
            _blockedMs += _services.NowMs() - _waitingSinceMs;
        }
        Workers.Queue(static loop => loop.AcceptAll(alreadyAccepted: false), this);
    }

    private void AcceptAll(bool alreadyAccepted)
    {
        try
        {
            if (!alreadyAccepted && !TryAdmitHeld()) return;
            while (true)
            {
                if (!alreadyAccepted && SocketCalls.BeginAccept(_socket, _accept, () => AcceptAll(alreadyAccepted: false))) return;
                alreadyAccepted = false;
                if (!TryTakeAccepted()) return;
            }
        }
        catch (ObjectDisposedException)
        {
            // Stop() closed the socket under the loop: that is how it ends.
        }
    }

    private bool TryTakeAccepted()
    {
        SocketError error = _accept.SocketError;
        Socket? socket = _accept.AcceptSocket;
        _accept.AcceptSocket = null;
        if (error == SocketError.OperationAborted || _isStopped)
        {
            socket?.Dispose();
            return false;
        }
        if (error != SocketError.Success || socket is null)
        {
            // The peer of an aborted handshake is gone, which costs nothing; anything else (no descriptors, no memory) needs time.
            if (error == SocketError.ConnectionAborted) return true;
            _services.Events.OnAcceptFailed(Name, error);
            WaitForRoom();
            return false;
        }
        lock (_gate)
        {
            if (!_isStopped) _held = socket;
            else socket.Dispose();
        }
        return TryAdmitHeld();
    }

    /// <summary>Returns true when no socket is held and the next can be accepted; false when the loop waits or is stopped.</summary>
    private bool TryAdmitHeld()
    {
        if (_held is not { } socket) return !_isStopped;
        if (RemoteOf(socket) is not { } remote)
        {
            Drop(socket);
            return true;
        }
        if (!DescriptorReserve.Admits(socket, _listener, _services.Options.DescriptorsMax))
        {
            _services.Events.OnDescriptorsShort(Name, _services.Options.DescriptorsMax);
            _services.Options.FreeDescriptors?.Invoke();

            // Connections that never authenticate must not lock the listener. The peer's next attempt gets the freed descriptor.
            _ = _unauthenticated?.TryEvict(_services.NowMs());
            Drop(socket);
            return true;
        }

        ConnectionOrigin origin =
            new(_listener, Unmapped((IPEndPoint)socket.LocalEndPoint!), remote) { Unauthenticated = _unauthenticated };
        if (_otherFraming is var (auxiliary, connections))
        {
            origin = origin with { WithOtherFraming = origin with { Listener = auxiliary, Unauthenticated = connections } };
        }

        AdmissionStatus status = _limits.TryAdmit(origin, _services.NowMs());
        switch (status)
        {
            case AdmissionStatus.Admitted:
                lock (_gate) _held = null;
                Open(socket, origin);
                return true;
            case AdmissionStatus.AddressLimit:
                _services.Events.OnAddressRefused(remote.Address, Name, _limits.AddressLimit(remote.Address));
                Drop(socket);
                return true;
            case AdmissionStatus.AddressRate:
                _services.Events.OnAddressTooFast(remote.Address, Name, _limits.AddressRate(remote.Address));
                Drop(socket);
                return true;
            default:
                _services.Events.OnAcceptingPaused(Name, status);
                WaitForRoom();
                return false;
        }
    }

    private void WaitForRoom()
    {
        lock (_gate)
        {
            _isWaiting = true;
            _waitingSinceMs = _services.NowMs();
        }
    }

    private void Drop(Socket socket)
    {
        lock (_gate) _held = null;
        socket.Dispose();
    }

    private void Open(Socket socket, ConnectionOrigin origin)
    {
        try
        {
            Configure(socket);
            LoopbackCongestion.UseReno(socket, origin.Remote.Address);
        }
        catch (SocketException)
        {
            // Reset by the peer between the handshake and now.
            _limits.Release(origin);
            socket.Dispose();
            return;
        }
        ITransport? onLoop = OnReadinessLoop(socket);
        ITransport transport =
            _listener.Transports?.Create(socket, origin.Remote, onLoop) ?? onLoop ?? new PipeTransport(new PortableSocket(socket));
        if (_services.Options.Link is { } link) transport = new LinkedTransport(transport, link);
        new Connection(_nextConnectionId(), _services, origin, _handler, transport).Start();
    }

    // Votes and heartbeats of brokers never queue behind the requests of clients.
    private EpollTransport? OnReadinessLoop(Socket socket) => _services.Options.UsesReadinessLoops
        ? new EpollTransport(
            socket, _listener.IsOfController ? _services.Loops.Controller : _services.Loops.Clients, _services.SocketBuffers)
        : null;

    private void Configure(Socket socket)
    {
        NetworkOptions options = _services.Options;
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        SocketBuffers.LimitUnsent(socket);
        if (options.SendBufferBytes > 0) socket.SendBufferSize = options.SendBufferBytes;
        if (options.ReceiveBufferBytes > 0) socket.ReceiveBufferSize = options.ReceiveBufferBytes;
    }

    private static IPEndPoint Unmapped(IPEndPoint endpoint) =>
        endpoint.Address.IsIPv4MappedToIPv6 ? new(endpoint.Address.MapToIPv4(), endpoint.Port) : endpoint;

    private IPEndPoint? RemoteOf(Socket socket)
    {
        try
        {
            if (socket.RemoteEndPoint is not IPEndPoint remote) return null;

            // A client of localhost picks its family by chance. Its rights and quotas must not depend on that, also at the controller.
            return _isIPv6OfLocalhost && IPAddress.IsLoopback(remote.Address) ? new(IPAddress.Loopback, remote.Port) : Unmapped(remote);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
