using System.Text;
using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Damage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public sealed class ReturningReplicaTests
{
    private const string Topic = "table";
    private const long NowMs = Batches.TimestampMs;

    private long _timestampMs = NowMs;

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
        await client.CallAsync(TestRequests.CreateTopic(Topic, [[1, 2]]), 7);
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

    [Fact]
    public void The_comparison_adds_no_value_and_removes_no_tombstone()
    {
        using ScratchDirectory home = new();
        using LogStore logs = LogStore.Open(new() { Directories = [home.Path] }, TimeProvider.System, NullLogger.Instance);
        PartitionLog log = logs.GetOrCreate(new(Topic, 0), Uuid.One, new() { IsCompacted = true, SegmentBytes = 150 });
        log.AppendFromLeader(BatchOf(0, ("kept", [1]), ("erased there", [1]), ("erased here", null)), NowMs);
        log.AppendFromLeader(BatchOf(9, ("later", [1])), NowMs);
        log.UpdateHighWatermark(10);

        using (SegmentRepair repair = log.Damage.BeginCopy(log.Damage.ListStableSegments(NowMs)[0], NowMs)!)
        {
            CommonRecords common = new(log, repair);
            common.Take([BatchOf(0, ("kept", [1]))], knownEnd: 1);
            common.Take([BatchOf(5, ("only there", [1]))], knownEnd: 9);
            Assert.True(repair.TryCommit());
        }

        LogSlice slice = log.Read(0, 1000, 9, atLeastOneBatch: true);
        using var lease = slice.Lease;
        RecordBatchView.TryRead(slice.Memory.Span, out RecordBatchView batch);
        Assert.Equal(["kept", "erased here"], KeysOf(batch));
        Assert.Equal(batch.SizeInBytes, slice.Length);
    }

    [Fact]
    public void The_cleaner_does_not_wait_for_a_comparison_that_has_not_begun()
    {
        using ScratchDirectory home = new();
        LogConfig config = new() { IsCompacted = true, DeleteRetentionMs = 1 };
        using (LogStore before = LogStore.Open(new() { Directories = [home.Path] }, TimeProvider.System, NullLogger.Instance))
        {
            before.GetOrCreate(new(Topic, 0), Uuid.One, config).AppendFromLeader(BatchOf(0, ("old", [1])), NowMs);
        }

        using LogStore logs = LogStore.Open(new() { Directories = [home.Path] }, TimeProvider.System, NullLogger.Instance);
        logs.Load(_ => config);
        LogDamage damage = logs.Logs.Single().Damage;
        damage.Tombstones.Inspect(BatchOf(9, ("later", [1])), leaderHighWatermark: 10, NowMs + 1000);
        Assert.Equal((true, false), (damage.NeedsRepair, damage.PausesCleaner));
    }

    private static byte[] BatchOf(long offset, params (string Key, byte[]? Value)[] records)
    {
        RecordBatchBuilder batch = new(new() { BaseOffset = offset, PartitionLeaderEpoch = 0 });
        foreach ((string key, byte[]? value) in records) batch.Append(NowMs, Encoding.UTF8.GetBytes(key), value);
        return batch.Build();
    }

    private static List<string> KeysOf(RecordBatchView batch)
    {
        List<string> keys = [];
        using RecordReader records = new(batch);
        while (records.MoveNext()) keys.Add(Encoding.UTF8.GetString(records.Current.Key));
        return keys;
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
            keys.UnionWith(KeysOf(batch));
            wanted.FetchOffset = batch.NextOffset;
        }

        return string.Join(' ', keys);
    }

    private async Task WriteAsync(TestClient client, string key, byte[]? value)
    {
        RecordBatchBuilder batch = new(new());

        // With two records, the last offset of a segment lies inside a batch.
        for (int count = 0; count < 2; count++) batch.Append(_timestampMs += 10, Encoding.UTF8.GetBytes(key), value);
        ProduceRequest request = TestRequests.Produce(Topic, 0, batch.Build(), timeoutMs: 30_000);
        await UntilAsync(
            () => client.CallAsync(request, 9), static response => response.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None);
    }
}
