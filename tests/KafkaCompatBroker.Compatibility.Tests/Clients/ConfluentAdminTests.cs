using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Clients;

public sealed class ConfluentAdminTests(RunningBroker broker) : IClassFixture<RunningBroker>
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task A_topic_is_created_grown_and_deleted()
    {
        var topic = broker.NewTopicName("admin");
        using var admin = ConfluentClients.Admin(broker.Bootstrap);
        await ConfluentClients.CreateTopicAsync(broker.Bootstrap, topic, partitions: 2);
        await UntilAsync(() => PartitionCount() == 2);

        await admin.CreatePartitionsAsync([new PartitionsSpecification { Topic = topic, IncreaseTo = 5 }]);
        await UntilAsync(() => PartitionCount() == 5);

        await admin.DeleteTopicsAsync([topic]);
        await UntilAsync(() => PartitionCount() is null);

        int? PartitionCount() => admin.GetMetadata(Limit).Topics.Find(known => known.Topic == topic)?.Partitions.Count;
    }

    [Fact]
    public async Task Creating_a_topic_twice_or_with_a_bad_config_is_refused_with_its_reason()
    {
        var topic = broker.NewTopicName("twice");
        await ConfluentClients.CreateTopicAsync(broker.Bootstrap, topic);
        var again = await Assert.ThrowsAsync<CreateTopicsException>(() => ConfluentClients.CreateTopicAsync(broker.Bootstrap, topic));
        Assert.Equal(ErrorCode.TopicAlreadyExists, again.Results.Single().Error.Code);
        var bad = await Assert.ThrowsAsync<CreateTopicsException>(
            () => ConfluentClients.CreateTopicAsync(broker.Bootstrap, topic + "-bad", configs: new() { ["retention.ms"] = "soon" }));
        Assert.Equal(ErrorCode.InvalidConfig, bad.Results.Single().Error.Code);
    }

    [Fact]
    public async Task Topic_configs_are_described_with_their_source_and_altered()
    {
        var topic = broker.NewTopicName("configs");
        await ConfluentClients.CreateTopicAsync(broker.Bootstrap, topic, configs: new() { ["retention.ms"] = "1234567" });
        using var admin = ConfluentClients.Admin(broker.Bootstrap);
        var resource = new ConfigResource { Type = ResourceType.Topic, Name = topic };

        var described = (await admin.DescribeConfigsAsync([resource])).Single().Entries;
        Assert.Equal(("1234567", ConfigSource.DynamicTopicConfig), (described["retention.ms"].Value, described["retention.ms"].Source));
        Assert.Equal(("delete", ConfigSource.DefaultConfig), (described["cleanup.policy"].Value, described["cleanup.policy"].Source));

        await admin.AlterConfigsAsync(new() { [resource] = [new ConfigEntry { Name = "max.message.bytes", Value = "4321" }] });
        await UntilPassesAsync(async () =>
        {
            var altered = (await admin.DescribeConfigsAsync([resource])).Single().Entries;
            Assert.Equal("4321", altered["max.message.bytes"].Value);
            Assert.NotEqual(ConfigSource.DynamicTopicConfig, altered["retention.ms"].Source);
        });
    }

    [Fact]
    public async Task Deleted_records_are_no_longer_readable()
    {
        var topic = broker.NewTopicName("trimmed");
        await ConfluentClients.CreateTopicAsync(broker.Bootstrap, topic);
        using var producer = ConfluentClients.Producer(broker.Bootstrap);
        for (var i = 0; i < 10; i++)
        {
            await producer.ProduceAsync(topic, new Message<string, string> { Value = $"{i}" });
        }

        using var admin = ConfluentClients.Admin(broker.Bootstrap);
        var results = await admin.DeleteRecordsAsync([new TopicPartitionOffset(topic, 0, 7)]);
        Assert.Equal(7, results.Single().Offset.Value);
        using var consumer = ConfluentClients.Consumer(broker.Bootstrap);
        Assert.Equal(7, consumer.QueryWatermarkOffsets(new(topic, 0), Limit).Low.Value);
    }

    [Fact]
    public async Task The_newer_admin_calls_succeed()
    {
        var topic = broker.NewTopicName("newer");
        await ConfluentClients.CreateTopicAsync(broker.Bootstrap, topic, partitions: 2);
        using var admin = ConfluentClients.Admin(broker.Bootstrap);

        var cluster = await admin.DescribeClusterAsync();
        Assert.Equal(NodeCluster.ClusterId, cluster.ClusterId);
        Assert.Equal(1, Assert.Single(cluster.Nodes).Id);
        var description = (await admin.DescribeTopicsAsync(TopicCollection.OfTopicNames([topic]))).TopicDescriptions.Single();
        Assert.Equal(2, description.Partitions.Count);
        Assert.All(description.Partitions, partition => Assert.Equal(1, partition.Leader.Id));
        var offsets = await admin.ListOffsetsAsync([new() { TopicPartition = new(topic, 1), OffsetSpec = OffsetSpec.Latest() }]);
        Assert.Equal(0, offsets.ResultInfos.Single().TopicPartitionOffsetError.Offset.Value);

        var resource = new ConfigResource { Type = ResourceType.Topic, Name = topic };
        await admin.IncrementalAlterConfigsAsync(new()
        {
            [resource] = [new ConfigEntry { Name = "retention.ms", Value = "60000", IncrementalOperation = AlterConfigOpType.Set }],
        });
        await UntilAsync(async () => (await admin.DescribeConfigsAsync([resource])).Single().Entries["retention.ms"].Value == "60000");
    }
}
