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
