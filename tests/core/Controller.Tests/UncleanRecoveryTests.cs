using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>Who leads when no replica is known to have all committed records. Broker 1 was the last leader.</summary>
public sealed class UncleanRecoveryTests
{
    private const int NoLeader = PartitionImage.NoLeader;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_last_leader_that_has_lost_records_waits_for_all_replicas_and_the_longest_log_wins(bool hasElr)
    {
        ReportingCluster cluster = AllDown(hasElr);
        cluster.Start(1);
        cluster.ReportLog(1, lastEpoch: -1, end: 0, isIncomplete: true);
        cluster.Start(2);
        cluster.ReportLog(2, lastEpoch: 0, end: 90);
        cluster.Start(3);
        cluster.ReportLog(2, lastEpoch: 0, end: 90);
        cluster.Wait(60_000);
        cluster.ReportLog(2, lastEpoch: 0, end: 90);
        Assert.Equal(NoLeader, cluster.Partition.Leader);

        cluster.ReportLog(3, lastEpoch: 0, end: 100);
        Assert.Equal(3, cluster.Partition.Leader);
        Assert.Equal([3], cluster.Partition.Isr);
        Assert.Equal(
            "the last leader, broker 1, has lost records. Broker 3 leads with the most recent log of the live replicas, which ends at "
            + "offset 100 in leader epoch 0",
            ReasonOf(cluster));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_last_leader_that_knows_of_no_loss_waits_for_nobody(bool hasElr)
    {
        ReportingCluster cluster = AllDown(hasElr);
        cluster.Start(1);
        cluster.ReportLog(1, lastEpoch: 0, end: 100);

        Assert.Equal(1, cluster.Partition.Leader);
        if (hasElr) Assert.Contains("has had an unclean shutdown but knows of no loss", ReasonOf(cluster), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public void A_replica_that_is_just_starting_is_awaited_for_one_session_timeout(bool isInTime, int expected)
    {
        ReportingCluster cluster = AllDown();
        cluster.Register(2);
        cluster.Start(1);
        cluster.ReportLog(1, lastEpoch: 0, end: 58);
        Assert.Equal(NoLeader, cluster.Partition.Leader);

        if (isInTime)
        {
            cluster.Heartbeat(2);
            cluster.ReportLog(2, lastEpoch: 0, end: 59);
        }
        else
        {
            cluster.Wait(9_000);
            cluster.ReportLog(1, lastEpoch: 0, end: 58);
        }

        Assert.Equal(expected, cluster.Partition.Leader);
    }

    [Theory]
    [InlineData(6, 6, 1)]
    [InlineData(8, 6, 2)]
    [InlineData(6, 7, 2)]
    public void A_higher_epoch_loses_if_it_is_not_committed_and_the_last_leader_has_other_records_there(
        long epochStart, long highWatermark, int expected)
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(2);
        cluster.Start(1);

        cluster.ReportTail(2, epoch: 1, epochStart, end: 10, highWatermark);
        cluster.ReportLog(1, lastEpoch: 0, end: 8);

        Assert.Equal(expected, cluster.Partition.Leader);
    }

    [Theory]
    [InlineData(7, 4, -1, 3)]
    [InlineData(6, 4, -1, 2)]
    [InlineData(7, -1, -1, 2)]
    [InlineData(7, 4, 1, 2)]
    public void A_higher_epoch_loses_against_records_that_a_follower_knows_as_committed(
        long highWatermark, long ownHighWatermark, int epochOfLeader, int expected)
    {
        ReportingCluster cluster = AllDown();
        for (int id = 1; id <= 3; id++) cluster.Start(id);

        cluster.ReportLog(1, epochOfLeader, end: epochOfLeader < 0 ? 0 : 7, isIncomplete: true);
        cluster.ReportTail(2, epoch: 1, from: 6, end: 10, ownHighWatermark);
        cluster.ReportTail(3, epoch: 0, from: 0, end: 8, highWatermark);

        Assert.Equal(expected, cluster.Partition.Leader);
    }

    [Fact]
    public void A_higher_epoch_loses_if_its_log_lacks_the_last_epoch_of_the_last_leader()
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(2);
        cluster.Start(1);

        cluster.ReportTail(2, epoch: 2, from: 10, end: 12, highWatermark: 5);
        cluster.ReportLog(1, lastEpoch: 1, end: 8);

        Assert.Equal(1, cluster.Partition.Leader);
    }

    [Fact]
    public void A_replica_that_is_down_is_not_waited_for_if_the_last_leader_is_ahead_of_it()
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(1);
        cluster.Start(2);
        cluster.ReportLog(1, lastEpoch: 0, end: 80, isIncomplete: true);
        cluster.ReportLog(2, lastEpoch: 0, end: 90, isIncomplete: true, aheadOf: 3);
        Assert.Equal(NoLeader, cluster.Partition.Leader);

        cluster.ReportLog(1, lastEpoch: 0, end: 80, isIncomplete: true, aheadOf: 3);

        Assert.Equal(2, cluster.Partition.Leader);
    }

    [Theory]
    [InlineData(0, 7, true)]
    [InlineData(1, 7, false)]
    [InlineData(0, int.MaxValue, false)]
    public void A_leader_epoch_that_a_log_has_used_is_passed_without_another_change(int seenEpoch, int usedEpoch, bool isRaised)
    {
        ReportingCluster cluster = new([1, 2, 3]);

        cluster.ReportEpoch(3, seenEpoch, usedEpoch);

        Assert.Equal((isRaised, 1), (cluster.Partition.LeaderEpoch > 7, cluster.Partition.Leader));
        Assert.Equal([1, 2, 3], cluster.Partition.Isr);
    }

    [Fact]
    public void An_operator_ends_the_wait_for_a_replica_that_will_not_return()
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(1);
        cluster.Start(2);
        cluster.ReportLog(1, lastEpoch: -1, end: 0, isIncomplete: true);
        cluster.ReportLog(2, lastEpoch: 0, end: 90);
        Assert.EndsWith(
            "waits for broker 3, which may have more records. If it will not return, run kafka-leader-election.sh --election-type unclean",
            ReasonOf(cluster), StringComparison.Ordinal);
        cluster.Elect(isUnclean: true);

        Assert.Equal(2, cluster.Partition.Leader);
        Assert.StartsWith("an operator has requested an unclean election. Broker 2 leads", ReasonOf(cluster), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-1, 0, 0, 10, 3)] // An empty replica comes first in the list.
    [InlineData(2, 50, 1, 70, 2)] // The longer log ends with records that a later leader has replaced.
    [InlineData(-1, 900, 0, 200, 2)] // All records of the first have expired.
    [InlineData(1, 70, 1, 70, 2)]
    [InlineData(0, 70, 1, 50, 3)]
    [InlineData(1, 50, 0, 70, 2)]
    public void An_unclean_election_takes_the_most_recent_log(int secondEpoch, long secondEnd, int thirdEpoch, long thirdEnd, int leader)
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(2);
        cluster.Start(3);
        cluster.Fixture.Alter(ConfigResource.Topic("t"), "unclean.leader.election.enable", operation: 0, "true");
        cluster.Fixture.Commit(cluster.Fixture.Controller.ElectUncleanLeaders(recordsMax: 10));
        cluster.ReportLog(2, secondEpoch, secondEnd);
        cluster.ReportLog(3, thirdEpoch, thirdEnd);

        Assert.Equal(leader, cluster.Partition.Leader);
        Assert.StartsWith($"unclean.leader.election.enable is true. Broker {leader} leads", ReasonOf(cluster), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-1, 0, false, 2)]
    [InlineData(-1, 40, true, 2)]
    [InlineData(-1, 40, false, 1)] // Its records have expired, and it has lost none.
    [InlineData(0, 40, true, 1)]
    public void An_empty_replica_does_not_win_over_a_broker_of_Kafka(int lastEpoch, long end, bool isIncomplete, int leader)
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(2, reports: false);
        cluster.Start(1);
        cluster.ReportLog(1, lastEpoch, end, isIncomplete, aheadOf: 3);

        Assert.Equal(leader, cluster.Partition.Leader);
        Assert.Equal(leader == 2, ReasonOf(cluster).EndsWith("but all reported logs are empty", StringComparison.Ordinal));
    }

    [Fact]
    public void A_last_leader_of_Kafka_leads_without_a_comparison()
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(1, reports: false);

        Assert.EndsWith("Broker 1 leads; it has reported no log to compare", ReasonOf(cluster), StringComparison.Ordinal);
    }

    [Fact]
    public void The_only_replica_leads_without_a_report_or_a_message()
    {
        ReportingCluster cluster = new([1]);
        cluster.Fence(1);
        cluster.Start(1);

        Assert.Equal(1, cluster.Partition.Leader);
        Assert.Empty(cluster.Fixture.Controller.TakeRecoveryReasons());
    }

    [Theory]
    [InlineData(7, 7, 2)]
    [InlineData(8, 7, 1)]
    public void A_log_that_lacks_the_last_epoch_of_the_last_leader_wins_if_it_knows_that_offset_as_committed(
        long leaderEnd, long highWatermark, int leader)
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(2);
        cluster.Start(1);

        cluster.ReportTail(2, epoch: 2, from: 10, end: 12, highWatermark);
        cluster.ReportLog(1, lastEpoch: 1, leaderEnd);

        Assert.Equal(leader, cluster.Partition.Leader);
    }

    [Fact]
    public void A_live_broker_that_does_not_report_is_awaited_for_one_session()
    {
        ReportingCluster cluster = AllDown();
        cluster.Start(2);
        cluster.Start(1);
        cluster.ReportLog(1, lastEpoch: 0, end: 100);
        Assert.Equal(NoLeader, cluster.Partition.Leader);

        cluster.Wait(9_000);
        cluster.ReportLog(1, lastEpoch: 0, end: 100);
        Assert.Equal(1, cluster.Partition.Leader);
    }

    [Fact]
    public void A_replica_that_begins_anew_in_another_directory_is_not_eligible()
    {
        ReportingCluster cluster = AllDown();
        ControllerFixture fixture = cluster.Fixture;
        BrokerRegistrationRequest request = fixture.Registration(1, previousEpoch: fixture.Image.Brokers[1].Epoch);
        request.LogDirs = [new Uuid(5, 77)];
        fixture.Run(fixture.Controller.RegisterBroker(request, fixture.Image.Offset + 1, nowMs: 0));
        Assert.Equal([1], cluster.Partition.EligibleLeaderReplicas);

        cluster.Assign(1, request.LogDirs[0]);
        Assert.Empty(cluster.Partition.EligibleLeaderReplicas);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void An_eligible_replica_leads_only_if_it_still_has_its_log(bool isIncomplete, int leader)
    {
        ReportingCluster cluster = AllDown();
        cluster.Heartbeat(1, 2, 3);
        cluster.ReportLog(2, lastEpoch: 0, end: 100);
        cluster.ReportLog(3, lastEpoch: 0, end: 90);
        cluster.ReportLog(1, lastEpoch: -1, end: isIncomplete ? 0 : 100, isIncomplete);

        Assert.Equal(leader, cluster.Partition.Leader);
    }

    private static string ReasonOf(ReportingCluster cluster) => Assert.Single(cluster.Fixture.Controller.TakeRecoveryReasons()).Value;

    private static ReportingCluster AllDown(bool hasElr = true)
    {
        ReportingCluster cluster = new([1, 2, 3], hasElr);
        cluster.Fence(3, 2, 1);
        return cluster;
    }
}
