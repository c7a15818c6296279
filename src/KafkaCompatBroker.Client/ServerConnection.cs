using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using KafkaCompatBroker.Client.Connections;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client;

/// <summary>
/// One connection to one server, for one thread. An answer is taken before the next request is sent.
/// After an <see cref="IOException"/> or a <see cref="TimeoutException"/> it is of no more use.
/// </summary>
public sealed class ServerConnection : IDisposable
{
    private const short AllFeaturesVersion = 4;
    private const string SoftwareName = "kafka-compat-tools";
    private const string ProtocolHint = "Does security.protocol fit its listener?";

    // A listener that wants a log-in answers ApiVersions and closes at the request after it.
    private const int FirstRequests = 2;

    // Longer than the fetches of tools wait for records.
    private const int SilenceMs = 1_000;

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

    /// <summary>Whether the server has closed it; only to be asked while no answer is due.</summary>
    public bool HasEnded => _socket.Poll(0, SelectMode.SelectRead);

    /// <summary>Asked each second while a server is silent; true ends the wait as a timeout does.</summary>
    internal Func<bool>? GivesUp { get; set; }

    /// <summary>What the server serves.</summary>
    public ApiVersionsResponse Served => _versions.Response;

    /// <summary>Connects, logs in and asks what is served, with <paramref name="stepMs"/> for each step.</summary>
    /// <exception cref="IOException">The server cannot be reached, or is not who it should be.</exception>
    /// <exception cref="ServerErrorException">The log-in was refused.</exception>
    public static ServerConnection Open(DnsEndPoint address, ClientSettings settings, int? stepMs = null)
    {
        Socket socket = Connect(address, stepMs ?? settings.RequestTimeoutMs);
        try
        {
            NetworkStream stream = new(socket, ownsSocket: false)
            {
                ReadTimeout = stepMs ?? settings.RequestTimeoutMs,
                WriteTimeout = settings.RequestTimeoutMs,
            };
            ServerConnection connection = new(address, socket, settings.Security?.Secure(stream, address.Host) ?? stream, settings);
            connection.Authenticate();
            connection._versions = new(connection.Exchange<ApiVersionsRequest, ApiVersionsResponse>(
                VersionNegotiation.Request(SoftwareName), VersionNegotiation.FirstVersion));
            stream.ReadTimeout = settings.RequestTimeoutMs;
            return connection;
        }
        catch (IOException cause) when (cause.InnerException is AuthenticationException)
        {
            // Trying again would not make a certificate right.
            socket.Dispose();
            throw new AuthenticationException($"SSL handshake failed with {address.Host}:{address.Port}: {cause.Message}", cause);
        }
        catch (IOException cause) when (cause.GetBaseException() is CryptographicException)
        {
            // In TLS 1.3 a server judges its client after that has finished the handshake.
            socket.Dispose();
            throw new AuthenticationException($"SSL handshake failed with {address.Host}:{address.Port}: is this client trusted?", cause);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Asks again in a newer version: the one that every server knows leaves out features whose lowest level is 0.</summary>
    public ApiVersionsResponse AskFeatures() =>
        Call<ApiVersionsRequest, ApiVersionsResponse>(VersionNegotiation.Request(SoftwareName), AllFeaturesVersion);

    public bool Serves(ApiKey api) => _versions.Supports(api);

    /// <summary>The newest version that both sides know, not above <paramref name="highest"/>.</summary>
    /// <exception cref="ServerErrorException">There is none.</exception>
    public short VersionOf(ApiKey api, short highest = short.MaxValue) =>
        _versions.Choose(api, highest) ?? throw new ServerErrorException(ErrorCode.UnsupportedVersion, $"The node does not support {api}");

    /// <summary>Sends a request and waits for its answer; nothing else may be under way.</summary>
    public TResponse Call<TRequest, TResponse>(TRequest request, short highest = short.MaxValue)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse> => Exchange<TRequest, TResponse>(request, VersionOf(TRequest.ApiKey, highest));

    /// <summary>Sends a request.</summary>
    public void Send<TRequest>(TRequest request, short version)
        where TRequest : IRequest<TRequest>
    {
        if (Environment.TickCount64 >= _reauthenticateAtMs) Authenticate();
        using WireBuffer buffer = ClientFrames.Encode(request, version, ++_lastCorrelationId, _settings.ClientId);
        foreach (ReadOnlyMemory<byte> segment in buffer.Segments) _stream.Write(segment.Span);
    }

    /// <summary>Waits for the oldest answer that is due.</summary>
    /// <param name="version">That of the request.</param>
    /// <param name="isBorrowed">Whether the answer's bytes may be overwritten by the next borrowed one.</param>
    /// <exception cref="TimeoutException">It did not come in time.</exception>
    public TResponse Receive<TRequest, TResponse>(short version, bool isBorrowed = false)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        try
        {
            AwaitAnswer(TRequest.ApiKey);
            _stream.ReadExactly(_length);
            int size = BinaryPrimitives.ReadInt32BigEndian(_length);
            if (!ClientFrames.IsResponseSize(size))
                throw new IOException($"{Address.Host}:{Address.Port} sent a frame of {size} bytes. {ProtocolHint}");
            if (isBorrowed && _lent.Length < size) _lent = GC.AllocateUninitializedArray<byte>(size + (size / 4));
            Memory<byte> frame = isBorrowed ? _lent.AsMemory(0, size) : GC.AllocateUninitializedArray<byte>(size);
            _stream.ReadExactly(frame.Span);
            return ClientFrames.Decode<TResponse>(frame, TRequest.ApiKey, version);
        }
        catch (IOException cause) when (cause.InnerException is SocketException
        {
            SocketErrorCode: SocketError.TimedOut or SocketError.WouldBlock,
        })
        {
            throw Silence(TRequest.ApiKey, _socket.ReceiveTimeout);
        }
        catch (IOException cause) when (cause is EndOfStreamException || cause.InnerException is SocketException)
        {
            string hint = _lastCorrelationId <= FirstRequests ? $" {ProtocolHint}" : "";
            throw new IOException($"{Address.Host}:{Address.Port} closed the connection.{hint}", cause);
        }
        catch (WireFormatException cause)
        {
            throw new IOException($"{Address.Host}:{Address.Port} sent an answer to {TRequest.ApiKey} that is none: {cause.Message}",
                cause);
        }
    }

    public void Dispose()
    {
        IsClosed = true;
        _stream.Dispose();
        _socket.Dispose();
    }

    private TimeoutException Silence(ApiKey api, long ms) => new($"{Address.Host}:{Address.Port} did not answer {api} in {ms} ms.");

    private void AwaitAnswer(ApiKey api)
    {
        int stepMs = Math.Min(SilenceMs, _settings.RequestTimeoutMs);
        for (long ms = stepMs; GivesUp is not null && !_socket.Poll(TimeSpan.FromMilliseconds(stepMs), SelectMode.SelectRead); ms += stepMs)
        {
            if (ms >= _settings.RequestTimeoutMs || GivesUp()) throw Silence(api, ms);
        }
    }

    private TResponse Exchange<TRequest, TResponse>(TRequest request, short version)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        Send(request, version);
        return Receive<TRequest, TResponse>(version);
    }

    private static Socket Connect(DnsEndPoint address, int timeoutMs)
    {
        SocketException? refusal = null;
        try
        {
            foreach (IPAddress one in Dns.GetHostAddresses(address.Host))
            {
                Socket socket = new(one.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                try
                {
                    // A machine of this network answers or refuses at once; another one may never answer.
                    using Timer? limit = IPAddress.IsLoopback(one) ? null
                        : new Timer(_ => socket.Dispose(), null, timeoutMs, Timeout.Infinite);
                    socket.Connect(one, address.Port);
                    return socket;
                }
                catch (Exception cause) when (cause is SocketException or ObjectDisposedException)
                {
                    refusal = cause as SocketException ?? new SocketException((int)SocketError.TimedOut);
                    socket.Dispose();
                }
            }
        }
        catch (SocketException unknown)
        {
            refusal = unknown;
        }

        throw new IOException($"{address.Host}:{address.Port}: {refusal?.Message ?? "no address"}", refusal);
    }

    private void Authenticate()
    {
        if (_settings.Security?.BeginLogIn(Address.Host) is not { } mechanism) return;
        _reauthenticateAtMs = long.MaxValue;
        SaslAuthentication sasl = new(mechanism);
        SaslAuthenticateRequest? request =
            sasl.Next(Exchange<SaslHandshakeRequest, SaslHandshakeResponse>(sasl.Handshake, SaslAuthentication.HandshakeVersion));
        while (request is not null)
        {
            request = sasl.Next(
                Exchange<SaslAuthenticateRequest, SaslAuthenticateResponse>(request, SaslAuthentication.AuthenticateVersion));
        }

        _reauthenticateAtMs = sasl.ReauthenticateAtMs(Environment.TickCount64);
    }
}
