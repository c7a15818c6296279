using System.Diagnostics;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Network.Requests;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Network;

/// <summary>
/// One accepted connection: its identity, its limits and its lifetime. <see cref="ConnectionReader"/> receives its requests, and
/// <see cref="ResponseQueue"/> sends the responses.
/// </summary>
public sealed class Connection : ITransportEvents, IResponseQueueOwner
{
    private readonly ConnectionServices _services;
    private readonly IConnectionHandler _handler;
    private readonly ITransport _transport;
    private readonly FrameReader _frames;
    private readonly ResponseQueue _responses;
    private readonly ConnectionReader _reader;
    private readonly Lock _gate = new();
    private ConnectionWatch _watch;
    private long _sentBytes;
    private CancellationTokenSource? _closedSource;
    private volatile bool _isMuted;
    private volatile bool _isDraining;
    private volatile bool _isClosed;

    internal Connection(long id, ConnectionServices services, ConnectionOrigin origin, IConnectionHandler handler, ITransport transport)
    {
        Id = id;
        Origin = origin;
        Listener = origin.Listener;
        _services = services;
        _handler = handler;
        Home = services.Options.HandsOffCompletions ? new() : null;
        _transport = transport;
        Budgets = services.Memory.Of(Listener);
        _frames = new FrameReader(origin.Listener.FrameBytesMax ?? services.Options.FrameBytesMax, Budgets.Frames);
        _responses = new ResponseQueue(transport, this, services.Memory.SendBuffers);
        _reader = new ConnectionReader(this, services, handler, transport, _frames, _responses);
        if (origin.Unauthenticated is { } others) Authentication = new ConnectionAuthentication(this, others, _frames, services);
    }

    /// <summary>Unique within the broker's run.</summary>
    public long Id { get; }

    /// <summary>Where its requests continue after a wait, if the thread that ends it is busy; null if they always stay there.</summary>
    public HomeThread? Home { get; }

    public EndPoint RemoteAddress => Origin.Remote;

    public EndPoint LocalAddress => Origin.Local;

    /// <summary>Whether it came from ::1 to a listener on localhost. Its <see cref="RemoteAddress"/> is then 127.0.0.1.</summary>
    public bool IsIPv6OfLocalhost => Origin.Local.AddressFamily != Origin.Remote.AddressFamily;

    public string ListenerName => Listener.Name;

    /// <summary>The peer's certificate; null when it presented none.</summary>
    public X509Certificate2? PeerCertificate => _transport.PeerCertificate;

    /// <summary>Null on a listener without <see cref="ListenerOptions.Unauthenticated"/>.</summary>
    public ConnectionAuthentication? Authentication { get; private set; }

    /// <summary>The handler's own state for this connection (client software, principal, ...); the network never looks at it.</summary>
    public object? State { get; set; }

    /// <summary>Requests that are read and not completed.</summary>
    public int OpenRequests => _responses.OpenCount;

    public bool IsClosed => _isClosed;

    public bool IsMuted => _isMuted;

    /// <summary>
    /// When the current request became ready to handle, in <see cref="Stopwatch"/> ticks; 0 when it did not wait behind another connection.
    /// </summary>
    public long ReadySinceTicks => _reader.ReadySinceTicks;

    /// <summary>The budget to which the handler charges decoded requests and their responses.</summary>
    public MemoryQueue MessageMemory => Budgets.Messages;

    /// <summary>Whether the connection shares its budgets with clients.</summary>
    public bool UsesClientMemory => Budgets == _services.Memory.Clients;

    internal RequestBudgets Budgets { get; private set; }

    /// <summary>The listener that accepted the connection.</summary>
    internal ListenerOptions Listener { get; }

    /// <summary>The limits that the connection counts against.</summary>
    internal ConnectionOrigin Origin { get; private set; }

    /// <inheritdoc cref="ResponseQueue.NewestSlot"/>
    internal ResponseSlot? NewestSlot => _responses.NewestSlot;

    /// <summary>Since the connection opened, without what TLS adds.</summary>
    public long ReceivedBytes => _reader.ReceivedBytes;

    /// <inheritdoc cref="ReceivedBytes"/>
    public long SentBytes => Volatile.Read(ref _sentBytes);

    /// <summary>The requests that have started since the connection opened.</summary>
    public long RequestCount => _reader.RequestCount;

    /// <summary>Response bytes that the peer has not read yet.</summary>
    public long UnsentBytes => _responses.UnsentBytes;

    /// <inheritdoc cref="ResponseQueue.MemoryBytes"/>
    internal long ResponseMemoryBytes => _responses.MemoryBytes;

    /// <summary>The receive buffer, and the requests that are not completed.</summary>
    internal long HeldRequestBytes => _reader.MemoryBytes + _responses.OpenBytes;

    /// <summary>Whether the connection has closed or is about to, so that no further request may start.</summary>
    internal bool IsEnding => _isClosed || _isDraining || _responses.IsClosing;

    /// <summary>When the timer last saw traffic on the connection.</summary>
    internal long ActiveMs => _watch.ActiveMs;

    /// <summary>Cancelled when the connection closes. Created on first use, because most requests do not need it.</summary>
    public CancellationToken Closed
    {
        get
        {
            lock (_gate)
            {
                _closedSource ??= new CancellationTokenSource();
                if (_isClosed) _closedSource.Cancel();
                return _closedSource.Token;
            }
        }
    }

    /// <summary>
    /// Reserves the current frame's place in the response order. Call only inside <see cref="IConnectionHandler.OnFrame"/>.
    /// </summary>
    public ResponseSlot OpenSlot() => _reader.OpenSlot();

    /// <summary>
    /// Reserves the place in the response order for a request that an <see cref="IStreamHandler"/> has consumed from its pipe.
    /// </summary>
    /// <returns>Null when the connection starts no further request.</returns>
    public ResponseSlot? TryOpenSlot(int requestBytes) => IsEnding ? null : _reader.OpenStreamSlot(requestBytes);

    /// <summary>Moves to the budgets of replication. Call only inside <see cref="IConnectionHandler.OnFrame"/>.</summary>
    public void UseReplicationMemory()
    {
        if (Authentication is { IsPending: true }) return;
        Budgets = _services.Memory.Replication;
        _frames.Budget = Budgets.Frames;
    }

    /// <summary>Starts no further request until <see cref="Unmute"/>; responses are still sent (KIP-219 throttling).</summary>
    public void Mute() => _isMuted = true;

    public void Unmute()
    {
        _isMuted = false;
        _reader.ResumeIfPossible();
    }

    /// <summary>Closes the connection now. Unsent responses are dropped and their leases released. Idempotent and thread-safe.</summary>
    /// <param name="reason">Metric tag and first word of the log line.</param>
    /// <param name="detail">What the log line says in addition.</param>
    public void Close(CloseReason reason, string? detail = null)
    {
        CancellationTokenSource? closedSource;
        lock (_gate)
        {
            if (_isClosed) return;
            _isClosed = true;
            closedSource = _closedSource;
        }
        if (Authentication?.Failure is { } failure) (reason, detail) = (CloseReason.AuthenticationFailed, failure);
        _transport.Dispose();
        _responses.Close();
        _reader.OnClosed();
        Authentication?.End();
        closedSource?.Cancel();
        _services.Events.OnClosed(this, reason, detail);
        _handler.OnClosed(this, reason);
    }

    /// <summary>Starts no further request, and closes once the responses to the open ones are sent.</summary>
    public void CloseWhenDrained(CloseReason reason)
    {
        _isDraining = true;
        _responses.CloseWhenDrained(reason);
    }

    /// <summary>Logs an unexpected failure of work for this connection, and closes it.</summary>
    public void Fail(Exception cause) => _reader.Fail(cause);

    void ITransportEvents.OnReadable() => _reader.OnReadable();

    void ITransportEvents.OnSent(int bytes, TransferStatus status) => _responses.OnSent(bytes, status);

    void ITransportEvents.OnHandshakeCompleted() => Authentication?.OnHandshakeCompleted();

    void IResponseQueueOwner.OnBytesSent(int bytes)
    {
        Interlocked.Add(ref _sentBytes, bytes);
        _services.Metrics.BytesSent.Add(bytes);
    }

    void IResponseQueueOwner.OnResponsesAdvanced()
    {
        Authentication?.AccountMemory();
        _reader.OnResponsesAdvanced();
    }

    internal void Start()
    {
        _handler.OnOpened(this);
        Authentication?.Begin();
        _transport.Start(this);
        _services.Events.OnOpened(this);
        _reader.Start();
    }

    /// <summary>Called by the timer. Returns the reason to close this connection, if there is one.</summary>
    internal CloseReason? Check(long nowMs)
    {
        ReaderState reader = _reader.State;
        // A paused reader does not notice a disconnect, but work for an unauthenticated peer should stop when the peer leaves.
        if (reader == ReaderState.Paused && Authentication is { IsPending: true } && _transport.HasPeerClosed)
        {
            return CloseReason.PeerClosed;
        }

        var sample = new ConnectionSample(
            ReceivedBytes,
            SentBytes,
            RequestCount,
            _reader.BufferedBytes,
            _responses.UnsentBytes,
            _responses.OpenCount,
            reader == ReaderState.Waiting,
            _reader.WaitsForMemory);
        return _watch.Check(sample, nowMs, _services.Options) ?? Authentication?.Check(sample, nowMs);
    }

    /// <summary>The connection speaks another protocol than its listener, and counts against that protocol's limits from now on.</summary>
    internal void MoveToOtherLimits()
    {
        if (Origin.WithOtherFraming is not { } auxiliary) return;
        ConnectionLimits limits = _services.Events.Limits;
        if (limits.TryAdmit(auxiliary, _services.NowMs()) != AdmissionStatus.Admitted)
        {
            Close(CloseReason.UnauthenticatedLimit, "too many connections");
            return;
        }
        ConnectionAuthentication authentication = new(this, auxiliary.Unauthenticated!, _frames, _services);
        // A concurrent close has released the old origin, or will release the new one.
        ConnectionOrigin unused = auxiliary;
        lock (_gate)
        {
            if (!_isClosed)
            {
                unused = Origin;
                Origin = auxiliary;
                Authentication = authentication;
            }
        }
        limits.Release(unused);
        Authentication?.Begin();
    }
}
