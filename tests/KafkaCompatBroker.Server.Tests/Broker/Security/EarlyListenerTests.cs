using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class EarlyListenerTests
{
    [Fact]
    public async Task A_listener_that_is_not_early_delays_its_clients_until_the_acls_are_loaded()
    {
        int[] ports = [Ports.Next(), Ports.Next()];
        string clusterId = RandomId.Next().ToString();
        await using TestBroker first = Voter(0), second = Voter(1);
        await first.RunAsync();
        using TestClient late = await first.ConnectAsync("LATE"), early = await first.ConnectAsync("EARLY");
        Task<ErrorCode> waiting = DescribeAsync(late);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, await DescribeAsync(early));

        await second.RunAsync();
        Assert.Equal(ErrorCode.None, await waiting);

        TestBroker Voter(int id) => TestBroker.Prepare(SecuredBroker.Properties(
            ("process.roles", "controller"), ("node.id", $"{id}"), ("controller.listener.names", "CONTROLLER,EARLY,LATE"),
            ("listeners", $"CONTROLLER://127.0.0.1:{ports[id]},EARLY://127.0.0.1:0,LATE://127.0.0.1:0"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EARLY:SASL_PLAINTEXT,LATE:SASL_PLAINTEXT"),
            ("controller.quorum.voters", $"0@127.0.0.1:{ports[0]},1@127.0.0.1:{ports[1]}"), ("early.start.listeners", "early"),
            ("plain.sasl.jaas.config", SecuredBroker.Users), ("allow.everyone.if.no.acl.found", "true")), clusterId: clusterId, quorum: []);
    }

    private static async Task<ErrorCode> DescribeAsync(TestClient client)
    {
        await client.AuthenticateAsync(new PlainClient("ann", "secret"));
        return (await client.CallAsync(new DescribeAclsRequest { ResourceTypeFilter = 1, Operation = 1, PermissionType = 1 }, 3)).ErrorCode;
    }
}
