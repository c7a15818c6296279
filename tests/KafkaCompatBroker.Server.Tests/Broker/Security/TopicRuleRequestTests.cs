using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class TopicRuleRequestTests
{
    [Fact]
    public async Task Rules_apply_to_the_client_of_a_broker_that_is_no_controller()
    {
        Dictionary<string, string> properties = SecuredBroker.Properties(
            ("policy.all.name", "[a-z]+"), ("policy.all.refuse", "delete-records"), ("policy.all.except", "User:ann"));
        foreach (string name in (string[])["listeners", "authorizer.class.name"]) properties.Remove(name);
        await using TestCluster cluster = await TestCluster.StartAsync(1, properties, "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0");
        TestBroker broker = cluster.Brokers[0];
        using TestClient ann = await ConnectAsync(broker, "ann"), bob = await ConnectAsync(broker, "bob");

        await UntilAsync(async () => await UseAsync(bob, "Bobs") == ErrorCode.PolicyViolation);
        await UntilAsync(async () => await UseAsync(ann, "Anns") == ErrorCode.None);
        Assert.Equal(ErrorCode.PolicyViolation, await DeleteRecordsAsync(bob));
        await UntilAsync(async () => await DeleteRecordsAsync(ann) == ErrorCode.None);

        static async Task<ErrorCode> UseAsync(TestClient client, string topic) =>
            (await client.CallAsync(new MetadataRequest { Topics = [new() { Name = topic }] }, 12))
            .Topics[0].ErrorCode;

        static async Task<ErrorCode> DeleteRecordsAsync(TestClient client) =>
            (await client.CallAsync(
                new DeleteRecordsRequest { Topics = [new() { Name = "Anns", Partitions = [new()] }], TimeoutMs = 10_000 }, 2))
            .Topics[0].Partitions[0].ErrorCode;
    }

    [Fact]
    public async Task Changing_a_rule_needs_ALTER_on_the_cluster()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        await broker.AllowAsync("User:ann", AclOperation.AlterConfigs, AclResourceType.Cluster, AclNames.Cluster);
        using TestClient ann = await ConnectAsync(broker, "ann");
        Assert.Equal(ErrorCode.None, await SetAsync("log.retention.ms", "100000"));
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, await SetAsync("policy.a.except", "User:ann"));
        await broker.AllowAsync("User:ann", AclOperation.Alter, AclResourceType.Cluster, AclNames.Cluster);
        Assert.Equal(ErrorCode.None, await SetAsync("policy.a.except", "User:ann"));

        async Task<ErrorCode> SetAsync(string name, string value) =>
            (await ann.SetAsync(ConfigResourceType.Broker, "", name, value)).ErrorCode;
    }

    private static async Task<TestClient> ConnectAsync(TestBroker broker, string user)
    {
        TestClient client = await broker.ConnectAsync("CLIENTS");
        Assert.Equal(ErrorCode.None, (await client.AuthenticateAsync(new PlainClient(user, "secret"))).ErrorCode);
        return client;
    }
}
