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

    [Theory]
    [InlineData(null)]
    [InlineData("fetcher")]
    public async Task On_an_open_connection_each_request_has_its_own_timeout_also_in_the_middle_of_its_response(string? threadName)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        DnsEndPoint address = new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        using NodeConnection connection = new(address, "test", NodeSecurity.None) { ThreadName = threadName };
        Task opening = connection.VersionOfAsync(ApiKey.Metadata, TimeSpan.FromMinutes(5));
        using Socket accepted = await listener.AcceptSocketAsync();
        await accepted.ReceiveAsync(new byte[1000]);
        // ApiVersions v3 with the correlation id 1, which lists Metadata v0 to v12.
        await accepted.SendAsync(Convert.FromHexString("00000013" + "00000001" + "0000" + "02" + "00030000000C00" + "00000000" + "00"));
        await opening;

        Task patient = connection.CallAsync(new MetadataRequest(), TimeSpan.FromMinutes(5));
        Task halfReceived = connection.CallAsync(new MetadataRequest(), TimeSpan.FromMilliseconds(200));
        Task silent = connection.CallAsync(new MetadataRequest(), TimeSpan.FromMilliseconds(20));
        await accepted.SendAsync(Convert.FromHexString("00000100" + "00000003"));

        await Assert.ThrowsAsync<TimeoutException>(() => silent);
        await Assert.ThrowsAsync<TimeoutException>(() => halfReceived);
        Assert.False(patient.IsCompleted);
        accepted.Close();
        await Assert.ThrowsAsync<IOException>(() => patient);
    }
}
