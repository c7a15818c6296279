using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

public class SeparateRolesTests
{
    private const string Topic = "spread";
    private const int Partitions = 4;
    private const short MetadataVersion = 12;

    [Fact]
    public async Task Topics_are_spread_over_brokers_and_survive_the_restart_of_one()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        Uuid id = await cluster.Brokers[1].CreateTopicAsync(Topic, Partitions);
        MetadataResponse.MetadataResponsePartition[] partitions = await LedAsync(cluster.Brokers[0]);
        Assert.Equal([1, 2], partitions.Select(static partition => partition.LeaderId).Distinct().Order());

        foreach (MetadataResponse.MetadataResponsePartition partition in partitions)
        {
            await ProduceAsync(cluster, partition, $"value {partition.PartitionIndex}");
        }

        await cluster.Brokers[0].RestartAsync();

        foreach (MetadataResponse.MetadataResponsePartition partition in await LedAsync(cluster.Brokers[0]))
        {
            using TestClient client = await cluster.Brokers[partition.LeaderId - 1].ConnectAsync();
            FetchResponse fetched = await client.CallAsync(
                new FetchRequest
                {
                    MaxBytes = 1 << 20,
                    Topics = [new()
                {
                    TopicId = id, Partitions = [new() { Partition = partition.PartitionIndex, PartitionMaxBytes = 1 << 20 }],
                }]
                }, 16);
            FetchResponse.PartitionData data = fetched.Responses[0].Partitions[0];
            Assert.Equal(ErrorCode.None, data.ErrorCode);
            Assert.Equal(1, data.HighWatermark);
            Assert.Contains(
                $"value {partition.PartitionIndex}", System.Text.Encoding.UTF8.GetString(data.Records!.Value.Span),
                StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Brokers_get_different_producer_ids_and_show_as_observers()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        List<long> producerIds = [];
        foreach (TestBroker broker in cluster.Brokers)
        {
            using TestClient client = await broker.ConnectAsync();
            InitProducerIdResponse response = await client.CallAsync(
                new InitProducerIdRequest { TransactionalId = null, TransactionTimeoutMs = 1000 }, 4);
            Assert.Equal(ErrorCode.None, response.ErrorCode);
            producerIds.Add(response.ProducerId);
        }

        Assert.Equal(2, producerIds.Distinct().Count());
        using TestClient asker = await cluster.Brokers[0].ConnectAsync();
        DescribeQuorumResponse quorum = await asker.CallAsync(new DescribeQuorumRequest
        {
            Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new() { PartitionIndex = 0 }] }],
        }, 2);
        DescribeQuorumResponse.PartitionData log = quorum.Topics[0].Partitions[0];
        Assert.Equal(100, log.LeaderId);
        Assert.Equal([1, 2], log.Observers.Select(static observer => observer.ReplicaId));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Brokers_reconnect_to_a_controller_that_was_down_for_longer_than_their_timeout()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, new() { ["controller.quorum.fetch.timeout.ms"] = "2000" });
        await cluster.Controller.Server.StopAsync();
        // Long enough for the brokers to time out on the leader.
        await Task.Delay(TimeSpan.FromMilliseconds(2_500));
        await cluster.Controller.RestartAsync();
        await cluster.Brokers[0].CreateTopicAsync(Topic, Partitions);
        Assert.Equal(Partitions, (await LedAsync(cluster.Brokers[0])).Length);
    }

    [Fact]
    public async Task The_controller_refuses_followers_of_another_cluster()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(0);
        using TestClient client = await TestClient.ConnectAsync(cluster.ControllerPort);
        FetchResponse response = await client.CallAsync(
            new FetchRequest { ClusterId = "another", Topics = [new() { TopicId = Uuid.One, Partitions = [new()] }] }, 17);
        Assert.Equal(ErrorCode.InconsistentClusterId, response.ErrorCode);
        response = await client.CallAsync(new FetchRequest(), 17);
        Assert.Equal(ErrorCode.InvalidRequest, response.ErrorCode);
    }

    [Fact]
    public async Task A_damaged_envelope_is_an_invalid_request()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(0);
        using TestClient client = await TestClient.ConnectAsync(cluster.ControllerPort);
        EnvelopeResponse response = await client.CallAsync(
            new EnvelopeRequest { RequestData = new byte[] { 0, 19, 0 }, RequestPrincipal = null }, 0);
        Assert.Equal(ErrorCode.InvalidRequest, response.ErrorCode);
        response = await client.CallAsync(
            new EnvelopeRequest { RequestData = new byte[] { 0, 19, 0, 99, 0, 0, 0, 1 }, RequestPrincipal = null }, 0);
        Assert.Equal(ErrorCode.UnsupportedVersion, response.ErrorCode);
        response = await client.CallAsync(
            new EnvelopeRequest { RequestData = new byte[] { 0, 3, 0, 12, 0, 0, 0, 1 }, RequestPrincipal = null }, 0);
        Assert.Equal(ErrorCode.InvalidRequest, response.ErrorCode);
        response = await client.CallAsync(
            new EnvelopeRequest { RequestData = new byte[] { 0, 19, 0, 7, 0, 0, 0, 1 }, RequestPrincipal = new byte[] { 0, 9 } }, 0);
        Assert.Equal(ErrorCode.PrincipalDeserializationFailure, response.ErrorCode);
    }

    /// <summary>The topic's partitions, once this broker knows a leader for each.</summary>
    private static async Task<MetadataResponse.MetadataResponsePartition[]> LedAsync(TestBroker broker)
    {
        using TestClient client = await broker.ConnectAsync();
        MetadataResponse response = await UntilAsync(
            () => client.CallAsync(new MetadataRequest { Topics = [new() { Name = Topic }] }, MetadataVersion),
            static response => response.Topics[0].Partitions is { Length: Partitions } all
                && all.All(static partition => partition.LeaderId > 0));
        return response.Topics[0].Partitions;
    }

    private static async Task ProduceAsync(TestCluster cluster, MetadataResponse.MetadataResponsePartition partition, string value)
    {
        using TestClient client = await cluster.Brokers[partition.LeaderId - 1].ConnectAsync();
        await UntilAsync(async () =>
        {
            ProduceResponse response = await client.CallAsync(
                TestRequests.Produce(Topic, partition.PartitionIndex, Batches.Of(value), timeoutMs: 5_000), 9);
            ErrorCode error = response.Responses[0].PartitionResponses[0].ErrorCode;
            // Brokers learn of a topic one after the other.
            Assert.Contains(error, (ErrorCode[])[ErrorCode.None, ErrorCode.UnknownTopicOrPartition, ErrorCode.NotLeaderOrFollower]);
            return error == ErrorCode.None;
        });
    }
}
