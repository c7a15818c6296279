using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>One node with two log directories, of which one is on a file system that is frozen.</summary>
public sealed class FrozenDirectoryTests
{
    private const short ProduceVersion = 9;

    [LoopDeviceFact]
    [Trait("Group", "Slow")]
    public async Task Other_requests_are_served_and_the_blocked_writes_complete_afterwards()
    {
        using PowerCutDisk disk = new();
        string frozen = Path.Combine(disk.Directory, "data");
        await using TestBroker broker = await TestBroker.StartAsync(WatchedNode.Properties(
            $"log.dirs={{directory}}/data,{frozen}", "log.dir.stall.timeout.ms=1000", "log.segment.delete.delay.ms=0"));
        await broker.CreateTopicAsync("t", partitions: 2);
        await broker.CreateTopicAsync("old", partitions: 2);
        int stuck = Directory.Exists(Path.Combine(frozen, "t-0")) ? 0 : 1;
        Assert.Single(Directory.GetDirectories(frozen, "old-*"));
        using TestClient other = await broker.ConnectAsync();
        TestClient[] writers = await Task.WhenAll(Enumerable.Range(0, 4 * Environment.ProcessorCount).Select(_ => broker.ConnectAsync()));
        foreach (TestClient writer in writers) await ProduceAsync(writer, "t", stuck);

        using (disk.Freeze())
        {
            foreach (TestClient writer in writers) await writer.SendAsync(Produce("t", stuck), ProduceVersion);
            await broker.UntilShownAsync(page => Assert.Equal(1, page[$"kafka_log_directory_stalled{{logDirectory=\"{frozen}\"}}"]));

            await ProduceAsync(other, "t", 1 - stuck);
            Assert.Equal(writers.Length, await EndOffsetAsync(other, stuck));
            DeleteTopicsResponse deleted = await other.CallAsync(new DeleteTopicsRequest { TopicNames = ["old"], TimeoutMs = 60_000 }, 5);
            Assert.Equal(ErrorCode.None, deleted.Responses[0].ErrorCode);
            await broker.CreateTopicAsync("new", partitions: 2);
            await ProduceAsync(other, "new", 0);
            await ProduceAsync(other, "new", 1);

            // Housekeeping goes on in the other directory.
            await UntilAsync(() => Directory.GetDirectories(Path.Combine(broker.Directory, "data"), "old-*").Length == 0);
        }

        foreach (TestClient writer in writers)
        {
            using (writer) AssertAccepted(await writer.ReceiveAsync<ProduceResponse>(ApiKey.Produce, ProduceVersion));
        }

        Assert.Equal(2 * writers.Length, await EndOffsetAsync(other, stuck));
        await UntilAsync(() => Directory.GetDirectories(frozen, "old-*").Length == 0);
    }

    private static ProduceRequest Produce(string topic, int partition) =>
        TestRequests.Produce(topic, partition, Batches.Of("a"), timeoutMs: 600_000);

    private static async Task ProduceAsync(TestClient client, string topic, int partition) =>
        AssertAccepted(await client.CallAsync(Produce(topic, partition), ProduceVersion));

    private static void AssertAccepted(ProduceResponse response) =>
        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);

    private static async Task<long> EndOffsetAsync(TestClient client, int partition)
    {
        ListOffsetsResponse response = await client.CallAsync(TestRequests.ListOffset("t", partition), 7);
        return response.Topics[0].Partitions[0].Offset;
    }

    /// <summary>Needs loop devices and the right to mount.</summary>
    private sealed class LoopDeviceFactAttribute : FactAttribute
    {
        public LoopDeviceFactAttribute() => Skip = PowerCutDisk.Impossible;
    }
}
