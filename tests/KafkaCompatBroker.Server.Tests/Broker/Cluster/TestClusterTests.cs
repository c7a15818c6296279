using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public sealed class TestClusterTests
{
    [Fact]
    public async Task The_late_broker_knows_a_topic_a_user_and_an_ACL_as_soon_as_they_are_created()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(2, SecuredBroker.Properties(), "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0");
        using TestClient client = await cluster.Brokers[1].ConnectAsync("CLIENTS");
        const string LogIn = "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"eve\" password=\"secret\";";
        var user = await SecuredBroker.User("SCRAM-SHA-256", ("sasl.jaas.config", LogIn))();

        await cluster.CreateTopicAsync("orders", [[2]]);
        Assert.NotNull(cluster.Brokers[1].Server.Metadata.Image.Topic("orders"));
        await cluster.AddUserAsync(ScramHash.Of(user.Mechanism)!, "eve", "secret");
        Assert.Equal(ErrorCode.None, (await client.AuthenticateAsync(user)).ErrorCode);
        await cluster.AllowAsync("User:eve", AclOperation.Describe, AclResourceType.Topic, "orders");
        Assert.Equal(ErrorCode.None, await client.DescribeOrdersAsync());
    }
}
