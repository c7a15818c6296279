using System.Globalization;
using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker;

/// <summary>
/// Builds the properties of in-process nodes: replication factors that fit the number of nodes, and no initial rebalance delay.
/// </summary>
internal static class NodeSetup
{
    // Below the ephemeral port range: an outgoing connection could otherwise take the port of a stopped node.
    private const int LowestPort = 12_000;
    private const int HighestPort = 32_000;

    /// <summary>The properties of a single-node cluster.</summary>
    public static Dictionary<string, string> Single(KafkaBrokerOptions options) =>
        Complete(options, nodes: 1, new() { ["listeners"] = $"{options.Listeners},CONTROLLER://127.0.0.1:0" });

    /// <summary>
    /// The properties of combined broker and controller nodes with the ids 1, 2 and so on, and the initial voters for formatting them.
    /// </summary>
    public static (IReadOnlyList<Dictionary<string, string>> Nodes, string Voters) Quorum(int nodes, KafkaBrokerOptions options)
    {
        string[] controllers = [.. FreePorts(nodes).Select(static port => $"127.0.0.1:{port}")];
        Dictionary<string, string>[] properties =
        [
            .. controllers.Select((address, index) => Complete(options, nodes, new()
            {
                ["node.id"] = (index + 1).ToString(CultureInfo.InvariantCulture),
                ["listeners"] = $"{options.Listeners},CONTROLLER://{address}",
                ["controller.quorum.bootstrap.servers"] = string.Join(',', controllers),
            })),
        ];
        return (properties, string.Join(',', controllers.Select(static (address, index) => $"{index + 1}@{address}:{RandomId.Next()}")));
    }

    private static Dictionary<string, string> Complete(KafkaBrokerOptions options, int nodes, Dictionary<string, string> properties)
    {
        string replicationFactor = Math.Min(nodes, 3).ToString(CultureInfo.InvariantCulture);
        string inSync = nodes > 2 ? "2" : "1";
        properties["default.replication.factor"] = replicationFactor;
        properties["offsets.topic.replication.factor"] = replicationFactor;
        properties["transaction.state.log.replication.factor"] = replicationFactor;
        properties["transaction.state.log.min.isr"] = inSync;
        properties["share.coordinator.state.topic.replication.factor"] = replicationFactor;
        properties["share.coordinator.state.topic.min.isr"] = inSync;
        properties["group.initial.rebalance.delay.ms"] = "0";
        foreach ((string key, string value) in options.Properties) properties[key] = value;
        return properties;
    }

    private static List<int> FreePorts(int count)
    {
        List<int> ports = [];
        List<TcpListener> taken = [];
        while (ports.Count < count)
        {
            TcpListener listener = new(IPAddress.Loopback, Random.Shared.Next(LowestPort, HighestPort));
            taken.Add(listener);
            try
            {
                listener.Start();
                ports.Add(((IPEndPoint)listener.LocalEndpoint).Port);
            }
            catch (SocketException cause) when (cause.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
            {
                // The loop tries another port. Windows denies access to the ranges that it reserves for Hyper-V.
            }
        }

        taken.ForEach(static listener => listener.Dispose());
        return ports;
    }
}
