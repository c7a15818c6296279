using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

public sealed class RecordTests
{
    [Fact]
    public async Task Records_travel_both_ways_between_the_package_and_a_client()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic());
        DateTimeOffset time = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 60);
        await broker.ProduceAsync(
            "t", [new() { Key = "k", Timestamp = time, Headers = { new() { Key = "h", Value = "é" }, new() { Key = "h" } } }]);

        using var consumer = broker.Consumer();
        Message<string?, string> message = consumer.Consume(Clients.Timeout).Message;
        Assert.Equal(("k", null, time.UtcDateTime), (message.Key, (string?)message.Value, message.Timestamp.UtcDateTime));
        Assert.Equal([[.. "é"u8], null], message.Headers.Select(static byte[]? (header) => header.GetValueBytes()));

        using var producer = broker.Producer(static config => config.CompressionType = CompressionType.Zstd);
        message.Value = new string('x', 100_000);
        await producer.ProduceAsync("t", message);
        KafkaRecord copy = (await broker.ReadRecordsAsync("t"))[1];
        Assert.Equal(("k", message.Value, time, 1L), (copy.Key, copy.Value, copy.Timestamp!.Value, copy.Offset));
        Assert.Equal(["é", null], copy.Headers.Select(static header => header.Value));
    }

    [Fact]
    public async Task A_key_goes_to_the_partition_that_Confluent_Kafka_chooses()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic(partitions: 7));
        using var producer = broker.Producer();
        foreach (int key in Enumerable.Range(0, 20))
        {
            await producer.ProduceAsync("t", new() { Key = $"key {key}", Value = "" });
            await broker.ProduceAsync("t", $"key {key}", "");
        }

        Assert.Equal(20, (await broker.WaitForRecordsAsync("t", 40)).DistinctBy(static record => (record.Key, record.Partition)).Count());
    }

    [Fact]
    public async Task More_records_than_fit_a_request_keep_their_order_in_a_new_topic()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync();
        string[] values = [.. Enumerable.Range(0, 3000).Select(static number => $"{number}".PadRight(1000))];
        await broker.ProduceAsync("new", values.Select(static value => new KafkaRecord { Value = value }));

        Assert.Equal(string.Concat(values), await broker.ValuesAsync("new"));
    }

    [Fact]
    public async Task A_test_does_not_continue_on_the_network_thread_that_completed_its_write()
    {
        await using KafkaCluster cluster = await KafkaCluster.StartAsync(3, Clients.WithTopic());

        Assert.True(await Task.Run(async () =>
        {
            await cluster.ProduceAsync("t", null, "a");
            return Thread.CurrentThread.IsThreadPoolThread;
        }));
    }

    [Fact]
    public async Task What_cannot_be_written_or_read_fails_with_the_reason()
    {
        KafkaBrokerOptions options = Clients.WithTopic();
        options.Properties["auto.create.topics.enable"] = "false";
        await using KafkaBroker broker = await KafkaBroker.StartAsync(options);

        Assert.Contains("auto.create.topics.enable", await FailureAsync(broker.ProduceAsync("missing", null, "a")));
        Assert.Contains("does not exist", await FailureAsync(broker.ReadRecordsAsync("missing")));
        Assert.Contains("no partition 1", await FailureAsync(broker.ProduceAsync("t", [new() { Value = "a" }, new() { Partition = 1 }])));
        Assert.Contains("MESSAGE_TOO_LARGE", await FailureAsync(broker.ProduceAsync("t", null, new string('x', 2_000_000))));
        Assert.Empty(await broker.ReadRecordsAsync("t"));

        static async Task<string> FailureAsync(Task call) => (await Assert.ThrowsAsync<KafkaBrokerException>(() => call)).Message;
    }
}
