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
    [InlineData(false)]
    [InlineData(true)]
    public void The_most_recent_log_wins_over_a_replica_that_was_in_sync_then(bool isFromCopy)
    {
        if (isFromCopy) BeginWithCopy();
        ExpireSession(nowMs: 0);
        _cluster.Start(2, previousEpoch: isFromCopy ? _cluster.Fixture.Image.Brokers[2].Epoch : LostEpoch);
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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Brokers_that_start_late_stay_candidates_unless_one_has_kept_running(bool hasKeptRunning)
    {
        BeginWithCopy();
        ExpireSession(nowMs: 0);
        if (hasKeptRunning) _cluster.Fixture.Heartbeat(3, nowMs: 8_000);
        ExpireSession(nowMs: 9_000);

        Assert.Equal(hasKeptRunning ? [] : [1, 2, 3], _cluster.Partition.LastKnownElr);
    }

    [Fact]
    public void A_leader_that_stops_hands_nothing_to_brokers_that_are_active_only_in_the_copy()
    {
        BeginWithCopy();
        _cluster.Heartbeat(1);
        _cluster.Fixture.Heartbeat(1, wantShutDown: true);

        Assert.Equal([1, 2, 3], _cluster.Partition.LastKnownElr);
    }

    [Theory]
    [InlineData(30, false)]
    [InlineData(0, false)]
    [InlineData(0, true)]
    public void A_leader_that_runs_with_the_original_hands_nothing_over_when_it_stops(int offsetsAhead, bool hasControllerRestarted)
    {
        MetadataController controller = _cluster.Fixture.Controller;
        RequireTwoInSync();
        _cluster.Fence(2, 3);
        BeginWithCopy();
        _cluster.Start(3, previousEpoch: controller.Image.Brokers[3].Epoch);
        if (hasControllerRestarted) controller.ForgetSessions();
        foreach (bool stops in (bool[])[false, true])
        {
            (long epoch, long offset) = (controller.Image.Brokers[1].Epoch, controller.Image.Offset + offsetsAhead);
            controller.RenewSession(1, epoch, nowMs: 0);
            ExpireSession(nowMs: 0);
            _cluster.Fixture.Run(controller.BrokerHeartbeat(
                new() { BrokerId = 1, BrokerEpoch = epoch, CurrentMetadataOffset = offset, WantShutDown = stops }, nowMs: 0));
        }

        Assert.Equal(PartitionImage.NoLeader, _cluster.Partition.Leader);
        Assert.Equal([1, 3], _cluster.Partition.LastKnownElr);
    }

    [Fact]
    public void The_note_on_the_copy_goes_when_the_last_broker_has_confirmed_it()
    {
        BeginWithCopy();
        for (int id = 1; id <= 3; id++)
        {
            _cluster.Heartbeat(id);
            ExpireSession(nowMs: 0);
            Assert.Equal(id == 3, CopiedLogNote.Of(_cluster.Fixture.Image) is null);
        }
    }

    [Fact]
    public void A_broker_that_has_run_with_the_copy_restarts_as_usual()
    {
        BeginWithCopy();
        _cluster.Heartbeat(1, 2, 3);
        _cluster.Start(2, previousEpoch: _cluster.Fixture.Image.Brokers[2].Epoch);

        Assert.Equal(1, _cluster.Partition.Leader);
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

    [Theory]
    [InlineData(null, 1)]
    [InlineData(2, PartitionImage.NoLeader)]
    public void No_replica_is_awaited_if_fewer_than_min_insync_replicas_are_down_or_restored(int? restored, int leader)
    {
        RequireTwoInSync();
        _cluster.RestoredBroker = restored;
        ReportEqualLogsWithoutTheThird();

        Assert.Equal(leader, _cluster.Partition.Leader);
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, PartitionImage.NoLeader)]
    public void A_moved_node_counts_as_complete_if_a_broker_that_still_runs_has_confirmed_its_metadata(int confirming, int leader)
    {
        RequireTwoInSync();
        BeginWithCopy();
        _cluster.RestoredBroker = 1;
        _cluster.Start(1);
        _cluster.Heartbeat(confirming);
        if (confirming != 2) _cluster.Start(2);
        _cluster.Fence(3);
        _cluster.ReportLog(1, lastEpoch: 0, end: 50);
        _cluster.ReportLog(2, lastEpoch: 0, end: 60);

        Assert.Equal(leader, _cluster.Partition.Leader);
    }

    [Fact]
    public void The_only_member_of_an_outdated_isr_does_not_win_over_a_longer_log()
    {
        _cluster.Fence(2, 3);
        BeginWithCopy();
        _cluster.Start(2, previousEpoch: LostEpoch);
        _cluster.Start(1, previousEpoch: _cluster.Fixture.Image.Brokers[1].Epoch);
        _cluster.ReportLog(1, lastEpoch: 0, end: 50);
        _cluster.ReportLog(2, lastEpoch: 0, end: 90);

        Assert.Equal(2, _cluster.Partition.Leader);
    }

    private void ReportEqualLogsWithoutTheThird(params int[] aheadOf)
    {
        _cluster.Start(2, previousEpoch: LostEpoch);
        _cluster.Start(1);
        _cluster.Fence(3);
        _cluster.ReportLog(1, lastEpoch: 0, end: 50, aheadOf: aheadOf);
        _cluster.ReportLog(2, lastEpoch: 0, end: 50);
    }

    private void BeginWithCopy()
    {
        _cluster.Fixture.Controller.ForgetSessions();
        _cluster.Fixture.Commit(_cluster.Fixture.Controller.NoteCopiedLog());
    }

    private void RequireTwoInSync() => _cluster.Fixture.Commit(
        [new ConfigRecord { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = "t", Name = MinInSync, Value = "2" }]);

    private void ExpireSession(long nowMs) => _cluster.Fixture.Commit(_cluster.Fixture.Controller.FenceExpiredBroker(nowMs));
}
