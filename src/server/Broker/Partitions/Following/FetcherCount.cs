using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Broker.Partitions.Following;

/// <summary>How many fetchers a broker has for each leader and log directory.</summary>
internal static class FetcherCount
{
    private const int ProcessorsMin = 8;
    private const int PerLeaderMax = 16;

    /// <summary>num.replica.fetchers, or null if it is set nowhere.</summary>
    public static int? Configured(ConfigResolver configs, DynamicBrokerConfigs dynamic)
    {
        ConfigDefinition<int> property = ReplicationDefinitions.NumReplicaFetchers;
        bool isSet = configs.StaticConfigs.ContainsKey(property.Name) || dynamic.OfBroker.ContainsKey(property.Name)
            || dynamic.OfCluster.ContainsKey(property.Name);
        return isSet ? configs.BrokerValues(dynamic).Get(property) : null;
    }

    public static int ConnectionsMax(ConfigValues values) =>
        Math.Min(values.Get(NetworkDefinitions.MaxConnectionsPerIp), values.Get(NetworkDefinitions.MaxConnections));

    /// <summary>
    /// One fetcher limits replication to one processor on each side. A follower needs less than half of its leader's CPU time for a
    /// batch, so with half of the processors it keeps up with a leader that uses all. More fetchers make smaller fetches, so their total
    /// stays within the number of processors, and a small machine has one.
    /// </summary>
    /// <param name="connectionsMax">This broker's limit on connections, which its leaders probably share. Fetchers take a quarter.</param>
    public static int ByDefault(int processors, int brokers, int directories, int connectionsMax) => processors < ProcessorsMin ? 1
        : Math.Clamp(Math.Min(processors, connectionsMax / 4) / Math.Max(2, (brokers - 1) * directories), 1, PerLeaderMax);
}
