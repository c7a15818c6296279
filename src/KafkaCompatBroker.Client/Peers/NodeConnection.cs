using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>
/// This node as a client of another: connects at the first request and asks for the versions that the other side serves (KIP-35), then
/// several requests may be under way. Where nodes log in it does so first, and again before that is over (KIP-368). Any failure breaks the
/// connection for good, and every request that waits fails with it. Any thread.
/// </summary>
public sealed class NodeConnection(DnsEndPoint address, string clientId, NodeSecurity security, int receiveBufferBytes = -1)
    : IDisposable
{
    private const int LengthBytes = 4;
    private const int CorrelationIdBytes = 4;
    private const int FrameBytesMax = 256 * 1024 * 1024;
    private const short ApiVersionsVersion = 3;
    private const short HandshakeVersion = 1;
    private const short AuthenticateVersion = 2;

    // Of the time that a log-in is good: the rest is for a slow answer.
    private const double RenewalShare = 0.8;

    private const string SoftwareName = "kafka-compat-broker";
    private const string SoftwareVersion = "1";

    // A way that was cut for a while is found again by a new connection at once, by an old one only when its ever rarer attempts come
    // round.
    private const int UnacknowledgedMsMax = 4_000;
    private const int TcpUserTimeoutOption = 18;

    private readonly SemaphoreSlim _opening = new(1, 1);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly ConcurrentDictionary<int, Waiter> _waiting = new();
    private volatile Dictionary<short, ApiVersionRange>? _versions;
    private Stream? _stream;
    private long _renewalMs = long.MaxValue;
    private int _lastCorrelationId;
    private bool _hasTried;
    private volatile Socket? _socket;
    private volatile bool _isBroken;

    public DnsEndPoint Address { get; } = address;

    /// <inheritdoc cref="NetworkOptions.Link"/>
    public NetworkLink? Link { get; init; }

    /// <summary>Sent before all requests, to hand the connection over to a user; null where it stays this node's.</summary>
    public EnvelopeRequest? Introduction { get; init; }

    // This node cannot log in again on a connection that is another's.
    public bool IsBroken => _isBroken || (Introduction is not null && Environment.TickCount64 >= _renewalMs);

    /// <summary>Counts requests and answers; null where nobody does.</summary>
    public PeerTraffic? Traffic { get; set; }

    /// <summary>The question for the versions and features of the other side, in this software's name.</summary>
    public static ApiVersionsRequest WhatIsServed() => new() { ClientSoftwareName = SoftwareName, ClientSoftwareVersion = SoftwareVersion };

    /// <summary>Sends a request in the newest version that both sides know and gives its answer.</summary>
    /// <exception cref="IOException">The connection failed, or the other side does not serve the API.</exception>
    /// <exception cref="TimeoutException">No answer came in time.</exception>
    /// <exception cref="WireFormatException">The answer cannot be read.</exception>
    /// <param name="request">The request.</param>
    /// <param name="timeout">How long all of it may take.</param>
    /// <param name="frame">Where the answer's bytes go, good until that is used again; null for memory of their own.</param>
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

    /// <summary>The version in which requests of an API go to the other side. Fails as a request does.</summary>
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
                $"{api}: no answer from {Address.Host}:{Address.Port} in {timeout.TotalMilliseconds} ms.", cause);
        }
        catch (Exception cause) when (cause is IOException or SocketException or ObjectDisposedException)
        {
            Break(cause);
            throw new IOException($"{api}: the connection to {Address.Host}:{Address.Port} failed: {cause.Message}", cause);
        }
    }

    public static Socket NewSocket(int receiveBufferBytes, AddressFamily family = AddressFamily.InterNetwork)
    {
        Socket socket = new(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        // Before it connects: the window that TCP may offer is settled then.
        if (receiveBufferBytes > 0) socket.ReceiveBufferSize = receiveBufferBytes;
        if (!OperatingSystem.IsLinux()) return socket;
        Span<byte> value = stackalloc byte[sizeof(int)];
        MemoryMarshal.Write(value, UnacknowledgedMsMax);
        socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeoutOption, value);
        return socket;
    }

    /// <summary>Connects when it has not yet, and gives the version in which to use an API.</summary>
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

        ApiVersionRange own = ApiVersionRange.Stable(api);
        return _versions.TryGetValue((short)api, out ApiVersionRange theirs) && Math.Min(own.Highest, theirs.Highest) is var version
            && version >= Math.Max(own.Lowest, theirs.Lowest)
            ? version
            : throw new IOException($"{Address.Host}:{Address.Port} does not serve {api} in a version that this node knows.");
    }

    private async Task<Dictionary<short, ApiVersionRange>> ConnectAsync(CancellationToken token)
    {
        // Those who waited for an attempt that failed or took too long do not repeat it.
        if (_isBroken || _hasTried) throw new IOException($"The connection to {Address.Host}:{Address.Port} is closed.");
        _hasTried = true;
        Link?.Add(this);
        NetworkStream plain = new(await ReachAsync(token).ConfigureAwait(false), ownsSocket: false);
        _stream = await security.SecureAsync(plain, Address.Host, token).ConfigureAwait(false);
        _ = ReceiveAsync(_stream);
        await LogInAsync(token).ConfigureAwait(false);
        if (Introduction is not null) await IntroduceAsync(Introduction, token).ConfigureAwait(false);
        ApiVersionsResponse answer = await ExchangeAsync<ApiVersionsRequest, ApiVersionsResponse>(
            WhatIsServed(), ApiVersionsVersion, frame: null, SendAsync, token).ConfigureAwait(false);
        if (answer.ErrorCode != ErrorCode.None)
            throw new IOException($"{Address.Host}:{Address.Port} answers {answer.ErrorCode} to ApiVersions.");
        return answer.ApiKeys.ToDictionary(static api => api.ApiKey, static api => new ApiVersionRange(api.MinVersion, api.MaxVersion));
    }

    private async Task IntroduceAsync(EnvelopeRequest user, CancellationToken token)
    {
        const string Refusal = "It does not let this node act for a user: for that the brokers have to be in super.users.";
        try
        {
            var answer = await ExchangeAsync<EnvelopeRequest, EnvelopeResponse>(user, 0, null, WriteAsync, token).ConfigureAwait(false);
            if (answer.ErrorCode == ErrorCode.None) return;
        }
        catch (IOException cause)
        {
            throw new IOException(Refusal, cause);
        }

        throw new IOException(Refusal);
    }

    /// <summary>Tries one address of the host after the other, each with a socket of its own: one that failed is of no more use.</summary>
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
        Waiter answer = new(frame);
        _waiting[correlationId] = answer;
        try
        {
            if (Link is not null) await Task.WhenAny(Link.PassAsync(), answer.Task).WaitAsync(token).ConfigureAwait(false);
            await send(Encode(request, version, correlationId), token).ConfigureAwait(false);
            return Decode<TResponse>(await answer.Task.WaitAsync(token).ConfigureAwait(false), TRequest.ApiKey, version);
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
            if (Environment.TickCount64 >= _renewalMs) await LogInAsync(token).ConfigureAwait(false);
            await WriteAsync(frame, token).ConfigureAwait(false);
            Traffic?.Sent(frame.Length);
        }
        catch (OperationCanceledException cause)
        {
            // Half a frame may have left.
            Break(cause);
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }

    private Task WriteAsync(byte[] frame, CancellationToken token) => _stream!.WriteAsync(frame, token).AsTask();

    /// <summary>Logs this node in where that is asked; only while nobody else sends.</summary>
    private async Task LogInAsync(CancellationToken token)
    {
        if (await security.BeginLogInAsync(Address.Host, token).ConfigureAwait(false) is not { } client) return;
        SaslHandshakeResponse handshake = await ExchangeAsync<SaslHandshakeRequest, SaslHandshakeResponse>(
            new SaslHandshakeRequest { Mechanism = client.Mechanism }, HandshakeVersion, frame: null, WriteAsync, token)
                .ConfigureAwait(false);
        if (handshake.ErrorCode != ErrorCode.None)
        {
            throw new IOException(
                $"{Address.Host}:{Address.Port} answers {handshake.ErrorCode} to a log-in by {client.Mechanism}; it has "
                + $"{string.Join(", ", handshake.Mechanisms)}.");
        }

        for (byte[]? message = client.First(); message is not null;)
        {
            SaslAuthenticateResponse answer = await ExchangeAsync<SaslAuthenticateRequest, SaslAuthenticateResponse>(
                new SaslAuthenticateRequest { AuthBytes = message }, AuthenticateVersion, frame: null, WriteAsync, token)
                    .ConfigureAwait(false);
            if (answer.ErrorCode != ErrorCode.None)
                throw new IOException($"{Address.Host}:{Address.Port} refuses the log-in of this node: {answer.ErrorMessage}");
            message = Next(client, answer);
            _renewalMs = answer.SessionLifetimeMs > 0
                ? Environment.TickCount64 + (long)(answer.SessionLifetimeMs * RenewalShare) : long.MaxValue;
        }
    }

    private byte[]? Next(ISaslClient client, SaslAuthenticateResponse answer)
    {
        try
        {
            return client.Next(answer.AuthBytes.Span);
        }
        catch (FormatException cause)
        {
            throw new IOException($"{Address.Host}:{Address.Port}: {cause.Message}", cause);
        }
    }

    private async Task ReceiveAsync(Stream stream)
    {
        try
        {
            byte[] start = new byte[LengthBytes + CorrelationIdBytes];
            while (true)
            {
                await stream.ReadExactlyAsync(start).ConfigureAwait(false);
                if (Link is not null) await Link.PassAsync().ConfigureAwait(false);
                int size = BinaryPrimitives.ReadInt32BigEndian(start);
                if (size is < CorrelationIdBytes or > FrameBytesMax)
                    throw new IOException($"{Address.Host}:{Address.Port} sent a frame of {size} bytes.");
                _ = _waiting.TryRemove(BinaryPrimitives.ReadInt32BigEndian(start.AsSpan(LengthBytes)), out Waiter? waiter);
                Memory<byte> frame = waiter?.Frame?.Room(size) ?? GC.AllocateUninitializedArray<byte>(size);
                start.AsMemory(LengthBytes).CopyTo(frame);
                try
                {
                    await stream.ReadExactlyAsync(frame[CorrelationIdBytes..]).ConfigureAwait(false);
                }
                catch (Exception cause) when (cause is IOException or ObjectDisposedException)
                {
                    waiter?.TrySetException(Ended(cause));
                    throw;
                }

                Traffic?.Received(LengthBytes + size);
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
            if (_waiting.TryRemove(id, out _)) waiter.TrySetException(Ended(cause));
    }

    private IOException Ended(Exception cause) => new($"The connection to {Address.Host}:{Address.Port} ended: {cause.Message}", cause);

    private byte[] Encode<TRequest>(TRequest request, short version, int correlationId)
        where TRequest : IRequest<TRequest>
    {
        RequestHeader header =
            new()
            {
                RequestApiKey = (short)TRequest.ApiKey,
                RequestApiVersion = version,
                CorrelationId = correlationId,
                ClientId = clientId,
            };
        using WireBuffer buffer = new();
        buffer.WriteInt32(0);
        header.Write(buffer, ApiTable.RequestHeaderVersion(TRequest.ApiKey, version));
        request.Write(buffer, version);
        buffer.PatchInt32(0, buffer.Length - LengthBytes);
        return buffer.ToArray();
    }

    private static TResponse Decode<TResponse>(ReadOnlyMemory<byte> frame, ApiKey api, short version)
        where TResponse : IMessage<TResponse>
    {
        WireReader reader = new(frame);
        ResponseHeader.Read(ref reader, ApiTable.ResponseHeaderVersion(api, version));
        return TResponse.Read(ref reader, version);
    }

    private sealed class Waiter(ReusedFrame? frame)
        : TaskCompletionSource<ReadOnlyMemory<byte>>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public ReusedFrame? Frame { get; } = frame;
    }
}
