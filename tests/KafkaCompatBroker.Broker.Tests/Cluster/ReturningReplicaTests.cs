using System.Text;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public sealed class ReturningReplicaTests
{
    private const string Topic = "table";

    private long _timestampMs = Batches.TimestampMs;

    [Fact]
    public async Task A_replica_that_has_missed_an_expired_tombstone_drops_its_key_and_keeps_the_others()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, new()
        {
            ["log.cleanup.policy"] = "compact",
            ["log.roll.ms"] = "1",
            ["log.cleaner.backoff.ms"] = "20",
            ["log.cleaner.delete.retention.ms"] = "1",
            ["log.cleaner.min.cleanable.ratio"] = "0.01",
        });
        (TestBroker leader, TestBroker follower) = (cluster.Brokers[0], cluster.Brokers[1]);
        using TestClient client = await leader.ConnectAsync();
        CreateTopicsRequest.CreatableTopic topic = new() { Name = Topic, NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments = [new() { BrokerIds = [leader.Server.NodeId, follower.Server.NodeId] }];
        await client.CallAsync(new CreateTopicsRequest { TimeoutMs = 30_000, Topics = [topic] }, 7);
        await WriteAsync(client, "kept", [1]);
        await WriteAsync(client, "erased", [1]);
        await UntilAsync(() => ReadKeysAsync(follower), static keys => keys == "erased kept");

        await follower.Server.StopAsync();
        await WriteAsync(client, "erased", value: null);
        await UntilAsync(
            async () =>
            {
                await WriteAsync(client, "later", [1]);
                return await ReadKeysAsync(leader);
            },
            static keys => keys == "kept later");
        await follower.RunAsync();

        await UntilAsync(() => ReadKeysAsync(follower), static keys => keys == "kept later");
    }

    private static async Task<string> ReadKeysAsync(TestBroker broker)
    {
        using TestClient client = await broker.ConnectAsync();
        FetchRequest.FetchPartition wanted = new() { PartitionMaxBytes = 1 };
        FetchRequest request = new() { Topics = [new() { Topic = Topic, Partitions = [wanted] }] };
        SortedSet<string> keys = new(StringComparer.Ordinal);
        while ((await client.CallAsync(request, 12)).Responses[0].Partitions[0].Records is { IsEmpty: false } bytes)
        {
            RecordBatchView.TryRead(bytes.Span, out RecordBatchView batch);
            using RecordReader records = new(batch);
            while (records.MoveNext()) keys.Add(Encoding.UTF8.GetString(records.Current.Key));
            wanted.FetchOffset = batch.NextOffset;
        }

        return string.Join(' ', keys);
    }

    private async Task WriteAsync(TestClient client, string key, byte[]? value)
    {
        RecordBatchBuilder batch = new(new());

        // With two records, the last offset of a segment lies inside a batch.
        for (int count = 0; count < 2; count++) batch.Append(_timestampMs += 10, Encoding.UTF8.GetBytes(key), value);
        ProduceRequest request = new() { Acks = -1, TimeoutMs = 30_000 };
        request.TopicData = [new() { Name = Topic, PartitionData = [new() { Records = batch.Build() }] }];
        await UntilAsync(
            () => client.CallAsync(request, 9), static response => response.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None);
    }
}
