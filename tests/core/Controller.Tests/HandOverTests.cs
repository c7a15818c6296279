using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>What the controller does about full and stalled disks and damaged leaders; min.insync.replicas is 1.</summary>
public sealed class HandOverTests
{
    private readonly ReportingCluster _cluster = new([1, 2, 3]);

    [Fact]
    public void A_stalled_leader_hands_over_at_once_and_leaves_the_isr_when_two_others_have_stored_the_note()
    {
        _cluster.Report(1, DirectoryCondition.Stalled);
        Assert.Equal(2, _cluster.Partition.Leader);

        _cluster.Heartbeat(2);
        Assert.False(_cluster.Withdraw(1));
        Assert.Equal([1, 2, 3], _cluster.Partition.Isr);

        _cluster.Heartbeat(3);
        Assert.True(_cluster.Withdraw(1));
        Assert.Equal([2, 3], _cluster.Partition.Isr);
    }

    [Fact]
    public void Nothing_moves_when_all_disks_stall()
    {
        int[] all = [1, 2, 3];
        foreach (int id in all) _cluster.Report(id, DirectoryCondition.Hanging);
        _cluster.Heartbeat(all);
        foreach (int id in all)
        {
            _cluster.Report(id, DirectoryCondition.Stalled);
            Assert.False(_cluster.Withdraw(id));
        }

        Assert.Equal((1, 0), (_cluster.Partition.Leader, _cluster.Partition.PartitionEpoch));
    }

    [Fact]
    public void Of_three_replicas_that_withdraw_before_any_report_only_one_leaves()
    {
        Assert.Equal([true, false, false], [_cluster.Withdraw(1), _cluster.Withdraw(2), _cluster.Withdraw(3)]);
        Assert.Equal([2, 3], _cluster.Partition.Isr);
    }

    [Fact]
    public void With_two_replicas_only_the_leadership_moves()
    {
        ReportingCluster cluster = new([1, 2]);
        cluster.Report(1, DirectoryCondition.Full);
        cluster.Heartbeat(2, 3);

        Assert.False(cluster.Withdraw(1));
        Assert.Equal(2, cluster.Partition.Leader);
        Assert.Equal([1, 2], cluster.Partition.Isr);
    }

    [Fact]
    public void A_damaged_leader_hands_over_and_stays_in_the_isr()
    {
        _cluster.ReportDamage(1);

        Assert.Equal(2, _cluster.Partition.Leader);
        Assert.Equal([1, 2, 3], _cluster.Partition.Isr);
    }

    [Fact]
    public void Replicas_that_have_missed_tombstones_lead_only_while_no_other_can()
    {
        _cluster.ReportMissedTombstones(2);
        _cluster.ReportMissedTombstones(1);
        _cluster.Elect(isUnclean: false);
        Assert.Equal(3, _cluster.Partition.Leader);
        Assert.Equal([1, 2, 3], _cluster.Partition.Isr);

        _cluster.Fence(3);
        _cluster.ReportMissedTombstones(1);
        Assert.Equal(1, _cluster.Partition.Leader);

        _cluster.Report(2, DirectoryCondition.Healthy);
        _cluster.ReportMissedTombstones(1);
        Assert.Equal(2, _cluster.Partition.Leader);
    }

    [Fact]
    public void Probation_delays_only_the_leadership()
    {
        _cluster.Report(1, DirectoryCondition.Stalled);
        _cluster.Report(1, DirectoryCondition.OnProbation);
        _cluster.Elect(isUnclean: false);
        Assert.Equal(2, _cluster.Partition.Leader);

        _cluster.Report(1, DirectoryCondition.Healthy);
        _cluster.Elect(isUnclean: false);
        Assert.Equal(1, _cluster.Partition.Leader);
        Assert.Empty(OwnNotes.Of(_cluster.Fixture.Image));
    }

    [Fact]
    public void A_stalled_replica_leads_when_no_other_is_left()
    {
        _cluster.Report(1, DirectoryCondition.Stalled);
        _cluster.Fence(2, 3);

        Assert.Equal(1, _cluster.Partition.Leader);
    }

    [Fact]
    public void A_note_ends_with_the_broker_epoch()
    {
        _cluster.Report(1, DirectoryCondition.Stalled);
        _cluster.Fence(1);
        _cluster.Start(1);

        Assert.Equal(DirectoryCondition.Healthy, _cluster.Fixture.Image.ConditionOf(1));
    }

    [Theory]
    [InlineData(DirectoryCondition.Stalled)]
    [InlineData(DirectoryCondition.Full)]
    public void New_partitions_are_not_led_by_a_faulty_broker_and_do_not_wait_for_it(DirectoryCondition condition)
    {
        ControllerFixture fixture = _cluster.Fixture;
        _cluster.Report(1, condition);
        fixture.Create("single", partitions: 3);
        fixture.Create("three", partitions: 3, replicationFactor: 3);
        fixture.Create("strict", partitions: 3, replicationFactor: 3, ("min.insync.replicas", "3"));
        CreatePartitionsRequest.CreatePartitionsTopic more =
            new() { Name = "t", Count = 2, Assignments = [new() { BrokerIds = [1, 2, 3] }] };
        fixture.Run(fixture.Controller.CreatePartitions(new() { Topics = [more] }));

        Assert.DoesNotContain(fixture.Image.TopicsByName.Values.SelectMany(topic => topic.Partitions), partition => partition.Leader == 1);
        Assert.All(fixture.Image.Topic("three")!.Partitions, partition => Assert.Equal([2, 3], partition.Isr.Order()));
        Assert.All(fixture.Image.Topic("strict")!.Partitions, partition => Assert.Equal(3, partition.Isr.Length));
        Assert.Equal([2, 3], fixture.Image.Topic("t")!.Partitions[1].Isr);
    }
}
