using KafkaCompatBroker.Broker.Partitions.Bounds;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

public sealed class ShardSizesTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_digests_agree_exactly_when_the_follower_knows_the_reported_sizes(int seed)
    {
        Random random = new(seed);
        (ShardSizes leader, ShardSizes follower) = (new(), new());
        (int, int[])[] placements = [(1, [1, 2]), (1, [1, 2, 3]), (2, [2, 1])];
        leader.Assign(1, placements);
        follower.Assign(2, placements);
        leader.AddShard(0, count: 1, bytes: 500_000);
        leader.AddShard(1, count: 1, bytes: 500_000);
        long[] known = [];

        for (int step = 0; step < 500; step++)
        {
            leader.AddBytes(random.Next(2), random.Next(-900, 1000));
            long[] sizes = leader.Report(follower: 2);
            Assert.Equal(sizes.SequenceEqual(known), leader.Digest(1, 2) == follower.Digest(1, 2));
            Assert.NotEqual(leader.Digest(1, 2), leader.Digest(1, 3));
            if (random.Next(3) > 0) continue;
            follower.Take(leader: 1, sizes, ofGrowth: true);
            follower.Take(leader: 1, sizes, ofGrowth: false);
            known = sizes;
        }
    }
}
