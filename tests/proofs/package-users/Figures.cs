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

await MeasureAsync("a test: start, produce, consume in a group, dispose", 21, TestAsync);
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

static async Task<KafkaBroker> TestAsync()
{
    await using KafkaBroker broker = await KafkaBroker.StartAsync(new KafkaBrokerOptions { Topics = { new() { Name = "t" } } });
    using var producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.BootstrapServers }).Build();
    await producer.ProduceAsync("t", new() { Value = "hello" });
    using var consumer = new ConsumerBuilder<Null, string>(
        new ConsumerConfig { BootstrapServers = broker.BootstrapServers, GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest })
        .Build();
    consumer.Subscribe("t");
    if (consumer.Consume(TimeSpan.FromMinutes(1))?.Message.Value != "hello") throw new InvalidDataException("The record is missing.");
    consumer.Close();
    return broker;
}
