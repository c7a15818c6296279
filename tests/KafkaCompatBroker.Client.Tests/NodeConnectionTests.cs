using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Client.Tests;

public sealed class NodeConnectionTests
{
    [Fact]
    public void Receive_buffer_has_the_configured_size_or_the_system_default()
    {
        using Socket usual = new(SocketType.Stream, ProtocolType.Tcp);
        using Socket small = PeerSocket.Create(20_000);
        using Socket unchanged = PeerSocket.Create(-1);

        // Linux doubles it, for what it needs itself.
        Assert.InRange(small.ReceiveBufferSize, 20_000, 40_000);
        Assert.Equal(usual.ReceiveBufferSize, unchanged.ReceiveBufferSize);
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
}
