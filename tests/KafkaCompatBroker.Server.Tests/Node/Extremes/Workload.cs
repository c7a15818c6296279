using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using static System.Text.Encoding;

namespace KafkaCompatBroker.Node.Tests.Extremes;

/// <summary>A little of everything: records, a transaction, an offset, and a member of each kind of group.</summary>
internal sealed class Workload(TestBroker node)
{
    private const string Topic = "t";
    private const int TimeoutMs = 600_000;
    private static readonly string[] Groups = ["classic", "consumer", "share", "streams"];

    private CancellationToken _token;
    private Uuid _topicId;

    /// <summary>Replaces every time in the requests. Any response will do then.</summary>
    public long? RequestTimeMs { get; init; }

    /// <summary>Creates the topic and makes the dynamic changes. The node may refuse a change as invalid.</summary>
    public async Task PrepareAsync(IEnumerable<Setting> settings, CancellationToken token)
    {
        _token = token;
        _topicId = await node.CreateTopicAsync(Topic).WaitAsync(token);
        // Usage is measured only under a quota.
        foreach (string quota in Setting.QuotaNames) await SetQuotaAsync(quota, int.MaxValue);
        foreach (Setting setting in settings.Where(static setting => setting.Scope != Scope.File))
        {
            await (setting.Scope == Scope.Quota ? SetQuotaAsync(setting.Name, Setting.Number(setting.Value)) : AlterAsync(setting));
        }
    }

    public async Task RunAsync(CancellationToken token)
    {
        _token = token;
        await ProduceAsync(Topic, "key", "value");
        await TransactAsync();
        await JoinGroupsAsync();
        await CallAsync(
            new OffsetCommitRequest
            {
                GroupId = "offsets",
                Topics = [new() { Name = Topic, Partitions = [new() { CommittedOffset = 1 }] }],
            },
            4, static response => response.Topics[0].Partitions[0].ErrorCode);
        await CallAsync(
            new ListOffsetsRequest { ReplicaId = -1, Topics = [new() { Name = Topic, Partitions = [new()] }] },
            10, static response => response.Topics[0].Partitions[0].ErrorCode);
        await CallAsync(
            new DeleteRecordsRequest { TimeoutMs = TimeoutMs, Topics = [new() { Name = Topic, Partitions = [new()] }] },
            2, static response => response.Topics[0].Partitions[0].ErrorCode);
        await CallAsync(
            new CreateTopicsRequest
            {
                TimeoutMs = TimeoutMs,
                Topics = [new() { Name = "deleted", NumPartitions = -1, ReplicationFactor = -1 }],
            },
            7, static response => response.Topics[0].ErrorCode);
        await CallAsync(
            new DeleteTopicsRequest { TimeoutMs = TimeoutMs, TopicNames = ["deleted"] },
            5, static response => response.Responses[0].ErrorCode);
        await FetchAsync(Topic);
    }

    /// <summary>Uses what <see cref="RunAsync"/> does not: subscriptions, the start of a share group, and the cleaner.</summary>
    public async Task UseTextsAsync()
    {
        await CallAsync(new GetTelemetrySubscriptionsRequest(), 0, static response => response.ErrorCode);
        await CallAsync(
            new ShareGroupHeartbeatRequest { GroupId = "late", MemberId = "m", SubscribedTopicNames = [Topic] },
            1, static response => response.ErrorCode);
        ShareFetchRequest fetch = new() { GroupId = "late", MemberId = "m", MaxWaitMs = 1, MaxRecords = 1, BatchSize = 1 };
        fetch.Topics = [new() { TopicId = _topicId, Partitions = [new()] }];
        await CallAsync(fetch, 2, static response => response.ErrorCode);
        await node.CreateTopicAsync(
            "table", 1, ("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0"), ("retention.ms", "-1"),
            ("retention.bytes", "-1"), ("local.retention.ms", "-2"), ("local.retention.bytes", "-2"), ("delete.retention.ms", "0"),
            ("min.compaction.lag.ms", "0"), ("max.compaction.lag.ms", "1000"), ("message.timestamp.type", "CreateTime"));
        await ProduceAsync("table", "key", "first");
        await UntilAsync(async () =>
        {
            await ProduceAsync("table", "key", "later");
            return await FetchAsync("table") == "key=later";
        });
    }

    public async Task ReplicateAsync(TestBroker follower, CancellationToken token)
    {
        _token = token;
        CreateTopicsRequest.CreatableTopic topic =
            new() { Name = "copied", NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { BrokerIds = [1, 2] }] };
        await CallAsync(
            new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [topic] },
            7, static response => response.Topics[0].ErrorCode, follower);
        await ProduceAsync(topic.Name, "key", "value");
    }

    /// <summary>What <see cref="RunAsync"/> has written is still there.</summary>
    public async Task CheckKeptAsync()
    {
        _token = default;
        Assert.Equal("key=value", await FetchAsync(Topic));
        OffsetFetchResponse offsets = await CallAsync(
            new OffsetFetchRequest { GroupId = "offsets", Topics = null }, 7, static response => response.ErrorCode);
        Assert.Equal(1, Assert.Single(offsets.Topics).Partitions[0].CommittedOffset);
        await CallAsync(
            new DescribeTransactionsRequest { TransactionalIds = ["id"] }, 0, static response => response.TransactionStates[0].ErrorCode);
    }

    public Task ProduceAsync(string topic, string key, string? value, RecordBatchOptions? transaction = null)
    {
        RecordBatchBuilder batch = new(transaction ?? new());
        batch.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), UTF8.GetBytes(key), value is null ? null : UTF8.GetBytes(value));
        ProduceRequest.TopicProduceData data = new() { Name = topic, PartitionData = [new() { Records = batch.Build() }] };
        return CallAsync(
            new ProduceRequest
            {
                TransactionalId = transaction is null ? null : "id",
                Acks = -1,
                TimeoutMs = TimeoutMs,
                TopicData = [data],
            },
            12, static response => response.Responses[0].PartitionResponses[0].ErrorCode);
    }

    /// <summary>The first record, as KEY=VALUE.</summary>
    public async Task<string?> FetchAsync(string topic)
    {
        FetchResponse fetched = await CallAsync(
            new FetchRequest
            {
                SessionEpoch = 0,
                MinBytes = 1,
                Topics = [new() { Topic = topic, Partitions = [new() { PartitionMaxBytes = 1 }] }],
            },
            12, static response => response.Responses is [var first] ? first.Partitions[0].ErrorCode : ErrorCode.RequestTimedOut);
        RecordBatchView.TryRead(fetched.Responses[0].Partitions[0].Records.GetValueOrDefault().Span, out RecordBatchView batch);
        if (batch.Bytes.IsEmpty) return null;
        using RecordReader records = new(batch);
        return records.MoveNext() ? $"{UTF8.GetString(records.Current.Key)}={UTF8.GetString(records.Current.Value)}" : null;
    }

    private async Task TransactAsync()
    {
        await FindCoordinatorAsync(keyType: 1);
        InitProducerIdResponse producer = await CallAsync(
            new InitProducerIdRequest { TransactionalId = "id", TransactionTimeoutMs = TimeoutMs },
            5, static response => response.ErrorCode);
        (long id, short epoch) = (producer.ProducerId, producer.ProducerEpoch);
        if (id < 0) return;
        await ProduceAsync(Topic, "in", "it", new() { ProducerId = id, ProducerEpoch = epoch, BaseSequence = 0, IsTransactional = true });
        await CallAsync(
            new EndTxnRequest { TransactionalId = "id", ProducerId = id, ProducerEpoch = epoch }, 5, static response => response.ErrorCode);
    }

    private async Task JoinGroupsAsync()
    {
        await FindCoordinatorAsync(keyType: 0);
        JoinGroupRequest classic = new() { GroupId = "classic", ProtocolType = "test", Protocols = [new() { Name = "test" }] };
        classic.SessionTimeoutMs = classic.RebalanceTimeoutMs = TimeoutMs;
        await CallAsync(classic, 3, static response => response.ErrorCode);
        await CallAsync(
            new ConsumerGroupHeartbeatRequest
            {
                GroupId = "consumer",
                RebalanceTimeoutMs = TimeoutMs,
                SubscribedTopicNames = [Topic],
                TopicPartitions = [],
            },
            0, static response => response.ErrorCode);
        StreamsGroupHeartbeatRequest streams = new() { GroupId = "streams", MemberId = "m", ProcessId = "p" };
        streams.RebalanceTimeoutMs = TimeoutMs;
        streams.ActiveTasks = streams.StandbyTasks = streams.WarmupTasks = [];
        streams.Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = [Topic] }] };
        await CallAsync(streams, 0, static response => response.ErrorCode);
        await CallAsync(
            new AlterShareGroupOffsetsRequest { GroupId = "share", Topics = [new() { TopicName = Topic, Partitions = [new()] }] },
            0, static response => response.ErrorCode);
        await CallAsync(
            new ShareGroupHeartbeatRequest { GroupId = "share", MemberId = "m", SubscribedTopicNames = [Topic] },
            1, static response => response.ErrorCode);
        ShareFetchRequest fetch = new() { GroupId = "share", MemberId = "m", MaxWaitMs = TimeoutMs, MaxRecords = 1, BatchSize = 1 };
        fetch.Topics = [new() { TopicId = _topicId, Partitions = [new()] }];
        await CallAsync(fetch, 2, static response => response.ErrorCode);
    }

    private Task FindCoordinatorAsync(sbyte keyType) => CallAsync(
        new FindCoordinatorRequest { Key = "any", KeyType = keyType }, 3, static response => response.ErrorCode);

    private Task SetQuotaAsync(string name, double value)
    {
        AlterClientQuotasRequest.EntityData all =
            new() { EntityType = name.Contains("connection") ? "ip" : "client-id", EntityName = null };
        return CallAsync(
            new AlterClientQuotasRequest { Entries = [new() { Entity = [all], Ops = [new() { Key = name, Value = value }] }] },
            1, static response => response.Entries[0].ErrorCode);
    }

    private Task AlterAsync(Setting setting)
    {
        string[] names = setting.Scope switch { Scope.Topic => [Topic], Scope.Group => Groups, _ => [""] };
        IncrementalAlterConfigsRequest.AlterableConfig config = new() { Name = setting.Name, Value = setting.Value };
        IncrementalAlterConfigsRequest.AlterConfigsResource ResourceOf(string name) =>
            new() { ResourceType = (sbyte)setting.Scope, ResourceName = name, Configs = [config] };
        return CallAsync(
            new IncrementalAlterConfigsRequest { Resources = [.. names.Select(ResourceOf)] },
            1, static response => response.Responses[0].ErrorCode is var error
                && error is ErrorCode.InvalidConfig or ErrorCode.InvalidRequest ? ErrorCode.None : error);
    }

    private async Task<TResponse> CallAsync<TResponse>(
        IRequestFor<TResponse> request, short version, Func<TResponse, ErrorCode> errorOf, TestBroker? through = null)
        where TResponse : IMessage<TResponse>
    {
        foreach (var time in request.GetType().GetProperties().Where(static field => field.Name.EndsWith("Ms", StringComparison.Ordinal)))
        {
            if (RequestTimeMs is { } ms) time.SetValue(request, time.PropertyType == typeof(int) ? (object)int.CreateSaturating(ms) : ms);
        }

        using TestClient client = await (through ?? node).ConnectAsync().WaitAsync(_token);
        TResponse last = await UntilAsync(
            () => client.CallAsync(request, version).WaitAsync(_token),
            response => !IsRetried(errorOf(response)) || _token.IsCancellationRequested,
            response => $"{request.ApiKey}: {errorOf(response)}");
        Assert.True(RequestTimeMs is not null || errorOf(last) == ErrorCode.None, $"{request.ApiKey}: {errorOf(last)}");
        return last;
    }

    private bool IsRetried(ErrorCode error) => error is ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable
        or ErrorCode.NotCoordinator or ErrorCode.NotLeaderOrFollower
        || (RequestTimeMs is null && error is ErrorCode.UnknownTopicOrPartition or ErrorCode.RequestTimedOut);
}
