using KafkaCompatBroker.Broker.Tests.Transactions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Tests.Mirrors;

public sealed class CopiedTopicTests
{
    private const string Topic = "copy";
    private const long Foreign = MirrorNote.ProducerIdBit;
    private const long Far = 5_000_000_000;

    [Fact]
    public async Task Batches_keep_their_offsets_and_gaps_on_all_replicas_and_over_a_restart()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2);
        using TestClient first = await cluster.Brokers[0].ConnectAsync();
        Uuid id = await first.CreateMirrorAsync(Topic, replicationFactor: 2, ("min.insync.replicas", "2"), ("max.message.bytes", "10"));
        (TestBroker leader, TestBroker follower) = await RolesAsync(cluster, id);
        using TestClient client = await leader.ConnectAsync();

        Assert.Equal((ErrorCode.None, Far + 2, Far + 1), Of(await client.AppendMirroredAsync(id, 0, At(Far, "a", "b"), logStart: Far + 1)));
        Assert.Equal((ErrorCode.OffsetOutOfRange, Far + 2, Far + 1), Of(await client.AppendMirroredAsync(id, 0, At(Far, "a", "b"))));
        byte[] empty = new RecordBatchBuilder(new() { BaseOffset = Far + 20, LastOffset = Far + 29 }).Build();
        byte[] withGaps = [.. At(Far + 9, "c"), .. empty];
        Assert.Equal((ErrorCode.None, Far + 30, Far + 1), Of(await client.AppendMirroredAsync(id, Far + 2, withGaps)));
        await leader.Server.StopAsync();
        await follower.RestartAsync();
        await leader.RunAsync();

        using TestClient again = await (await RolesAsync(cluster, id)).Leader.ConnectAsync();
        Assert.Equal([Far, Far + 9, Far + 20], await BaseOffsetsAsync(again, Far + 1));
        Assert.Equal((ErrorCode.None, Far + 30, Far + 30), Of(await again.AppendMirroredAsync(id, -1, null, logStart: long.MaxValue)));
    }

    [Fact]
    public async Task After_the_first_copy_producers_get_ids_that_no_source_has_given_out()
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        Assert.Equal(0, await NewIdAsync());

        await client.CreateMirrorAsync(Topic);
        long first = await NewIdAsync();
        await client.CreateMirrorAsync("second");

        Assert.InRange(first, 1L << 48, 1L << 53);
        Assert.Equal(first + 1, await NewIdAsync());

        async Task<long> NewIdAsync() => (await client.CallAsync(new InitProducerIdRequest { TransactionalId = null }, 4)).ProducerId;
    }

    [Fact]
    public async Task Nothing_else_writes_until_the_stop_which_aborts_what_the_source_left_open()
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        Uuid id = await client.CreateMirrorAsync(Topic);
        await client.AppendMirroredAsync(
            id, 0, [.. Open(0, Foreign), .. Open(1, Foreign + 1), .. Open(2, Foreign + 2), .. Commit(3, Foreign + 1)]);
        await broker.RestartAsync();
        using TestClient again = await broker.ConnectAsync();

        ProduceResponse.PartitionProduceResponse refused = await ProduceAsync(again);
        Assert.Equal(ErrorCode.PolicyViolation, refused.ErrorCode);
        Assert.StartsWith("Topic copy is being copied from topic orders of cluster old", refused.ErrorMessage, StringComparison.Ordinal);
        var deleted = await again.CallAsync(
            new DeleteRecordsRequest { Topics = [new() { Name = Topic, Partitions = [new() { Offset = 1 }] }] }, 2);
        Assert.Equal(ErrorCode.PolicyViolation, deleted.Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.PolicyViolation, await AbortAsync(again, Foreign));
        Assert.Equal(ErrorCode.None, await AbortAsync(again, producerId: 0));
        Assert.Equal(4, (await again.AppendMirroredAsync(id, -1, null)).EndOffset);

        await again.StopMirrorAsync(Topic, id);

        Assert.Equal([Foreign, Foreign + 2], (await again.UntilStableAsync(Topic, 6)).Select(static aborted => aborted.ProducerId));
        Assert.Equal(ErrorCode.PolicyViolation, (await again.AppendMirroredAsync(id, 6, At(6, "late"))).ErrorCode);
        Assert.Equal(6, (await ProduceAsync(again)).BaseOffset);
    }

    [Fact]
    public async Task A_leader_that_was_down_during_the_stop_aborts_when_it_returns()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2);
        using TestClient first = await cluster.Brokers[0].ConnectAsync();
        Uuid id = await first.CreateMirrorAsync(Topic);
        (TestBroker leader, TestBroker other) = await RolesAsync(cluster, id);
        using (TestClient client = await leader.ConnectAsync()) await client.AppendMirroredAsync(id, 0, Open(0, Foreign));
        await leader.Server.StopAsync();

        using (TestClient client = await other.ConnectAsync()) await client.StopMirrorAsync(Topic, id);
        await leader.RunAsync();

        using TestClient consumer = await leader.ConnectAsync();
        Assert.Equal(Foreign, Assert.Single(await consumer.UntilStableAsync(Topic, 2)).ProducerId);
    }

    [Fact]
    public async Task Batches_that_break_the_rules_are_refused_whole()
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        Uuid id = await client.CreateMirrorAsync(Topic);
        byte[] flipped = At(5, "b");
        flipped[^2] ^= 1;
        RecordBatchOptions marker = new() { BaseOffset = 5, ProducerId = Foreign, ProducerEpoch = 0, IsTransactional = true };
        (byte[] Batch, string Problem)[] cases =
        [
            (Open(5, producerId: 7), "without bit 62"), (At(0, "b"), "begins before offset 1"), (At(int.MaxValue, "b"), "2^31"),
            (At(long.MaxValue, "b"), "impossible offsets"), (At(5, "b")[..^1], "no whole batch"), (flipped, "checksum"),
            (ControlRecords.Batch((ControlRecordType)2, new byte[6], 0, marker), "no transaction marker"),
        ];

        foreach ((byte[] batch, string problem) in cases)
        {
            AppendMirroredResponse.PartitionResult result = await client.AppendMirroredAsync(id, 0, [.. At(0, "a"), .. batch]);
            Assert.Contains(problem, result.ErrorMessage, StringComparison.Ordinal);
        }

        Assert.Equal(ErrorCode.InvalidRequest, (await client.AppendMirroredAsync(id, -1, At(0, "a"))).ErrorCode);
        Assert.Equal((ErrorCode.None, 0, 0), Of(await client.AppendMirroredAsync(id, 0, null)));
        Uuid own = await broker.CreateTopicAsync("own");
        Assert.Equal(ErrorCode.PolicyViolation, (await client.AppendMirroredAsync(own, 0, null)).ErrorCode);
    }

    private static (ErrorCode Error, long End, long Start) Of(AppendMirroredResponse.PartitionResult result) =>
        (result.ErrorCode, result.EndOffset, result.LogStartOffset);

    private static byte[] At(long offset, params string[] values) => WithOffset(Batches.Of(values), offset);

    private static byte[] Open(long offset, long producerId) => Batches.Build(
        new() { BaseOffset = offset, ProducerId = producerId, ProducerEpoch = 3, BaseSequence = 9, IsTransactional = true }, "x");

    private static byte[] Commit(long offset, long producerId) =>
        WithOffset(ControlRecords.EndTransactionMarker(commit: true, producerId, 3, coordinatorEpoch: 8, Batches.TimestampMs), offset);

    private static byte[] WithOffset(byte[] batch, long offset)
    {
        RecordBatchEdit.SetBaseOffset(batch, offset);
        return batch;
    }

    private static async Task<(TestBroker Leader, TestBroker Other)> RolesAsync(TestCluster cluster, Uuid id)
    {
        int at = 0;
        await UntilAsync(async () =>
        {
            using TestClient client = await cluster.Brokers[at = 1 - at].ConnectAsync();
            return (await client.AppendMirroredAsync(id, -1, null)).ErrorCode == ErrorCode.None;
        });
        return (cluster.Brokers[at], cluster.Brokers[1 - at]);
    }

    private static async Task<ProduceResponse.PartitionProduceResponse> ProduceAsync(TestClient client) =>
        (await client.CallAsync(
            new ProduceRequest { Acks = 1, TopicData = [new() { Name = Topic, PartitionData = [new() { Records = Batches.Of("own") }] }] },
            9))
        .Responses[0].PartitionResponses[0];

    private static async Task<ErrorCode> AbortAsync(TestClient client, long producerId) =>
        (await client.CallAsync(
            new WriteTxnMarkersRequest
            {
                Markers = [new() { ProducerId = producerId, ProducerEpoch = 3, Topics = [new() { Name = Topic, PartitionIndexes = [0] }] }],
            },
            1)).Markers[0].Topics[0].Partitions[0].ErrorCode;

    private static async Task<List<long>> BaseOffsetsAsync(TestClient client, long from)
    {
        FetchResponse response = await client.CallAsync(TestRequests.Fetch(Topic, 0, from, 100_000), 12);
        List<long> offsets = [];
        ReadOnlySpan<byte> bytes = response.Responses[0].Partitions[0].Records.GetValueOrDefault().Span;
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            Assert.True(batch.IsCrcValid() && batch.PartitionLeaderEpoch >= 0);
            offsets.Add(batch.BaseOffset);
        }

        return offsets;
    }
}
