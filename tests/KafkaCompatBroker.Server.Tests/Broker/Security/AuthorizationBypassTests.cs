using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>Ways to bypass authorization that unusual requests and other nodes could open.</summary>
public sealed class AuthorizationBypassTests
{
    [Fact]
    public async Task An_authorization_error_has_the_message_that_Kafka_clients_expect()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using TestClient ann = await AnnAsync(broker);
        var created = await ann.CallAsync(new CreateTopicsRequest { Topics = [new() { Name = "orders" }] }, 7);
        var deleted = await ann.CallAsync(new DeleteTopicsRequest { TopicNames = ["orders"] }, 5);
        Assert.Equal("Authorization failed.", created.Topics[0].ErrorMessage);
        Assert.Equal("Topic authorization failed.", deleted.Responses[0].ErrorMessage);
    }

    [Fact]
    public async Task Naming_a_resource_twice_does_not_bypass_authorization()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using TestClient ann = await AnnAsync(broker);
        IncrementalAlterConfigsRequest.AlterConfigsResource loggers = new()
        {
            ResourceType = (sbyte)ConfigResourceType.BrokerLogger,
            ResourceName = "1",
            Configs = [new() { Name = "root", Value = "FATAL" }],
        };
        var response = await ann.CallAsync(new IncrementalAlterConfigsRequest { Resources = [loggers, loggers] }, 1);
        Assert.Equal(
            [ErrorCode.InvalidRequest, ErrorCode.InvalidRequest], response.Responses.Select(static resource => resource.ErrorCode));
    }

    [Fact]
    public async Task The_oldest_ElectLeaders_version_is_denied_per_partition()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using TestClient ann = await AnnAsync(broker);
        var response = await ann.CallAsync(new ElectLeadersRequest { TopicPartitions = [new() { Topic = "orders", Partitions = [0] }] }, 0);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, response.ReplicaElectionResults[0].PartitionResult[0].ErrorCode);
    }

    [Fact]
    public async Task A_broker_with_only_cluster_action_may_fetch_for_a_repair_but_not_as_a_consumer()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.CreateTopicAsync("orders");
        using TestClient ann = await AnnAsync(broker);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await FetchAsync(replicaId: -2));

        await broker.AllowAsync("User:ann", AclOperation.ClusterAction, AclResourceType.Cluster, AclNames.Cluster);
        Assert.Equal(ErrorCode.None, await FetchAsync(replicaId: -2));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await FetchAsync(replicaId: -1));

        async Task<ErrorCode> FetchAsync(int replicaId) => (await ann.CallAsync(
            new FetchRequest { ReplicaId = replicaId, Topics = [new() { Topic = "orders", Partitions = [new()] }] }, 12))
            .Responses[0].Partitions[0].ErrorCode;
    }

    [Fact]
    public async Task A_share_session_keeps_the_partitions_that_it_may_not_read_yet()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        Uuid orders = await broker.CreateTopicAsync("orders");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Group, "g");
        using TestClient ann = await AnnAsync(broker);
        ShareFetchRequest request = new()
        {
            GroupId = "g",
            MemberId = orders.ToString(),
            Topics = [new() { TopicId = orders, Partitions = [new()] }],
        };
        for (; request.ShareSessionEpoch < 2; request.ShareSessionEpoch++, request.Topics = [])
        {
            var response = await ann.CallAsync(request, 1);
            Assert.Equal(ErrorCode.TopicAuthorizationFailed, Assert.Single(Assert.Single(response.Responses).Partitions).ErrorCode);
        }
    }

    [Fact]
    public async Task No_fetch_session_is_kept_with_a_refused_partition_and_only_a_followers_with_an_unknown_one()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        Uuid orders = await broker.CreateTopicAsync("orders");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Topic, "orders");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Topic, "absent");
        using TestClient ann = await AnnAsync(broker);
        using TestClient node = await broker.ConnectAsync("PLAINTEXT");

        foreach ((string topic, int partition, ErrorCode error) in ((string, int, ErrorCode)[])
        [
            ("secret", 0, ErrorCode.TopicAuthorizationFailed), ("absent", 0, ErrorCode.UnknownTopicOrPartition),
            ("orders", 7, ErrorCode.UnknownTopicOrPartition),
        ])
        {
            Assert.Equal((0, error), await FetchAsync(ann, Fetch(topic, partition)));
            int session = (await FetchAsync(ann, Fetch("orders"))).SessionId;
            Assert.Equal((session, ErrorCode.None), await FetchAsync(ann, Fetch("orders", 0, session, epoch: 1)));
            Assert.Equal((0, error), await FetchAsync(ann, Fetch(topic, partition, session, epoch: 2)));
            Assert.Equal((0, ErrorCode.FetchSessionIdNotFound), await FetchAsync(ann, Fetch("orders", 0, session, epoch: 3)));
        }

        FetchRequest byId = Fetch("");
        byId.Topics[0].TopicId = new(orders.High, orders.Low + 1);
        Assert.Equal((0, ErrorCode.UnknownTopicId), await FetchAsync(ann, byId, version: 13));

        FetchRequest follower = Fetch("absent");
        follower.ReplicaId = 7;
        Assert.Equal((0, ErrorCode.TopicAuthorizationFailed), await FetchAsync(ann, follower));
        (follower.SessionId, follower.SessionEpoch) = ((await FetchAsync(node, follower)).SessionId, 1);
        Assert.NotEqual(0, follower.SessionId);
        Assert.Equal((follower.SessionId, ErrorCode.UnknownTopicOrPartition), await FetchAsync(node, follower));

        static FetchRequest Fetch(string topic, int partition = 0, int session = 0, int epoch = 0) => new()
        {
            SessionId = session,
            SessionEpoch = epoch,
            Topics = [new() { Topic = topic, Partitions = [new() { Partition = partition }] }],
        };

        static async Task<(int SessionId, ErrorCode Error)> FetchAsync(TestClient client, FetchRequest request, short version = 12)
        {
            FetchResponse response = await client.CallAsync(request, version);
            return (response.SessionId, response.Responses is [.., var last] ? last.Partitions[^1].ErrorCode : response.ErrorCode);
        }
    }

    [Fact]
    public async Task Altering_share_offsets_does_not_tell_the_id_of_a_hidden_topic()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("offsets.topic.num.partitions", "1"), ("offsets.topic.replication.factor", "1"));
        await broker.CreateTopicAsync("orders");
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Group, "g");
        using TestClient ann = await AnnAsync(broker);
        await ann.CallAsync(new FindCoordinatorRequest { Key = "g" }, 3);
        AlterShareGroupOffsetsRequest request = new() { GroupId = "g", Topics = [new() { TopicName = "orders", Partitions = [new()] }] };

        var response = await UntilAsync(() => ann.CallAsync(request, 0), static response => response.ErrorCode == ErrorCode.None);

        var topic = Assert.Single(response.Responses);
        Assert.Equal((Uuid.Zero, ErrorCode.TopicAuthorizationFailed), (topic.TopicId, Assert.Single(topic.Partitions).ErrorCode));
    }

    [Fact]
    public async Task The_controller_authorizes_the_client_and_not_the_forwarding_broker()
    {
        Dictionary<string, string> properties = SecuredBroker.Properties(
            ("super.users", "User:ann"), ("allow.everyone.if.no.acl.found", "true"));
        await using TestCluster cluster = await TestCluster.StartAsync(1, properties, "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0");
        TestBroker broker = cluster.Brokers[0];
        await broker.AllowAsync("User:nobody", AclOperation.Read, AclResourceType.Topic, "*");
        await broker.AllowAsync("User:ANONYMOUS", AclOperation.ClusterAction, AclResourceType.Cluster, AclNames.Cluster);

        using TestClient ann = await AnnAsync(broker);
        await UntilAsync(async () => await ann.DescribeOrdersAsync() == ErrorCode.None);
        Assert.Equal(ErrorCode.None, (await ann.SetAsync(ConfigResourceType.Topic, "orders", "retention.ms", "5")).ErrorCode);
    }

    [Fact]
    public async Task The_first_change_of_a_user_is_validated_before_a_duplicate_is_refused()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.AddUserAsync(ScramHash.Sha256, "ann", "secret");
        using TestClient client = await broker.ConnectAsync();
        var response = await client.CallAsync(new AlterUserScramCredentialsRequest
        {
            Deletions = [new() { Name = "ann", Mechanism = 1 }, new() { Name = "bob", Mechanism = 9 }],
            Upsertions = [new() { Name = "ann", Mechanism = 9 }, new() { Name = "bob", Mechanism = 1 }],
        }, 0);
        Assert.Equal(
            [ErrorCode.DuplicateResource, ErrorCode.UnsupportedSaslMechanism], response.Results.Select(static result => result.ErrorCode));
    }

    private static async Task<TestClient> AnnAsync(TestBroker broker)
    {
        TestClient client = await broker.ConnectAsync("CLIENTS");
        await client.AuthenticateAsync(new PlainClient("ann", "secret"));
        return client;
    }
}
