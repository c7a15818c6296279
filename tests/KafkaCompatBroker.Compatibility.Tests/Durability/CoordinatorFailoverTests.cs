using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Fixtures.NodeCluster;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>
/// Coordinators whose state has three replicas: another broker takes over when the coordinator's broker is killed with kill -9.
/// </summary>
public sealed class CoordinatorFailoverTests
{
    private const int Records = 1_500;

    [Fact]
    public async Task Transactions_and_groups_resume_after_their_coordinators_were_killed()
    {
        await using var cluster = await StartAsync(Node(), Node(), Node());
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync(ExactCopy.Source, partitions: 1);
        await topics.CreateAsync(ExactCopy.Target, partitions: 2);
        var copy = await ExactCopy.StartAsync(topics.Bootstrap, Records);
        await using GroupMember member = new(
            topics.Bootstrap, "readers", ExactCopy.Target, GroupProtocol.Classic,
            static config => config.IsolationLevel = IsolationLevel.ReadCommitted);
        await copy.UntilCopiedAsync(Records / 3);

        await KillLeaderAsync(cluster, topics, "__transaction_state");
        await copy.UntilCopiedAsync(Records * 2 / 3);
        await KillLeaderAsync(cluster, topics, "__consumer_offsets");
        await copy.Copying;

        Assert.Equal(Enumerable.Range(0, Records), copy.ReadCommitted().Order());
        // A member that has lost its coordinator may read some records again.
        await UntilAsync(() => member.Records.DistinctBy(static record => record.Message.Value).Count() >= Records);
        await member.StopReadingAsync();
        Assert.Equal(Records, member.Records.Select(static record => record.Message.Value).Distinct().Count());
    }

    [Fact]
    public async Task Acknowledged_commits_survive_a_killed_coordinator()
    {
        await using var cluster = await StartAsync(Node(), Node(), Node());
        ReplicatedTopics topics = new(cluster);
        await topics.CreateAsync("t", partitions: 1);
        TopicPartition partition = new("t", 0);
        using var committer = ConfluentClients.Consumer(topics.Bootstrap);
        for (var offset = 1; offset <= 100; offset++) await committer.CommitAsync(new(partition, offset));
        await topics.UntilInSyncAsync("__consumer_offsets", 1, 2, 3);

        await cluster.KillAsync(await topics.LeaderAsync("__consumer_offsets"));

        using var reader = ConfluentClients.Consumer(topics.Bootstrap);
        Assert.Equal(100, (await reader.CommittedAsync(partition)).Value);
        await committer.CommitAsync(new(partition, 101));
        Assert.Equal(101, (await reader.CommittedAsync(partition)).Value);
    }

    private static async Task KillLeaderAsync(NodeCluster cluster, ReplicatedTopics topics, string topic)
    {
        await topics.UntilInSyncAsync(topic, 1, 2, 3);
        var leader = await topics.LeaderAsync(topic);
        await cluster.KillAsync(leader);
        await cluster.StartAsync(leader);
    }

    private static NodePlan Node() => Ours() with
    {
        Properties =
        [
            "offsets.topic.replication.factor=3",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.replication.factor=3",
            "transaction.state.log.min.isr=2",
            "transaction.state.log.num.partitions=1",
            "min.insync.replicas=2",
            .. ReplicatedTopics.ShortSessions,
        ],
    };
}
