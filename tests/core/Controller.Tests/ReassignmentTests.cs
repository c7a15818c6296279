using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class ReassignmentTests
{
    private readonly ControllerFixture _fixture = new(6);

    private PartitionImage Partition => _fixture.Image.Topic("t")!.Partitions[0];

    [Fact]
    public void A_reassignment_is_not_cancelled_when_only_new_replicas_are_in_sync()
    {
        Create([1, 2]);
        Assert.Equal(ErrorCode.None, Move([3, 4]));
        InSync(1, 2, 3);
        _fixture.Heartbeat(1, wantFence: true);
        _fixture.Heartbeat(2, wantFence: true);
        Assert.Equal([3], Partition.Isr);
        Assert.Equal(3, Partition.Leader);

        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Move(null));
        Assert.Equal(3, Partition.Leader);

        _fixture.Alter(ConfigResource.Topic("t"), "unclean.leader.election.enable", 0, "true");
        Assert.Equal(ErrorCode.None, Move(null));
        Assert.Equal([1, 2], Partition.Replicas);
        Assert.Equal(PartitionImage.NoLeader, Partition.Leader);
        _fixture.Heartbeat(2);
        Assert.Equal((2, 1), (Partition.Leader, Partition.LeaderRecoveryState));
    }

    [Fact]
    public void A_cancelled_reassignment_keeps_the_original_replicas()
    {
        Create([1, 2]);
        Move([2, 3]);
        Assert.Equal([2, 3, 1], Partition.Replicas);
        Assert.Equal(ErrorCode.None, Move(null));
        Assert.Equal([2, 1], Partition.Replicas);
        Assert.Equal([1, 2], Partition.Isr.Order());
        Assert.Equal(ErrorCode.NoReassignmentInProgress, Move(null));
    }

    [Fact]
    public void A_plan_that_is_submitted_again_stays_what_it_was()
    {
        Create([1]);
        Move([1, 2, 3]);
        InSync(1, 2);

        Assert.Equal(ErrorCode.None, Move([1, 2, 3]));

        Assert.Equal([2, 3], Partition.AddingReplicas);
        Assert.Equal(ErrorCode.None, Move(null));
        Assert.Equal([1], Partition.Replicas);
    }

    [Fact]
    public void A_reassignment_back_to_the_first_replicas_ends_the_move_at_once()
    {
        Create([1, 2]);
        Move([1, 3]);
        Move([1, 3]);

        Assert.Equal(ErrorCode.None, Move([1, 2]));

        Assert.Equal([1, 2], Partition.Replicas);
        Assert.False(Partition.IsReassigning);
    }

    [Fact]
    public void A_changed_target_keeps_the_ISR_until_the_new_replicas_are_in_sync()
    {
        Create([1, 2, 3]);
        Move([4, 5, 6]);
        InSync(1, 2, 3, 4);

        Assert.Equal(ErrorCode.None, Move([1, 5, 6]));

        Assert.Equal([1, 2, 3, 4], Partition.Isr.Order());
        Assert.Equal([2, 3, 4], Partition.RemovingReplicas);
        InSync(1, 2, 3, 4, 5, 6);
        Assert.Equal([1, 5, 6], Partition.Replicas);
        Assert.Equal([1, 5, 6], Partition.Isr.Order());
    }

    [Fact]
    public void A_reassignment_to_fewer_replicas_completes_when_all_that_stay_are_in_sync()
    {
        Create([1, 2, 3]);
        InSync(1, 2);
        Move([2, 3]);
        Assert.True(Partition.IsReassigning);
        Assert.Equal([1, 2], Partition.Isr);
        InSync(1, 2, 3);
        Assert.Equal([2, 3], Partition.Replicas);
        Assert.False(Partition.IsReassigning);
    }

    [Fact]
    public void A_replica_that_stays_and_is_down_does_not_block_a_reassignment()
    {
        Create([1, 2, 3]);
        _fixture.Heartbeat(3, wantFence: true);
        Move([1, 3, 4]);
        InSync(1, 2, 4);
        Assert.Equal([1, 3, 4], Partition.Replicas);
        Assert.False(Partition.IsReassigning);
        Assert.Equal([1, 4], Partition.Isr);
    }

    private void Create(int[] replicas) => Assert.Equal(
        ErrorCode.None,
        _fixture.Run(_fixture.Controller.CreateTopics(
            new CreateTopicsRequest { Topics = [ControllerFixture.Manual("t", (0, replicas))] })).Topics[0].ErrorCode);

    private ErrorCode Move(int[]? replicas) => _fixture.Run(_fixture.Controller.AlterPartitionReassignments(new()
    {
        Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = 0, Replicas = replicas }] }],
    })).Responses[0].Partitions[0].ErrorCode;

    private void InSync(params int[] isr) => _fixture.Run(_fixture.Controller.AlterPartition(new AlterPartitionRequest
    {
        BrokerId = Partition.Leader,
        BrokerEpoch = _fixture.Image.Brokers[Partition.Leader].Epoch,
        Topics =
        [
            new()
            {
                TopicId = _fixture.Image.Topic("t")!.Id,
                Partitions =
                [
                    new()
                    {
                        LeaderEpoch = Partition.LeaderEpoch,
                        PartitionEpoch = Partition.PartitionEpoch,
                        NewIsrWithEpochs = [.. isr.Select(static id => new AlterPartitionRequest.BrokerState { BrokerId = id })],
                    },
                ],
            },
        ],
    }));
}
