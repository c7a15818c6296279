using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Network.Tls;

namespace KafkaCompatBroker.Network.Tests;

public class HandshakeLimitTests : IDisposable
{
    private static readonly UnauthenticatedLimits Limits = new(AuthenticationPoint.TlsHandshake) { HandshakesMax = 2 };

    // The header of a handshake record whose body never follows.
    private static readonly byte[] PartialHello = [22, 3, 1, 1, 0];

    private readonly ManualTime _time = new();
    private readonly List<IDisposable> _owned = [];
    private int _handshakes;

    [Fact]
    public async Task A_client_behind_stalled_handshakes_is_next_and_those_that_wait_get_no_TLS_state()
    {
        await using TestServer server = Start(Limits);
        await StallAsync(server, 20);
        Task client = ConnectAsync(server, IPAddress.Loopback);
        await UntilAsync(() => Waiting(server) == 19);
        Assert.Equal(2, _handshakes);

        await AdvanceUntilAsync(() => Waiting(server) < 19);
        await client;
        Assert.Equal(CloseReason.UnauthenticatedLimit, server.Handler.NextClose());
        Assert.InRange(_handshakes, 3, 6);
    }

    [Fact]
    public async Task Another_address_is_served_before_newer_connections_of_the_address_that_stalls()
    {
        await using TestServer server = Start(Limits);
        await StallAsync(server, 2);
        Task client = ConnectAsync(server, IPAddress.Parse("127.0.0.2"));
        await UntilAsync(() => Waiting(server) == 1);
        await StallAsync(server, 20);
        await AdvanceUntilAsync(() => Waiting(server) < 21);
        await client;
        Assert.InRange(_handshakes, 3, 6);
    }

    [Fact]
    public async Task A_burst_of_clients_beyond_the_limit_is_served_without_closing_any()
    {
        await using TestServer server = Start(Limits);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => ConnectAsync(server, IPAddress.Loopback)));
        Assert.DoesNotContain(server.Handler.Opened, static connection => connection.IsClosed);
    }

    [Fact]
    public async Task Connections_that_have_yet_to_authenticate_after_their_handshake_are_limited_too()
    {
        await using TestServer server = Start(Limits with { EndsAt = AuthenticationPoint.Handler, TlsSessionsMax = 3 });
        for (int index = 0; index < 3; index++) await ConnectAsync(server, IPAddress.Loopback);
        Task fourth = ConnectAsync(server, IPAddress.Loopback);
        await UntilAsync(() => Waiting(server) == 1);
        await AdvanceUntilAsync(() => Waiting(server) == 0);
        await fourth;
        Assert.Single(server.Handler.Opened, static connection => connection.IsClosed);
    }

    [Fact]
    public async Task Slow_peers_keep_their_places_while_there_is_memory_and_hold_up_nobody()
    {
        await using TestServer server = Start(new(AuthenticationPoint.TlsHandshake) { BusyHandshakesMax = 2 });
        await StallAsync(server, 140);
        await UntilAsync(() => Waiting(server) == 0);
        _time.Advance(5_000);
        await ConnectAsync(server, IPAddress.Loopback);
        Assert.DoesNotContain(server.Handler.Opened, static connection => connection.IsClosed);
    }

    public void Dispose()
    {
        _owned.ForEach(static owned => owned.Dispose());
        GC.SuppressFinalize(this);
    }

    private static int Waiting(TestServer server) =>
        server.Handler.Opened.FirstOrDefault()?.Origin.Unauthenticated!.Handshakes.WaitingCount ?? 0;

    // Small steps, so that an admitted client is not taken for a stalled one.
    private Task AdvanceUntilAsync(Func<bool> holds) => UntilAsync(() =>
    {
        if (holds()) return true;
        _time.Advance(100);
        return false;
    });

    private async Task StallAsync(TestServer server, int count)
    {
        int expected = Waiting(server) + _handshakes + count;
        for (int index = 0; index < count; index++)
        {
            RawClient stalled = server.Connect();
            _owned.Add(stalled);
            stalled.Send(PartialHello);
        }

        await UntilAsync(() => Waiting(server) + Volatile.Read(ref _handshakes) == expected);
    }

    private async Task ConnectAsync(TestServer server, IPAddress from)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(from, 0));
        socket.Connect(server.Listener.LocalEndPoint);
        SslStream stream = new(new NetworkStream(socket, ownsSocket: true), false, (_, shown, _, _) => shown?.Subject == "CN=test");
        _owned.Add(stream);
        await stream.AuthenticateAsClientAsync("test");
        await stream.WriteAsync(RawClient.Frame([7]));
        await stream.ReadExactlyAsync(new byte[5]);
    }

    private TestServer Start(UnauthenticatedLimits limits)
    {
        using var key = ECDsa.Create();
        using X509Certificate2 made = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        X509Certificate2 certificate = X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null);
        _owned.Add(certificate);
        TlsTransportFactory transports = new(Options, _time, new RecordingLog()) { HandshakeTimeMax = Timeout.InfiniteTimeSpan };
        return new(TestServer.Echo, null, _time, new()
        {
            Name = "TLS",
            Host = "127.0.0.1",
            Port = 0,
            Transports = transports,
            Unauthenticated = limits with { TimeoutMs = int.MaxValue },
        });

        SslServerAuthenticationOptions Options()
        {
            Interlocked.Increment(ref _handshakes);
            return new() { ServerCertificate = certificate };
        }
    }
}
