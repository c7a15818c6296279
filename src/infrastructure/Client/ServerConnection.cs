using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using KafkaCompatBroker.Client.Connections;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client;

/// <summary>
/// A blocking connection to one server; not thread-safe. Each response is read before the next request is sent. It cannot be used after an
/// <see cref="IOException"/> or a <see cref="TimeoutException"/>.
/// </summary>
public sealed class ServerConnection : IDisposable
{
    private const short AllFeaturesVersion = 4;
    private const string SoftwareName = "kafka-compat-tools";
    private const string ProtocolHint = "Does security.protocol fit its listener?";

    // A listener that requires SASL responds to ApiVersions and closes the connection at the next request.
    private const int FirstRequests = 2;

    // Longer than the fetches of tools wait for records.
    private const int AbortPollMs = 1_000;

    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly ClientSettings _settings;
    private readonly byte[] _length = new byte[ClientFrames.LengthBytes];
    private byte[] _lent = [];
    private int _lastCorrelationId;
    private VersionNegotiation _versions = new(new ApiVersionsResponse());
    private long _reauthenticateAtMs = long.MaxValue;

    private ServerConnection(DnsEndPoint address, Socket socket, Stream stream, ClientSettings settings)
    {
        Address = address;
        _socket = socket;
        _stream = stream;
        _settings = settings;
    }

    public DnsEndPoint Address { get; }

    public bool IsClosed { get; private set; }

    /// <summary>Whether the server has closed the connection. Valid only while no response is outstanding.</summary>
    public bool HasEnded => _socket.Poll(0, SelectMode.SelectRead);

    /// <summary>Polled every second while a response is outstanding; true ends the wait like a timeout.</summary>
    internal Func<bool>? ShouldAbort { get; set; }

    /// <summary>The API versions that the server supports.</summary>
    public ApiVersionsResponse Served => _versions.Response;

    /// <summary>Connects, authenticates and negotiates API versions, with a timeout of <paramref name="stepMs"/> for each step.</summary>
    /// <exception cref="IOException">The server is unreachable, or its identity could not be verified.</exception>
    /// <exception cref="ServerErrorException">Authentication failed.</exception>
    public static ServerConnection Open(DnsEndPoint address, ClientSettings settings, int? stepMs = null)
    {
        SetupProgress progress = new(address);
        int silenceMs = stepMs ?? Math.Max(settings.ApiTimeoutMs, settings.RequestTimeoutMs);
        Socket socket = settings.Connector.Connect(address, new() { SilenceMsMax = silenceMs, OnResolved = progress.OnResolved });
        try
        {
            NetworkStream stream = new(socket, ownsSocket: false)
            {
                ReadTimeout = stepMs ?? settings.RequestTimeoutMs,
                WriteTimeout = settings.RequestTimeoutMs,
            };
            progress.Stage = ConnectionStage.TlsHandshake;
            ServerConnection connection = new(address, socket, settings.Security?.Secure(stream, address.Host) ?? stream, settings);
            progress.Stage = ConnectionStage.Authenticating;
            connection.Authenticate();
            progress.Stage = ConnectionStage.Negotiating;
            connection._versions = new(connection.Exchange(VersionNegotiation.Request(SoftwareName), VersionNegotiation.FirstVersion));
            stream.ReadTimeout = settings.RequestTimeoutMs;
            return connection;
        }
        catch (IOException cause) when (cause.InnerException is AuthenticationException)
        {
            // A certificate error is not retriable.
            socket.Dispose();
            throw new AuthenticationException($"SSL handshake failed with {progress.Server}: {cause.Message}", cause);
        }
        catch (IOException cause) when (cause.GetBaseException() is CryptographicException)
        {
            // In TLS 1.3 the server validates the client's certificate after the client has finished the handshake.
            socket.Dispose();
            throw new AuthenticationException($"SSL handshake failed with {progress.Server}: is this client trusted?", cause);
        }
        catch (Exception cause) when (cause is IOException or TimeoutException)
        {
            socket.Dispose();
            string message = $"During {progress.Step}: {cause.Message}";
            throw cause is IOException ? new IOException(message, cause) : new TimeoutException(message, cause);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Sends ApiVersions in a newer version, because the one that every server supports omits features whose lowest level is 0.
    /// </summary>
    public ApiVersionsResponse FetchFeatures() => Call(VersionNegotiation.Request(SoftwareName), AllFeaturesVersion);

    public bool Serves(ApiKey api) => _versions.Supports(api);

    /// <summary>The newest version that both sides know, not above <paramref name="highest"/>.</summary>
    /// <exception cref="ServerErrorException">There is none.</exception>
    public short VersionOf(ApiKey api, short highest = short.MaxValue) =>
        _versions.Choose(api, highest) ?? throw new ServerErrorException(ErrorCode.UnsupportedVersion, $"The node does not support {api}");

    /// <summary>Sends a request and waits for its response. No other request may be in flight.</summary>
    public TResponse Call<TResponse>(IRequestFor<TResponse> request, short highest = short.MaxValue)
        where TResponse : IMessage<TResponse> => Exchange(request, VersionOf(request.ApiKey, highest));

    /// <summary>Sends a request.</summary>
    public void Send<TResponse>(IRequestFor<TResponse> request, short version)
    {
        if (Environment.TickCount64 >= _reauthenticateAtMs) Authenticate();
        using WireBuffer buffer = ClientFrames.Encode(request.ApiKey, request, version, ++_lastCorrelationId, _settings.ClientId);
        foreach (ReadOnlyMemory<byte> segment in buffer.Segments) _stream.Write(segment.Span);
    }

    /// <summary>Waits for the oldest outstanding response.</summary>
    /// <param name="request">The oldest request that has no response yet.</param>
    /// <param name="version">The version of the request.</param>
    /// <param name="isBorrowed">Whether the next borrowed response may overwrite this one's bytes.</param>
    /// <param name="buffer">The caller's buffer for the response, which is valid until that is reused.</param>
    /// <exception cref="TimeoutException">The response did not arrive in time.</exception>
    public TResponse Receive<TResponse>(IRequestFor<TResponse> request, short version, bool isBorrowed = false, PooledFrame? buffer = null)
        where TResponse : IMessage<TResponse>
    {
        try
        {
            AwaitResponse(request.ApiKey);
            _stream.ReadExactly(_length);
            int size = BinaryPrimitives.ReadInt32BigEndian(_length);
            if (!ClientFrames.IsResponseSize(size))
            {
                throw new IOException($"{Address.HostAndPort()} sent a frame of {size} bytes. {ProtocolHint}");
            }

            if (isBorrowed && _lent.Length < size) _lent = GC.AllocateUninitializedArray<byte>(size + (size / 4));
            Memory<byte> frame = buffer?.Room(size) ?? (isBorrowed ? _lent.AsMemory(0, size) : GC.AllocateUninitializedArray<byte>(size));
            _stream.ReadExactly(frame.Span);
            return ClientFrames.Decode<TResponse>(frame, request.ApiKey, version);
        }
        catch (IOException cause) when (cause.InnerException is SocketException
        {
            SocketErrorCode: SocketError.TimedOut or SocketError.WouldBlock,
        })
        {
            throw TimedOut(request.ApiKey, _socket.ReceiveTimeout);
        }
        catch (IOException cause) when (cause is EndOfStreamException || cause.InnerException is SocketException)
        {
            string hint = _lastCorrelationId <= FirstRequests ? $" {ProtocolHint}" : "";
            throw new IOException($"{Address.HostAndPort()} closed the connection.{hint}", cause);
        }
        catch (WireFormatException cause)
        {
            throw new IOException($"{Address.HostAndPort()} sent a malformed {request.ApiKey} response: {cause.Message}",
                cause);
        }
    }

    public void Dispose()
    {
        IsClosed = true;
        _stream.Dispose();
        _socket.Dispose();
    }

    private TimeoutException TimedOut(ApiKey api, long ms) => new($"{Address.HostAndPort()} did not respond to {api} in {ms} ms.");

    private void AwaitResponse(ApiKey api)
    {
        int stepMs = Math.Min(AbortPollMs, _settings.RequestTimeoutMs);
        for (long ms = stepMs; ShouldAbort is not null
            && !_socket.Poll(TimeSpan.FromMilliseconds(stepMs), SelectMode.SelectRead); ms += stepMs)
        {
            if (ms >= _settings.RequestTimeoutMs || ShouldAbort()) throw TimedOut(api, ms);
        }
    }

    private TResponse Exchange<TResponse>(IRequestFor<TResponse> request, short version)
        where TResponse : IMessage<TResponse>
    {
        Send(request, version);
        return Receive(request, version);
    }

    private void Authenticate()
    {
        if (_settings.Security?.BeginAuthentication(Address.Host) is not { } mechanism) return;
        _reauthenticateAtMs = long.MaxValue;
        SaslAuthentication sasl = new(mechanism);
        SaslAuthenticateRequest? request = sasl.Next(Exchange(sasl.Handshake, SaslAuthentication.HandshakeVersion));
        while (request is not null)
        {
            request = sasl.Next(Exchange(request, SaslAuthentication.AuthenticateVersion));
        }

        _reauthenticateAtMs = sasl.ReauthenticateAtMs(Environment.TickCount64);
    }
}
