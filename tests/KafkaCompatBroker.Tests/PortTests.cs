using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Tests;

/// <summary>The ports that the system has chosen for a broker stay its own.</summary>
public sealed class PortTests
{
    [LinuxFact("only Linux can reserve a port beside its listener")]
    public async Task No_port_is_free_at_any_moment_of_a_restart()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(
            new() { Listeners = "PLAINTEXT://localhost:0", EnableConsole = true, EnableSchemaRegistry = true });
        int[] ports = [PortOf(broker), new Uri(broker.ConsoleUrl!).Port, new Uri(broker.SchemaRegistryUrl!).Port];

        for (int round = 0; round < 3; round++)
        {
            Task restart = broker.RestartAsync();
            do
            {
                Assert.DoesNotContain(ports, IsFree);
            }
            while (!restart.IsCompleted);
            await restart;
        }
    }

    [LinuxFact("only Linux can reserve a port beside its listener")]
    public async Task A_second_broker_cannot_listen_on_the_port_of_a_running_one()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync();

        await Assert.ThrowsAsync<KafkaBrokerException>(
            () => KafkaBroker.StartAsync(new() { Listeners = $"PLAINTEXT://{broker.BootstrapServers}" }));
    }

    private static int PortOf(KafkaBroker broker) => new Uri($"tcp://{broker.BootstrapServers}").Port;

    // .NET sets SO_REUSEADDR only if the protocol is named. Without it, a port can be bound only if the system would also give it away.
    private static bool IsFree(int port)
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException cause) when (cause.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
