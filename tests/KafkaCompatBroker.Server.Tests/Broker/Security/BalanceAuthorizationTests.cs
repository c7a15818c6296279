using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class BalanceAuthorizationTests
{
    private const ErrorCode Denied = ErrorCode.ClusterAuthorizationFailed;

    [Fact]
    public async Task Describing_and_altering_the_balance_need_their_rights_on_the_cluster()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using TestClient bob = await broker.ConnectAsync("CLIENTS");
        await bob.AuthenticateAsync(new PlainClient("bob", "secret"));
        Assert.Equal((Denied, Denied), (await PauseAsync(), (await DescribeAsync()).ErrorCode));

        Assert.Equal(Denied, (await bob.CallAsync(new DescribeFindingsRequest(), 0)).ErrorCode);
        await broker.AllowAsync("User:bob", AclOperation.Describe, AclResourceType.Cluster, "kafka-cluster");
        await UntilAsync(DescribeAsync, static status => status.ErrorCode == ErrorCode.None);
        Assert.Equal((Denied, false), (await PauseAsync(), (await DescribeAsync()).IsPaused));

        await broker.AllowAsync("User:bob", AclOperation.Alter, AclResourceType.Cluster, "kafka-cluster");
        await UntilAsync(PauseAsync, static error => error == ErrorCode.None);
        Assert.True((await DescribeAsync()).IsPaused);

        Task<DescribeBalanceResponse> DescribeAsync() => bob.CallAsync(new DescribeBalanceRequest(), 0);

        async Task<ErrorCode> PauseAsync() => (await bob.CallAsync(
            new AlterBalanceRequest { Operation = (sbyte)BalanceOperation.Pause }, 0)).ErrorCode;
    }
}
