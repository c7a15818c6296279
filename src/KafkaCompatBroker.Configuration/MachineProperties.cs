namespace KafkaCompatBroker.Configuration;

/// <summary>The properties that belong to one machine. All others are the cluster's, and should be the same on every broker.</summary>
public static class MachineProperties
{
    /// <summary>No two nodes have the same value, or no node should get that of another.</summary>
    public static IReadOnlyList<string> Identity { get; } =
        ["node.id", "broker.id", "process.roles", "broker.rack", "listeners", "advertised.listeners", "cordoned.log.dirs"];

    /// <summary>A new machine begins with the values of another, but they may differ between machines.</summary>
    public static IReadOnlyList<string> Local { get; } = ["log.dirs", "log.dir", "metadata.log.dir", "console.hosts", "metrics.labels"];

    /// <summary>Each switches a feature on at an address of the machine.</summary>
    public static IReadOnlyList<string> Addresses { get; } = ["http.listener", "metrics.listener", "schema.registry.listeners"];

    public static bool Contains(string name) =>
        Identity.Contains(name) || Local.Contains(name) || name.EndsWith("store.location", StringComparison.Ordinal)
        || name is "controller.quorum.bootstrap.servers" or "controller.quorum.voters" or PropertyCatalog.InitialControllers;

    /// <summary>Whether brokers should agree only on whether it is set.</summary>
    public static bool IsSwitch(string name) => Addresses.Contains(name) || name == AuditConfig.FileProperty.Name;
}
