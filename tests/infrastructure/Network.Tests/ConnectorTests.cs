using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Network.Connecting;

namespace KafkaCompatBroker.Network.Tests;

public sealed class ConnectorTests : IDisposable
{
    private static readonly IPAddress Open = IPAddress.Loopback;
    private static readonly IPAddress Silent = IPAddress.Parse("127.0.0.2"), Closed = IPAddress.Parse("127.0.0.3");

    private readonly TcpListener _open, _silent;
    private readonly RawClient _filler;
    private readonly DnsEndPoint _server = new("node.test", Ports.Next());
    private readonly TaskCompletionSource<IPAddress[]> _lateAnswer = new();
    private readonly HostNames _names;
    private volatile Func<IPAddress[]> _resolve = static () => [Open];

    public ConnectorTests()
    {
        _names = new(_ => _resolve());
        (_open = new(Open, _server.Port)).Start();

        // With a full backlog, Linux drops further packets as a firewall does.
        (_silent = new(Silent, _server.Port)).Start(0);
        _filler = new(new(Silent, _server.Port));
        _silent.Server.Poll(-1, SelectMode.SelectRead);
    }

    [Fact]
    public void Neither_a_silent_nor_a_refusing_address_hides_one_that_accepts()
    {
        _resolve = static () => [Silent, Closed, Open];
        Assert.Equal(Open, Connect());
    }

    [Fact]
    public void An_error_names_the_step_the_host_and_what_each_address_did()
    {
        _resolve = static () => [Closed, Silent];
        Connector connector = new(int.MaxValue, int.MaxValue) { Names = _names };
        Assert.Equal(
            $"Cannot connect to node.test:{_server.Port}: Connection refused (127.0.0.3); Connection timed out (127.0.0.2)",
            Assert.Throws<IOException>(() => connector.Connect(_server, new() { SilenceMsMax = 100 })).Message);
    }

    [Fact]
    public void An_error_has_an_IPv6_host_in_brackets() => Assert.StartsWith(
        $"Cannot connect to [::1]:{_server.Port}: ",
        Assert.Throws<IOException>(() => new Connector().Connect(new("::1", _server.Port), new())).Message);

    [Fact]
    public void The_timeout_doubles_up_to_its_maximum_while_one_look_up_goes_on()
    {
        int lookups = 0;
        _resolve = () => Interlocked.Increment(ref lookups) == 1 ? _lateAnswer.Task.Result : throw ResolverDown();
        Connector connector = new(10, 30) { Names = _names };
        foreach (int nextMs in (int[])[20, 30, 30])
        {
            Assert.StartsWith("Cannot resolve node.test", Assert.Throws<IOException>(() => connector.Connect(_server, new())).Message);
            Assert.Equal(nextMs, connector.TimeoutMsOf(_server));
        }

        _lateAnswer.SetResult([Open]);
        Assert.Equal(Open, Connect());
    }

    [Fact]
    public void The_last_answer_serves_while_the_resolver_is_down_or_silent()
    {
        Connect();
        _resolve = static () => throw ResolverDown();
        Assert.Equal(Open, Connect());
        _resolve = () => _lateAnswer.Task.Result;
        Assert.Equal(Open, Connect());
    }

    [Fact]
    public async Task A_name_that_no_longer_exists_is_forgotten()
    {
        Connect();
        _resolve = static () => throw new SocketException((int)SocketError.HostNotFound);
        await _names.LookUp(_server.Host).Ended;
        Assert.StartsWith("Cannot resolve", Assert.Throws<IOException>(() => Connect()).Message);
    }

    [Fact]
    public async Task A_new_address_is_used_while_the_remembered_one_is_being_tried()
    {
        _resolve = static () => [Silent];
        await _names.LookUp(_server.Host).Ended;
        _resolve = () => _lateAnswer.Task.Result;
        Assert.Equal(Open, Connect(new() { OnResolved = _ => _lateAnswer.TrySetResult([Open]) }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_to_a_remembered_address_ends_if_the_late_answer_lacks_it(bool hasMoved)
    {
        Connect();
        _resolve = () => _lateAnswer.Task.Result;
        using Socket socket = new Connector { Names = _names }.Connect(_server, new());
        Task answered = _names.LookUp(_server.Host).Ended;

        _lateAnswer.SetResult([Closed, hasMoved ? Silent : Open]);
        await answered;

        Assert.Equal(hasMoved, socket.Poll(TimeSpan.FromSeconds(hasMoved ? 60 : 0.1), SelectMode.SelectRead));
    }

    [Fact]
    public async Task An_abort_ends_the_wait_for_a_silent_address()
    {
        bool isTried = false;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new Connector().ConnectAsync(
            new($"{Silent}", _server.Port), new() { OnResolved = _ => isTried = true, ShouldAbort = () => isTried }));
    }

    [Fact]
    public void A_socket_for_blocking_calls_blocks_in_the_kernel_and_has_the_configured_buffer()
    {
        const int NonBlocking = 0x800;
        Connector connector = new() { Names = _names };
        using Socket small = connector.Connect(_server, new() { ReceiveBufferBytes = 20_000 });
        using Socket unchanged = connector.Connect(_server, new());
        using RawClient usual = new(new(Open, _server.Port));

        // Linux doubles it, for what it needs itself.
        Assert.InRange(small.ReceiveBufferSize, 20_000, 40_000);
        Assert.Equal(usual.Socket.ReceiveBufferSize, unchanged.ReceiveBufferSize);
        Assert.Equal(0, Convert.ToInt32(File.ReadAllLines($"/proc/self/fdinfo/{small.Handle}")[1].Split('\t')[1], 8) & NonBlocking);
    }

    public void Dispose()
    {
        _lateAnswer.TrySetResult([]);
        _filler.Dispose();
        _open.Dispose();
        _silent.Dispose();
    }

    private static SocketException ResolverDown() => new((int)SocketError.TryAgain);

    private IPAddress Connect(ConnectOptions? options = null)
    {
        using Socket socket = new Connector(60_000, 60_000) { Names = _names }.Connect(_server, options ?? new());
        return ((IPEndPoint)socket.RemoteEndPoint!).Address;
    }
}
