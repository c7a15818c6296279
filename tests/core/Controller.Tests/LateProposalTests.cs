using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class LateProposalTests
{
    [Fact]
    public void A_proposal_that_was_refused_for_a_fenced_broker_is_not_applied_when_it_arrives_again()
    {
        ReportingCluster cluster = new([1, 2]);
        ControllerFixture fixture = cluster.Fixture;
        cluster.Fence(2);
        AlterPartitionRequest.PartitionData proposal =
            new() { LeaderEpoch = cluster.Partition.LeaderEpoch, PartitionEpoch = cluster.Partition.PartitionEpoch, NewIsr = [1, 2] };
        Assert.Equal(ErrorCode.IneligibleReplica, Send(fixture, proposal));

        cluster.Heartbeat(2);

        Assert.Equal(ErrorCode.InvalidUpdateVersion, Send(fixture, proposal));
        proposal.PartitionEpoch = cluster.Partition.PartitionEpoch;
        Assert.Equal(ErrorCode.None, Send(fixture, proposal));
    }

    [Fact]
    public void A_refusal_that_no_unfencing_can_reverse_keeps_the_partition_epoch()
    {
        ReportingCluster cluster = new([1, 2]);
        cluster.Fence(3);
        (int leaderEpoch, int partitionEpoch) = (cluster.Partition.LeaderEpoch, cluster.Partition.PartitionEpoch);
        AlterPartitionRequest.PartitionData proposal =
            new() { LeaderEpoch = leaderEpoch, PartitionEpoch = partitionEpoch, NewIsr = [1, 3] };
        Assert.Equal(ErrorCode.InvalidRequest, Send(cluster.Fixture, proposal));

        proposal.NewIsrWithEpochs = [new() { BrokerId = 1, BrokerEpoch = -1 }, new() { BrokerId = 2, BrokerEpoch = 0 }];
        Assert.Equal(ErrorCode.IneligibleReplica, Send(cluster.Fixture, proposal));

        Assert.Equal(partitionEpoch, cluster.Partition.PartitionEpoch);
    }

    private static ErrorCode Send(ControllerFixture fixture, AlterPartitionRequest.PartitionData proposal) =>
        fixture.Run(fixture.Controller.AlterPartition(new()
        {
            BrokerId = 1,
            BrokerEpoch = fixture.Image.Brokers[1].Epoch,
            Topics = [new() { TopicId = fixture.Image.Topic("t")!.Id, Partitions = [proposal] }],
        })).Topics[0].Partitions[0].ErrorCode;
}
