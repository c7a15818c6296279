using System.Net;
using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class SharedPortTests
{
    [Fact]
    public async Task HTTP_connections_on_a_Kafka_listener_leave_its_connections_to_Kafka_clients()
    {
        await using TestBroker broker = await TestBroker.StartAsync(
            new Dictionary<string, string> { ["http.on.kafka.listeners"] = "true", ["listener.name.plaintext.max.connections"] = "2" });
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(30));
        TcpClient[] browsers = [new(), new(), new(), new()];
        foreach (TcpClient browser in browsers)
        {
            await browser.ConnectAsync(IPAddress.Loopback, broker.Port, timeout.Token);
            await browser.GetStream().WriteAsync("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray(), timeout.Token);
            byte[] status = new byte[12];
            await browser.GetStream().ReadExactlyAsync(status, timeout.Token);
            Assert.Equal("HTTP/1.1 200", Encoding.ASCII.GetString(status));
        }

        using TestClient client = await broker.ConnectAsync();
        Assert.Single((await client.CallAsync(new MetadataRequest(), 12)).Brokers);
        Array.ForEach(browsers, static browser => browser.Dispose());
    }
}
