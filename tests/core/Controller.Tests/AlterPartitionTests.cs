using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class AlterPartitionTests
{
    private readonly ControllerFixture _fixture = new(3);

    public AlterPartitionTests() => _fixture.Create("t", 1, 3, ("min.insync.replicas", "2"));

    private PartitionImage Partition => _fixture.Image.Topic("t")!.Partitions[0];

    private int[] Others => [.. Partition.Replicas.Where(id => id != Partition.Leader)];

    [Fact]
    public void Leader_shrinks_and_expands_its_in_sync_replicas()
    {
        AlterPartitionResponse.PartitionData shrunk = Alter([Partition.Leader]);
        Assert.Equal((ErrorCode.None, 1, 0), (shrunk.ErrorCode, shrunk.PartitionEpoch, shrunk.LeaderEpoch));
        Assert.Equal([Partition.Leader], Partition.Isr);
        Assert.Equal(Others.Order(), Partition.EligibleLeaderReplicas.Order());

        AlterPartitionResponse.PartitionData grown = Alter([Partition.Leader, Others[0]]);

        Assert.Equal([Partition.Leader, Others[0]], grown.Isr);
        Assert.Empty(Partition.EligibleLeaderReplicas);
    }

    [Theory]
    [InlineData(0, -1, ErrorCode.NotController, ErrorCode.InvalidUpdateVersion)]
    [InlineData(-1, 0, ErrorCode.FencedLeaderEpoch, ErrorCode.NotController)]
    public void Epochs_must_be_those_of_the_controller(int leaderEpochOff, int partitionEpochOff, ErrorCode older, ErrorCode newer)
    {
        bool isLeaderEpoch = leaderEpochOff != 0;
        Assert.Equal(isLeaderEpoch ? older : newer, Alter([Partition.Leader], leaderEpochOff, partitionEpochOff).ErrorCode);
        Assert.Equal(isLeaderEpoch ? newer : older, Alter([Partition.Leader], -leaderEpochOff, -partitionEpochOff).ErrorCode);
    }

    [Fact]
    public void Broker_that_is_fenced_or_has_another_epoch_is_not_eligible()
    {
        int other = Others[0];
        Assert.Equal(ErrorCode.IneligibleReplica, Alter([Partition.Leader, other], brokerEpochOff: 1).ErrorCode);
        _fixture.Heartbeat(other, wantFence: true);
        int partitionEpoch = Partition.PartitionEpoch;

        Assert.Equal(ErrorCode.IneligibleReplica, Alter([Partition.Leader, other]).ErrorCode);

        // The leader is one of Kafka's, which expects a refusal to change nothing.
        Assert.Equal(partitionEpoch, Partition.PartitionEpoch);
    }

    [Fact]
    public void A_replica_in_a_failed_directory_is_not_eligible()
    {
        BrokerImage broker = _fixture.Image.Brokers[Others[0]];
        BrokerRegistrationRequest registration = _fixture.Registration(broker.Id, previousEpoch: broker.Epoch);
        registration.LogDirs = [.. broker.LogDirs, new(7, 7)];
        _fixture.Run(_fixture.Controller.RegisterBroker(registration, _fixture.Image.Offset + 1, 1_000_000));
        BrokerHeartbeatRequest heartbeat = new()
        {
            BrokerId = broker.Id,
            BrokerEpoch = _fixture.Image.Brokers[broker.Id].Epoch,
            CurrentMetadataOffset = _fixture.Image.Offset,
            OfflineLogDirs = [.. broker.LogDirs],
        };
        _fixture.Run(_fixture.Controller.BrokerHeartbeat(heartbeat, 1_000_000));

        Assert.True(_fixture.Image.IsActive(broker.Id));
        Assert.Equal(ErrorCode.IneligibleReplica, Alter([Partition.Leader, broker.Id]).ErrorCode);
    }

    [Fact]
    public void An_ISR_without_the_leader_or_with_invalid_replicas_is_refused()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Alter([Others[0]]).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, Alter([Partition.Leader, Partition.Leader]).ErrorCode);
        _fixture.Start(4);
        Assert.Equal(ErrorCode.InvalidRequest, Alter([Partition.Leader, 4]).ErrorCode);
    }

    [Fact]
    public void An_earlier_run_of_a_broker_and_an_unknown_broker_are_refused()
    {
        long epoch = _fixture.Image.Brokers[1].Epoch;

        Assert.All((AlterPartitionRequest[])[new() { BrokerId = 1, BrokerEpoch = epoch - 1 }, new() { BrokerId = 9 }], request =>
            Assert.Equal(ErrorCode.StaleBrokerEpoch, _fixture.Run(_fixture.Controller.AlterPartition(request)).ErrorCode));
    }

    [Fact]
    public void A_recovering_leader_stays_alone_and_a_recovered_one_cannot_recover_again()
    {
        int[] order = Partition.Replicas;
        foreach (int id in order) _fixture.Heartbeat(id, wantFence: true);
        foreach (int id in order) _fixture.Start(id, wasClean: false);

        Assert.Equal(ErrorCode.InvalidRequest, Alter([Partition.Leader, Others[0]], isRecovering: true).ErrorCode);
        Assert.Equal(ErrorCode.None, Alter([Partition.Leader], isRecovering: true).ErrorCode);
        Assert.Equal(ErrorCode.None, Alter([Partition.Leader]).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, Alter([Partition.Leader], isRecovering: true).ErrorCode);
    }

    [Fact]
    public void Last_known_leader_is_elected_when_no_replica_is_known_to_be_complete()
    {
        int[] order = Partition.Replicas;
        foreach (int id in order) _fixture.Heartbeat(id, wantFence: true);
        Assert.Equal([order[2]], Partition.LastKnownElr);
        foreach (int id in order.Take(2)) _fixture.Start(id, wasClean: false);
        Assert.Equal(PartitionImage.NoLeader, Partition.Leader);

        _fixture.Start(order[2], wasClean: false);

        Assert.Equal((order[2], 1), (Partition.Leader, Partition.LeaderRecoveryState));
        Assert.Equal([order[2]], Partition.Isr);
    }

    private AlterPartitionResponse.PartitionData Alter(
        int[] isr, int leaderEpochOff = 0, int partitionEpochOff = 0, long brokerEpochOff = 0, bool isRecovering = false)
    {
        AlterPartitionResponse response = _fixture.Run(_fixture.Controller.AlterPartition(new AlterPartitionRequest
        {
            BrokerId = Partition.Leader,
            BrokerEpoch = _fixture.Image.Brokers[Partition.Leader].Epoch,
            Topics =
            [
                new AlterPartitionRequest.TopicData
                {
                    TopicId = _fixture.Image.Topic("t")!.Id,
                    Partitions =
                    [
                        new AlterPartitionRequest.PartitionData
                        {
                            LeaderEpoch = Partition.LeaderEpoch + leaderEpochOff,
                            PartitionEpoch = Partition.PartitionEpoch + partitionEpochOff,
                            LeaderRecoveryState = (sbyte)(isRecovering ? 1 : 0),
                            NewIsrWithEpochs =
                            [
                                .. isr.Select(id => new AlterPartitionRequest.BrokerState
                                {
                                    BrokerId = id,
                                    BrokerEpoch = _fixture.Image.Brokers[id].Epoch + (id == Partition.Leader ? 0 : brokerEpochOff),
                                }),
                            ],
                        },
                    ],
                },
            ],
        }));
        return response.Topics[0].Partitions[0];
    }
}
