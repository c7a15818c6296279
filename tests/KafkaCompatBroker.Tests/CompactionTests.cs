namespace KafkaCompatBroker.Tests;

public sealed class CompactionTests
{
    [Fact]
    public async Task All_that_was_written_is_compacted_on_every_replica_without_further_records()
    {
        await using KafkaCluster cluster = await KafkaCluster.StartAsync();
        await cluster.CreateTopicAsync(
            new() { Name = "t", Partitions = 2, ReplicationFactor = 3, Properties = { ["cleanup.policy"] = "compact" } });
        await cluster.CompactAsync("t");
        foreach (string value in (string[])["1", "2"])
        {
            await cluster.ProduceAsync("t", [Of("a", "old"), Of("b", "old"), Of("a", value), Of("b", null)]);

            await cluster.CompactAsync("t");

            await cluster.MoveLeaderAsync("t");
            Assert.Equal([("a", value), ("b", null)], (await cluster.ReadRecordsAsync("t")).Select(static each => (each.Key, each.Value)));
        }

        static KafkaRecord Of(string key, string? value) => new() { Key = key, Value = value, Partition = 0 };
    }

    [Theory]
    [InlineData("delete", "0", false, "cleanup.policy")]
    [InlineData("compact", "3600000", false, "min.compaction.lag.ms")]
    [InlineData("compact", "0", true, "an open transaction from offset 1")]
    public async Task The_timeout_names_the_cause(string policy, string lagMs, bool hasTransaction, string cause)
    {
        KafkaTopic topic = new() { Name = "t", Properties = { ["cleanup.policy"] = policy, ["min.compaction.lag.ms"] = lagMs } };
        await using KafkaBroker broker = await KafkaBroker.StartAsync(new() { Topics = { topic } });
        await broker.ProduceAsync("t", "a", "1");
        using var producer = broker.Producer(config => config.TransactionalId = hasTransaction ? "open" : null);
        if (hasTransaction) producer.InitTransactions(Clients.Timeout);
        if (hasTransaction) producer.BeginTransaction();
        await producer.ProduceAsync("t", new() { Key = "a", Value = "2" });

        var failure = await Assert.ThrowsAsync<TimeoutException>(() => broker.CompactAsync("t", TimeSpan.FromMilliseconds(300)));

        Assert.Contains(cause, failure.Message);
        await Assert.ThrowsAsync<KafkaBrokerException>(() => broker.CompactAsync("missing"));
    }
}
