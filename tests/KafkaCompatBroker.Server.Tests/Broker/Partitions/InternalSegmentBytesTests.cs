using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class InternalSegmentBytesTests
{
    [Fact]
    public async Task A_topic_rolls_at_a_size_that_segment_bytes_does_not_allow()
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("t", 1, ("internal.segment.bytes", "100"));
        using TestClient client = await broker.ConnectAsync();
        for (int count = 0; count < 3; count++)
        {
            ProduceRequest request = TestRequests.Produce("t", 0, Batches.Of("x"), acks: 1, timeoutMs: 30_000);
            await client.CallAsync(request, 9);
        }

        Assert.Equal(3, Directory.GetFiles(Path.Combine(broker.Directory, "data", "t-0"), "*.log").Length);
    }
}
