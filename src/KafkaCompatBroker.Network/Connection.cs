using System.Diagnostics;
using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Network;

/// <summary>
/// One accepted connection. The socket callback (one thread at a time) reads its frames, passes them to the handler and sends the
/// responses. Reading pauses while too many requests or responses are in flight, and resumes on a pool thread.
/// </summary>
public sealed class Connection : ITransportEvents, IResponseQueueOwner, IThreadPoolWorkItem
{
    private const int ReceivesPerTurnMax = 64;
    private const int BytesPerTurnMax = 4 * 1024 * 1024;

    private readonly ConnectionServices _services;
    private readonly IConnectionHandler _handler;
    private readonly ITransport _transport;
    private readonly FrameReader _frames;
    private readonly ResponseQueue _responses;
    private readonly Lock _gate = new();
    private ConnectionWatch _watch;
    private ReaderState _reader = ReaderState.Running;
    private PauseCause _pause;
    private ReceiveBuffer? _dispatching;
    private int _dispatchingBytes;
    private long _receivedBytes;
    private long _sentBytes;
    private long _frameCount;
    private CancellationTokenSource? _closedSource;
    private volatile bool _isMuted;
    private volatile bool _waitsForMemory;
    private volatile bool _isDraining;
    private volatile bool _isClosed;

    internal Connection(long id, ConnectionServices services, ConnectionOrigin origin, IConnectionHandler handler, ITransport transport)
    {
        Id = id;
        Origin = origin;
        Listener = origin.Listener;
        _services = services;
        _handler = handler;
        _transport = transport;
        _frames = new FrameReader(origin.Listener.FrameBytesMax ?? services.Options.FrameBytesMax, services.Memory.Requests, handler);
        _responses = new ResponseQueue(transport, this, services.Memory.SendBuffers);
        if (origin.Unauthenticated is { } others) Authentication = new ConnectionAuthentication(this, others, _frames, services);
    }

    private enum PauseCause
    {
        Window,
        EarlierRequests,
        Memory,
    }

    /// <summary>Unique within the broker's run.</summary>
    public long Id { get; }

    public EndPoint RemoteAddress => Origin.Remote;

    public EndPoint LocalAddress => Origin.Local;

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

    /// <summary>What <see cref="IConnectionHandler.ChooseFraming"/> gave for this connection.</summary>
    public IFraming? Framing => _frames.Framing;

    /// <summary>
    /// When the current request became ready to handle, in <see cref="Stopwatch"/> ticks; 0 when it did not wait behind another connection.
    /// </summary>
    public long ReadySinceTicks { get; private set; }

    /// <summary>The listener that accepted the connection.</summary>
    internal ListenerOptions Listener { get; }

    /// <summary>The limits that the connection counts against.</summary>
    internal ConnectionOrigin Origin { get; private set; }

    /// <inheritdoc cref="ResponseQueue.NewestSlot"/>
    internal ResponseSlot? NewestSlot => _responses.NewestSlot;

    /// <summary>Response bytes that the peer has not read yet.</summary>
    public long UnsentBytes => _responses.UnsentBytes;

    /// <inheritdoc cref="ResponseQueue.MemoryBytes"/>
    internal long ResponseMemoryBytes => _responses.MemoryBytes;

    /// <summary>The receive buffer, and the requests that are not completed.</summary>
    internal long HeldRequestBytes => (_frames.Buffer?.Bytes.Length ?? 0) + _responses.OpenBytes;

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
    public ResponseSlot OpenSlot()
    {
        ReceiveBuffer? buffer = _dispatching ?? throw new InvalidOperationException("A slot is opened while its frame is handled, once.");
        _dispatching = null;
        buffer.AddReference();
        return _responses.Open(buffer, _dispatchingBytes);
    }

    /// <summary>Starts no further request until <see cref="Unmute"/>; responses are still sent (KIP-219 throttling).</summary>
    public void Mute() => _isMuted = true;

    public void Unmute()
    {
        _isMuted = false;
        ResumeIfPossible();
    }

    /// <summary>Closes the connection now. Unsent responses are dropped and their leases released. Idempotent and thread-safe.</summary>
    /// <param name="reason">Metric tag and first word of the log line.</param>
    /// <param name="detail">What the log line says in addition.</param>
    public void Close(CloseReason reason, string? detail = null)
    {
        bool releaseFrames;
        CancellationTokenSource? closedSource;
        lock (_gate)
        {
            if (_isClosed) return;
            _isClosed = true;
            releaseFrames = _reader == ReaderState.Paused;
            if (releaseFrames) _reader = ReaderState.Stopped;
            closedSource = _closedSource;
        }
        _transport.Dispose();
        _responses.Close();
        if (releaseFrames) _frames.Release();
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

    void ITransportEvents.OnReadable()
    {
        lock (_gate) _reader = ReaderState.Running;
        ReadySinceTicks = _transport.WokenTicks;
        Read(dispatchFirst: false);
    }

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
        // Pairs with the fence of the lock in TryPause: either this thread sees the pause or the reader sees the room.
        Interlocked.MemoryBarrier();
        if (_reader == ReaderState.Paused) ResumeIfPossible();
    }

    void IThreadPoolWorkItem.Execute() => Read(dispatchFirst: true);

    internal void Start()
    {
        _handler.OnOpened(this);
        Authentication?.Begin();
        _transport.Start(this);
        _services.Events.OnOpened(this);

        // Never read on the accepting thread: it is one of .NET's socket threads, which cannot be replaced if a request blocks it.
        if (TryWait()) ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    internal void OnMemoryAvailable()
    {
        lock (_gate)
        {
            if (_reader != ReaderState.Paused || _pause != PauseCause.Memory) return;
            _reader = ReaderState.Running;
        }
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    /// <summary>Called by the timer. Returns the reason to close this connection, if there is one.</summary>
    internal CloseReason? Check(long nowMs)
    {
        ReaderState reader = _reader;
        // A paused reader does not notice a disconnect, but work for an unauthenticated peer should stop when the peer leaves.
        if (reader == ReaderState.Paused && Authentication is { IsPending: true } && _transport.HasPeerClosed)
        {
            return CloseReason.PeerClosed;
        }

        var sample = new ConnectionSample(
            Volatile.Read(ref _receivedBytes),
            Volatile.Read(ref _sentBytes),
            Volatile.Read(ref _frameCount),
            _frames.BufferedBytes,
            _responses.UnsentBytes,
            _responses.OpenCount,
            reader == ReaderState.Waiting,
            _waitsForMemory);
        return _watch.Check(sample, nowMs, _services.Options) ?? Authentication?.Check(sample, nowMs);
    }

    private void Read(bool dispatchFirst)
    {
        try
        {
            if (dispatchFirst && !TryDispatch()) return;
            int receives = 0;
            long turnStart = _receivedBytes;
            while (true)
            {
                TransferStatus status = Receive(out bool maybeMore);
                if (status == TransferStatus.Closed) return;
                if (status == TransferStatus.Done)
                {
                    if (!TryDispatch()) return;
                    // Later bytes had not arrived yet when the thread was woken.
                    ReadySinceTicks = 0;
                    // A peer that never pauses must not starve the other connections of this thread.
                    if (maybeMore && (++receives >= ReceivesPerTurnMax || _receivedBytes - turnStart >= BytesPerTurnMax))
                    {
                        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
                        return;
                    }
                    if (maybeMore) continue;
                }
                if (!TryWait()) return;
                if (++receives >= ReceivesPerTurnMax)
                {
                    ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
                    return;
                }
            }
        }
        catch (Exception exception)
        {
            // An exception from a handler closes its own connection and never ends the process.
            _services.Events.OnHandlerFailed(this, exception);
            Close(CloseReason.HandlerFailed);
            StopReading();
        }
    }

    /// <summary>
    /// Returns true when bytes may be available and reading should continue; false when a callback continues it or it has stopped.
    /// </summary>
    private bool TryWait()
    {
        _frames.Park();
        Authentication?.AccountMemory();
        lock (_gate)
        {
            if (!_isClosed) _reader = ReaderState.Waiting;
        }
        if (_isClosed && _reader != ReaderState.Waiting)
        {
            StopReading();
            return false;
        }
        if (!_transport.WaitReadable()) return false;
        lock (_gate) _reader = ReaderState.Running;
        return true;
    }

    private TransferStatus Receive(out bool maybeMore)
    {
        maybeMore = false;
        if (_isClosed)
        {
            StopReading();
            return TransferStatus.Closed;
        }
        if (!_frames.TryPrepare(out Span<byte> destination))
        {
            // Stays set across failed retries, so that the memory wait timeout runs until memory is obtained.
            _waitsForMemory = true;
            return TryPause(PauseCause.Memory) ? TransferStatus.Closed : TransferStatus.WouldBlock;
        }
        _waitsForMemory = false;
        TransferStatus status = _transport.Receive(destination, out int bytes);
        if (status == TransferStatus.Done)
        {
            maybeMore = bytes == destination.Length;
            _frames.Commit(bytes);
            Volatile.Write(ref _receivedBytes, _receivedBytes + bytes);
            _services.Metrics.BytesReceived.Add(bytes);
            Authentication?.AccountMemory();
        }
        else if (status == TransferStatus.Closed)
        {
            Close(CloseReason.PeerClosed);
            StopReading();
        }
        return status;
    }

    /// <summary>
    /// Handles every complete frame that has arrived. Returns false when reading is paused or stopped and this thread is done.
    /// </summary>
    private bool TryDispatch()
    {
        _responses.Cork();
        while (true)
        {
            if (_isClosed || _isDraining || _responses.IsClosing)
            {
                _responses.Uncork();
                TryPause(PauseCause.Window);
                return false;
            }
            // Read before the frame size is checked: the request in progress may complete authentication, which lifts the limit.
            bool mayAuthenticate = Authentication is { IsPending: true } && _responses.OpenCount > 0;
            FrameStatus status = _frames.TryPeek(out ReadOnlyMemory<byte> frame);
            if (_frames.Framing is not null && Origin.WithOtherFraming is { } auxiliary)
            {
                MoveToLimitsOf(auxiliary);
                continue;
            }
            if (status == FrameStatus.Incomplete)
            {
                _responses.Uncork();
                return true;
            }
            if (status != FrameStatus.Complete && !mayAuthenticate)
            {
                _responses.Uncork();
                Close(status == FrameStatus.TooLarge ? CloseReason.FrameTooLarge : CloseReason.FrameSizeInvalid);
                StopReading();
                return false;
            }
            if (!HasWindow())
            {
                _responses.Uncork();
                if (TryPause(PauseCause.Window)) return false;
                _responses.Cork();
            }
            else if (status != FrameStatus.Complete || !TryHandle(frame))
            {
                _responses.Uncork();
                if (TryPause(PauseCause.EarlierRequests)) return false;
                _responses.Cork();
            }
        }
    }

    private void MoveToLimitsOf(ConnectionOrigin auxiliary)
    {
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
            if (!_isClosed) (unused, Origin, Authentication) = (Origin, auxiliary, authentication);
        }
        limits.Release(unused);
        Authentication?.Begin();
        _frames.MoveToBudget();
    }

    private bool TryHandle(ReadOnlyMemory<byte> frame)
    {
        _dispatching = _frames.Buffer;
        _dispatchingBytes = frame.Length;
        bool taken = _handler.OnFrame(this, frame);
        _dispatching = null;
        if (!taken) return false;
        _frames.Skip(frame.Length);
        Volatile.Write(ref _frameCount, _frameCount + 1);
        return true;
    }

    private bool HasWindow()
    {
        NetworkOptions options = _services.Options;
        return !_isMuted && !_isDraining && !_responses.IsClosing
            && _responses.OpenCount < options.RequestsInFlightMax
            && _responses.OpenBytes < options.RequestBytesInFlightMax
            && Math.Max(_responses.UnsentBytes, _responses.MemoryBytes) < options.UnsentBytesMax;
    }

    private bool CanResume(PauseCause cause) => cause switch
    {
        PauseCause.Window => HasWindow(),
        PauseCause.EarlierRequests => _responses.OpenCount == 0 && HasWindow(),
        _ => false,
    };

    /// <summary>Stops reading unless there is room by now.</summary>
    private bool TryPause(PauseCause cause)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                _reader = ReaderState.Stopped;
                _frames.Release();
                return true;
            }
            _pause = cause;
            _reader = ReaderState.Paused;
            Interlocked.MemoryBarrier();
            if (CanResume(cause))
            {
                _reader = ReaderState.Running;
                return false;
            }
        }
        _services.Metrics.ReadPauses.Add(1);
        if (cause == PauseCause.Memory) _services.Memory.Requests.Enqueue(this);
        return true;
    }

    private void ResumeIfPossible()
    {
        lock (_gate)
        {
            if (_isClosed || _reader != ReaderState.Paused || !CanResume(_pause)) return;
            _reader = ReaderState.Running;
        }
        ReadySinceTicks = Stopwatch.GetTimestamp();
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private void StopReading()
    {
        lock (_gate)
        {
            if (_reader == ReaderState.Stopped) return;
            _reader = ReaderState.Stopped;
        }
        _frames.Release();
    }
}
