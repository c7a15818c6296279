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
        Assert.Equal(ErrorCode.IneligibleReplica, Send());

        cluster.Heartbeat(2);

        Assert.Equal(ErrorCode.InvalidUpdateVersion, Send());
        proposal.PartitionEpoch = cluster.Partition.PartitionEpoch;
        Assert.Equal(ErrorCode.None, Send());

        ErrorCode Send() => fixture.Run(fixture.Controller.AlterPartition(new()
        {
            BrokerId = 1,
            BrokerEpoch = fixture.Image.Brokers[1].Epoch,
            Topics = [new() { TopicId = fixture.Image.Topic("t")!.Id, Partitions = [proposal] }],
        })).Topics[0].Partitions[0].ErrorCode;
    }
}
