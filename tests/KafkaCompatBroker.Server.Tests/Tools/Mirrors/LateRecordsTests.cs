using Confluent.Kafka;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

public sealed class LateRecordsTests : MirroredClusters
{
    [Fact]
    [Trait("Group", "Slow")]
    public async Task Records_of_last_month_outlast_the_checks_of_retention_in_the_source_and_in_its_mirror()
    {
        string[] checking = ["log.retention.check.interval.ms=50", "log.initial.task.delay.ms=0"];
        await Old.DisposeAsync();
        await New.DisposeAsync();
        (Old, New) = (await CopiedCluster.StartAsync(checking), await CopiedCluster.StartAsync(checking));
        await Old.Node.CreateTopicAsync("orders");
        await WriteLateAsync(Old, "orders");

        await MirrorUntilAsync("get-offsets --topic orders", "orders:0:1");
        await New.RunAsync("mirror stop --topics orders");

        foreach (CopiedCluster cluster in (CopiedCluster[])[Old, New])
        {
            // Once two records in turn have expired here, a whole check of retention has passed.
            await cluster.Node.CreateTopicAsync("short", 1, ("retention.ms", "1000"));
            foreach (int count in (int[])[1, 2])
            {
                await WriteLateAsync(cluster, "short");
                await cluster.UntilShownAsync("get-offsets --topic short --time earliest", $"short:0:{count}");
            }

            Assert.Equal("0=late", cluster.Read("orders"));
        }
    }

    private static async Task WriteLateAsync(CopiedCluster cluster, string topic)
    {
        using IProducer<string, string> producer = cluster.Producer();
        await producer.ProduceAsync(topic, new() { Value = "late", Timestamp = new(DateTimeOffset.UtcNow.AddDays(-30)) });
    }
}
