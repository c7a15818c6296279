using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

/// <summary>Creates each kind of state with one request, on the topic orders.</summary>
internal static class StateClient
{
    public static async Task<TestBroker> StartAsync(long stateBytes)
    {
        TestBroker node = await WatchedNode.StartAsync(
        [
            $"state.memory.bytes={stateBytes}", "transaction.state.log.num.partitions=1", "group.initial.rebalance.delay.ms=0",
            "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1",

            // Members that join within an interval are assigned in one batch, which their long names would make larger than a log allows.
            "group.consumer.assignment.interval.ms=0",
            .. from protocol in (string[])["consumer", "share", "streams"]
               from property in (string[])["session.timeout.ms", "max.session.timeout.ms"]
               select $"group.{protocol}.{property}=600000",
        ]);
        using TestClient client = await node.ConnectAsync();
        await client.LoadGroupsAsync();
        await client.LoadTransactionsAsync();
        return node;
    }

    public static async Task<double> UsedBytesAsync(this TestBroker node, string kind) =>
        (await node.ScrapeAsync())[$$"""kafka_state_memory_bytes{kind="{{kind}}"}"""];

    public static async Task<ErrorCode> CommitOffsetAsync(this TestClient client, string group, int partition = 0, int metadataLength = 0)
    {
        OffsetCommitRequest request = new()
        {
            GroupId = group,
            GenerationIdOrMemberEpoch = -1,
            Topics = [new() { Name = "orders", Partitions = [new() { PartitionIndex = partition }] }],
        };
        request.Topics[0].Partitions[0].CommittedMetadata = new('m', metadataLength);
        return (await client.CallAsync(request, 8)).Topics[0].Partitions[0].ErrorCode;
    }

    public static async Task<ErrorCode> InitAsync(this TestClient client, string id) =>
        (await client.CallAsync(new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 60_000 }, 4)).ErrorCode;

    public static async Task<ErrorCode> WriteAsync(
        this TestClient client, long producerId, int partition = 0, int sequence = 0, int ageDays = 0)
    {
        RecordBatchBuilder batch = new(new() { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = sequence });
        batch.Append(DateTimeOffset.UtcNow.AddDays(-ageDays).ToUnixTimeMilliseconds(), null, new byte[1]);
        ProduceResponse response = await client.CallAsync(TestRequests.Produce("orders", partition, batch.Build()), 9);
        return response.Responses[0].PartitionResponses[0].ErrorCode;
    }

    public static async Task<ErrorCode> JoinAsync(this TestClient client, string protocol, string group, string member) => protocol switch
    {
        "classic" => (await client.CallAsync(new JoinGroupRequest
        {
            GroupId = group,
            GroupInstanceId = member,
            SessionTimeoutMs = 600_000,
            RebalanceTimeoutMs = 600_000,
            ProtocolType = "consumer",
            Protocols = [new() { Name = "range", Metadata = new byte[30] }],
        }, 5)).ErrorCode,
        "consumer" => (await client.CallAsync(new ConsumerGroupHeartbeatRequest
        {
            GroupId = group,
            MemberId = member,
            RebalanceTimeoutMs = 600_000,
            SubscribedTopicNames = ["orders"],
            TopicPartitions = [],
        }, 1)).ErrorCode,
        "share" => (await client.CallAsync(
            new ShareGroupHeartbeatRequest { GroupId = group, MemberId = member, SubscribedTopicNames = ["absent"] }, 1)).ErrorCode,
        _ => (await client.CallAsync(new StreamsGroupHeartbeatRequest
        {
            GroupId = group,
            MemberId = member,
            ProcessId = "process",
            RebalanceTimeoutMs = 600_000,
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = ["orders"] }] },
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
        }, 0)).ErrorCode,
    };

    public static async Task<ErrorCode> LeaveAsync(this TestClient client, string protocol, string group, string member) => protocol switch
    {
        "classic" => (await client.CallAsync(
            new LeaveGroupRequest { GroupId = group, Members = [new() { GroupInstanceId = member }] }, 3)).Members[0].ErrorCode,
        "consumer" => (await client.CallAsync(
            new ConsumerGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = -1 }, 1)).ErrorCode,
        "share" => (await client.CallAsync(
            new ShareGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = -1 }, 1)).ErrorCode,
        _ => (await client.CallAsync(
            new StreamsGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = -1 }, 0)).ErrorCode,
    };
}
