using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

public sealed class FaultTests
{
    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_paused_broker_lets_clients_time_out_and_serves_what_they_sent_afterwards()
    {
        await using KafkaBroker broker = await StartAsync();
        using IProducer<Null, string> producer = Impatient(broker);
        await producer.ProduceAsync("t", new() { Value = "a" });

        broker.Pause();
        await FailAsync(producer);
        broker.Resume();

        Assert.Equal("a!", Client.Consume(broker.BootstrapServers, "t", 2));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Nothing_reaches_a_disconnected_broker()
    {
        await using KafkaBroker broker = await StartAsync();
        using IProducer<Null, string> producer = Impatient(broker);
        await producer.ProduceAsync("t", new() { Value = "a" });

        broker.Disconnect();
        await FailAsync(producer);
        broker.Reconnect();

        await Client.ProduceAsync(broker.BootstrapServers, "t", "b");
        Assert.Equal("ab", Client.Consume(broker.BootstrapServers, "t", 2));
    }

    [Fact]
    public async Task A_full_disk_refuses_records_until_it_is_freed()
    {
        await using KafkaBroker broker = await StartAsync();
        using IProducer<Null, string> producer = Impatient(broker);
        await producer.ProduceAsync("t", new() { Value = "a" });

        broker.FillDisk();
        Assert.Equal(ErrorCode.KafkaStorageError, (await FailAsync(producer)).Error.Code);
        broker.FreeDisk();

        await Client.ProduceAsync(broker.BootstrapServers, "t", "b");
        Assert.Equal("ab", Client.Consume(broker.BootstrapServers, "t", 2));
    }

    [Fact]
    public async Task A_restart_ends_all_faults()
    {
        await using KafkaBroker broker = await StartAsync();
        broker.Pause();
        broker.Disconnect();
        broker.FillDisk();

        await broker.KillAsync();
        await broker.RestartAsync();

        await Client.ProduceAsync(broker.BootstrapServers, "t", "a");
        Assert.Equal("a", Client.Consume(broker.BootstrapServers, "t", 1));
    }

    private static Task<KafkaBroker> StartAsync() => KafkaBroker.StartAsync(new KafkaBrokerOptions { Topics = { new() { Name = "t" } } });

    private static IProducer<Null, string> Impatient(KafkaBroker broker) => new ProducerBuilder<Null, string>(
        new ProducerConfig { BootstrapServers = broker.BootstrapServers, MessageSendMaxRetries = 0, MessageTimeoutMs = 5000 }).Build();

    private static Task<ProduceException<Null, string>> FailAsync(IProducer<Null, string> producer) =>
        Assert.ThrowsAsync<ProduceException<Null, string>>(() => producer.ProduceAsync("t", new() { Value = "!" }));
}
