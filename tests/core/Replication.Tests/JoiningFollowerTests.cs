using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Replication.Tests.LeadingReplicas;

namespace KafkaCompatBroker.Replication.Tests;

/// <summary>For which followers outside the ISR a write waits.</summary>
public sealed class JoiningFollowerTests
{
    [Fact]
    public void Producers_do_not_wait_for_a_follower_that_stopped_as_it_was_to_join()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        IsrProposal proposal = Fetch(leader, 2, 0, 1)!;
        leader.Appended(5, 10);

        leader.HandleProposalResponse(proposal, ErrorCode.IneligibleReplica, default, nowMs: 2);

        Assert.Equal(5, leader.HighWatermark);
    }

    [Fact]
    public void High_watermark_waits_for_a_follower_that_keeps_up_so_that_it_can_join_the_ISR()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        leader.Appended(5, 10);
        Fetch(leader, 2, 0, 10_100);
        leader.Appended(10, 10);
        Assert.Null(Fetch(leader, 2, 5, 10_200));

        leader.Appended(15, 10);
        Assert.Equal(10, leader.HighWatermark);

        Assert.NotNull(Fetch(leader, 2, 10, 10_300));
    }

    [Fact]
    public void Follower_that_stops_while_catching_up_is_not_waited_for()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        leader.Appended(5, 10);
        Fetch(leader, 2, 0, 10_100);
        leader.Appended(10, 10);
        Fetch(leader, 2, 5, 10_200);
        leader.Appended(15, 10);

        Assert.Null(leader.ProposeIsrShrink(LagMs * 20));

        Assert.Equal(15, leader.HighWatermark);
    }

    [Fact]
    public void Follower_joins_although_the_leader_is_never_idle()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        leader.Appended(10, 100);
        Assert.Null(Fetch(leader, 2, 0, 1));
        leader.Appended(20, 100);
        Assert.Null(Fetch(leader, 2, 10, 2));
        leader.Appended(30, 100);

        Assert.Equal([Local, 2], Ids(Fetch(leader, 2, 20, 3)));
    }

    [Theory]
    [InlineData(10, BrokerEpoch + 1)]
    [InlineData(0, BrokerEpoch)]
    public void No_write_waits_for_the_backlog_of_a_follower_that_was_caught_up_a_moment_ago(long offset, long brokerEpoch)
    {
        LocalReplica leader = Leader([Local, 2], [Local, 2]);
        leader.Appended(10, 100);
        leader.FollowerFetched(new(2, 10, 0, 1, BrokerEpoch), out _);
        leader.Assign(new(Local, 0, 1, [Local, 2], [Local]), 2);
        leader.Appended(1_000, 100);

        leader.FollowerFetched(new(2, offset, 0, 3, brokerEpoch), out _);
        leader.Appended(1_001, 100);

        Assert.Equal(1_001, leader.HighWatermark);
    }

    [Theory]
    [InlineData(false, 30)]
    [InlineData(true, 20)]
    public void No_write_waits_for_a_fenced_follower_unless_it_is_proposed(bool isProposed, long highWatermark)
    {
        LocalReplica leader = Leader([Local, 2], [Local]);
        leader.Appended(10, 100);
        Fetch(leader, 2, 0, 1);
        leader.Appended(20, 100);
        Fetch(leader, 2, isProposed ? 20 : 10, 2);
        leader.Appended(30, 100);
        leader.ForgetJoining(static id => id == 3);
        Assert.Equal(20, leader.HighWatermark);

        leader.ForgetJoining(static id => id == 2);

        Assert.Equal(highWatermark, leader.HighWatermark);
    }
}
