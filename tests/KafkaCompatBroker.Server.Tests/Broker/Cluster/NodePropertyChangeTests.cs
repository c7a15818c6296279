using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>Dynamic properties of a broker whose controller is another node.</summary>
public sealed class NodePropertyChangeTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;

    private int BrokerPort => _cluster.Brokers[0].Port;

    public async Task InitializeAsync() => _cluster = await TestCluster.StartAsync(brokers: 1);

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Thread_counts_change_by_at_most_a_factor_of_two_from_the_current_value()
    {
        await SetAsync("1", "num.replica.fetchers", "2");
        await SetAsync("1", "num.replica.fetchers", "4");
        Assert.Equal(ErrorCode.InvalidRequest, await AlterAsync(BrokerPort, "1", "num.replica.fetchers", "1"));
        await SetAsync("", "num.replica.fetchers", "1");
    }

    [Fact]
    public async Task The_limit_of_a_listener_is_set_for_all_brokers_and_described_as_read_only() =>
        Assert.True((await SetAsync("", "listener.name.plaintext.max.connections", "500")).ReadOnly);

    [Fact]
    public async Task A_controller_can_uncordon_directories_but_not_cordon_them()
    {
        const string Cordons = "cordoned.log.dirs";
        Assert.Equal(ErrorCode.InvalidConfig, await AlterAsync(_cluster.ControllerPort, "1", Cordons, "/unknown"));
        await SetAsync("1", Cordons, "*");
        Assert.Equal(ErrorCode.None, await AlterAsync(_cluster.ControllerPort, "1", Cordons, ""));
    }

    private static async Task<ErrorCode> AlterAsync(int port, string node, string name, string value)
    {
        using TestClient client = await TestClient.ConnectAsync(port);
        IncrementalAlterConfigsRequest request = ConfigRequests.Alter(ConfigResourceType.Broker, node, [(name, value)]);
        return (await client.CallAsync(request, 1)).Responses[0].ErrorCode;
    }

    /// <summary>Returns the property as the broker describes it once it has applied the change.</summary>
    private async Task<DescribeConfigsResponse.DescribeConfigsResourceResult> SetAsync(string node, string name, string value)
    {
        Assert.Equal(ErrorCode.None, await AlterAsync(BrokerPort, node, name, value));
        using TestClient client = await TestClient.ConnectAsync(BrokerPort);
        DescribeConfigsResponse described = await UntilAsync(
            () => client.CallAsync(ConfigRequests.Describe(ConfigResourceType.Broker, [node], [name]), 4),
            response => response.Results[0].Configs.Any(result => result.Value == value));
        return described.Results[0].Configs[0];
    }
}
