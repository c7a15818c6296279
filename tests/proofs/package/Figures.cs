// What brokers in a process cost: the first, a further one, a test with a broker of its own, 50 side by side, a cluster.
using System.Diagnostics;
using Confluent.Kafka;
using KafkaCompatBroker;

await MeasureAsync("the first broker", 1, () => KafkaBroker.StartAsync());
await MeasureAsync("a further broker", 21, () => KafkaBroker.StartAsync());

long before = Environment.WorkingSet;
Stopwatch watch = Stopwatch.StartNew();
KafkaBroker[] many = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => Task.Run(() => KafkaBroker.StartAsync())));
Console.WriteLine($"50 side by side: {watch.ElapsedMilliseconds} ms, {(Environment.WorkingSet - before) / 50 / 1024} KiB resident each");
await Task.WhenAll(many.Select(broker => broker.DisposeAsync().AsTask()));

await MeasureTestAsync("a test: start, produce, consume in a group, dispose", isTuned: false);
await MeasureTestAsync("the same with the consumer of docs/reference/testing.md", isTuned: true);
await MeasureAsync("the same with ProduceAsync and WaitForRecordsAsync", 21, async () =>
{
    await using KafkaBroker broker = await KafkaBroker.StartAsync();
    await broker.ProduceAsync("t", null, "hello");
    await broker.WaitForRecordsAsync("t");
    return broker;
});
await MeasureAsync("a cluster of three", 5, () => KafkaCluster.StartAsync(nodes: 3));

static async Task MeasureAsync<T>(string what, int runs, Func<Task<T>> start)
    where T : IAsyncDisposable
{
    List<long> times = [];
    while (times.Count < runs)
    {
        Stopwatch watch = Stopwatch.StartNew();
        await using T started = await start();
        times.Add(watch.ElapsedMilliseconds);
    }

    times.Sort();
    Console.WriteLine($"{what}: {times[runs / 2]} ms ({times[0]} to {times[^1]}), {Environment.WorkingSet >> 20} MiB resident in all");
}

static async Task MeasureTestAsync(string what, bool isTuned)
{
    List<(string Step, long Ms)> steps = [];
    await MeasureAsync(what, 21, async () =>
    {
        Stopwatch watch = Stopwatch.StartNew();
        KafkaBroker broker = await KafkaBroker.StartAsync(new KafkaBrokerOptions { Topics = { new() { Name = "t" } } });
        End("start");
        var producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.BootstrapServers }).Build();
        await producer.ProduceAsync("t", new() { Value = "hello" });
        End("produce");
        IConsumer<Null, string> consumer = CreateConsumer(broker, isTuned);
        consumer.Subscribe("t");
        if (consumer.Consume(TimeSpan.FromMinutes(1))?.Message.Value != "hello") throw new InvalidDataException("The record is missing.");
        End("consume");
        consumer.Close();
        consumer.Dispose();
        producer.Dispose();
        End("close clients");
        await broker.DisposeAsync();
        End("dispose");
        return broker;

        void End(string step)
        {
            steps.Add((step, watch.ElapsedMilliseconds));
            watch.Restart();
        }
    });
    IEnumerable<string> medians = steps.GroupBy(
        step => step.Step, step => step.Ms, (step, times) => $"{step} {times.Order().ElementAt(times.Count() / 2)} ms");
    Console.WriteLine($"  {string.Join(", ", medians)}");
}

static IConsumer<Null, string> CreateConsumer(KafkaBroker broker, bool isTuned)
{
    ConsumerConfig config = new(broker.GetClientProperties()) { GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest };
    if (!isTuned) return new ConsumerBuilder<Null, string>(config).Build();
    config.ReconnectBackoffMs = 1;
    return new ConsumerBuilder<Null, string>(config)
        .SetPartitionsAssignedHandler((_, partitions) => partitions.Select(partition => new TopicPartitionOffset(partition, 0))).Build();
}
