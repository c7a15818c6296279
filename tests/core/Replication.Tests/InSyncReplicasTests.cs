using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Replication.Tests.LeadingReplicas;

namespace KafkaCompatBroker.Replication.Tests;

public sealed class InSyncReplicasTests
{
    [Fact]
    public void Follower_that_lags_too_long_is_removed_from_the_ISR()
    {
        LocalReplica leader = Leader([Local, 2, 3], [Local, 2, 3]);
        leader.Appended(10, 100);
        Fetch(leader, 2, 5, 100);
        Fetch(leader, 3, 10, LagMs);

        Assert.Null(leader.ProposeIsrShrink(LagMs));
        Assert.Equal([Local, 3], Ids(leader.ProposeIsrShrink(LagMs + 1)));
    }

    [Fact]
    public void Follower_that_lags_leaves_although_the_clock_was_set_back()
    {
        LocalReplica leader = Leader([Local, 2], [Local, 2]);
        Fetch(leader, 2, 0, 100 * LagMs);
        leader.Appended(10, 100);

        Assert.Null(leader.ProposeIsrShrink(LagMs));
        Assert.Equal([Local], Ids(leader.ProposeIsrShrink((2 * LagMs) + 1)));
    }

    [Fact]
    public void Follower_with_only_deleted_records_joins_the_ISR_when_it_has_deleted_them_too()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        leader.Appended(10, 100);
        leader.MoveLogStart(10);

        leader.FollowerFetched(new IncomingFetch(2, Offset: 10, LogStartOffset: 4, NowMs: 1), out IsrProposal? early);
        leader.FollowerFetched(new IncomingFetch(2, Offset: 10, LogStartOffset: 10, NowMs: 2), out IsrProposal? then);

        Assert.Null(early);
        Assert.Equal([Local, 2], Ids(then));
    }

    [Fact]
    public void Withdrawn_follower_neither_joins_the_ISR_nor_holds_back_the_high_watermark()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        PartitionAssignment assignment = new(Local, leader.LeaderEpoch, PartitionEpoch: 100, [Local, 2], [Local]);
        leader.Assign(assignment with { Withdrawn = [2] }, 0);

        leader.FollowerFetched(new IncomingFetch(2, Offset: 0, LogStartOffset: 0, NowMs: 1), out IsrProposal? early);
        leader.Appended(10, 100);
        Assert.Null(early);
        Assert.Equal(10, leader.HighWatermark);

        leader.Assign(assignment with { PartitionEpoch = 101 }, 2);
        leader.FollowerFetched(new IncomingFetch(2, Offset: 10, LogStartOffset: 0, NowMs: 3), out IsrProposal? then);
        Assert.Equal([Local, 2], Ids(then));
    }

    [Fact]
    public void Follower_that_never_fetched_leaves_although_nothing_was_appended()
    {
        LocalReplica leader = Leader([Local, 2], [Local, 2]);

        Assert.Null(leader.ProposeIsrShrink(LagMs));
        Assert.Equal([Local], Ids(leader.ProposeIsrShrink(LagMs + 1)));
    }

    [Fact]
    public void Caught_up_follower_stays_however_long_it_was_silent()
    {
        LocalReplica leader = Leader([Local, 2], [Local, 2]);
        leader.Appended(10, 100);
        Fetch(leader, 2, 10, 1);

        Assert.Null(leader.ProposeIsrShrink(100 * LagMs));
    }

    [Fact]
    public void Follower_that_lags_by_the_newest_batch_only_stays()
    {
        LocalReplica leader = Leader([Local, 2], [Local, 2]);
        for (int i = 1; i <= 20; i++)
        {
            leader.Appended(i, 100);
            Fetch(leader, 2, i - 1, i * 500);
        }

        Assert.Null(leader.ProposeIsrShrink(20 * 500));
    }

    [Fact]
    public void High_watermark_waits_for_a_lagging_follower_until_the_controller_shrinks_the_ISR()
    {
        LocalReplica leader = Leader([Local, 2], [Local, 2]);
        leader.Appended(10, 100);
        IsrProposal proposal = leader.ProposeIsrShrink(LagMs + 1)!;
        Assert.Equal(0, leader.HighWatermark);

        Assert.False(Respond(leader, proposal, ErrorCode.None, 1, [Local]));

        Assert.Equal(10, leader.HighWatermark);
        Assert.Equal([Local], leader.Assignment.Isr);
    }

    [Fact]
    public void Follower_that_reaches_the_high_watermark_is_proposed_for_the_ISR_and_counts_at_once()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        leader.Appended(10, 100);
        Assert.Null(Fetch(leader, 2, 9, 100));

        Assert.Equal([Local, 2], Ids(Fetch(leader, 2, 10, 200)));
        leader.Appended(11, 10);

        Assert.Equal(10, leader.HighWatermark);
    }

    [Fact]
    public void Follower_behind_the_start_of_the_leader_epoch_may_not_join_the_ISR()
    {
        LocalReplica leader = new(Local);
        leader.Open(0, 10, 5);
        leader.Assign(new(Local, 1, 1, [Local, 2, 3], [Local, 3]), 0);

        Assert.Null(Fetch(leader, 2, 7, 1));
        Assert.NotNull(Fetch(leader, 2, 10, 2));
    }

    [Fact]
    public void Broker_that_is_fenced_or_shutting_down_may_not_join_the_ISR()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);

        leader.FollowerFetched(new(2, 0, 0, 1, BrokerEpoch, IsEligible: false), out IsrProposal? proposal);

        Assert.Null(proposal);
        leader.Appended(5, 10);
        Assert.Equal(5, leader.HighWatermark);
    }

    [Fact]
    public void Proposal_names_the_broker_epochs_of_the_fetches_in_order_of_ids()
    {
        LocalReplica leader = Leader([Local, 2, 3], [Local, 3]);

        leader.FollowerFetched(new(2, 0, 0, 1, BrokerEpoch), out IsrProposal? proposal);

        Assert.Equal([new(Local, -1), new(2, BrokerEpoch), new(3, -1)], proposal!.Members);
    }

    [Fact]
    public void Only_one_proposal_is_in_flight_at_a_time()
    {
        LocalReplica leader = Leader([Local, 2, 3], [Local]);

        Assert.NotNull(Fetch(leader, 2, 0, 1));
        Assert.Null(Fetch(leader, 3, 0, 1));
        Assert.Null(leader.ProposeIsrShrink(LagMs * 9));
    }

    [Theory]
    [InlineData(ErrorCode.IneligibleReplica)]
    [InlineData(ErrorCode.OperationNotAttempted)]
    public void Proposal_that_was_certainly_not_applied_is_dropped(ErrorCode error)
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        IsrProposal proposal = Fetch(leader, 2, 0, 1)!;
        leader.Appended(5, 10);
        Assert.Equal(0, leader.HighWatermark);

        Assert.False(Respond(leader, proposal, error, 0, [Local]));

        Assert.False(leader.IsProposed(proposal));
        Assert.NotNull(Fetch(leader, 2, 5, 2));
    }

    [Theory]
    [InlineData(ErrorCode.InvalidUpdateVersion)]
    [InlineData(ErrorCode.FencedLeaderEpoch)]
    [InlineData(ErrorCode.NewLeaderElected)]
    [InlineData(ErrorCode.UnknownTopicId)]
    public void Proposal_that_may_have_been_applied_counts_until_new_metadata_arrives(ErrorCode error)
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        IsrProposal proposal = Fetch(leader, 2, 0, 1)!;
        leader.Appended(5, 10);

        Assert.False(Respond(leader, proposal, error, 0, [Local]));
        Assert.True(leader.IsProposed(proposal));
        Assert.Equal(0, leader.HighWatermark);
        leader.Assign(new(Local, 0, 1, [Local, 2], [Local]), 2);

        Assert.False(leader.IsProposed(proposal));
        Assert.Equal(5, leader.HighWatermark);
    }

    [Theory]
    [InlineData(ErrorCode.NotController)]
    [InlineData(ErrorCode.UnknownServerError)]
    public void Proposal_is_sent_again_after_other_errors(ErrorCode error)
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        IsrProposal proposal = Fetch(leader, 2, 0, 1)!;

        Assert.True(Respond(leader, proposal, error, 0, [Local]));
        Assert.True(leader.IsProposed(proposal));
    }

    [Fact]
    public void Metadata_of_the_same_partition_epoch_does_not_forget_a_proposal()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        IsrProposal proposal = Fetch(leader, 2, 0, 1)!;

        leader.Assign(new(Local, 0, 0, [Local, 2], [Local]), 2);
        leader.Appended(5, 10);

        Assert.True(leader.IsProposed(proposal));
        Assert.Equal(0, leader.HighWatermark);
    }

    [Fact]
    public void Response_to_a_proposal_of_an_earlier_epoch_is_ignored()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        IsrProposal proposal = Fetch(leader, 2, 0, 1)!;
        leader.Assign(new(Local, 1, 1, [Local, 2], [Local]), 2);

        Assert.False(Respond(leader, proposal, ErrorCode.None, 1, [Local, 2]));
        Assert.False(Respond(leader, proposal, ErrorCode.NotController, 1, []));

        Assert.Equal([Local], leader.Assignment.Isr);
    }

    [Fact]
    public void Progress_is_forgotten_with_the_leader_epoch()
    {
        LocalReplica leader = Leader([Local, 2], [Local, 2]);
        leader.Appended(10, 100);
        Fetch(leader, 2, 8, 1);
        Assert.Equal(8, leader.HighWatermark);

        leader.Assign(new(Local, 1, 1, [Local, 2], [Local, 2]), 2);
        leader.Appended(12, 100);

        Assert.Equal(8, leader.HighWatermark);
        Fetch(leader, 2, 12, 3);
        Assert.Equal(12, leader.HighWatermark);
    }

    [Fact]
    public void Follower_wakes_when_the_high_watermark_is_above_the_last_one_sent_to_it()
    {
        LocalReplica leader = Leader([Local, 2, 3], [Local, 2, 3]);
        leader.Appended(10, 100);
        Fetch(leader, 2, 10, 1);
        Wait wait = new() { Limit = ReadLimit.LogEnd, KnownHighWatermark = 0 };
        Assert.True(leader.TryPark(wait, leader.ReadableBytes(ReadLimit.LogEnd)));
        Assert.True(leader.TakeReady().IsEmpty);

        Fetch(leader, 3, 10, 1);

        Assert.Same(wait, leader.TakeReady().Fetches);
        Assert.False(leader.TryPark(wait, leader.ReadableBytes(ReadLimit.LogEnd)));
    }

    [Theory]
    [InlineData(-1, ErrorCode.NotLeaderOrFollower)]
    [InlineData(0, ErrorCode.UnknownLeaderEpoch)]
    public void Broker_without_a_replica_gets_an_error(int epoch, ErrorCode expected)
    {
        LocalReplica leader = Leader([Local, 2], [Local, 2]);

        Assert.Equal(expected, leader.CheckReplica(9, epoch));
        Assert.Equal(ErrorCode.None, leader.CheckReplica(2, epoch));
    }

    [Fact]
    public void Low_watermark_does_not_wait_for_dead_brokers()
    {
        LocalReplica leader = Leader([Local, 2, 3], [Local, 2]);
        leader.Appended(10, 100);
        leader.FollowerFetched(new(2, 10, 6, 1), out _);
        leader.MoveLogStart(8);

        Assert.Equal(6, leader.LowWatermark(static broker => broker == 2));
    }

    [Fact]
    public void Consumer_is_sent_to_the_most_caught_up_in_sync_replica_of_its_rack()
    {
        LocalReplica leader = Leader([Local, 2, 3, 4], [Local, 2, 3]);
        leader.Appended(10, 100);
        Fetch(leader, 2, 5, 1);
        Fetch(leader, 3, 7, 1);
        Fetch(leader, 4, 9, 1);
        NearbyReader near = new("far", broker => broker == Local ? "here" : "far");

        Assert.Equal(3, leader.PreferredReadReplica(near, 0));
        Assert.Equal(3, leader.PreferredReadReplica(near, 5));
        Assert.Equal(3, leader.PreferredReadReplica(near, 7));
        Assert.Equal(-1, leader.PreferredReadReplica(near, 8));
        Assert.Equal(2, leader.PreferredReadReplica(near with { RackOf = static broker => broker == 2 ? "far" : null }, 5));
        Assert.Equal(-1, leader.PreferredReadReplica(near with { RackOf = static _ => "far" }, 5));
    }

    private sealed class Wait : FetchWait;
}
