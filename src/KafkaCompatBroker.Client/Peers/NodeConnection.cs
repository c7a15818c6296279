using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Client.Connections;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>
/// A connection from this node to another. It connects at the first request and negotiates API versions (KIP-35); after that several
/// requests may be in flight. With SASL it authenticates first, and re-authenticates before the session expires (KIP-368). Any failure
/// breaks the connection permanently and fails all pending requests. Thread-safe.
/// </summary>
public sealed class NodeConnection(DnsEndPoint address, string clientId, NodeSecurity security, int receiveBufferBytes = -1)
    : IDisposable
{
    /// <summary>The client software name by which a broker recognizes the connections of nodes.</summary>
    public const string SoftwareName = "kafka-compat-broker";

    // After a network partition heals, a new connection works at once, while an old one waits for TCP's exponential retransmission backoff.
    private const int UnacknowledgedMsMax = 4_000;
    private const int TcpUserTimeoutOption = 18;

    private readonly SemaphoreSlim _opening = new(1, 1);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly ConcurrentDictionary<int, Waiter> _waiting = new();
    private volatile VersionNegotiation? _versions;
    private Stream? _stream;
    private long _reauthenticateAtMs = long.MaxValue;
    private int _lastCorrelationId;
    private bool _hasTried;
    private volatile Socket? _socket;
    private volatile bool _isBroken;

    public DnsEndPoint Address { get; } = address;

    /// <inheritdoc cref="NetworkOptions.Link"/>
    public NetworkLink? Link { get; init; }

    /// <summary>Sent before all other requests, so that the connection acts as a user's principal; null to keep this node's.</summary>
    public EnvelopeRequest? Introduction { get; init; }

    // This node cannot re-authenticate on a connection that acts as a user.
    public bool IsBroken => _isBroken || (Introduction is not null && Environment.TickCount64 >= _reauthenticateAtMs);

    /// <summary>Counts requests and responses; null for no counting.</summary>
    public PeerTraffic? Traffic { get; set; }

    /// <summary>The ApiVersions request, with this software's name.</summary>
    public static ApiVersionsRequest CreateApiVersionsRequest() => VersionNegotiation.Request(SoftwareName);

    /// <summary>Sends a request in the latest version that both sides support and returns the response.</summary>
    /// <exception cref="IOException">The connection failed, or the other side does not serve the API.</exception>
    /// <exception cref="TimeoutException">The request timed out.</exception>
    /// <exception cref="WireFormatException">The response is malformed.</exception>
    /// <param name="request">The request.</param>
    /// <param name="timeout">The timeout of the whole call, including connecting.</param>
    /// <param name="frame">The buffer for the response, which is valid until the buffer is reused; null to allocate one.</param>
    public Task<TResponse> CallAsync<TRequest, TResponse>(TRequest request, TimeSpan timeout, ReusedFrame? frame = null)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse> => CallAsync<TRequest, TResponse>(_ => request, timeout, frame);

    /// <summary>As above, for a request that depends on the version.</summary>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(Func<short, TRequest> request, TimeSpan timeout, ReusedFrame? frame = null)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        return await InTimeAsync(TRequest.ApiKey, timeout, async token =>
        {
            short version = await OpenAsync(TRequest.ApiKey, token).ConfigureAwait(false);
            return await ExchangeAsync<TRequest, TResponse>(request(version), version, frame, SendAsync, token).ConfigureAwait(false);
        }).ConfigureAwait(false);
    }

    /// <summary>The negotiated version of an API. Throws the same exceptions as a request.</summary>
    public Task<short> VersionOfAsync(ApiKey api, TimeSpan timeout) => InTimeAsync(api, timeout, token => OpenAsync(api, token));

    public void Dispose() => Break(new IOException("The connection was closed."));

    private async Task<T> InTimeAsync<T>(ApiKey api, TimeSpan timeout, Func<CancellationToken, Task<T>> call)
    {
        using CancellationTokenSource deadline = new(timeout);
        try
        {
            return await call(deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException cause)
        {
            throw new TimeoutException(
                $"{api}: no response from {Address.Host}:{Address.Port} in {timeout.TotalMilliseconds} ms.", cause);
        }
        catch (Exception cause) when (cause is IOException or SocketException or ObjectDisposedException or ServerErrorException)
        {
            Break(cause);
            throw new IOException($"{api}: the connection to {Address.Host}:{Address.Port} failed: {cause.Message}", cause);
        }
    }

    public static Socket NewSocket(int receiveBufferBytes, AddressFamily family = AddressFamily.InterNetwork)
    {
        Socket socket = new(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        // Must be set before connecting, when TCP fixes the largest window.
        if (receiveBufferBytes > 0) socket.ReceiveBufferSize = receiveBufferBytes;
        if (!OperatingSystem.IsLinux()) return socket;
        Span<byte> value = stackalloc byte[sizeof(int)];
        MemoryMarshal.Write(value, UnacknowledgedMsMax);
        socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeoutOption, value);
        return socket;
    }

    /// <summary>Connects if necessary and returns the negotiated version of an API.</summary>
    private async Task<short> OpenAsync(ApiKey api, CancellationToken token)
    {
        if (_versions is null)
        {
            await _opening.WaitAsync(token).ConfigureAwait(false);
            try
            {
                _versions ??= await ConnectAsync(token).ConfigureAwait(false);
            }
            finally
            {
                _opening.Release();
            }
        }

        return _versions.Choose(api)
            ?? throw new IOException($"{Address.Host}:{Address.Port} does not serve {api} in a version that this node knows.");
    }

    private async Task<VersionNegotiation> ConnectAsync(CancellationToken token)
    {
        // Callers that waited for a failed or timed-out attempt do not retry it.
        if (_isBroken || _hasTried) throw new IOException($"The connection to {Address.Host}:{Address.Port} is closed.");
        _hasTried = true;
        Link?.Add(this);
        NetworkStream plain = new(await ReachAsync(token).ConfigureAwait(false), ownsSocket: false);
        _stream = await security.SecureAsync(plain, Address.Host, token).ConfigureAwait(false);
        _ = ReceiveAsync(_stream);
        await AuthenticateAsync(token).ConfigureAwait(false);
        if (Introduction is not null) await IntroduceAsync(Introduction, token).ConfigureAwait(false);
        return new(await ExchangeAsync<ApiVersionsRequest, ApiVersionsResponse>(
            CreateApiVersionsRequest(), VersionNegotiation.FirstVersion, frame: null, SendAsync, token).ConfigureAwait(false));
    }

    private async Task IntroduceAsync(EnvelopeRequest user, CancellationToken token)
    {
        const string Refusal = "It does not let this node act for a user: for that the brokers have to be in super.users.";
        try
        {
            var response = await ExchangeAsync<EnvelopeRequest, EnvelopeResponse>(user, 0, null, WriteAsync, token).ConfigureAwait(false);
            if (response.ErrorCode == ErrorCode.None) return;
        }
        catch (IOException cause)
        {
            throw new IOException(Refusal, cause);
        }

        throw new IOException(Refusal);
    }

    /// <summary>
    /// Tries each address of the host in turn, each with a new socket, because a socket cannot be reused after a failure.
    /// </summary>
    private async Task<Socket> ReachAsync(CancellationToken token)
    {
        SocketException? last = null;
        foreach (IPAddress address in await Dns.GetHostAddressesAsync(Address.Host, token).ConfigureAwait(false))
        {
            try
            {
                Socket socket = _socket = NewSocket(receiveBufferBytes, address.AddressFamily);
                if (_isBroken) socket.Dispose();
                await socket.ConnectAsync(new IPEndPoint(address, Address.Port), token).ConfigureAwait(false);
                return socket;
            }
            catch (SocketException cause)
            {
                _socket?.Dispose();
                last = cause;
            }
        }

        throw last ?? new SocketException((int)SocketError.HostNotFound);
    }

    private async Task<TResponse> ExchangeAsync<TRequest, TResponse>(
        TRequest request, short version, ReusedFrame? frame, Func<byte[], CancellationToken, Task> send, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        int correlationId = Interlocked.Increment(ref _lastCorrelationId);
        Waiter response = new(frame);
        _waiting[correlationId] = response;
        try
        {
            if (Link is not null) await Task.WhenAny(Link.PassAsync(), response.Task).WaitAsync(token).ConfigureAwait(false);
            byte[] bytes;
            using (WireBuffer buffer = ClientFrames.Encode(request, version, correlationId, clientId)) bytes = buffer.ToArray();
            await send(bytes, token).ConfigureAwait(false);
            return ClientFrames.Decode<TResponse>(await response.Task.WaitAsync(token).ConfigureAwait(false), TRequest.ApiKey, version);
        }
        finally
        {
            _waiting.TryRemove(correlationId, out _);
        }
    }

    private async Task SendAsync(byte[] frame, CancellationToken token)
    {
        await _turn.WaitAsync(token).ConfigureAwait(false);
        try
        {
            if (_isBroken) throw new IOException($"The connection to {Address.Host}:{Address.Port} is closed.");
            if (Environment.TickCount64 >= _reauthenticateAtMs) await AuthenticateAsync(token).ConfigureAwait(false);
            await WriteAsync(frame, token).ConfigureAwait(false);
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
        if (await security.BeginAuthenticationAsync(Address.Host, token).ConfigureAwait(false) is not { } mechanism) return;
        SaslAuthentication sasl = new(mechanism);
        SaslAuthenticateRequest? request = sasl.Next(await ExchangeAsync<SaslHandshakeRequest, SaslHandshakeResponse>(
            sasl.Handshake, SaslAuthentication.HandshakeVersion, frame: null, WriteAsync, token).ConfigureAwait(false));
        while (request is not null)
        {
            request = sasl.Next(await ExchangeAsync<SaslAuthenticateRequest, SaslAuthenticateResponse>(
                request, SaslAuthentication.AuthenticateVersion, frame: null, WriteAsync, token).ConfigureAwait(false));
        }

        _reauthenticateAtMs = sasl.ReauthenticateAtMs(Environment.TickCount64);
    }

    private async Task ReceiveAsync(Stream stream)
    {
        try
        {
            byte[] start = new byte[ClientFrames.LengthBytes + ClientFrames.CorrelationIdBytes];
            while (true)
            {
                await stream.ReadExactlyAsync(start).ConfigureAwait(false);
                if (Link is not null) await Link.PassAsync().ConfigureAwait(false);
                int size = BinaryPrimitives.ReadInt32BigEndian(start);
                if (!ClientFrames.IsResponseSize(size))
                {
                    throw new IOException($"{Address.Host}:{Address.Port} sent a frame of {size} bytes.");
                }

                int correlationId = BinaryPrimitives.ReadInt32BigEndian(start.AsSpan(ClientFrames.LengthBytes));
                _ = _waiting.TryRemove(correlationId, out Waiter? waiter);
                Memory<byte> frame = waiter?.Frame?.Room(size) ?? GC.AllocateUninitializedArray<byte>(size);
                start.AsMemory(ClientFrames.LengthBytes).CopyTo(frame);
                try
                {
                    await stream.ReadExactlyAsync(frame[ClientFrames.CorrelationIdBytes..]).ConfigureAwait(false);
                }
                catch (Exception cause) when (cause is IOException or ObjectDisposedException)
                {
                    waiter?.TrySetException(Ended(cause));
                    throw;
                }

                Traffic?.Received(ClientFrames.LengthBytes + size);
                waiter?.TrySetResult(frame);
            }
        }
        catch (Exception cause) when (cause is IOException or ObjectDisposedException)
        {
            Break(cause);
        }
    }

    private void Break(Exception cause)
    {
        _isBroken = true;
        Link?.Remove(this);
        _socket?.Dispose();
        foreach ((int id, Waiter waiter) in _waiting)
        {
            if (_waiting.TryRemove(id, out _)) waiter.TrySetException(Ended(cause));
        }
    }

    private IOException Ended(Exception cause) => new($"The connection to {Address.Host}:{Address.Port} ended: {cause.Message}", cause);

    private sealed class Waiter(ReusedFrame? frame)
        : TaskCompletionSource<ReadOnlyMemory<byte>>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public ReusedFrame? Frame { get; } = frame;
    }
}
