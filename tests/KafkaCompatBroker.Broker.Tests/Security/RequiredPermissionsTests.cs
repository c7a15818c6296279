using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>
/// Each request is authorized with exactly the permissions that Kafka requires, and is denied if any one of them is missing.
/// </summary>
public sealed class RequiredPermissionsTests : IAsyncLifetime
{
    /// <summary>Also the name of the topic, the group and the transactional id.</summary>
    private const string Name = AclNames.Cluster;

    private readonly HashSet<string> _users = [];
    private TestBroker _broker = null!;
    private Uuid _topicId;

    public async Task InitializeAsync()
    {
        _broker = await SecuredBroker.StartAsync(
            ("sasl.enabled.mechanisms", "OAUTHBEARER"), ("oauthbearer.sasl.jaas.config", "a.Module required;"),
            ("offsets.topic.num.partitions", "1"));
        _topicId = await _broker.CreateTopicAsync(Name);
    }

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    [Fact]
    public async Task Topics_and_their_records()
    {
        await NeedsAsync<MetadataRequest, MetadataResponse>("Topic.Describe", 12, new() { Topics = [new() { Name = Name }] });
        await NeedsAsync<ProduceRequest, ProduceResponse>(
            "Topic.Write", 9,
            new() { Acks = 1, TopicData = [new() { Name = Name, PartitionData = [new() { Records = Batches.Of("x") }] }] });
        await NeedsAsync<FetchRequest, FetchResponse>("Topic.Read", 12, new() { Topics = [new() { Topic = Name, Partitions = [new()] }] });
        await NeedsAsync<ListOffsetsRequest, ListOffsetsResponse>(
            "Topic.Describe", 7, new() { Topics = [new() { Name = Name, Partitions = [new()] }] });
        await NeedsAsync<DeleteRecordsRequest, DeleteRecordsResponse>(
            "Topic.Delete", 2, new() { Topics = [new() { Name = Name, Partitions = [new()] }] });
        await NeedsAsync<DescribeProducersRequest, DescribeProducersResponse>(
            "Topic.Read", 0, new() { Topics = [new() { Name = Name, PartitionIndexes = [0] }] });
        await NeedsAsync<DescribeConfigsRequest, DescribeConfigsResponse>(
            "Topic.DescribeConfigs", 4, new() { Resources = [new() { ResourceType = 2, ResourceName = Name }] });
        await NeedsAsync<AlterConfigsRequest, AlterConfigsResponse>(
            "Topic.AlterConfigs", 2, new() { Resources = [new() { ResourceType = 2, ResourceName = Name }] });
        await NeedsAsync<CreateTopicsRequest, CreateTopicsResponse>("Topic.Create", 7, new() { Topics = [new() { Name = Name }] });
        await NeedsAsync<CreatePartitionsRequest, CreatePartitionsResponse>("Topic.Alter", 3, new() { Topics = [new() { Name = Name }] });
        await NeedsAsync<DeleteTopicsRequest, DeleteTopicsResponse>("Topic.Delete", 5, new() { TopicNames = [Name] });
    }

    [Fact]
    public async Task Groups_and_transactions()
    {
        await NeedsAsync<FindCoordinatorRequest, FindCoordinatorResponse>("Group.Describe", 3, new() { Key = Name });
        await NeedsAsync<JoinGroupRequest, JoinGroupResponse>("Group.Read", 5, new() { GroupId = Name });
        await NeedsAsync<SyncGroupRequest, SyncGroupResponse>("Group.Read", 3, new() { GroupId = Name });
        await NeedsAsync<HeartbeatRequest, HeartbeatResponse>("Group.Read", 4, new() { GroupId = Name });
        await NeedsAsync<LeaveGroupRequest, LeaveGroupResponse>("Group.Read", 2, new() { GroupId = Name });
        await NeedsAsync<DescribeGroupsRequest, DescribeGroupsResponse>("Group.Describe", 5, new() { Groups = [Name] });
        await NeedsAsync<DeleteGroupsRequest, DeleteGroupsResponse>("Group.Delete", 2, new() { GroupsNames = [Name] });
        await NeedsAsync<OffsetFetchRequest, OffsetFetchResponse>("Group.Describe", 7, new() { GroupId = Name });
        await NeedsAsync<OffsetDeleteRequest, OffsetDeleteResponse>("Group.Delete", 0, new() { GroupId = Name });
        await NeedsAsync<OffsetCommitRequest, OffsetCommitResponse>(
            "Group.Read Topic.Read", 9, new() { GroupId = Name, Topics = [new() { Name = Name, Partitions = [new()] }] });
        await NeedsAsync<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
            "Group.Read Topic.Describe", 1, new() { GroupId = Name, SubscribedTopicNames = [Name] });
        await NeedsAsync<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(
            "Group.Read Topic.Describe", 1, new() { GroupId = Name, MemberId = "m", MemberEpoch = 1, SubscribedTopicNames = [Name] });
        await NeedsAsync<ShareAcknowledgeRequest, ShareAcknowledgeResponse>("Group.Read", 1, new() { GroupId = Name });
        await NeedsAsync<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(
            "Group.Read Topic.Describe", 0,
            new() { GroupId = Name, Topology = new() { Subtopologies = [new() { SourceTopics = [Name] }] } });
        await NeedsAsync<InitProducerIdRequest, InitProducerIdResponse>("TransactionalId.Write", 4, new() { TransactionalId = Name });
        await NeedsAsync<EndTxnRequest, EndTxnResponse>("TransactionalId.Write", 3, new() { TransactionalId = Name });
        await NeedsAsync<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>(
            "TransactionalId.Write Group.Read", 3, new() { TransactionalId = Name, GroupId = Name });
        await NeedsAsync<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(
            "TransactionalId.Write Group.Read Topic.Read", 3,
            new() { TransactionalId = Name, GroupId = Name, Topics = [new() { Name = Name, Partitions = [new()] }] });
    }

    [Fact]
    public async Task The_cluster()
    {
        await NeedsAsync<InitProducerIdRequest, InitProducerIdResponse>("Cluster.IdempotentWrite", 4, new() { TransactionalId = null });
        await NeedsAsync<DescribeLogDirsRequest, DescribeLogDirsResponse>("Cluster.Describe", 4, new());
        await NeedsAsync<DescribeClientQuotasRequest, DescribeClientQuotasResponse>("Cluster.DescribeConfigs", 1, new());
        await NeedsAsync<AlterClientQuotasRequest, AlterClientQuotasResponse>("Cluster.AlterConfigs", 1, new() { Entries = [new()] });
        await NeedsAsync<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>(
            "Cluster.Alter", 0, new() { Deletions = [new()] });
        await NeedsAsync<CreateAclsRequest, CreateAclsResponse>(
            "Cluster.Alter", 3, new() { Creations = [new() { ResourceType = 2, Operation = 2, PermissionType = 3 }] });
        await NeedsAsync<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>("Cluster.Alter", 0, new());
        await NeedsAsync<UpdateFeaturesRequest, UpdateFeaturesResponse>("Cluster.Alter", 1, new());
        await NeedsAsync<UnregisterBrokerRequest, UnregisterBrokerResponse>("Cluster.Alter", 0, new() { BrokerId = 99 });
        await NeedsAsync<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>("Cluster.ClusterAction", 4, new());
        await NeedsAsync<WriteShareGroupStateRequest, WriteShareGroupStateResponse>(
            "Cluster.ClusterAction", 0, new() { GroupId = Name, Topics = [new() { Partitions = [new()] }] });
    }

    [Fact]
    public async Task Mirrors()
    {
        await NeedsAsync<DescribeMirrorsRequest, DescribeMirrorsResponse>("Cluster.Describe", 0, new());
        await NeedsAsync<AlterMirrorsRequest, AlterMirrorsResponse>(
            "Cluster.Alter Topic.Create", 0, new() { Topics = [new() { Name = Name }] });
        await NeedsAsync<AlterMirrorsRequest, AlterMirrorsResponse>(
            "Cluster.Alter Topic.Alter", 0, new() { Operation = (sbyte)MirrorOperation.AddPartitions, Topics = [new() { Name = Name }] });
        await NeedsAsync<AppendMirroredRequest, AppendMirroredResponse>(
            "Cluster.Alter Topic.Write", 0, new() { Topics = [new() { TopicId = _topicId, Partitions = [new()] }] });
    }

    private async Task NeedsAsync<TRequest, TResponse>(string rights, short version, TRequest request)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        string[] all = rights.Split(' ');
        foreach (string missing in all)
        {
            // Most other permissions imply DESCRIBE, but DESCRIBE must not substitute for them.
            string type = missing.Split('.')[0];
            await ExpectAsync($"{type}AuthorizationFailed", [.. all.Append($"{type}.Describe").Except([missing])]);
        }

        await ExpectAsync(null, all);

        async Task ExpectAsync(string? refusal, string[] given)
        {
            using TestClient client = await UserAsync(given);
            TResponse response = await client.CallAsync<TRequest, TResponse>(request, version);
            Assert.Equal((TRequest.ApiKey, refusal), (TRequest.ApiKey, Refusals(response).FirstOrDefault()));
        }
    }

    private async Task<TestClient> UserAsync(string[] rights)
    {
        string user = string.Join('+', ["with", .. rights]);
        foreach (string[] right in _users.Add(user) ? rights.Select(static right => right.Split('.')) : [])
        {
            await _broker.AllowAsync($"User:{user}", Enum.Parse<AclOperation>(right[1]), Enum.Parse<AclResourceType>(right[0]), Name);
        }

        TestClient client = await _broker.ConnectAsync("CLIENTS");
        await client.AuthenticateAsync(
            await SecuredBroker.User("OAUTHBEARER", ("sasl.jaas.config", $"a.Module required unsecuredLoginStringClaim_sub={user};"))());
        return client;
    }

    private static IEnumerable<string> Refusals(object part) => part.GetType().GetProperties()
        .SelectMany(property => property.GetValue(part) switch
        {
            ErrorCode code when $"{code}".EndsWith("AuthorizationFailed", StringComparison.Ordinal) => [$"{code}"],
            object[] items and not string[] => items.SelectMany(Refusals),
            _ => [],
        });
}
