namespace KafkaCompatBroker.Configuration;

/// <summary>The properties that belong to one machine. All others are the cluster's, and should be the same on every broker.</summary>
public static class MachineProperties
{
    private static readonly string[] OfNode = ["node.id", "broker.id", "process.roles", "listeners", "advertised.listeners"];
    private static readonly string[] Directories = ["log.dirs", "log.dir", "metadata.log.dir"];
    private static readonly string[] Quorum = ["controller.quorum.bootstrap.servers", "controller.quorum.voters"];

    /// <summary>No two nodes have the same value, or no node should get that of another.</summary>
    public static IReadOnlyList<string> Identity { get; } = [.. OfNode, "broker.rack", "cordoned.log.dirs"];

    /// <summary>A new machine begins with the values of another, but they may differ between machines.</summary>
    public static IReadOnlyList<string> Local { get; } = [.. Directories, "console.hosts", "metrics.labels"];

    /// <summary>Each switches a feature on at an address of the machine.</summary>
    public static IReadOnlyList<string> Addresses { get; } = ["http.listener", "metrics.listener", "schema.registry.listeners"];

    public static bool Contains(string name) =>
        Identity.Contains(name) || Local.Contains(name) || name.EndsWith("store.location", StringComparison.Ordinal)
        || Quorum.Contains(name) || name == PropertyCatalog.InitialControllers;

    /// <summary>Whether one value for several nodes of a machine would break their cluster, or make them write to the same files.</summary>
    public static bool IsOfOneNode(string name) => OfNode.Contains(name) || Directories.Contains(name) || Quorum.Contains(name)
        || name == "controller.listener.names" || name == AuditConfig.FileProperty.Name;

    /// <summary>Whether brokers should agree only on whether it is set.</summary>
    public static bool IsSwitch(string name) => Addresses.Contains(name) || name == AuditConfig.FileProperty.Name;
}
