using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Node.Tests;

public sealed class QuorumEpochWatchTests
{
    [Theory]
    [InlineData(true, 90_000L)]
    [InlineData(true, 90_000L, 87_000L, -1L)]
    [InlineData(false, 90_000L, 86_999L, -1L)]
    [InlineData(false, 90_000L, 90_000L, 80_000L, 80_000L)]
    public void A_leader_counts_only_while_a_majority_fetches(bool isFollowed, params long[] fetchedMs)
    {
        DescribeQuorumResponse.PartitionData quorum =
            new() { CurrentVoters = [.. fetchedMs.Select(atMs => new DescribeQuorumResponse.ReplicaState { LastFetchTimestamp = atMs })] };

        Assert.Equal(isFollowed, QuorumEpochWatch.IsFollowed(quorum, TimeSpan.FromSeconds(2)));
    }
}
