using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public class ForwardingTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_malformed_controller_request_closes_its_connection_and_is_not_retried(bool isController)
    {
        await using TestCluster? cluster = isController ? null : await TestCluster.StartAsync(1);
        await using TestBroker? combined = isController ? await TestBroker.StartAsync() : null;
        TestBroker broker = combined ?? cluster!.Brokers[0];
        using TestClient client = await broker.ConnectAsync();
        await client.SendRawAsync(CreateTopicsWithoutBody());
        // A retried request would end only at its timeout, which is longer than this client waits.
        await Assert.ThrowsAnyAsync<IOException>(() => client.ReceiveAsync<CreateTopicsResponse>(ApiKey.CreateTopics, 7));
        await broker.CreateTopicAsync("afterwards", 1);
    }

    private static byte[] CreateTopicsWithoutBody()
    {
        byte[] frame = [0, 0, 0, 11, 0, (byte)ApiKey.CreateTopics, 0, 7, 0, 0, 0, 1, 0xff, 0xff, 0];
        Assert.Equal(frame.Length - 4, BinaryPrimitives.ReadInt32BigEndian(frame));
        return frame;
    }
}
