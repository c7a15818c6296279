using System.Text;
using KafkaCompatBroker.Protocol;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Node.Tests.Failures;

/// <summary>
/// Creates a topic, produces, runs a transaction, rebalances a group, and waits for compaction, all with two replicas. It remembers what
/// was acknowledged.
/// </summary>
internal sealed class CountedScenario(RestartedNodes nodes)
{
    private const string Topic = "counted";

    private readonly List<(long Offset, string Value)> _acknowledged = [];
    private int _round;

    private string Id => $"round-{_round}";

    public async Task PrepareAsync()
    {
        // One segment, so that one fetch returns all of it.
        await CreateAsync(Topic, ("segment.ms", $"{long.MaxValue}"));
        foreach (sbyte type in (sbyte[])[0, 1])
        {
            await nodes.CallAsync(new FindCoordinatorRequest { Key = "k", KeyType = type }, 2, static found => found.ErrorCode == 0);
        }
    }

    public async Task RunAsync()
    {
        _round++;
        await CreateAsync(
            Id, ("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0"), ("flush.messages", "2"));
        await ProduceAsync(transaction: null);
        await ProduceAsync(transaction: Id);
        await RebalanceAsync();
        await CompactAsync();
        await nodes.CallAsync(
            new DeleteTopicsRequest { TopicNames = [Id], TimeoutMs = 10_000 }, 3,
            static deleted => deleted.Responses[0].ErrorCode is ErrorCode.None or ErrorCode.UnknownTopicOrPartition);
    }

    /// <summary>Both replicas have each acknowledged record once, at its offset, and every group has its offset.</summary>
    public async Task CheckAsync()
    {
        foreach (TestBroker node in nodes.All)
        {
            // The last record is that of a transaction, so its marker is awaited too.
            FetchResponse.PartitionData log = await ReadAsync(Topic, node, read => read.LastStableOffset > _acknowledged[^1].Offset);
            Assert.Equal(_acknowledged, RecordsOf(log));
            Assert.Empty(log.AbortedTransactions ?? []);
        }

        OffsetFetchRequest request = new()
        {
            Groups = [.. Enumerable.Range(1, _round).Select(
                static round => new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = $"round-{round}", Topics = null })],
        };
        var fetched = await nodes.CallAsync(request, 8, static response => response.Groups.All(static group => group.ErrorCode == 0));
        Assert.Equal(_round, fetched.Groups.Length);
        Assert.All(fetched.Groups, static group => Assert.Equal(group.GroupId, $"round-{group.Topics[0].Partitions[0].CommittedOffset}"));
    }

    private static List<(long Offset, string Value)> RecordsOf(FetchResponse.PartitionData read)
    {
        List<(long, string)> found = [];
        ReadOnlySpan<byte> bytes = read.Records.GetValueOrDefault().Span;
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            using RecordReader records = new(batch);
            while (!batch.IsControl && records.MoveNext())
            {
                found.Add((records.Current.Offset, Encoding.UTF8.GetString(records.Current.Value)));
            }
        }

        return found;
    }

    private async Task CreateAsync(string topic, params (string, string)[] configs) => await nodes.CallAsync(
        TestRequests.CreateTopic(topic, [[2, 1]], [("min.insync.replicas", "2"), .. configs]), 7,
        static created => created.Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists);

    private async Task<RecordBatchOptions> NewProducerAsync(string? transaction)
    {
        InitProducerIdResponse producer = await nodes.CallAsync(
            new InitProducerIdRequest { TransactionalId = transaction, TransactionTimeoutMs = 600_000 }, 1, static id => id.ErrorCode == 0);
        return new() { ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, IsTransactional = transaction != null };
    }

    private async Task ProduceAsync(string? transaction)
    {
        RecordBatchOptions producer = await NewProducerAsync(transaction);
        if (transaction is not null)
        {
            AddPartitionsToTxnRequest add = new()
            {
                V3AndBelowTransactionalId = transaction,
                V3AndBelowProducerId = producer.ProducerId,
                V3AndBelowProducerEpoch = producer.ProducerEpoch,
                V3AndBelowTopics = [new() { Name = Topic, Partitions = [0] }],
            };
            await nodes.CallAsync(add, 3, static added => added.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode == 0);
        }

        for (int sequence = 0; sequence < 2; sequence++)
        {
            string value = $"{_acknowledged.Count}";
            byte[] batch = Batches.Build(producer with { BaseSequence = sequence }, value);
            _acknowledged.Add((await AppendAsync(Topic, batch, transaction), value));
        }

        if (transaction is null) return;
        EndTxnRequest commit = new() { TransactionalId = transaction, Committed = true };
        (commit.ProducerId, commit.ProducerEpoch) = (producer.ProducerId, producer.ProducerEpoch);
        await nodes.CallAsync(commit, 3, static ended => ended.ErrorCode == 0);
    }

    private async Task<long> AppendAsync(string topic, byte[] batch, string? transaction = null) => (await nodes.CallAsync(
        TestRequests.Produce(topic, 0, batch, transaction: transaction), 9,
        static response => response.Responses[0].PartitionResponses[0].ErrorCode == 0)).Responses[0].PartitionResponses[0].BaseOffset;

    // A static member, so that a repeated join does not wait for the member whose response was lost.
    private Task RebalanceAsync() => UntilAsync(async () =>
    {
        JoinGroupRequest join = new() { GroupId = Id, GroupInstanceId = "one", ProtocolType = "test", Protocols = [new() { Name = "p" }] };
        join.SessionTimeoutMs = join.RebalanceTimeoutMs = 600_000;
        JoinGroupResponse member = await nodes.CallAsync(join, 5, static joined => joined.ErrorCode == 0);
        SyncGroupRequest sync = new() { GroupId = Id, GenerationId = member.GenerationId, MemberId = member.MemberId };
        await nodes.CallAsync(sync, 3, static synced => synced.ErrorCode != ErrorCode.NotCoordinator);
        OffsetCommitRequest commit = new() { GroupId = Id, GenerationIdOrMemberEpoch = member.GenerationId, MemberId = member.MemberId };
        commit.Topics = [new() { Name = Topic, Partitions = [new() { CommittedOffset = _round }] }];
        return ErrorOf(await nodes.CallAsync(commit, 7, static response => ErrorOf(response) != ErrorCode.NotCoordinator)) == 0;

        static ErrorCode ErrorOf(OffsetCommitResponse response) => response.Topics[0].Partitions[0].ErrorCode;
    });

    // Each batch begins a segment. The first two have the same key.
    private async Task CompactAsync()
    {
        RecordBatchOptions producer = await NewProducerAsync(transaction: null);
        for (int sequence = 0; sequence < 3; sequence++)
        {
            RecordBatchBuilder batch = new(producer with { BaseSequence = sequence });
            batch.Append(Batches.TimestampMs + (sequence * 1_000), [(byte)(sequence / 2)], Encoding.UTF8.GetBytes($"{sequence}"));
            Assert.Equal(sequence, await AppendAsync(Id, batch.Build()));
        }

        // A follower that has fetched several batches at once has them in one segment, so one compacted replica is enough.
        FetchResponse.PartitionData first = await ReadAsync(Id, node: null, static read => RecordsOf(read) is [(not 0, _), ..]);
        Assert.Equal((1, "1"), RecordsOf(first)[0]);
    }

    private async Task<FetchResponse.PartitionData> ReadAsync(string topic, TestBroker? node, Predicate<FetchResponse.PartitionData> isDone)
    {
        FetchRequest request = TestRequests.Fetch(topic, 0);
        request.IsolationLevel = 1;
        FetchResponse fetched = await nodes.CallAsync(
            request, 12, response => response.Responses is [{ Partitions: [{ ErrorCode: 0 } read] }] && isDone(read), node);
        return fetched.Responses[0].Partitions[0];
    }
}
