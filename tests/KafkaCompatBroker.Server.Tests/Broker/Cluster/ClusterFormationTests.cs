using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

[Trait("Group", "Slow")]
public sealed class ClusterFormationTests
{
    private const int PatientMs = 100_000;

    [Fact]
    public async Task A_topic_with_the_automatic_factor_waits_for_the_third_broker_and_nothing_else_does()
    {
        await using TestCluster cluster = await TestCluster.StartVotersAsync(3, isDynamic: false, late: 1);
        Task<CreateTopicsResponse>[] waiting =
        [
            CreateAsync(cluster.Brokers[0], "first", -1, PatientMs),
            CreateAsync(cluster.Brokers[1], "second", -1, PatientMs),
            cluster.Brokers[0].Server.CreateTopicsAsync(Request("initial", -1, PatientMs), default),
        ];

        foreach (TestBroker broker in cluster.Brokers.Take(2))
        {
            Assert.Equal(ErrorCode.LeaderNotAvailable, (await UseAsync(broker, "used")).ErrorCode);
            Assert.Equal(2, (await CreateAsync(broker, $"chosen{broker.Server.NodeId}", 2, PatientMs)).Topics[0].ReplicationFactor);
        }

        Assert.Equal(1, (await CreateAsync(cluster.Brokers[0], "impatient", -1, 2_200)).Topics[0].ReplicationFactor);
        await cluster.UntilAgreedAsync();
        Assert.Equal(ErrorCode.TopicAlreadyExists, (await CreateAsync(cluster.Brokers[0], "impatient", -1, PatientMs)).Topics[0].ErrorCode);
        Assert.DoesNotContain(waiting, static creation => creation.IsCompleted);

        await cluster.Brokers[2].RunAsync();

        Assert.All(await Task.WhenAll(waiting), static response => Assert.Equal(3, response.Topics[0].ReplicationFactor));
        await UntilPassesAsync(async () =>
            Assert.Equal(3, Assert.Single((await UseAsync(cluster.Brokers[0], "used")).Partitions).ReplicaNodes.Length));
    }

    [Fact]
    public async Task A_third_voter_that_is_only_a_controller_ends_the_wait()
    {
        await using TestCluster cluster = await TestCluster.StartVotersAsync(3, isDynamic: false, late: 1, areLateBrokers: false);

        // The request's own timeout, and the two minutes, would end the wait later than this test's patience.
        Task<CreateTopicsResponse> waiting = cluster.Brokers[0].Server.CreateTopicsAsync(Request("orders", -1, 10 * PatientMs), default);
        await cluster.Brokers[2].RunAsync();

        Assert.Equal(1, (await waiting.WaitAsync(TimeSpan.FromSeconds(80))).Topics[0].ReplicationFactor);
    }

    [Theory]
    [InlineData("1", ErrorCode.None)]
    [InlineData("3", ErrorCode.InvalidReplicationFactor)]
    public async Task A_default_factor_that_was_set_waits_for_nobody(string factor, ErrorCode expected)
    {
        await using TestCluster cluster = await TestCluster.StartVotersAsync(
            3, isDynamic: true, new Dictionary<string, string> { ["default.replication.factor"] = factor }, late: 1);

        Assert.Equal(expected, (await CreateAsync(cluster.Brokers[0], "orders", -1, PatientMs)).Topics[0].ErrorCode);
    }

    private static CreateTopicsRequest Request(string name, short factor, int timeoutMs) =>
        new() { TimeoutMs = timeoutMs, Topics = [new() { Name = name, NumPartitions = 1, ReplicationFactor = factor }] };

    private static async Task<CreateTopicsResponse> CreateAsync(TestBroker broker, string name, short factor, int timeoutMs)
    {
        using TestClient client = await broker.ConnectAsync();
        return await client.CallAsync(Request(name, factor, timeoutMs), 7);
    }

    private static async Task<MetadataResponse.MetadataResponseTopic> UseAsync(TestBroker broker, string name)
    {
        using TestClient client = await broker.ConnectAsync();
        return (await client.CallAsync(new MetadataRequest { Topics = [new() { Name = name }], AllowAutoTopicCreation = true }, 12))
            .Topics[0];
    }
}
