using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Balancing.Tests;

/// <summary>A reassignment that names a partition twice.</summary>
public sealed class RepeatedPartitionTests
{
    private static readonly int[][] Targets = [[1], [2], [3], [1, 2], [2, 1], [1, 3], [3, 4], [1, 2, 3]];

    private static IEnumerable<(int[] First, int[] Last)> Pairs => from first in Targets from last in Targets select (first, last);

    [Fact]
    public void The_last_entry_counts() => Assert.All(Pairs, static pair =>
    {
        (BalancedCluster twice, BalancedCluster once) = (Create(), Create());

        twice.Fixture.Run(twice.Fixture.Controller.AlterPartitionReassignments(Request(pair.First, pair.Last)));
        once.Reassign("t", 0, pair.Last);

        Assert.Equivalent(once.Partitions.Single(), twice.Partitions.Single(), strict: true);
    });

    // Apache Kafka and earlier releases decide both entries on the same state, and so store a mixture of them.
    [Fact]
    public void The_balancer_works_on_what_another_controller_has_stored() => Assert.All(Pairs, static pair =>
    {
        BalancedCluster cluster = Create();
        cluster.Fixture.Commit(
        [
            .. cluster.Fixture.Controller.AlterPartitionReassignments(Request(pair.First)).Records,
            .. cluster.Fixture.Controller.AlterPartitionReassignments(Request(pair.Last)).Records,
        ]);

        cluster.Command(BalanceOperation.BalanceOnce);
        for (int round = 0; round < 3; round++) cluster.Round();

        Assert.Equal(ErrorCode.None, cluster.Status.ErrorCode);
    });

    private static BalancedCluster Create()
    {
        BalancedCluster cluster = new(4);
        cluster.Fixture.Run(cluster.Fixture.Controller.CreateTopics(new() { Topics = [ControllerFixture.Manual("t", (0, [1, 2]))] }));
        return cluster;
    }

    private static AlterPartitionReassignmentsRequest Request(params int[][] targets) => new()
    {
        Topics = [new() { Name = "t", Partitions = [.. targets.Select(Entry)] }],
    };

    private static AlterPartitionReassignmentsRequest.ReassignablePartition Entry(int[] replicas) => new() { Replicas = replicas };
}
