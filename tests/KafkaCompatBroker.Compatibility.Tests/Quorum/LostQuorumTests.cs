using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Quorum;

/// <summary>Records need no controller as long as nothing changes.</summary>
public sealed class LostQuorumTests
{
    private const string Topic = "served";

    [Fact]
    public async Task A_broker_serves_its_records_while_the_controllers_have_no_quorum()
    {
        var plan = NodeCluster.Ours() with { Properties = ["broker.session.timeout.ms=6000", "broker.heartbeat.interval.ms=300"] };
        await using var cluster = await NodeCluster.StartAsync(plan, plan, plan);
        await ConfluentClients.CreateTopicAsync(cluster.Bootstrap(1), Topic, partitions: 3);
        await cluster.UntilKnownAsync(Topic);
        var partition = (await cluster.PartitionsAsync(Topic, 1)).Single(static responsePartition => responsePartition.LeaderId == 1)
            .PartitionIndex;
        using var producer = ConfluentClients.Producer(cluster.Bootstrap(1));
        await ProduceAsync(producer, partition, "before");

        await Task.WhenAll(cluster.KillAsync(2), cluster.KillAsync(3));
        // Longer than the broker session timeout, the followers' fetch timeout and the leader's timeout.
        for (var round = 0; round < 2; round++)
        {
            await ProduceAsync(producer, partition, $"without {round}");
            Assert.Equal(2 + round, ConfluentClients.Read(cluster.Bootstrap(1), Topic, partition, 2 + round).Count);
            await Task.Delay(3_500);
        }
        await ProduceAsync(producer, partition, "without anybody for long");
        using (var connection = await AdminConnection.OpenAsync(cluster.Address(1)))
        {
            Assert.NotEqual(Protocol.Messages.ErrorCode.None, await connection.CreateAsync("refused", new TopicState(1, "1000")));
        }

        await Task.WhenAll(cluster.StartAsync(2), cluster.StartAsync(3));
        await cluster.CreateAsync(1, "again");
        Assert.Equal(4, ConfluentClients.Read(cluster.Bootstrap(2), Topic, partition, 4).Count);
    }

    private static Task ProduceAsync(IProducer<string, string> producer, int partition, string value) =>
        producer.ProduceAsync(new TopicPartition(Topic, partition), new() { Value = value });
}
