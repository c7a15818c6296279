using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Network.Tests;

public sealed class AddressFamilyTests
{
    [IPv6Theory]
    [Trait("Group", "Slow")]
    [InlineData("localhost", "127.0.0.1")]
    [InlineData("0.0.0.0", "::1")]
    [InlineData("::", "::1")]
    [InlineData("", "::1")]
    public async Task Both_families_are_served_on_one_port_until_the_stop(string host, string ipv6ClientIs)
    {
        await using TestServer server = new(TestServer.Echo, listener: new() { Name = "TEST", Host = host, Port = 0 });
        int port = server.Listener.LocalEndPoint.Port;
        Echo(IPAddress.Loopback, port);
        Echo(IPAddress.IPv6Loopback, port);
        Assert.Equal(["127.0.0.1", ipv6ClientIs], server.Handler.Opened.Select(static each => $"{each.Origin.Remote.Address}"));

        server.Listener.Stop();
        Assert.Throws<SocketException>(() => Echo(IPAddress.IPv6Loopback, port));
    }

    [IPv6Theory]
    [Trait("Group", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_port_that_is_taken_for_IPv6_is_a_warning_unless_another_listener_is_meant_to_have_it(bool sharesPort)
    {
        int port = Ports.Next();
        using TcpListener other = new(IPAddress.IPv6Loopback, port);
        other.Start();
        await using TestServer server =
            new(TestServer.Echo, listener: new() { Name = "TEST", Host = "localhost", Port = port, SharesPort = sharesPort });
        Echo(IPAddress.Loopback, port);
        Assert.Equal(!sharesPort, server.Log.Lines.Any(static line => line.Text.Contains("accepts only IPv4")));
    }

    private static void Echo(IPAddress address, int port)
    {
        using RawClient client = new(new(address, port));
        client.SendFrame(7);
        Assert.Equal([7], client.ReadFrame());
    }
}
