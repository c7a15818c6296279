using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

/// <summary>Clients that are configured from nothing but the properties that the package hands back.</summary>
internal static class Clients
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static IProducer<string?, string> Producer(
        this EmbeddedKafka kafka, Action<ProducerConfig>? configure = null, string? user = null)
    {
        ProducerConfig config = new(kafka.GetClientProperties(user)) { RetryBackoffMs = 10, LingerMs = 0 };
        configure?.Invoke(config);
        return new ProducerBuilder<string?, string>(config).SetLogHandler(static (_, _) => { }).Build();
    }

    /// <summary>A member of the group "g" that is subscribed to the topic "t".</summary>
    public static IConsumer<string?, string> Consumer(
        this EmbeddedKafka kafka, Action<ConsumerConfig>? configure = null, string? user = null)
    {
        ConsumerConfig config = new(kafka.GetClientProperties(user))
        {
            GroupId = "g",
            ClientId = "reader",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            FetchWaitMaxMs = 50,
            FetchErrorBackoffMs = 10,
            RetryBackoffMs = 10,
        };
        configure?.Invoke(config);
        IConsumer<string?, string> consumer = new ConsumerBuilder<string?, string>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Subscribe("t");
        return consumer;
    }

    public static KafkaBrokerOptions WithTopic(int partitions = 1) => new() { Topics = { new() { Name = "t", Partitions = partitions } } };

    public static async Task<string> ValuesAsync(this EmbeddedKafka kafka, string topic = "t") =>
        string.Concat((await kafka.ReadRecordsAsync(topic)).Select(static record => record.Value));
}
