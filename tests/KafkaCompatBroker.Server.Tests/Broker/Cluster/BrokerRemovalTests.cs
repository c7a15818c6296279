using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>How an operator takes a broker out of a cluster for good (KIP-1066).</summary>
public class BrokerRemovalTests
{
    private const int Partitions = 4;

    [Fact]
    public async Task A_broker_is_cordoned_emptied_and_removed()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, new() { ["broker.heartbeat.interval.ms"] = "50" });
        await cluster.Brokers[0].CreateTopicAsync("t", Partitions);
        using TestClient leaving = await cluster.Brokers[1].ConnectAsync();
        using TestClient staying = await cluster.Brokers[0].ConnectAsync();

        IncrementalAlterConfigsResponse cordoned = await leaving.CallAsync(
            ConfigRequests.Alter(ConfigResourceType.Broker, "2", [("cordoned.log.dirs", "*")]), 1);
        Assert.Equal(ErrorCode.None, cordoned.Responses[0].ErrorCode);
        await UntilAsync(async () => await CheckPlacementAsync(staying) == ErrorCode.InvalidReplicationFactor);

        AlterPartitionReassignmentsResponse moved =
            await staying.CallAsync(
                new AlterPartitionReassignmentsRequest
                {
                    Topics =
                        [new() { Name = "t", Partitions = [.. Enumerable.Range(0, Partitions).Select(Move)] }],
                }, 1);
        Assert.All(moved.Responses[0].Partitions, static partition => Assert.Equal(ErrorCode.None, partition.ErrorCode));
        await UntilAsync(async () =>
            (await DescribeAsync(staying)).Topics[0].Partitions is { Length: Partitions } all
            && all.All(static partition => partition is { LeaderId: 1, ReplicaNodes: [1] }));

        await cluster.Brokers[1].Server.StopAsync();
        UnregisterBrokerResponse removed = await staying.CallAsync(new UnregisterBrokerRequest { BrokerId = 2 }, 0);
        Assert.Equal(ErrorCode.None, removed.ErrorCode);
        await UntilAsync(async () => (await DescribeAsync(staying)).Brokers is [{ NodeId: 1 }]);
        await cluster.Brokers[0].CreateTopicAsync("after", Partitions);
    }

    private static AlterPartitionReassignmentsRequest.ReassignablePartition Move(int index) =>
        new() { PartitionIndex = index, Replicas = [1] };

    private static Task<MetadataResponse> DescribeAsync(TestClient client) =>
        client.CallAsync(new MetadataRequest { Topics = [new() { Name = "t" }] }, 12);

    private static async Task<ErrorCode> CheckPlacementAsync(TestClient client) =>
        (await client.CallAsync(
            new CreateTopicsRequest { ValidateOnly = true, Topics = [new() { Name = "both", NumPartitions = 1, ReplicationFactor = 2 }] },
            7))
            .Topics[0].ErrorCode;
}
