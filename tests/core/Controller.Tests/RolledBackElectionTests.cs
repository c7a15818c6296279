using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>The metadata is from when all replicas were in sync.</summary>
public sealed class RolledBackElectionTests
{
    private const long LostEpoch = 5_000;
    private const string MinInSync = "min.insync.replicas";

    private readonly ReportingCluster _cluster = new([1, 2, 3]);

    public RolledBackElectionTests() => _cluster.Fixture.Controller.ForgetSessions();

    [Theory]
    [InlineData(RollbackEvidence.None)]
    [InlineData(RollbackEvidence.MissingRecords)]
    [InlineData(RollbackEvidence.Declared)]
    public void The_most_recent_log_wins_over_a_replica_that_was_in_sync_then(RollbackEvidence atActivation)
    {
        Activate(atActivation);
        ExpireSession(nowMs: 0);
        _cluster.Start(2, previousEpoch: atActivation == RollbackEvidence.None ? LostEpoch : _cluster.Fixture.Image.Brokers[2].Epoch);
        _cluster.Fence(3);
        _cluster.Start(1, previousEpoch: _cluster.Fixture.Image.Brokers[1].Epoch);
        _cluster.ReportLog(1, lastEpoch: 0, end: 50, aheadOf: 3);
        _cluster.ReportLog(2, lastEpoch: 0, end: 90);
        Assert.Equal(PartitionImage.NoLeader, _cluster.Partition.Leader);

        _cluster.Start(3);
        _cluster.ReportLog(3, lastEpoch: 0, end: 100);
        Assert.Equal(3, _cluster.Partition.Leader);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replica_that_is_down_is_given_up_if_it_is_behind_or_by_an_operator(bool isBehind)
    {
        _cluster.Start(2, previousEpoch: LostEpoch);
        _cluster.Start(1);
        _cluster.Fence(3);
        _cluster.ReportLog(1, lastEpoch: 0, end: 50);
        _cluster.ReportLog(2, lastEpoch: 0, end: 90, aheadOf: isBehind ? [3] : []);
        if (!isBehind) _cluster.Elect(isUnclean: true);

        Assert.Equal(2, _cluster.Partition.Leader);
    }

    [Fact]
    public void Brokers_that_start_late_or_stop_stay_candidates()
    {
        Activate(RollbackEvidence.MissingRecords);
        _cluster.Fixture.Heartbeat(1, wantShutDown: true);
        ExpireSession(nowMs: 0);
        ExpireSession(nowMs: 9_000);

        Assert.Equal([1, 2, 3], _cluster.Partition.LastKnownElr);
    }

    [Theory]
    [InlineData(RollbackEvidence.MissingRecords, false)]
    [InlineData(RollbackEvidence.Declared, true)]
    public void Only_an_operator_makes_the_eligible_replicas_of_a_stopped_cluster_doubtful(RollbackEvidence evidence, bool isDoubtful)
    {
        _cluster.Fence(1, 2, 3);
        Activate(evidence);

        Assert.Equal(isDoubtful ? [] : [3], _cluster.Partition.EligibleLeaderReplicas);
    }

    [Fact]
    public void After_a_declared_restore_the_next_controller_too_waits_for_a_replica_that_was_out_of_sync()
    {
        RequireTwoInSync();
        _cluster.Fence(3);
        Activate(RollbackEvidence.Declared);
        Activate(RollbackEvidence.None);
        ExpireSession(nowMs: 0);
        _cluster.ReportLog(1, lastEpoch: 0, end: 50, aheadOf: 3);
        _cluster.ReportLog(2, lastEpoch: 0, end: 50, aheadOf: 3);
        Assert.Equal(PartitionImage.NoLeader, _cluster.Partition.Leader);

        _cluster.Start(3);
        _cluster.ReportLog(3, lastEpoch: 0, end: 100);
        ExpireSession(nowMs: 0);
        Assert.Equal(3, _cluster.Partition.Leader);
        Assert.Null(RestoredMetadataNote.Of(_cluster.Fixture.Image));
    }

    [Fact]
    public void A_partition_that_has_gone_on_without_the_broker_keeps_its_leader()
    {
        _cluster.Fence(2);
        _cluster.Start(2, previousEpoch: LostEpoch);

        Assert.Equal(1, _cluster.Partition.Leader);
    }

    [Fact]
    public void One_of_two_equal_logs_does_not_excuse_a_replica_that_is_down()
    {
        ReportEqualLogsWithoutTheThird(aheadOf: 3);

        Assert.Equal(PartitionImage.NoLeader, _cluster.Partition.Leader);
    }

    [Fact]
    public void No_replica_is_awaited_if_fewer_than_min_insync_replicas_are_down()
    {
        RequireTwoInSync();
        ReportEqualLogsWithoutTheThird();

        Assert.Equal(1, _cluster.Partition.Leader);
    }

    [Fact]
    public void The_only_member_of_an_outdated_isr_does_not_win_over_a_longer_log()
    {
        _cluster.Fence(2, 3);
        Activate(RollbackEvidence.MissingRecords);
        _cluster.Start(2, previousEpoch: LostEpoch);
        _cluster.Start(1, previousEpoch: _cluster.Fixture.Image.Brokers[1].Epoch);
        _cluster.ReportLog(1, lastEpoch: 0, end: 50);
        _cluster.ReportLog(2, lastEpoch: 0, end: 90);

        Assert.Equal(2, _cluster.Partition.Leader);
    }

    [Fact]
    public void A_wait_is_explained_once_and_so_is_the_choice()
    {
        MetadataController controller = _cluster.Fixture.Controller;
        ReportEqualLogsWithoutTheThird();
        Assert.Matches("rolled back.*waits for broker 3", Assert.Single(controller.TakeRecoveryReasons()).Value);

        _cluster.ReportLog(2, lastEpoch: 0, end: 50);
        Assert.Empty(controller.TakeRecoveryReasons());

        _cluster.Start(3);
        _cluster.ReportLog(3, lastEpoch: 0, end: 100);
        Assert.Matches("rolled back.*Broker 3 leads.*offset 100", Assert.Single(controller.TakeRecoveryReasons()).Value);
    }

    [Fact]
    public void A_declared_restore_skips_the_leader_epochs_that_only_clients_may_have_seen()
    {
        Activate(RollbackEvidence.Declared);

        Assert.True(_cluster.Partition.LeaderEpoch > 1_000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_broker_that_stops_because_it_is_ahead_leaves_nothing_to_the_older_isr(int id)
    {
        _cluster.Heartbeat(id);
        long epoch = _cluster.Fixture.Image.Brokers[id].Epoch;
        _cluster.Fixture.Run(_cluster.Fixture.Controller.BrokerHeartbeat(
            new() { BrokerId = id, BrokerEpoch = epoch, CurrentMetadataOffset = MetadataController.AheadOffset, WantShutDown = true }, 0));

        Assert.Equal([1, 2, 3], _cluster.Partition.LastKnownElr);
    }

    private void ReportEqualLogsWithoutTheThird(params int[] aheadOf)
    {
        _cluster.Start(2, previousEpoch: LostEpoch);
        _cluster.Start(1);
        _cluster.Fence(3);
        _cluster.ReportLog(1, lastEpoch: 0, end: 50, aheadOf: aheadOf);
        _cluster.ReportLog(2, lastEpoch: 0, end: 50);
    }

    private void Activate(RollbackEvidence evidence)
    {
        _cluster.Fixture.Controller.ForgetSessions();
        _cluster.Fixture.Commit(_cluster.Fixture.Controller.RecoverFromLoss(undoneCount: 0, evidence));
    }

    private void RequireTwoInSync() => _cluster.Fixture.Commit(
        [new ConfigRecord { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = "t", Name = MinInSync, Value = "2" }]);

    private void ExpireSession(long nowMs) => _cluster.Fixture.Commit(_cluster.Fixture.Controller.FenceExpiredBroker(nowMs));
}
