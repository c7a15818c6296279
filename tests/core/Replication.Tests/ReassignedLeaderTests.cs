using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Replication.Tests.LeadingReplicas;

namespace KafkaCompatBroker.Replication.Tests;

/// <summary>What a leader still believes of its followers while and after their assignment changes.</summary>
public sealed class ReassignedLeaderTests
{
    /// <summary>Between two epochs, another leader may have made the follower truncate.</summary>
    [Theory]
    [InlineData(0, 10)]
    [InlineData(2, 5)]
    public void A_fetch_counts_for_the_high_watermark_only_in_its_leader_epoch(int leaderEpoch, long highWatermark)
    {
        LocalReplica leader = Leader([Local, 2, 3], [Local, 2, 3]);
        leader.Appended(10, 100);
        Fetch(leader, 2, 10, 1);
        Fetch(leader, 3, 5, 1);

        leader.Assign(new(Local, leaderEpoch, PartitionEpoch: 2, [Local, 2, 3], [Local, 2]), 2);

        Assert.Equal(highWatermark, leader.HighWatermark);
    }

    [Fact]
    public void Only_the_current_followers_of_a_current_leader_may_fetch()
    {
        LocalReplica leader = Leader([Local, 2], [Local]);

        leader.Assign(new(Local, 0, PartitionEpoch: 1, [Local, 3], [Local]), 1);
        Assert.Equal((ErrorCode.NotLeaderOrFollower, ErrorCode.None), (FetchAs(2), FetchAs(3)));
        Assert.False(leader.IsJoining(2));

        leader.Assign(new(3, 1, PartitionEpoch: 2, [Local, 3], [3]), 2);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, FetchAs(3));

        ErrorCode FetchAs(int replica) => leader.FollowerFetched(new(replica, 0, 0, 1), out _);
    }

    [Fact]
    public void The_high_watermark_waits_for_a_proposed_member_and_for_no_other_outsider()
    {
        LocalReplica leader = Leader([Local, 2, 3], [Local]);
        Assert.Equal([Local, 2], Ids(Fetch(leader, 2, 0, 1)));
        leader.ForgetJoining(static _ => true);

        leader.Appended(10, 100);
        Assert.Equal(0, leader.HighWatermark);

        Fetch(leader, 2, 10, 2);
        Assert.Equal(10, leader.HighWatermark);
    }

    /// <summary>Kafka counts the maximal ISR here too.</summary>
    [Theory]
    [InlineData(2, ErrorCode.None)]
    [InlineData(3, ErrorCode.NotEnoughReplicasAfterAppend)]
    public void A_proposed_member_counts_towards_the_minimum_for_committed_records(int minimum, ErrorCode result)
    {
        LocalReplica leader = Leader([Local, 2, 3], [Local]);
        leader.Appended(10, 100);
        Assert.Equal([Local, 2], Ids(Fetch(leader, 2, 10, 1)));
        leader.RequireInSync(minimum);
        Produce wait = new() { RequiredOffset = 10 };

        Assert.False(leader.TryPark(wait));
        Assert.Equal(result, wait.Result);
    }

    private sealed class Produce : ProduceWait;
}
