using System.Diagnostics;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Requests;

/// <summary>
/// The reading side of a connection. The socket callback (one thread at a time) receives bytes and passes them to the handler, as frames
/// or through a <see cref="RequestPipe"/>. Reading pauses while too many requests or responses are in flight, and resumes on a pool thread.
/// </summary>
internal sealed class ConnectionReader(
    Connection connection,
    ConnectionServices services,
    IConnectionHandler handler,
    ITransport transport,
    FrameReader frames,
    ResponseQueue responses) : IThreadPoolWorkItem
{
    private const int ReceivesPerTurnMax = 64;
    private const int BytesPerTurnMax = 4 * 1024 * 1024;

    private readonly Lock _gate = new();
    private ReaderState _state = ReaderState.Running;
    private PauseCause _pause;
    private RequestPipe? _pipe;
    private ReceiveBuffer? _dispatching;
    private int _dispatchingBytes;
    private long _receivedBytes;
    private long _requestCount;
    private bool _isProtocolKnown;
    private volatile bool _waitsForMemory;

    private enum PauseCause
    {
        Window,
        EarlierRequests,
        Memory,
        Pipe,
    }

    public ReaderState State => _state;

    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    public long RequestCount => Volatile.Read(ref _requestCount);

    /// <summary>Bytes received and not yet consumed as requests.</summary>
    public int BufferedBytes => _pipe?.BufferedBytes ?? frames.BufferedBytes;

    /// <summary>The size of the buffers that hold them.</summary>
    public int MemoryBytes => _pipe?.MemoryBytes ?? frames.Buffer?.Bytes.Length ?? 0;

    public bool WaitsForMemory => _waitsForMemory;

    /// <inheritdoc cref="Connection.ReadySinceTicks"/>
    public long ReadySinceTicks { get; private set; }

    public void Start()
    {
        // Never read on the accepting thread: a request that blocks it would keep other clients from connecting.
        if (TryWait()) Workers.Queue(this);
    }

    public ResponseSlot OpenSlot()
    {
        ReceiveBuffer? buffer = _dispatching ?? throw new InvalidOperationException("A slot is opened while its frame is handled, once.");
        _dispatching = null;
        buffer.AddReference();
        return responses.Open(buffer, _dispatchingBytes);
    }

    public ResponseSlot OpenStreamSlot(int requestBytes)
    {
        _pipe!.OnConsumed(requestBytes);
        Volatile.Write(ref _requestCount, _requestCount + 1);
        return responses.Open(null, requestBytes);
    }

    public void OnReadable()
    {
        lock (_gate) _state = ReaderState.Running;
        ReadySinceTicks = transport.WokenTicks;
        if (connection.Home is { Inbox: null } home) home.Inbox = ReadinessLoop.Current;
        Read(dispatchFirst: false);
    }

    public void OnResponsesAdvanced()
    {
        // Pairs with the fence of the lock in TryPause: either this thread sees the pause or the reader sees the room.
        Interlocked.MemoryBarrier();
        if (_state == ReaderState.Paused) ResumeIfPossible();
    }

    private void OnMemoryAvailable()
    {
        lock (_gate)
        {
            if (_state != ReaderState.Paused || _pause != PauseCause.Memory) return;
            _state = ReaderState.Running;
        }
        Workers.Queue(this);
    }

    /// <summary>Stops a paused reader. One that runs or waits notices the close itself.</summary>
    public void OnClosed()
    {
        lock (_gate)
        {
            if (_state != ReaderState.Paused) return;
            _state = ReaderState.Stopped;
        }
        ReleaseBuffers();
    }

    public void ResumeIfPossible()
    {
        lock (_gate)
        {
            if (connection.IsClosed || _state != ReaderState.Paused || !CanResume(_pause)) return;
            _state = ReaderState.Running;
        }
        ReadySinceTicks = Stopwatch.GetTimestamp();
        Workers.Queue(this);
    }

    void IThreadPoolWorkItem.Execute() => Read(dispatchFirst: true);

    private void Read(bool dispatchFirst)
    {
        using HomeThread.Turn turn = connection.Home?.BeginTurn() ?? default;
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
                        Workers.Queue(this);
                        return;
                    }
                    if (maybeMore) continue;
                }
                if (!TryWait()) return;
                if (++receives >= ReceivesPerTurnMax)
                {
                    Workers.Queue(this);
                    return;
                }
            }
        }
        catch (Exception exception)
        {
            Fail(exception);
            StopReading();
        }
    }

    /// <summary>
    /// Returns true when bytes may be available and reading should continue; false when a callback continues it or it has stopped.
    /// </summary>
    private bool TryWait()
    {
        frames.Park();
        connection.Authentication?.AccountMemory();
        lock (_gate)
        {
            if (!connection.IsClosed) _state = ReaderState.Waiting;
        }
        if (connection.IsClosed && _state != ReaderState.Waiting)
        {
            StopReading();
            return false;
        }
        if (!transport.WaitReadable()) return false;
        lock (_gate) _state = ReaderState.Running;
        return true;
    }

    private TransferStatus Receive(out bool maybeMore)
    {
        maybeMore = false;
        if (connection.IsClosed)
        {
            StopReading();
            return TransferStatus.Closed;
        }
        Span<byte> destination = _pipe is null ? default : _pipe.Prepare();
        if (_pipe is null && !frames.TryPrepare(out destination))
        {
            _waitsForMemory = true;
            return TryPause(PauseCause.Memory) ? TransferStatus.Closed : TransferStatus.WouldBlock;
        }
        _waitsForMemory = false;
        TransferStatus status = transport.Receive(destination, out int bytes);
        if (_pipe is null) frames.Commit(bytes);
        else _pipe.Commit(bytes);
        if (status == TransferStatus.Done)
        {
            maybeMore = bytes == destination.Length;
            Volatile.Write(ref _receivedBytes, _receivedBytes + bytes);
            services.Metrics.BytesReceived.Add(bytes);
            connection.Authentication?.AccountMemory();
        }
        else if (status == TransferStatus.Closed)
        {
            connection.Close(CloseReason.PeerClosed);
            StopReading();
        }
        return status;
    }

    /// <summary>
    /// Handles every complete request that has arrived. Returns false when reading is paused or stopped and this thread is done.
    /// </summary>
    private bool TryDispatch()
    {
        if (!_isProtocolKnown && frames.BufferedBytes >= FrameReader.PrefixBytes)
        {
            _isProtocolKnown = true;
            if (handler.ChooseStreamHandler(frames.Buffered[..FrameReader.PrefixBytes]) is { } streamHandler) StartStream(streamHandler);
        }

        if (_pipe is null) return TryDispatchFrames();
        if (connection.IsEnding) return !TryPause(PauseCause.Window);
        if (_pipe.TryFlush()) return true;
        connection.Authentication?.AccountMemory();
        return !TryPause(PauseCause.Pipe);
    }

    private void StartStream(IStreamHandler streamHandler)
    {
        connection.MoveToOtherLimits();
        _pipe = new(ResumeIfPossible);
        _pipe.Write(frames.Buffered);
        frames.Release();
        ServeStreamAsync(streamHandler, _pipe).OnFailure(Fail);
    }

    private async Task ServeStreamAsync(IStreamHandler streamHandler, RequestPipe pipe)
    {
        try
        {
            await streamHandler.ServeAsync(connection, pipe.Reader).WithoutHostPool();
            connection.CloseWhenDrained(CloseReason.ClosedByHandler);
        }
        catch (Exception exception)
        {
            Fail(exception);
        }

        await pipe.Reader.CompleteAsync().WithoutHostPool();
    }

    /// <summary>An exception from a handler closes its own connection and never ends the process.</summary>
    public void Fail(Exception exception)
    {
        if (exception is InsufficientMemoryException)
        {
            connection.Close(CloseReason.RequestMemoryExhausted, exception.Message);
            return;
        }

        services.Events.OnHandlerFailed(connection, exception);
        connection.Close(CloseReason.HandlerFailed);
    }

    private bool TryDispatchFrames()
    {
        responses.Cork();
        while (true)
        {
            if (connection.IsEnding)
            {
                responses.Uncork();
                TryPause(PauseCause.Window);
                return false;
            }
            // Read before the frame size is checked: the request in progress may complete authentication, which lifts the limit.
            bool mayAuthenticate = connection.Authentication is { IsPending: true } && responses.OpenCount > 0;
            FrameStatus status = frames.TryPeek(out ReadOnlyMemory<byte> frame);
            if (status == FrameStatus.Incomplete)
            {
                responses.Uncork();
                return true;
            }
            if (status != FrameStatus.Complete && !mayAuthenticate)
            {
                responses.Uncork();
                if (status == FrameStatus.TooLarge) connection.Close(CloseReason.FrameTooLarge, DescribeFrameLimit());
                else connection.Close(CloseReason.FrameSizeInvalid);
                StopReading();
                return false;
            }
            if (!HasWindow())
            {
                responses.Uncork();
                if (TryPause(PauseCause.Window)) return false;
                responses.Cork();
            }
            else if (status != FrameStatus.Complete || !TryHandle(frame))
            {
                responses.Uncork();
                if (TryPause(PauseCause.EarlierRequests)) return false;
                responses.Cork();
            }
        }
    }

    // A TLS handshake begins with the bytes 22 and 3, which look like a length of 369 MB, and an HTTP method like one of over 1 GB.
    private string? DescribeFrameLimit() =>
        frames.Buffered is [22, 3, < 5, ..] ? "the client seems to use TLS, and this listener does not; check its security.protocol"
        : frames.Buffered is [(byte)'G', (byte)'E', (byte)'T', ..] or [(byte)'P', (byte)'O', (byte)'S', (byte)'T', ..]
            ? "the client seems to use HTTP, which is served at http.listener and not on this port"
        : frames.FrameBytesMax != services.Options.FrameBytesMax ? null
        : $"a request may have {frames.FrameBytesMax} bytes; raise socket.request.max.bytes or the node's memory, whichever limits it";

    private bool TryHandle(ReadOnlyMemory<byte> frame)
    {
        _dispatching = frames.Buffer;
        _dispatchingBytes = frame.Length;
        bool taken = handler.OnFrame(connection, frame);
        _dispatching = null;
        if (!taken) return false;
        frames.Skip(frame.Length);
        Volatile.Write(ref _requestCount, _requestCount + 1);
        return true;
    }

    private bool HasWindow()
    {
        NetworkOptions options = services.Options;
        return !connection.IsMuted && !connection.IsEnding
            && responses.OpenCount < options.RequestsInFlightMax
            && responses.OpenBytes < options.RequestBytesInFlightMax
            && Math.Max(responses.UnsentBytes, responses.MemoryBytes) < options.UnsentBytesMax;
    }

    private bool CanResume(PauseCause cause) => cause switch
    {
        PauseCause.Window => HasWindow(),
        PauseCause.EarlierRequests => responses.OpenCount == 0 && HasWindow(),
        PauseCause.Pipe => _pipe!.HasRoom,
        _ => false,
    };

    /// <summary>Stops reading unless there is room by now.</summary>
    private bool TryPause(PauseCause cause)
    {
        lock (_gate)
        {
            if (connection.IsClosed)
            {
                _state = ReaderState.Stopped;
                ReleaseBuffers();
                return true;
            }
            _pause = cause;
            _state = ReaderState.Paused;
            Interlocked.MemoryBarrier();
            if (CanResume(cause))
            {
                _state = ReaderState.Running;
                return false;
            }
        }
        services.Metrics.ReadPauses.Add(1);
        if (cause == PauseCause.Memory) frames.MemoryGranted.Then(OnMemoryAvailable);
        return true;
    }

    private void StopReading()
    {
        lock (_gate)
        {
            if (_state == ReaderState.Stopped) return;
            _state = ReaderState.Stopped;
        }
        ReleaseBuffers();
    }

    private void ReleaseBuffers()
    {
        frames.Release();
        _pipe?.Complete();
    }
}
