using System.Globalization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>The replication throttles of a broker. Their limits are dynamic configurations; server.properties cannot set them.</summary>
public sealed class ReplicationThrottles
{
    /// <param name="values">The broker's properties.</param>
    public ReplicationThrottles(ConfigValues values, TimeProvider time)
    {
        int windows = values.Get(ReplicationDefinitions.ReplicationQuotaWindowNum);
        long windowMs = values.Get(ReplicationDefinitions.ReplicationQuotaWindowSizeSeconds) * 1000L;
        Leaders = new(new ByteRate(windows, windowMs), time);
        Followers = new(new ByteRate(windows, windowMs), time);
        Moves = new(
            new ByteRate(
                values.Get(ReplicationDefinitions.AlterLogDirsReplicationQuotaWindowNum),
                values.Get(ReplicationDefinitions.AlterLogDirsReplicationQuotaWindowSizeSeconds) * 1000L), time);
    }

    /// <summary>Throttles what local leaders send to followers.</summary>
    public ReplicationThrottle Leaders { get; }

    /// <summary>Throttles what local followers fetch from leaders.</summary>
    public ReplicationThrottle Followers { get; }

    /// <summary>Throttles replica moves between log directories.</summary>
    public ReplicationThrottle Moves { get; }

    /// <summary>Applies the current limits.</summary>
    public void Configure(DynamicBrokerConfigs configs)
    {
        Leaders.BytesPerSecondMax = Limit(configs, "leader.replication.throttled.rate");
        Followers.BytesPerSecondMax = Limit(configs, "follower.replication.throttled.rate");
        Moves.BytesPerSecondMax = Limit(configs, "replica.alter.log.dirs.io.max.bytes.per.second");
    }

    private static long Limit(DynamicBrokerConfigs configs, string property) =>
        (configs.OfBroker.TryGetValue(property, out string? value) || configs.OfCluster.TryGetValue(property, out value))
        && long.TryParse(value, CultureInfo.InvariantCulture, out long limit) && limit >= 0
            ? limit
            : long.MaxValue;
}
