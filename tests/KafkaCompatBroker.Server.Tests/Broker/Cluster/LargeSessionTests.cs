using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>
/// Idle partitions that are suspended in a follower's fetch session. The fetch wait and the interval between rounds are longer than any
/// request timeout here, so nothing progresses unless the partition is resumed.
/// </summary>
public sealed class LargeSessionTests
{
    private const int Partitions = 40;
    private const int TimeoutMs = 20_000;

    [Fact]
    public async Task Records_and_deletions_reach_the_follower_at_once()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            2, new() { ["replica.lag.time.max.ms"] = "3600000", ["replica.fetch.wait.max.ms"] = "25000", ["min.insync.replicas"] = "2" });
        using TestClient client = await cluster.Brokers[0].ConnectAsync();
        await cluster.CreateTopicAsync("t", [.. Enumerable.Repeat<int[]>([1, 2], Partitions)]);

        await ProduceToEachAsync(client);
        await ProduceToEachAsync(client);
        DeleteRecordsResponse deleted = await client.CallAsync(
            new DeleteRecordsRequest { TimeoutMs = TimeoutMs, Topics = [new() { Name = "t", Partitions = [new() { Offset = 1 }] }] }, 2);

        Assert.Equal((ErrorCode.None, 1), (deleted.Topics[0].Partitions[0].ErrorCode, deleted.Topics[0].Partitions[0].LowWatermark));
    }

    private static async Task ProduceToEachAsync(TestClient client)
    {
        for (int index = 0; index < Partitions; index++)
        {
            ProduceRequest request = TestRequests.Produce("t", index, Batches.Of("a"), timeoutMs: TimeoutMs);
            Assert.Equal(ErrorCode.None, await UntilAsync(
                async () => (await client.CallAsync(request, 9))
                    .Responses[0].PartitionResponses[0].ErrorCode,
                static error => error is ErrorCode.None or ErrorCode.RequestTimedOut));
        }
    }
}
