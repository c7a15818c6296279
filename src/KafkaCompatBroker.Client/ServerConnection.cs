using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client;

/// <summary>
/// One connection to one server, for one thread. An answer is taken before the next request is sent.
/// After an <see cref="IOException"/> or a <see cref="TimeoutException"/> it is of no more use.
/// </summary>
public sealed class ServerConnection : IDisposable
{
    private const int LengthBytes = 4;
    private const int FrameBytesMax = 256 * 1024 * 1024;
    private const short ApiVersionsVersion = 3;
    private const short AllFeaturesVersion = 4;
    private const short HandshakeVersion = 1;
    private const short AuthenticateVersion = 2;
    private const string SoftwareName = "kafka-compat-tools";
    private const string SoftwareVersion = "1";
    private const string ProtocolHint = "Does security.protocol fit its listener?";

    // A listener that wants a log-in answers ApiVersions and closes at the request after it.
    private const int FirstRequests = 2;

    // Longer than the fetches of tools wait for records.
    private const int SilenceMs = 1_000;

    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly ClientSettings _settings;
    private readonly byte[] _length = new byte[LengthBytes];
    private byte[] _lent = [];
    private int _lastCorrelationId;
    private long _logInAgainMs = long.MaxValue;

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
    public ApiVersionsResponse Served { get; private set; } = new();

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
            connection.LogIn();
            connection.Send(VersionsQuestion(), ApiVersionsVersion);
            connection.Served = connection.Receive<ApiVersionsRequest, ApiVersionsResponse>(ApiVersionsVersion);
            if (connection.Served.ErrorCode != ErrorCode.None) throw new ServerErrorException(connection.Served.ErrorCode);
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
    public ApiVersionsResponse AskFeatures() => Call<ApiVersionsRequest, ApiVersionsResponse>(VersionsQuestion(), AllFeaturesVersion);

    public bool Serves(ApiKey api) => Find(api) is not null;

    /// <summary>The newest version that both sides know, not above <paramref name="highest"/>.</summary>
    /// <exception cref="ServerErrorException">There is none.</exception>
    public short VersionOf(ApiKey api, short highest = short.MaxValue)
    {
        ApiInfo own = ApiTable.Find(api)!;
        if (Find(api) is { } theirs)
        {
            short version = Math.Min(Math.Min(own.HighestStableVersion, theirs.MaxVersion), highest);
            if (version >= Math.Max(own.LowestVersion, theirs.MinVersion)) return version;
        }

        throw new ServerErrorException(ErrorCode.UnsupportedVersion, $"The node does not support {api}");
    }

    /// <summary>Sends a request and waits for its answer; nothing else may be under way.</summary>
    public TResponse Call<TRequest, TResponse>(TRequest request, short highest = short.MaxValue)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        short version = VersionOf(TRequest.ApiKey, highest);
        Send(request, version);
        return Receive<TRequest, TResponse>(version);
    }

    /// <summary>Sends a request.</summary>
    public void Send<TRequest>(TRequest request, short version)
        where TRequest : IRequest<TRequest>
    {
        if (Environment.TickCount64 >= _logInAgainMs) LogIn();
        RequestHeader header = new()
        {
            RequestApiKey = (short)TRequest.ApiKey,
            RequestApiVersion = version,
            CorrelationId = ++_lastCorrelationId,
            ClientId = _settings.ClientId,
        };
        using WireBuffer buffer = new();
        buffer.WriteInt32(0);
        header.Write(buffer, ApiTable.RequestHeaderVersion(TRequest.ApiKey, version));
        request.Write(buffer, version);
        buffer.PatchInt32(0, buffer.Length - LengthBytes);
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
            if (size is < LengthBytes or > FrameBytesMax)
                throw new IOException($"{Address.Host}:{Address.Port} sent a frame of {size} bytes. {ProtocolHint}");
            if (isBorrowed && _lent.Length < size) _lent = GC.AllocateUninitializedArray<byte>(size + (size / 4));
            Memory<byte> frame = isBorrowed ? _lent.AsMemory(0, size) : GC.AllocateUninitializedArray<byte>(size);
            _stream.ReadExactly(frame.Span);
            WireReader reader = new(frame);
            ResponseHeader.Read(ref reader, ApiTable.ResponseHeaderVersion(TRequest.ApiKey, version));
            return TResponse.Read(ref reader, version);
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

    private ApiVersionsResponse.ApiVersion? Find(ApiKey api)
    {
        foreach (ApiVersionsResponse.ApiVersion one in Served.ApiKeys)
        {
            if (one.ApiKey == (short)api) return one;
        }

        return null;
    }

    private static ApiVersionsRequest VersionsQuestion() =>
        new() { ClientSoftwareName = SoftwareName, ClientSoftwareVersion = SoftwareVersion };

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

    private void LogIn()
    {
        if (_settings.Security?.BeginLogIn(Address.Host) is not { } logIn) return;
        _logInAgainMs = long.MaxValue;
        Send(new SaslHandshakeRequest { Mechanism = logIn.Mechanism }, HandshakeVersion);
        SaslHandshakeResponse handshake = Receive<SaslHandshakeRequest, SaslHandshakeResponse>(HandshakeVersion);
        if (handshake.ErrorCode != ErrorCode.None)
        {
            throw new ServerErrorException(
                handshake.ErrorCode,
                $"Client SASL mechanism '{logIn.Mechanism}' not enabled in the server, enabled mechanisms are "
                + $"[{string.Join(", ", handshake.Mechanisms)}]");
        }

        for (byte[]? message = logIn.First(); message is not null;)
        {
            Send(new SaslAuthenticateRequest { AuthBytes = message }, AuthenticateVersion);
            SaslAuthenticateResponse answer = Receive<SaslAuthenticateRequest, SaslAuthenticateResponse>(AuthenticateVersion);
            if (answer.ErrorCode != ErrorCode.None) throw new ServerErrorException(answer.ErrorCode, answer.ErrorMessage);

            // Before the session is over: afterwards the server answers a request by closing the connection.
            if (answer.SessionLifetimeMs > 0) _logInAgainMs = Environment.TickCount64 + (answer.SessionLifetimeMs / 10 * 9);
            try
            {
                message = logIn.Next(answer.AuthBytes.Span);
            }
            catch (FormatException cause)
            {
                throw new ServerErrorException(ErrorCode.SaslAuthenticationFailed, $"{Address.Host}:{Address.Port}: {cause.Message}");
            }
        }
    }
}
