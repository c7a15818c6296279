using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>The defaults of a node that is started without a properties file.</summary>
internal static class SingleNode
{
    private const string Bootstrap = "controller.quorum.bootstrap.servers";
    private const string DefaultController = "localhost:9093";

    public static string LogDirectory => Path.GetFullPath("data");

    public static Dictionary<string, string> Defaults() => new(StringComparer.Ordinal)
    {
        ["process.roles"] = "broker,controller",
        ["node.id"] = "1",
        ["controller.listener.names"] = "CONTROLLER",
        ["listeners"] = $"PLAINTEXT://localhost:9092,CONTROLLER://{DefaultController}",
        ["offsets.topic.replication.factor"] = "1",
        ["transaction.state.log.replication.factor"] = "1",
        ["transaction.state.log.min.isr"] = "1",
        ["share.coordinator.state.topic.replication.factor"] = "1",
        ["share.coordinator.state.topic.min.isr"] = "1",
        ["group.initial.rebalance.delay.ms"] = "0",
    };

    /// <summary>Adds the defaults that depend on what the user has set. Fixed addresses could be those of another node.</summary>
    public static void Complete(Dictionary<string, string> properties, Findings findings)
    {
        if (ListenerNames.Items(properties, "log.dir") is []) properties.TryAdd("log.dirs", LogDirectory);
        else if (!properties.ContainsKey("log.dirs")) LogDirectoryChoice.KeepEarlierData(properties, LogDirectory, findings);

        // BrokerConfig reports invalid listeners.
        ListenerAddress.TryParse(ListenerNames.Items(properties, "listeners"), areBound: true, out var listeners);
        string[] controllerNames = ListenerNames.Items(properties, "controller.listener.names");
        var controllers = listeners.FindAll(listener => controllerNames.Contains(listener.Name, StringComparer.OrdinalIgnoreCase));
        if (controllers is [] && listeners is not [] && ListenerNames.Items(properties, "process.roles").Contains("controller")
            && controllerNames is ["CONTROLLER"])
        {
            properties["listeners"] += $",CONTROLLER://{DefaultController}";
        }

        string advertised = string.Join(',', listeners.Except(controllers).Select(listener => $"{listener.Name}://{Address(listener)}"));
        if (advertised.Length > 0) properties.TryAdd("advertised.listeners", advertised);

        if (properties.ContainsKey(Bootstrap) || properties.ContainsKey("controller.quorum.voters")) return;
        properties.TryAdd(InitialQuorum.Property, InitialQuorum.Standalone);
        bool isAlone = controllers.Count > 0 && properties[InitialQuorum.Property] == InitialQuorum.Standalone;
        properties[Bootstrap] = isAlone ? Address(controllers[0]) : DefaultController;
    }

    // Clients of a container or of a laptop often cannot resolve the machine's name, which Kafka would advertise for all interfaces.
    private static string Address(ListenerAddress listener) => listener.Host switch
    {
        "" or "0.0.0.0" or "::" => $"localhost:{listener.Port}",
        _ when listener.Host.Contains(':', StringComparison.Ordinal) => $"[{listener.Host}]:{listener.Port}",
        _ => $"{listener.Host}:{listener.Port}",
    };
}
