using System.Globalization;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>
/// A broker that is configured for ZooKeeper, as in most older compose files. A single one without data becomes its own controller. Any
/// other is refused: its metadata is in ZooKeeper, or it would split from the other brokers.
/// </summary>
internal static class ZooKeeperNode
{
    public const string Property = "zookeeper.connect";

    private static readonly string[] Replicas =
    [
        "offsets.topic.replication.factor", "transaction.state.log.replication.factor", "transaction.state.log.min.isr",
        "share.coordinator.state.topic.replication.factor", "share.coordinator.state.topic.min.isr", "default.replication.factor",
        "min.insync.replicas",
    ];

    /// <param name="properties">Receives the KRaft properties, even after an error, so that the check command can continue.</param>
    /// <param name="mayFormat">Whether the node formats empty directories by itself.</param>
    /// <param name="findings">Gets one line that names ZooKeeper.</param>
    public static void Apply(Dictionary<string, string> properties, bool mayFormat, Findings findings)
    {
        if (properties.GetValueOrDefault(Property, "").Length == 0) return;
        if (properties.ContainsKey("process.roles"))
        {
            // A command for ZooKeeper that overrides the listeners of a file for KRaft.
            if (!LocalController.LacksListener(properties)) return;
            findings.Errors.Add(
                $"{Property}: ZooKeeper is not supported, and listeners lacks {LocalController.Listener}. In the image, remove the command "
                + "and set KAFKA_ADVERTISED_LISTENERS. Elsewhere, add that listener, and format the directory with kafka-storage.sh.");
            return;
        }

        if (FindObstacle(properties, mayFormat) is { } obstacle)
        {
            findings.Errors.Add(
                $"{Property}: ZooKeeper is not supported, and {obstacle}. Configure KRaft with process.roles, node.id and "
                + "controller.quorum.voters; migrate existing data with Apache Kafka 3.9 first.");
        }
        else
        {
            findings.Warnings.Add($"{Property} is ignored: ZooKeeper is not supported, so this node runs alone as its own controller");
        }

        foreach (string name in properties.Keys.Where(name => name.StartsWith("zookeeper.", StringComparison.Ordinal)).ToArray())
        {
            properties.Remove(name);
        }

        AddController(properties);
    }

    private static string? FindObstacle(Dictionary<string, string> properties, bool mayFormat)
    {
        string directories = properties.GetValueOrDefault("log.dirs") ?? properties.GetValueOrDefault("log.dir", "/tmp/kafka-logs");
        if (directories.Split(',', StringSplitOptions.TrimEntries).FirstOrDefault(HasZooKeeperData) is { } used)
        {
            return $"{used} has the data of a broker that used it";
        }

        if (Replicas.FirstOrDefault(name => Number(properties, name) > 1) is { } replicated)
        {
            return $"{replicated}={properties[replicated]} needs several brokers";
        }

        // The brokers of one cluster have different ids. If only one id may run alone, they cannot start as separate clusters.
        if (Array.Find(["broker.id", "node.id"], name => Number(properties, name) is 0 or > 1) is { } id)
        {
            return $"{id}={properties[id]} may be one of several brokers (a single broker runs with {id}=1)";
        }

        if (properties.GetValueOrDefault("authorizer.class.name", "").Length > 0) return "its ACLs would not be in force";
        return mayFormat ? null : "a single node becomes its own controller only with --auto-format";
    }

    private static bool HasZooKeeperData(string directory) =>
        Path.Combine(directory, MetaProperties.FileName) is var file && File.Exists(file)
        && JavaProperties.ReadFile(file).GetValueOrDefault("version", "0").Trim() == "0";

    private static int? Number(Dictionary<string, string> properties, string name) =>
        int.TryParse(properties.GetValueOrDefault(name), CultureInfo.InvariantCulture, out int number) ? number : null;

    private static void AddController(Dictionary<string, string> properties)
    {
        LocalController.AddListener(properties);
        properties["process.roles"] = "broker,controller";
        properties["controller.listener.names"] = LocalController.Listener;
        if (Number(properties, "broker.id") < 0) properties.Remove("broker.id");
        properties.TryAdd("node.id", properties.GetValueOrDefault("broker.id", "1"));
        foreach (string name in Replicas) properties.TryAdd(name, "1");
    }
}
