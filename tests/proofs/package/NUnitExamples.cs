using Confluent.Kafka;
using KafkaCompatBroker;

public sealed class ConsumerTests
{
    private KafkaBroker _kafka;

    [SetUp]
    public async Task StartAsync() => _kafka = await KafkaBroker.StartAsync();

    [TearDown]
    public async Task StopAsync() => await _kafka.DisposeAsync();

    [Test]
    public async Task A_consumer_reads_an_order()
    {
        await _kafka.ProduceAsync("orders", key: "17", value: "placed");
        var config = new ConsumerConfig(_kafka.GetClientProperties()) { GroupId = "billing", AutoOffsetReset = AutoOffsetReset.Earliest };
        using var consumer = new ConsumerBuilder<string, string>(config).Build();

        consumer.Subscribe("orders");

        await _kafka.WaitForGroupAsync("billing", members: 1);
        Assert.That(consumer.Consume(TimeSpan.FromSeconds(30)).Message.Value, Is.EqualTo("placed"));
    }
}
