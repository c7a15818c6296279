using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Durability;

/// <summary>Commits that a coordinator acknowledged survive kill -9, and group members rejoin by themselves.</summary>
public sealed class KilledCoordinatorTests
{
    private const string Topic = "committed";
    private const string Group = "survivors";

    [Fact]
    public async Task Committed_offsets_survive_each_of_several_kills()
    {
        const int Rounds = 3;
        const int CommitsPerRound = 200;
        await using var node = NodeCluster.OfOne(["offsets.topic.num.partitions=3"]);
        await node.FormatAsync();
        long committed = -1;
        for (var round = 0; round < Rounds; round++)
        {
            await using var broker = await node.LaunchAsync();
            if (round == 0)
            {
                await ConfluentClients.CreateTopicAsync(node.Bootstrap(), Topic);
            }

            using var consumer = Committer(node.Bootstrap());
            Assert.Equal(committed, await ReadAsync(consumer));
            for (var i = 0; i < CommitsPerRound; i++)
            {
                long next = committed + 1;
                consumer.Commit([new TopicPartitionOffset(Topic, 0, next)]);
                committed = next;
            }

            await broker.KillAsync();
        }

        await using var last = await node.LaunchAsync();
        using var reader = Committer(node.Bootstrap());
        Assert.Equal(committed, await ReadAsync(reader));
        await last.StopAsync();
    }

    [Fact]
    public async Task Group_continues_after_its_coordinator_was_killed()
    {
        await using var node = NodeCluster.OfOne(["offsets.topic.num.partitions=3"]);
        await node.FormatAsync();
        await using var first = await node.LaunchAsync();
        await ConfluentClients.CreateTopicAsync(node.Bootstrap(), Topic, partitions: 2);
        await ProduceAsync(node.Bootstrap(), 10);
        await using var member = new GroupMember(node.Bootstrap(), Group, Topic, GroupProtocol.Classic);
        await member.UntilReadAsync(10);

        await first.KillAsync();
        await using var second = await node.LaunchAsync();
        await ProduceAsync(node.Bootstrap(), 10);
        await member.UntilReadAsync(20);
        await member.UntilOwnsAsync(2);
        // Dispose before the broker stops, or the member would wait a whole session for a coordinator to send LeaveGroup to.
        await member.DisposeAsync();
    }

    private static IConsumer<string, string> Committer(string bootstrap) =>
        ConfluentClients.Consumer(bootstrap, config => config.GroupId = Group);

    private static async Task<long> ReadAsync(IConsumer<string, string> consumer)
    {
        var offset = await consumer.CommittedAsync(new TopicPartition(Topic, 0));
        return offset == Offset.Unset ? -1 : offset.Value;
    }

    private static async Task ProduceAsync(string bootstrap, int count)
    {
        using var producer = ConfluentClients.Producer(bootstrap);
        await Task.WhenAll(Enumerable.Range(0, count).Select(i =>
            producer.ProduceAsync(new TopicPartition(Topic, i % 2), new Message<string, string> { Value = $"{i}" })));
    }
}
