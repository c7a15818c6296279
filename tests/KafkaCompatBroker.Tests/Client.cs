using System.Text;
using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

/// <summary>Writes and reads as an application does.</summary>
internal static class Client
{
    private static readonly TimeSpan ReadTimeMax = TimeSpan.FromSeconds(60);

    public static async Task ProduceAsync(string servers, string topic, params string[] values)
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = servers, Acks = Acks.All }).Build();
        foreach (string value in values) await producer.ProduceAsync(topic, new Message<Null, string> { Value = value });
    }

    /// <summary>Reads from the beginning, in a group of its own.</summary>
    public static string Consume(string servers, string topic, int count)
    {
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig { BootstrapServers = servers, GroupId = "readers", AutoOffsetReset = AutoOffsetReset.Earliest }).Build();
        consumer.Subscribe(topic);
        StringBuilder values = new();
        using CancellationTokenSource deadline = new(ReadTimeMax);
        while (count-- > 0) values.Append(consumer.Consume(deadline.Token).Message.Value);
        consumer.Close();
        return values.ToString();
    }
}
