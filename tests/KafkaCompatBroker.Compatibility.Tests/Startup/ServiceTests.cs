using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

public sealed class ServiceTests
{
    [BrokerExecutableFact]
    public async Task A_service_manager_is_notified_when_the_node_is_ready_and_when_it_stops()
    {
        string name = $"notices-{Guid.NewGuid()}";
        using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 60_000 };
        manager.Bind(new UnixDomainSocketEndPoint('\0' + name));
        await using var node = NodeCluster.OfOne();
        await node.FormatAsync();

        await using var broker = await BrokerProcess.StartAsync(
            "env", [$"NOTIFY_SOCKET=@{name}", NodeCluster.Script("kafka-server-start.sh"), node.PropertiesFile()]);
        Assert.Equal("READY=1", Next(manager));

        await broker.StopAsync();
        Assert.Equal("STOPPING=1", Next(manager));
    }

    private static string Next(Socket manager)
    {
        byte[] notice = new byte[256];
        return Encoding.ASCII.GetString(notice, 0, manager.Receive(notice));
    }
}
