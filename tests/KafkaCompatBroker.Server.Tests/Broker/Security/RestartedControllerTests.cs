using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class RestartedControllerTests
{
    [Fact]
    public async Task A_controller_authorizes_only_super_users_until_it_has_caught_up_with_the_leader()
    {
        int[] ports = [Ports.Next(), Ports.Next()];
        string clusterId = RandomId.Next().ToString();
        await using TestBroker first = Voter(0), second = Voter(1);
        await Task.WhenAll(first.RunAsync(), second.RunAsync());
        await UntilAsync(async () => await DescribeAclsAsync(first, "ann") == ErrorCode.None);
        await UntilAsync(() => Directory.EnumerateFiles(first.Directory, "0*.checkpoint", SearchOption.AllDirectories)
            .Any(static snapshot => !Path.GetFileName(snapshot).StartsWith(new string('0', 20), StringComparison.Ordinal)));
        await second.Server.StopAsync();

        // The snapshot allows all users, but without a quorum the controller cannot know whether that is still current.
        await first.RestartAsync();
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, await DescribeAclsAsync(first, "ann"));
        Assert.Equal(ErrorCode.None, await DescribeAclsAsync(first, "root"));

        await second.RunAsync();
        await UntilAsync(async () => await DescribeAclsAsync(first, "ann") == ErrorCode.None);
        await UntilAsync(async () => await DescribeAclsAsync(second, "ann") == ErrorCode.None);

        TestBroker Voter(int id) => TestBroker.Prepare(SecuredBroker.Properties(
            ("process.roles", "controller"), ("node.id", $"{id}"), ("controller.listener.names", "CONTROLLER,USERS"),
            ("listeners", $"CONTROLLER://127.0.0.1:{ports[id]},USERS://127.0.0.1:0"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT"),
            ("controller.quorum.voters", $"0@127.0.0.1:{ports[0]},1@127.0.0.1:{ports[1]}"),
            ("metadata.log.max.record.bytes.between.snapshots", "1"), ("plain.sasl.jaas.config", SecuredBroker.Users),
            ("allow.everyone.if.no.acl.found", "true")), clusterId: clusterId, quorum: []);
    }

    private static async Task<ErrorCode> DescribeAclsAsync(TestBroker controller, string user)
    {
        using TestClient client = await controller.ConnectAsync("USERS");
        await client.AuthenticateAsync(new PlainClient(user, "secret"));
        return (await client.CallAsync(new DescribeAclsRequest { ResourceTypeFilter = 1, Operation = 1, PermissionType = 1 }, 3)).ErrorCode;
    }
}
