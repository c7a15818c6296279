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
        using Socket small = NodeConnection.NewSocket(20_000);
        using Socket unchanged = NodeConnection.NewSocket(-1);

        // Linux doubles it, for what it needs itself.
        Assert.InRange(small.ReceiveBufferSize, 20_000, 40_000);
        Assert.Equal(usual.ReceiveBufferSize, unchanged.ReceiveBufferSize);
    }

    [Fact]
    public async Task All_requests_waiting_for_an_unreachable_node_fail()
    {
        using Socket silent = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        for (int round = 0; round < 20; round++)
        {
            DnsEndPoint address = new("localhost", ((IPEndPoint)silent.LocalEndPoint!).Port);
            using NodeConnection connection = new(address, "test", NodeSecurity.None);
            Task[] calls =
            [
                .. Enumerable.Range(0, 4).Select(_ => Task.Run(() =>
                    connection.CallAsync<VoteRequest, VoteResponse>(new VoteRequest(), TimeSpan.FromSeconds(20)))),
            ];
            foreach (Task call in calls) await Assert.ThrowsAsync<IOException>(() => call);
            Assert.True(connection.IsBroken);
        }
    }
}
