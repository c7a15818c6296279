using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Network.Tls;

namespace KafkaCompatBroker.Network.Tests;

/// <summary>The handler here echoes frames. A frame that starts with 1 authenticates, one that starts with 2 begins anew.</summary>
public class UnauthenticatedTests
{
    private const byte Authenticate = 1;
    private const byte Reauthenticate = 2;
    private const long SessionMs = 100_000;

    private static readonly UnauthenticatedLimits Limits = new(AuthenticationPoint.Handler) { FrameBytesMax = 512 * 1024 };

    private readonly ManualTime _time = new();

    [Fact]
    public async Task Unfinished_requests_take_no_request_memory_and_the_oldest_are_closed()
    {
        await using TestServer server = Start(Limits with { MemoryBytesMax = 2 << 20 }, new() { RequestMemoryBytesMax = 2 << 20 });
        List<RawClient> strangers = [];
        for (int index = 0; index < 20; index++)
        {
            strangers.Add(server.Connect());
            strangers[^1].Send(RawClient.Frame(new byte[500_000]).AsSpan(0, 300_000));
            await UntilAsync(() => server.Handler.Opened.ElementAtOrDefault(index) is { HeldRequestBytes: >= 300_000 });
        }

        await UntilAsync(() => server.Network.Connections.Sum(static connection => connection.HeldRequestBytes) <= 2 << 20);
        Assert.Equal(0, server.Network.ReceiveMemoryUsedBytes);
        Assert.Equal(CloseReason.UnauthenticatedLimit, server.Handler.NextClose());
        Assert.True(strangers[0].IsClosedByServer());
        using RawClient client = Call(server.Connect(), Authenticate);
        client.SendFrame(new byte[1_000_000]);
        Assert.Equal(1_000_000, client.ReadFrame().Length);
        strangers.ForEach(static stranger => stranger.Dispose());
    }

    [Theory]
    [InlineData(2, int.MaxValue)]
    [InlineData(100, 3)]
    public async Task An_unauthenticated_connection_is_evicted_after_its_grace_period(int unauthenticatedMax, int connectionsMax)
    {
        await using TestServer server =
            Start(Limits with { ConnectionsMax = unauthenticatedMax }, new() { ConnectionsMax = connectionsMax });
        using RawClient member = Call(server.Connect(), Authenticate);
        using RawClient older = Call(server.Connect(), 0), younger = Call(server.Connect(), 0), waiting = server.Connect();
        await UntilAsync(() => server.Log.Lines.Any(static line => line.Text.Contains("stops accepting", StringComparison.Ordinal)));
        Assert.Equal(3, server.Network.ConnectionCount);
        _time.Advance(Limits.GraceMs);
        await AdvanceUntilAsync(0, () => server.Handler.Opened.Count == 4);
        Assert.True(older.IsClosedByServer());
        Call(waiting, Authenticate);
        Call(younger, 0);
        Call(member, 0);
    }

    [Fact]
    public async Task No_connection_is_evicted_while_the_node_itself_is_behind()
    {
        await using TestServer server = Start(Limits with { ConnectionsMax = 1, GraceMs = 0 });
        using RawClient first = Call(server.Connect(), 0);
        AuthenticationQueue queue = server.Handler.Opened.Single().Authentication!.Queue;
        TaskCompletionSource caughtUp = new();
        for (int step = 0; step < 100 + Environment.ProcessorCount; step++) queue.OnCompleted(caughtUp.Task.Wait);
        using RawClient second = server.Connect();
        await UntilAsync(() => server.Handler.Opened.Count == 2
            || server.Log.Lines.Any(static line => line.Text.Contains("stops accepting", StringComparison.Ordinal)));
        int opened = server.Handler.Opened.Count;
        caughtUp.SetResult();
        Assert.Equal(1, opened);
        await AdvanceUntilAsync(0, () => server.Handler.Opened.Count == 2);
    }

    [Fact]
    public async Task The_address_with_the_most_connections_loses_one_first()
    {
        await using TestServer server = Start(Limits with { ConnectionsMax = 3, GraceMs = 0 });
        using Socket lone = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        lone.Bind(IPEndPoint.Parse("127.0.0.2:0"));
        await lone.ConnectAsync(server.Listener.LocalEndPoint);
        using RawClient first = Call(server.Connect(), 0), second = Call(server.Connect(), 0), third = Call(server.Connect(), 0);
        Assert.Equal([false, true, false, false], server.Handler.Opened.Select(static connection => connection.IsClosed));
    }

    [Fact]
    public async Task Authentication_has_a_deadline_that_requests_do_not_extend()
    {
        await using TestServer server = Start(Limits);
        using RawClient member = Call(server.Connect(), Authenticate), stranger = Call(server.Connect(), 0);
        _time.Advance(Limits.TimeoutMs);
        Call(stranger, 0);
        _time.Advance(1_000);
        Assert.Equal(CloseReason.AuthenticationTimeout, server.Handler.NextClose());
        Assert.True(stranger.IsClosedByServer());

        Call(member, Reauthenticate);
        _time.Advance(Limits.TimeoutMs + 1_000);
        Assert.Equal(CloseReason.AuthenticationTimeout, server.Handler.NextClose());
    }

    [Fact]
    public async Task An_expired_session_cannot_fill_request_memory()
    {
        await using TestServer server = Start(Limits, new() { FrameBytesPerSecondMin = 0 });
        using RawClient idle = Call(server.Connect(), Authenticate), sending = Call(server.Connect(), Authenticate);
        _time.Advance(SessionMs + 1);
        sending.Send(RawClient.Frame(new byte[2_000_000]).AsSpan(0, 600_000));
        await AdvanceUntilAsync(100, () => server.Network.ConnectionCount == 1);
        Assert.Equal(CloseReason.AuthenticationTimeout, server.Handler.NextClose());
        Call(idle, Reauthenticate);
    }

    [Fact]
    public async Task A_large_request_may_follow_directly_behind_the_one_that_authenticates()
    {
        using BlockingCollection<(Connection Connection, ResponseSlot Slot)> opened = [];
        await using TestServer server = Start(Limits with { FrameBytesMax = 10 }, onFrame: (connection, _) =>
        {
            opened.Add((connection, connection.OpenSlot()));
            return true;
        });
        using RawClient client = server.Connect(), stranger = server.Connect();
        client.Send([.. RawClient.Frame([1]), .. RawClient.Frame(new byte[11])]);
        (Connection connection, ResponseSlot slot) = opened.Take();
        stranger.SendFrame(new byte[11]);
        Assert.Equal(CloseReason.FrameTooLarge, server.Handler.NextClose());
        connection.Authentication!.Complete(0);
        slot.Complete(null);
        await UntilAsync(() => opened.Count == 1 || connection.IsClosed);
        Assert.False(connection.IsClosed);
    }

    [Fact]
    public async Task Without_authentication_each_request_has_a_deadline_and_an_idle_connection_none()
    {
        await using TestServer server = Start(new(AuthenticationPoint.Never), new() { FrameBytesPerSecondMin = 0, IdleMsMax = -1 });
        using RawClient idle = Call(server.Connect(), 0), slow = server.Connect();
        slow.Send([0, 0, 0, 9, 0]);
        await AdvanceUntilAsync(10_000, () => server.Handler.Opened.Any(static connection => connection.IsClosed));
        Assert.Equal(CloseReason.FrameTooSlow, server.Handler.NextClose());
        Call(idle, 0);
    }

    [Fact]
    public async Task Auxiliary_connections_take_no_room_from_other_listeners()
    {
        ListenerOptions listener = new() { Name = "CONTROLLER", Host = "127.0.0.1", Port = 0, IsOfController = true };
        await using TestServer server = new(TestServer.Echo, new() { ConnectionsMax = 1 }, _time, listener);
        TcpListenerLoop http =
            server.Network.Bind(listener with { Name = "HTTP", IsOfController = false, IsAuxiliary = true }, server.Handler);
        TcpListenerLoop clients = server.Network.Bind(listener with { Name = "CLIENTS", IsOfController = false }, server.Handler);
        http.Start();
        clients.Start();
        using RawClient first = Call(new(http.LocalEndPoint), 0), second = Call(new(http.LocalEndPoint), 0);
        using RawClient voter = Call(server.Connect(), 0), client = Call(new(clients.LocalEndPoint), 0);
        Assert.Equal(4, server.Handler.Opened.Count);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_TLS_handshake_ends_the_deadline()
    {
        using var key = ECDsa.Create();
        using X509Certificate2 made = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using X509Certificate2 certificate = X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), null);
        ListenerOptions listener = new()
        {
            Name = "TLS",
            Host = "127.0.0.1",
            Port = 0,
            Unauthenticated = new(AuthenticationPoint.TlsHandshake),
            Transports = new TlsTransportFactory(() => new() { ServerCertificate = certificate }, _time, new RecordingLog())
            {
                HandshakeTimeMax = Timeout.InfiniteTimeSpan,
            },
        };
        await using TestServer server = new(TestServer.Echo, null, _time, listener);
        using RawClient client = server.Connect(), silent = server.Connect();
        await using SslStream stream = new(new NetworkStream(client.Socket), false, (_, shown, _, _) => shown?.Subject == "CN=test");
        await stream.AuthenticateAsClientAsync("test");
        await UntilAsync(() => server.Handler.Opened.FirstOrDefault()?.Authentication is { IsPending: false });
        await AdvanceUntilAsync(1_000, () => server.Handler.Opened.Any(static connection => connection.IsClosed));
        Assert.Equal([false, true], server.Handler.Opened.Select(static connection => connection.IsClosed));
    }

    [Fact]
    public async Task Steps_of_authentication_take_at_most_half_of_the_processors()
    {
        AuthenticationQueue queue = new();
        int threadsMax = Math.Max(1, Environment.ProcessorCount / 2), running = 0;
        int[] seen = await Task.WhenAll(Enumerable.Range(0, 2_000).Select(async _ =>
        {
            await queue;
            int together = Interlocked.Increment(ref running);
            Thread.Yield();
            Interlocked.Decrement(ref running);
            return together;
        }));
        Assert.InRange(seen.Max(), 1, threadsMax);
    }

    private static RawClient Call(RawClient client, byte command)
    {
        client.SendFrame(command);
        Assert.Equal([command], client.ReadFrame());
        return client;
    }

    private static bool Handle(Connection connection, ReadOnlyMemory<byte> frame)
    {
        if (frame.Span[0] == Authenticate) connection.Authentication!.Complete(SessionMs);
        if (frame.Span[0] == Reauthenticate) connection.Authentication!.Begin();
        return TestServer.Echo(connection, frame);
    }

    private Task AdvanceUntilAsync(long stepMs, Func<bool> holds) => UntilAsync(() =>
    {
        if (holds()) return true;
        _time.Advance(stepMs);
        return false;
    });

    private TestServer Start(
        UnauthenticatedLimits limits, NetworkOptions? options = null, Func<Connection, ReadOnlyMemory<byte>, bool>? onFrame = null) =>
        new(onFrame ?? Handle, options, _time, new() { Name = "TEST", Host = "127.0.0.1", Port = 0, Unauthenticated = limits });
}
