using KafkaCompatBroker.Formatting;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>The listener of a node that is its own controller, where the user has named only those for clients.</summary>
internal static class LocalController
{
    public const string Listener = "CONTROLLER";
    private const string ProtocolMap = "listener.security.protocol.map";

    /// <summary>For a node that forms a quorum by itself, such as the image's default node.</summary>
    public static void Complete(Dictionary<string, string> properties)
    {
        bool isAlone = properties.GetValueOrDefault(InitialQuorum.Property) == InitialQuorum.Standalone;
        if (isAlone && LacksListener(properties)) AddListener(properties);
    }

    public static bool LacksListener(Dictionary<string, string> properties) =>
        ListenerNames.Items(properties, "process.roles").Contains("controller")
        && ListenerNames.Items(properties, "controller.listener.names") is [Listener]
        && !ListenerNames.Items(properties, "listeners").Any(IsOwn);

    public static void AddListener(Dictionary<string, string> properties)
    {
        string listeners = properties.GetValueOrDefault("listeners", "PLAINTEXT://:9092");
        if (ListenerNames.Items(properties, "listeners").Any(IsOwn)) return;

        Dictionary<string, string> protocols = ListenerNames.Of(properties);
        int port = Enumerable.Range(9093, 100).First(free => !listeners.Contains($":{free}", StringComparison.Ordinal));
        properties["listeners"] = $"{listeners},{Listener}://localhost:{port}";
        properties.TryAdd(ProtocolMap, string.Join(',', protocols.Select(pair => $"{pair.Key.ToUpperInvariant()}:{pair.Value}")));
        if (!properties[ProtocolMap].Contains(Listener + ":", StringComparison.Ordinal))
        {
            properties[ProtocolMap] += $",{Listener}:PLAINTEXT";
        }
    }

    private static bool IsOwn(string listener) => listener.StartsWith($"{Listener}://", StringComparison.OrdinalIgnoreCase);
}
