using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Client.Tests;

public sealed class NodeConnectionTests
{
    // ApiVersions v3 with the correlation id 1, which lists Metadata v0 to v12.
    private static readonly byte[] Versions =
        Convert.FromHexString("00000013" + "00000001" + "0000" + "02" + "00030000000C00" + "00000000" + "00");

    [Theory]
    [InlineData(null)]
    [InlineData("fetcher")]
    public async Task A_connection_that_opens_too_late_for_one_request_serves_the_next(string? threadName)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        TaskCompletionSource<IPAddress[]> answer = new();
        NodeSecurity security = NodeSecurity.None.With(new(300_000, 300_000) { Names = new(_ => answer.Task.Result) });
        DnsEndPoint address = new("node.test", ((IPEndPoint)listener.LocalEndpoint).Port);
        using NodeConnection connection = new(address, "test", security) { ThreadName = threadName };
        Assert.Contains($"resolving node.test:{address.Port} timed out", await TimeOutAsync());

        Task<short> next = connection.VersionOfAsync(ApiKey.Metadata, TimeSpan.FromMinutes(5));
        answer.SetResult([IPAddress.Loopback]);
        using Socket accepted = await listener.AcceptSocketAsync();
        await accepted.ReceiveAsync(new byte[1000]);
        Assert.Contains($"handshake with node.test:{address.Port} (127.0.0.1) timed out", await TimeOutAsync());

        await accepted.SendAsync(Versions);
        Assert.Equal(12, await next);

        async Task<string> TimeOutAsync() => (await Assert.ThrowsAsync<TimeoutException>(
            () => connection.CallAsync(new MetadataRequest(), TimeSpan.FromMilliseconds(20)))).Message;
    }

    [Theory]
    [InlineData(null)]
    [InlineData("fetcher")]
    public async Task A_node_that_accepts_and_never_responds_times_out_and_is_disconnected(string? threadName)
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        DnsEndPoint address = new("127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port);
        NodeConnection connection = new(address, "test", NodeSecurity.None) { ThreadName = threadName };
        Task waiting = connection.CallAsync(new VoteRequest(), TimeSpan.FromMinutes(5));
        using Socket accepted = await silent.AcceptSocketAsync();
        Assert.True(await accepted.ReceiveAsync(new byte[1]) > 0);

        await Assert.ThrowsAsync<TimeoutException>(() => connection.CallAsync(new VoteRequest(), TimeSpan.FromMilliseconds(20)));
        connection.Dispose();

        await Assert.ThrowsAsync<IOException>(() => waiting);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("fetcher")]
    public async Task All_requests_waiting_for_an_unreachable_node_fail(string? threadName)
    {
        using Socket silent = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        for (int round = 0; round < 20; round++)
        {
            DnsEndPoint address = new("localhost", ((IPEndPoint)silent.LocalEndPoint!).Port);
            using NodeConnection connection = new(address, "test", NodeSecurity.None) { ThreadName = threadName };
            Task[] calls =
            [
                .. Enumerable.Range(0, 4).Select(_ => Task.Run(() =>
                    connection.CallAsync(new VoteRequest(), TimeSpan.FromSeconds(20)))),
            ];
            foreach (Task call in calls) await Assert.ThrowsAsync<IOException>(() => call);
            Assert.True(connection.IsBroken);
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("fetcher")]
    public async Task A_request_that_times_out_closes_its_connection_also_in_the_middle_of_its_response(string? threadName)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        DnsEndPoint address = new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        using NodeConnection connection = new(address, "test", NodeSecurity.None) { ThreadName = threadName };
        Task opening = connection.VersionOfAsync(ApiKey.Metadata, TimeSpan.FromMinutes(5));
        using Socket accepted = await listener.AcceptSocketAsync();
        await accepted.ReceiveAsync(new byte[1000]);
        await accepted.SendAsync(Versions);
        await opening;

        Task patient = connection.CallAsync(new MetadataRequest(), TimeSpan.FromMinutes(5));
        Task halfReceived = connection.CallAsync(new MetadataRequest(), TimeSpan.FromMilliseconds(200));
        await accepted.SendAsync(Convert.FromHexString("00000100" + "00000003"));

        await Assert.ThrowsAsync<TimeoutException>(() => halfReceived);
        Assert.True(connection.IsBroken);
        await Assert.ThrowsAsync<IOException>(() => patient);
    }
}
