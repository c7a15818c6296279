using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>Confluent.Kafka clients as the tests use them: no groups, partitions assigned by hand.</summary>
internal static class ConfluentClients
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    public static IProducer<string, string> Producer(string bootstrap, Action<ProducerConfig>? configure = null)
    {
        var config = new ProducerConfig { BootstrapServers = bootstrap, Acks = Acks.All, LingerMs = 5, MessageTimeoutMs = 60_000 };
        configure?.Invoke(config);
        return new ProducerBuilder<string, string>(SuiteTarget.Secured(config)).SetLogHandler((_, _) => { }).Build();
    }

    public static IAdminClient Admin(string bootstrap) =>
        new AdminClientBuilder(SuiteTarget.Secured(new AdminClientConfig { BootstrapServers = bootstrap }))
            .SetLogHandler((_, _) => { }).Build();

    public static async Task CreateTopicAsync(
        string bootstrap, string topic, int partitions = 1, Dictionary<string, string>? configs = null)
    {
        using var admin = Admin(bootstrap);
        await admin.CreateTopicsAsync(
            [new TopicSpecification { Name = topic, NumPartitions = partitions, ReplicationFactor = 1, Configs = configs }]);
        // Brokers of other clusters learn of a topic after the response.
        if (SuiteTarget.Bootstrap is not null)
        {
            await UntilAsync(() => admin.GetMetadata(Limit).Topics.Exists(known => known.Topic == topic));
        }
    }

    /// <summary>Reads from an offset until there are <paramref name="count"/> records; fewer within 90 s fail the test.</summary>
    public static List<ConsumeResult<string, string>> Read(
        string bootstrap, string topic, int partition, int count, long from = 0, Action<ConsumerConfig>? configure = null)
    {
        using var consumer = Consumer(bootstrap, configure);
        consumer.Assign(new TopicPartitionOffset(topic, partition, from));
        var records = new List<ConsumeResult<string, string>>();
        var until = DateTime.UtcNow + Limit;
        while (records.Count < count && DateTime.UtcNow < until)
        {
            if (consumer.Consume(TimeSpan.FromMilliseconds(200)) is { } record)
            {
                records.Add(record);
            }
        }

        Assert.True(
            records.Count >= count,
            $"{records.Count} of {count} records of {topic}-{partition} from {from} came within {Limit.TotalSeconds} s");
        return records;
    }

    /// <summary>Commits, and retries while the coordinator loads or moves: librdkafka gives up after two retries.</summary>
    public static Task CommitAsync(this IConsumer<string, string> consumer, TopicPartitionOffset offset) =>
        WhenCoordinatedAsync(() => consumer.Commit([offset]));

    /// <summary>Fetches the committed offset, with the same retries.</summary>
    public static async Task<Offset> CommittedAsync(this IConsumer<string, string> consumer, TopicPartition partition)
    {
        var offset = Offset.Unset;
        await WhenCoordinatedAsync(() => offset = consumer.Committed([partition], Limit).Single().Offset);
        return offset;
    }

    public static IConsumer<string, string> Consumer(string bootstrap, Action<ConsumerConfig>? configure = null)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = bootstrap,
            GroupId = $"{SuiteTarget.Prefix}assigned-by-hand",
            EnableAutoCommit = false,
            EnableAutoOffsetStore = false,
            AutoOffsetReset = AutoOffsetReset.Error,
        };
        configure?.Invoke(config);
        return new ConsumerBuilder<string, string>(SuiteTarget.Secured(config)).SetLogHandler((_, _) => { }).Build();
    }

    private static Task WhenCoordinatedAsync(Action call) => UntilAsync(
        () =>
        {
            try
            {
                call();
                return true;
            }
            catch (KafkaException passing) when (passing.Error.Code is ErrorCode.GroupLoadInProgress or ErrorCode.NotCoordinatorForGroup
                or ErrorCode.GroupCoordinatorNotAvailable or ErrorCode.Local_WaitCoord or ErrorCode.Local_Transport)
            {
                return false;
            }
        },
        "no coordinator serves the group");
}
