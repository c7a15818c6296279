using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller.Tests;

public class BrokerRegistrationLifecycleTests
{
    private static PartitionImage Partition(ControllerFixture fixture, string topic = "t", int index = 0) =>
        fixture.Image.Topic(topic)!.Partitions[index];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_restart_of_the_only_node_raises_leader_epochs_by_two(bool isClean)
    {
        var fixture = new ControllerFixture();
        fixture.Create("t");
        if (isClean)
        {
            Assert.False(fixture.Heartbeat(1, wantShutDown: true).ShouldShutDown);
            Assert.True(fixture.Heartbeat(1, wantShutDown: true).ShouldShutDown);
            Assert.Equal(PartitionImage.NoLeader, Partition(fixture).Leader);
            Assert.Equal([1], Partition(fixture).EligibleLeaderReplicas);
            Assert.Equal([1], Partition(fixture).LastKnownElr);
        }

        fixture.Start(1, wasClean: isClean);
        PartitionImage partition = Partition(fixture);
        Assert.Equal((1, 2), (partition.Leader, partition.LeaderEpoch));
        Assert.Equal([1], partition.Isr);
        Assert.Empty(partition.EligibleLeaderReplicas);
        Assert.Empty(partition.LastKnownElr);
    }

    [Fact]
    public void Records_of_a_controlled_shutdown_are_those_that_kafka_writes()
    {
        var fixture = new ControllerFixture();
        fixture.Create("t");
        int before = fixture.Log.Count;
        fixture.Heartbeat(1, wantShutDown: true);
        IMessage[] written = [.. fixture.Log.Skip(before)];
        var change = Assert.IsType<BrokerRegistrationChangeRecord>(written[0]);
        Assert.Equal((sbyte)1, change.InControlledShutdown);
        Assert.Equal(1, RecordVersions.Of(change, fixture.Image.MetadataVersion));
        var partition = Assert.IsType<PartitionChangeRecord>(written[1]);
        Assert.Equal(-1, partition.Leader);
        Assert.Empty(partition.Isr!);
        Assert.Equal([1], partition.EligibleLeaderReplicas!);
        Assert.Equal([1], partition.LastKnownElr!);
    }

    [Fact]
    public void Without_eligible_leader_replicas_the_last_in_sync_replica_stays()
    {
        var fixture = new ControllerFixture(1, 20);
        fixture.Create("t");
        fixture.Heartbeat(1, wantFence: true);
        Assert.Equal([1], Partition(fixture).Isr);
        Assert.Equal(PartitionImage.NoLeader, Partition(fixture).Leader);
        fixture.Heartbeat(1);
        Assert.Equal(1, Partition(fixture).Leader);
    }

    [Fact]
    public void Another_in_sync_replica_takes_over()
    {
        var fixture = new ControllerFixture(3);
        fixture.Create("t", 1, 3);
        int first = Partition(fixture).Leader;
        fixture.Heartbeat(first, wantFence: true);
        PartitionImage partition = Partition(fixture);
        Assert.NotEqual(first, partition.Leader);
        Assert.DoesNotContain(first, partition.Isr);
        Assert.Equal(1, partition.LeaderEpoch);
        Assert.Empty(partition.EligibleLeaderReplicas);
    }

    [Fact]
    public void A_partition_that_is_offline_when_ELR_is_disabled_waits_for_a_complete_replica()
    {
        var fixture = new ControllerFixture(2);
        fixture.Create("t", 1, 2);
        int[] order = Partition(fixture).Replicas;
        foreach (int id in order) fixture.Heartbeat(id, wantFence: true);
        fixture.Run(fixture.Controller.UpdateFeatures(
            new() { FeatureUpdates = [new() { Feature = FeatureNames.EligibleLeaderReplicas, UpgradeType = 2 }] }, 1, 1));
        Assert.False(fixture.Image.HasEligibleLeaderReplicas);

        foreach (int id in order) fixture.Heartbeat(id);
        Assert.Equal(order[1], Partition(fixture).Leader);
    }

    [Fact]
    public void A_controller_that_is_not_active_has_properties_of_its_own()
    {
        var fixture = new ControllerFixture();
        fixture.Commit([new RegisterControllerRecord { ControllerId = 7 }]);
        Assert.Equal(ErrorCode.None, fixture.Alter(ConfigResource.Broker(7), "max.connections", 0, "9").ErrorCode);
    }

    [Fact]
    public void Replicas_that_leave_below_the_minimum_stay_eligible_and_lead_again()
    {
        var fixture = new ControllerFixture(3);
        fixture.Create("t", 1, 3, ("min.insync.replicas", "2"));
        int[] order = Partition(fixture).Replicas;
        foreach (int id in order) fixture.Heartbeat(id, wantFence: true);
        PartitionImage partition = Partition(fixture);
        Assert.Equal(PartitionImage.NoLeader, partition.Leader);
        Assert.Empty(partition.Isr);
        Assert.Equal(order.Skip(1).Order(), partition.EligibleLeaderReplicas.Order());
        fixture.Heartbeat(order[0]);
        Assert.Equal(PartitionImage.NoLeader, Partition(fixture).Leader);
        fixture.Heartbeat(order[1]);
        Assert.Equal(order[1], Partition(fixture).Leader);
    }

    [Fact]
    public void A_replica_that_may_have_lost_writes_is_not_eligible_while_another_is()
    {
        var fixture = new ControllerFixture(3);
        fixture.Create("t", 1, 3, ("min.insync.replicas", "2"));
        int[] order = Partition(fixture).Replicas;
        foreach (int id in order) fixture.Heartbeat(id, wantFence: true);
        fixture.Start(order[1], wasClean: false);
        Assert.Equal(PartitionImage.NoLeader, Partition(fixture).Leader);
        Assert.Equal([order[2]], Partition(fixture).EligibleLeaderReplicas);
    }

    [Theory]
    [InlineData(true, "1", true)]
    [InlineData(true, "3", true)]
    [InlineData(true, "1", false)]
    [InlineData(false, "1", true)]
    [InlineData(false, "3", false)]
    public void A_changed_minimum_leaves_an_offline_partition_its_candidates(bool isOfTopic, string minimum, bool wasClean)
    {
        var fixture = new ControllerFixture(3);
        fixture.Alter(ConfigResource.AllBrokers, "min.insync.replicas", 0, "2");
        fixture.Create("t", 1, 3);
        int[] order = Partition(fixture).Replicas;
        foreach (int id in order) fixture.Heartbeat(id, wantFence: true);

        ConfigResource resource = isOfTopic ? ConfigResource.Topic("t") : ConfigResource.AllBrokers;
        Assert.Equal(ErrorCode.None, fixture.Alter(resource, "min.insync.replicas", 0, minimum).ErrorCode);

        fixture.Start(order[0]);
        Assert.Equal(PartitionImage.NoLeader, Partition(fixture).Leader);
        fixture.Start(order[1], wasClean: wasClean);
        fixture.Start(order[2], wasClean: wasClean);
        Assert.Equal(wasClean ? order[1] : order[2], Partition(fixture).Leader);
    }

    [Theory]
    [InlineData("t", 0)]
    [InlineData(null, 0)]
    [InlineData("other", 1)]
    public void A_changed_minimum_ends_the_eligibility_of_replicas_that_a_leader_can_now_leave_behind(string? topic, int eligible)
    {
        var fixture = new ControllerFixture(3);
        fixture.Alter(ConfigResource.AllBrokers, "min.insync.replicas", 0, "2");
        fixture.Create("t", 1, 3);
        fixture.Create("other");
        foreach (int id in Partition(fixture).Replicas[..2]) fixture.Heartbeat(id, wantFence: true);
        Assert.Single(Partition(fixture).EligibleLeaderReplicas);

        fixture.Alter(topic is null ? ConfigResource.AllBrokers : ConfigResource.Topic(topic), "min.insync.replicas", 0, "1");

        Assert.Equal(eligible, Partition(fixture).EligibleLeaderReplicas.Length);
    }

    /// <summary>A node that knows no eligible leader replicas cannot read that record.</summary>
    [Fact]
    public void A_changed_minimum_clears_nothing_in_a_cluster_without_eligible_leaders()
    {
        ControllerFixture fixture = new ReportingCluster([1, 2], hasElr: false).Fixture;

        Assert.Equal(ErrorCode.None, fixture.Alter(ConfigResource.Topic("t"), "min.insync.replicas", 0, "2").ErrorCode);

        Assert.Empty(fixture.Log.OfType<ClearElrRecord>());
    }

    [Fact]
    public void Silent_brokers_are_fenced_when_their_session_expires()
    {
        var fixture = new ControllerFixture(2);
        fixture.Heartbeat(1, nowMs: 110_000);
        fixture.Heartbeat(2, nowMs: 101_000);
        Assert.Empty(fixture.Controller.FenceExpiredBroker(109_999));
        fixture.Commit(fixture.Controller.FenceExpiredBroker(110_000));
        Assert.True(fixture.Image.Brokers[2].IsFenced);
        Assert.Empty(fixture.Controller.FenceExpiredBroker(110_000));
    }

    [Fact]
    public void Stale_or_unknown_brokers_are_refused()
    {
        var fixture = new ControllerFixture();
        Assert.Equal(
            ErrorCode.StaleBrokerEpoch,
            fixture.Controller.BrokerHeartbeat(new BrokerHeartbeatRequest { BrokerId = 1, BrokerEpoch = 0 }, 0).Response.ErrorCode);
        Assert.Equal(
            ErrorCode.StaleBrokerEpoch,
            fixture.Controller.BrokerHeartbeat(new BrokerHeartbeatRequest { BrokerId = 5 }, 0).Response.ErrorCode);
        Assert.Equal(
            ErrorCode.BrokerIdNotRegistered,
            fixture.Controller.UnregisterBroker(new UnregisterBrokerRequest { BrokerId = 77 }).Response.ErrorCode);
        BrokerRegistrationRequest foreign = fixture.Registration(2);
        foreign.ClusterId = "other";
        Assert.Equal(ErrorCode.InconsistentClusterId, fixture.Controller.RegisterBroker(foreign, 99, 0).Response.ErrorCode);
        BrokerRegistrationRequest old = fixture.Registration(2);
        old.Features = [];
        Assert.Equal(ErrorCode.UnsupportedVersion, fixture.Controller.RegisterBroker(old, 99, 0).Response.ErrorCode);
    }

    [Fact]
    public void Producer_ids_are_given_out_once()
    {
        var fixture = new ControllerFixture();
        var request = new AllocateProducerIdsRequest { BrokerId = 1, BrokerEpoch = fixture.Image.Brokers[1].Epoch };
        Assert.Equal(
            (0L, 1000),
            (fixture.Run(fixture.Controller.AllocateProducerIds(request)) is var first ? first.ProducerIdStart : -1, first.ProducerIdLen));
        Assert.Equal(1000, fixture.Run(fixture.Controller.AllocateProducerIds(request)).ProducerIdStart);
        Assert.Equal(
            ErrorCode.StaleBrokerEpoch,
            fixture.Controller.AllocateProducerIds(new AllocateProducerIdsRequest { BrokerId = 1, BrokerEpoch = -1 }).Response.ErrorCode);
    }

    [Fact]
    public void Producer_ids_are_skipped_while_a_broker_with_replicas_cannot_report_those_in_its_logs()
    {
        var fixture = new ControllerFixture(brokers: 2);
        var request = new AllocateProducerIdsRequest { BrokerId = 1, BrokerEpoch = fixture.Image.Brokers[1].Epoch };
        fixture.Create("t", replicationFactor: 2);
        Assert.Equal(0, fixture.Run(fixture.Controller.AllocateProducerIds(request)).ProducerIdStart);

        fixture.Heartbeat(2, wantFence: true);
        long rolledBack = fixture.Controller.AllocateProducerIds(request).Response.ProducerIdStart;
        long first = fixture.Run(fixture.Controller.AllocateProducerIds(request)).ProducerIdStart;

        Assert.InRange(first, 1_000_000, int.MaxValue);
        Assert.NotEqual(rolledBack, first);
        fixture.Heartbeat(2);
        Assert.Equal(first + 1000, fixture.Run(fixture.Controller.AllocateProducerIds(request)).ProducerIdStart);
    }

    [Fact]
    public void Preferred_leaders_can_be_elected_back()
    {
        var fixture = new ControllerFixture(3);
        fixture.Create("t", 1, 3);
        int preferred = Partition(fixture).Replicas[0];
        fixture.Heartbeat(preferred, wantFence: true);
        fixture.Heartbeat(preferred);
        PartitionImage partition = Partition(fixture);
        fixture.Run(fixture.Controller.AlterPartition(new AlterPartitionRequest
        {
            BrokerId = partition.Leader,
            BrokerEpoch = fixture.Image.Brokers[partition.Leader].Epoch,
            Topics =
            [
                new AlterPartitionRequest.TopicData
                {
                    TopicId = fixture.Image.Topic("t")!.Id,
                    Partitions =
                    [
                        new AlterPartitionRequest.PartitionData
                        {
                            LeaderEpoch = partition.LeaderEpoch,
                            PartitionEpoch = partition.PartitionEpoch,
                            NewIsrWithEpochs =
                                [.. partition.Replicas.Select(id => new AlterPartitionRequest.BrokerState
                                {
                                    BrokerId = id, BrokerEpoch = fixture.Image.Brokers[id].Epoch,
                                })],
                        },
                    ],
                },
            ],
        }));
        Assert.Equal(3, Partition(fixture).Isr.Length);
        ElectLeadersResponse response = fixture.Run(fixture.Controller.ElectLeaders(new ElectLeadersRequest { TopicPartitions = null }));
        Assert.Equal(ErrorCode.None, Assert.Single(Assert.Single(response.ReplicaElectionResults).PartitionResult).ErrorCode);
        Assert.Equal(preferred, Partition(fixture).Leader);
    }
}
