using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>Topics with several replicas on the first three brokers of a cluster, as a client sees them.</summary>
internal sealed class ReplicatedTopics(NodeCluster cluster)
{
    /// <summary>Sessions that expire soon for a killed broker, but not for one that stalls on a busy machine.</summary>
    public static IReadOnlyList<string> ShortSessions { get; } = ["broker.session.timeout.ms=6000", "broker.heartbeat.interval.ms=300"];

    /// <summary>All three brokers.</summary>
    public string Bootstrap { get; } = string.Join(',', Enumerable.Range(1, 3).Select(cluster.Bootstrap));

    /// <summary>Creates a topic of one partition, once all three brokers serve.</summary>
    public async Task CreateAsync(string topic, params int[] replicas)
    {
        await cluster.SeesAsync(1, 1, 2, 3);
        using var admin = ConfluentClients.Admin(Bootstrap);
        await admin.CreateTopicsAsync(
            [new TopicSpecification { Name = topic, NumPartitions = 1, ReplicasAssignments = new() { [0] = [.. replicas] } }]);
        await UntilInSyncAsync(topic, replicas);
    }

    /// <summary>Creates a topic with three replicas of each partition, once all three brokers serve.</summary>
    public async Task CreateAsync(string topic, int partitions)
    {
        await cluster.SeesAsync(1, 1, 2, 3);
        using var admin = ConfluentClients.Admin(Bootstrap);
        await admin.CreateTopicsAsync([new TopicSpecification { Name = topic, NumPartitions = partitions, ReplicationFactor = 3 }]);
        await UntilInSyncAsync(topic, 1, 2, 3);
    }

    /// <summary>Gives a topic a property.</summary>
    public async Task ConfigureAsync(string topic, string property, string value)
    {
        using var admin = ConfluentClients.Admin(cluster.Bootstrap(cluster.RunningBrokers.First()));
        await admin.IncrementalAlterConfigsAsync(new()
        {
            [new ConfigResource { Type = ResourceType.Topic, Name = topic }] =
                [new ConfigEntry { Name = property, Value = value, IncrementalOperation = AlterConfigOpType.Set }],
        });
    }

    /// <summary>The leader of a topic's only partition, as the first running broker reports it.</summary>
    public async Task<int> LeaderAsync(string topic) =>
        (await cluster.PartitionsAsync(topic, cluster.RunningBrokers.First())).Single().LeaderId;

    /// <summary>Waits until every broker that runs sees all partitions with a leader and exactly these in-sync replicas.</summary>
    public Task UntilInSyncAsync(string topic, params int[] brokers) => cluster.UntilKnownAsync(topic, partition =>
    {
        Assert.Contains(partition.LeaderId, brokers);
        Assert.Equal(brokers.Order(), partition.IsrNodes.Order());
    });
}
