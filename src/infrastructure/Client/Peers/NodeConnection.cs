using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Client.Connections;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>
/// A connection from this node to another. It connects at the first request and negotiates API versions (KIP-35); after that several
/// requests may be in flight. With SASL it authenticates first, and re-authenticates before the session expires (KIP-368). Any failure
/// breaks the connection permanently and fails all pending requests, and so does a request without a response in time. A request that times
/// out before the connection is open closes nothing: the connection serves the next one. Thread-safe.
/// </summary>
public sealed class NodeConnection(DnsEndPoint address, string clientId, NodeSecurity security, int receiveBufferBytes = -1)
    : IDisposable
{
    /// <summary>The client software name by which a broker recognizes the connections of nodes.</summary>
    public const string SoftwareName = "kafka-compat-broker";

    private readonly PeerSocket _socket = new(receiveBufferBytes);
    private readonly Completion _broken = new();
    private readonly SemaphoreSlim _opening = new(1, 1);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly WireBuffer _bytesOfTurn = new();
    private readonly PendingResponses _pending = new();
    private readonly SetupProgress _progress = new(address);
    private volatile VersionNegotiation? _versions;
    private Stream? _stream;
    private long _reauthenticateAtMs = long.MaxValue;
    private int _lastCorrelationId;
    private Task? _opened;
    private int _isReported;

    public DnsEndPoint Address { get; } = address;

    /// <summary>The name that the peer's certificate must have; null for the host of <see cref="Address"/>.</summary>
    public string? CertifiedHost { get; init; }

    /// <inheritdoc cref="NetworkOptions.Link"/>
    public NetworkLink? Link { get; init; }

    /// <summary>Is told whether the connection gets as far as its first response; null if the caller reports failures itself.</summary>
    public WatchedPeer? Peer { get; init; }

    /// <summary>Sent before all other requests, so that the connection acts as a user's principal; null to keep this node's.</summary>
    public EnvelopeRequest? Introduction { get; init; }

    /// <summary>
    /// Gives the connection a thread of this name, which blocks in the socket and continues each caller when its response arrives. That
    /// saves two hand-offs between threads for each request. A caller that blocks there delays the connection's other responses.
    /// </summary>
    public string? ThreadName { get; init; }

    /// <summary>Whether the <see cref="Introduction"/> was sent and has not been accepted. No other request has been sent then.</summary>
    public bool AwaitsAcceptance { get; private set; }

    // See BlockingSocket in Network.
    private bool HasThread => ThreadName is not null && OperatingSystem.IsLinux();

    private bool IsClosed => _broken.Task.IsCompleted;

    // This node cannot re-authenticate on a connection that acts as a user.
    public bool IsBroken => IsClosed || (Introduction is not null && Environment.TickCount64 >= _reauthenticateAtMs);

    /// <summary>Counts requests and responses; null for no counting.</summary>
    public PeerTraffic? Traffic { get; set; }

    /// <summary>The ApiVersions request, with this software's name.</summary>
    public static ApiVersionsRequest CreateApiVersionsRequest() => VersionNegotiation.Request(SoftwareName);

    /// <summary>Sends a request in the latest version that both sides support and returns the response.</summary>
    /// <exception cref="IOException">The connection failed, or the other side does not serve the API.</exception>
    /// <exception cref="TimeoutException">The request timed out.</exception>
    /// <exception cref="WireFormatException">The response is malformed.</exception>
    /// <param name="timeout">How long to wait for the connection to open, and then for the response.</param>
    /// <param name="frame">The buffer for the response, which is valid until the buffer is reused; null to allocate one.</param>
    public Task<TResponse> CallAsync<TResponse>(IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame = null)
        where TResponse : IMessage<TResponse> =>
        TakeTurn(request.ApiKey, timeout) is { } version
            ? CallAtOnceAsync(request, version, timeout, frame).ToTask() : CallInTurnAsync(request, timeout, frame);

    /// <summary>As CallAsync, without a task for each of a follower's many fetches.</summary>
    public ValueTask<FetchResponse> FetchAsync(FetchRequest request, TimeSpan timeout, PooledFrame frame) =>
        TakeTurn(ApiKey.Fetch, timeout) is { } version
            ? CallAtOnceAsync(request, version, timeout, frame) : new(CallInTurnAsync(request, timeout, frame));

    /// <summary>As CallAsync above, for a request that depends on the version.</summary>
    public async Task<TResponse> CallAsync<TResponse>(
        ApiKey api, Func<short, IMessage> request, TimeSpan timeout, PooledFrame? frame = null)
        where TResponse : IMessage<TResponse>
    {
        using CancellationTokenSource deadline = new(timeout, Workers.Time);
        try
        {
            short version = await OpenAsync(api, timeout, deadline).WithoutHostPool();
            ReadOnlyMemory<byte> response =
                await ExchangeAsync(api, request(version), version, frame, isInTurn: false, deadline.Token).WithoutHostPool();
            Report(null);
            return ClientFrames.Decode<TResponse>(response, api, version);
        }
        catch (Exception cause) when (IsCallFailure(cause))
        {
            throw Fail(api, timeout, cause);
        }
    }

    /// <summary>The negotiated version of an API. Throws the same exceptions as a request.</summary>
    public async Task<short> VersionOfAsync(ApiKey api, TimeSpan timeout)
    {
        using CancellationTokenSource deadline = new(timeout, Workers.Time);
        try
        {
            return await OpenAsync(api, timeout, deadline).WithoutHostPool();
        }
        catch (Exception cause) when (IsCallFailure(cause))
        {
            throw Fail(api, timeout, cause);
        }
    }

    public void Dispose()
    {
        // What fails from now on says nothing about the peer.
        Volatile.Write(ref _isReported, 1);
        Break(new IOException("The connection was closed."));
    }

    /// <summary>The version of the API if a request can be sent at once. The caller then has the turn.</summary>
    private short? TakeTurn(ApiKey api, TimeSpan timeout) =>
        HasThread && Link is null && _versions?.Choose(api) is { } version && Environment.TickCount64 < _reauthenticateAtMs
        && timeout > TimeSpan.Zero && _turn.Wait(0) ? version : null;

    private Task<TResponse> CallInTurnAsync<TResponse>(IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame)
        where TResponse : IMessage<TResponse> => CallAsync<TResponse>(request.ApiKey, _ => request, timeout, frame);

    /// <summary>
    /// A call on an open connection that has a thread, whose turn the caller has taken. It waits for nothing but the response, so it needs
    /// no cancellation. Nearly all fetches of followers come here.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<TResponse> CallAtOnceAsync<TResponse>(
        IRequestFor<TResponse> request, short version, TimeSpan timeout, PooledFrame? frame)
        where TResponse : IMessage<TResponse>
    {
        int correlationId = Interlocked.Increment(ref _lastCorrelationId);
        long deadlineMs = Workers.Time.MonotonicMs() + (long)timeout.TotalMilliseconds;
        PendingResponse pending = new(frame, continuesInline: true) { DeadlineMs = deadlineMs };
        try
        {
            try
            {
                _pending.Add(correlationId, pending);
                if (IsClosed) throw Closed();
                WireBuffer bytes = ClientFrames.Encode(request.ApiKey, request, version, correlationId, clientId, _bytesOfTurn);
                _stream!.Write(bytes.TryGetWhole(out ReadOnlyMemory<byte> whole) ? whole.Span : bytes.ToArray());
                Traffic?.Sent(bytes.Length);
            }
            finally
            {
                _bytesOfTurn.Reset();
                _turn.Release();
            }

            ReadOnlyMemory<byte> response = await pending.Response.WithoutHostPool();
            Report(null);
            return ClientFrames.Decode<TResponse>(response, request.ApiKey, version);
        }
        catch (Exception cause) when (IsCallFailure(cause))
        {
            throw Fail(request.ApiKey, timeout, cause);
        }
        finally
        {
            _pending.Remove(correlationId);
        }
    }

    private static bool IsCallFailure(Exception cause) =>
        cause is OperationCanceledException or IOException or SocketException or ObjectDisposedException or ServerErrorException
            or WireFormatException;

    private void Report(PeerFault? fault)
    {
        if (_isReported == 0 && Interlocked.Exchange(ref _isReported, 1) == 0) Peer?.Faults.Note(Peer, api: null, fault);
    }

    /// <summary>Breaks the connection, and returns the exception for the caller.</summary>
    private Exception Fail(ApiKey api, TimeSpan timeout, Exception cause)
    {
        Report(PeerFault.Of(_progress, cause));
        if (cause is OperationCanceledException)
        {
            if (!IsClosed) Peer?.Faults.NoteTimeout(Peer, api, timeout);
            cause = new TimeoutException($"{api}: no response from {_progress.Server} in {timeout.TotalMilliseconds:F0} ms.", cause);
        }

        Break(cause);
        if (cause is TimeoutException or WireFormatException) return cause;

        // The errors of the connector name their step themselves.
        string step = _progress.Stage > ConnectionStage.Connecting ? $"{_progress.Step} failed: " : "";
        return new IOException($"{api}: {step}{cause.Message}", cause);
    }

    /// <summary>Connects if necessary and returns the negotiated version of an API.</summary>
    private async ValueTask<short> OpenAsync(ApiKey api, TimeSpan timeout, CancellationTokenSource deadline)
    {
        if (_versions is null)
        {
            await WaitUntilOpenAsync(api, timeout, deadline.Token).WithoutHostPool();

            // With only the rest of its time, the request could close every connection that is slow to open.
            deadline.CancelAfter(timeout);
        }

        if (_versions!.Choose(api) is { } version) return version;
        Report(api is ApiKey.Vote or ApiKey.BeginQuorumEpoch ? PeerFault.NoControllerListener : null);
        throw new IOException($"{Address.HostAndPort()} does not serve {api} in a version that this node knows.");
    }

    private async Task WaitUntilOpenAsync(ApiKey api, TimeSpan timeout, CancellationToken token)
    {
        // Callers go on in the order in which they came.
        Task entering = _opening.EnterAsync(token);
        try
        {
            await entering.WithoutHostPool();
            await (_opened ??= ConnectAsync(timeout).Observed()).WaitAsync(token).WithoutHostPool();
        }
        catch (OperationCanceledException cause)
        {
            if (_isReported == 0) Peer?.Faults.Note(Peer, api: null, PeerFault.Of(_progress, cause));
            throw new TimeoutException($"{api}: {_progress.Step} timed out after {timeout.TotalMilliseconds:F0} ms.", cause);
        }
        finally
        {
            if (entering.IsCompletedSuccessfully) _opening.Release();
        }
    }

    private async Task ConnectAsync(TimeSpan requestTimeout)
    {
        // It runs from when the socket is connected. A short setup timeout is meant for silent machines, not for a slow log-in.
        using CancellationTokenSource deadline = new(Timeout.InfiniteTimeSpan, Workers.Time);
        var limit = TimeSpan.FromMilliseconds(Math.Max(security.Connector.TimeoutMsOf(Address), requestTimeout.TotalMilliseconds));
        CancellationToken token = deadline.Token;
        try
        {
            if (IsClosed) throw Closed();
            Link?.Add(this);
            Completion<Stream> connected = new();
            void Run() => ConnectAndReceiveAsync(connected, () => deadline.CancelAfter(limit), token).OnFailure(Break);
            Thread? thread = HasThread ? Supervisor.Current.NewThread(ThreadName!, Run) : null;
            if (thread is null) Run();
            else if (!thread.TryStartDetached()) throw new IOException("The system refuses another thread.");

            _stream = await connected.Task.WaitAsync(token).WithoutHostPool();
            _progress.Stage = security.HasSasl ? ConnectionStage.Authenticating : ConnectionStage.Negotiating;
            await AuthenticateAsync(token).WithoutHostPool();
            if (Introduction is not null) await IntroduceAsync(Introduction, token).WithoutHostPool();
            var served = await SetUpAsync(CreateApiVersionsRequest(), VersionNegotiation.FirstVersion, isInTurn: false, token)
                .WithoutHostPool();
            _progress.Stage = ConnectionStage.FirstRequest;
            _versions = new(served);
        }
        catch (Exception cause)
        {
            Report(PeerFault.Of(_progress, cause));
            Break(cause);
            if (cause is not OperationCanceledException) throw;
            throw token.IsCancellationRequested ? new IOException($"It timed out after {limit.TotalMilliseconds:F0} ms.", cause) : Closed();
        }
    }

    private async Task IntroduceAsync(EnvelopeRequest user, CancellationToken token)
    {
        const string Refusal = "It does not let this node act for a user: for that the brokers have to be in super.users.";
        try
        {
            AwaitsAcceptance = true;
            var response = await SetUpAsync(user, 0, isInTurn: true, token).WithoutHostPool();
            AwaitsAcceptance = response.ErrorCode != ErrorCode.None;
            if (!AwaitsAcceptance) return;
        }
        catch (IOException cause)
        {
            throw new IOException(Refusal, cause);
        }

        throw new IOException(Refusal);
    }

    private async Task ConnectAndReceiveAsync(Completion<Stream> connected, Action startDeadline, CancellationToken token)
    {
        Task<Stream> connecting = OpenStreamAsync();
        await connecting.SuppressThrowing();
        connected.SetFromTask(connecting);
        if (!connecting.IsCompletedSuccessfully) return;
        ResponseReceiver receiver = new(Address, _pending, HasThread, _broken.Task) { Link = Link, Traffic = Traffic };
        await receiver.RunAsync(connecting.Result).WithoutHostPool();

        async Task<Stream> OpenStreamAsync()
        {
            Stream plain = await _socket.ConnectAsync(security.Connector, Address, HasThread, _progress.OnResolved).WithoutHostPool();
            startDeadline();
            _progress.Stage = ConnectionStage.TlsHandshake;
            return await security.SecureAsync(plain, CertifiedHost ?? Address.Host, token).WithoutHostPool();
        }
    }

    /// <summary>A request that opens the connection or authenticates it.</summary>
    private async Task<TResponse> SetUpAsync<TResponse>(
        IRequestFor<TResponse> request, short version, bool isInTurn, CancellationToken token)
        where TResponse : IMessage<TResponse> =>
        ClientFrames.Decode<TResponse>(
            await ExchangeAsync(request.ApiKey, request, version, frame: null, isInTurn, token).WithoutHostPool(),
            request.ApiKey, version);

    /// <summary>Returns the frame of the response. With <paramref name="isInTurn"/> the caller keeps other requests out.</summary>
    private async Task<ReadOnlyMemory<byte>> ExchangeAsync(
        ApiKey api, IMessage request, short version, PooledFrame? frame, bool isInTurn, CancellationToken token)
    {
        int correlationId = Interlocked.Increment(ref _lastCorrelationId);
        PendingResponse response = new(frame, HasThread);
        _pending.Add(correlationId, response);
        try
        {
            if (Link is not null) await Task.WhenAny(Link.PassAsync(), response.Response).WaitAsync(token).WithoutHostPool();
            byte[] bytes = ClientFrames.EncodeToArray(api, request, version, correlationId, clientId);
            await (isInTurn ? WriteAsync(bytes, token) : SendAsync(bytes, token)).WithoutHostPool();
            return await response.Response.WaitAsync(token).WithoutHostPool();
        }
        finally
        {
            _pending.Remove(correlationId);
        }
    }

    private async Task SendAsync(byte[] frame, CancellationToken token)
    {
        await _turn.EnterAsync(token).WithoutHostPool();
        try
        {
            if (IsClosed) throw Closed();
            if (Environment.TickCount64 >= _reauthenticateAtMs) await AuthenticateAsync(token).WithoutHostPool();
            await WriteAsync(frame, token).WithoutHostPool();
            Traffic?.Sent(frame.Length);
        }
        catch (OperationCanceledException cause)
        {
            // Part of the frame may have been sent.
            Break(cause);
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }

    private Task WriteAsync(byte[] frame, CancellationToken token) => _stream!.WriteAsync(frame, token).AsTask();

    /// <summary>Authenticates if the listener has SASL. No other request may be sent meanwhile.</summary>
    private async Task AuthenticateAsync(CancellationToken token)
    {
        if (await security.BeginAuthenticationAsync(Address.Host, token).WithoutHostPool() is not { } mechanism) return;
        SaslAuthentication sasl = new(mechanism);
        SaslAuthenticateRequest? request = sasl.Next(await SetUpAsync(
            sasl.Handshake, SaslAuthentication.HandshakeVersion, isInTurn: true, token).WithoutHostPool());
        while (request is not null)
        {
            request = sasl.Next(await SetUpAsync(request, SaslAuthentication.AuthenticateVersion, isInTurn: true, token).WithoutHostPool());
        }

        _reauthenticateAtMs = sasl.ReauthenticateAtMs(Environment.TickCount64);
    }

    private void Break(Exception cause)
    {
        _broken.TrySetResult();
        Link?.Remove(this);
        _socket.Dispose();
        _pending.End(() => new IOException($"The connection to {Address.HostAndPort()} ended: {cause.Message}", cause));
    }

    private IOException Closed() => new($"The connection to {Address.HostAndPort()} is closed.");
}
