// Shows that the package runs three nodes on this system: each is killed and restarted in turn, and no acknowledged record is lost.
using Confluent.Kafka;
using KafkaCompatBroker;

const string Topic = "orders";
List<string> written = [];
List<string> read = [];
await using (KafkaCluster cluster = await KafkaCluster.StartAsync(3))
{
    await cluster.CreateTopicAsync(new KafkaTopic { Name = Topic });
    ClientConfig client = new() { BootstrapServers = cluster.BootstrapServers };
    using IProducer<Null, string> producer =
        new ProducerBuilder<Null, string>(new ProducerConfig(new Dictionary<string, string>(client)) { EnableIdempotence = true }).Build();
    foreach (KafkaBroker broker in cluster.Brokers)
    {
        await broker.KillAsync();
        await ProduceAsync(producer);
        await broker.RestartAsync();
        await ProduceAsync(producer);
    }

    using IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(
        new ConsumerConfig(client) { GroupId = "readers", AutoOffsetReset = AutoOffsetReset.Earliest }).Build();
    consumer.Subscribe(Topic);
    while (read.Count < written.Count && consumer.Consume(TimeSpan.FromMinutes(2)) is { } record) read.Add(record.Message.Value);
    consumer.Close();
}

Console.WriteLine($"{read.Count} of {written.Count} records were read");
return read.SequenceEqual(written) ? 0 : 1;

async Task ProduceAsync(IProducer<Null, string> producer)
{
    string[] values = [.. Enumerable.Range(written.Count, 100).Select(static number => $"order {number}")];
    await Task.WhenAll(values.Select(value => producer.ProduceAsync(Topic, new Message<Null, string> { Value = value })));
    written.AddRange(values);
}
