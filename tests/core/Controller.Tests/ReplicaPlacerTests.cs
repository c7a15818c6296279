using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>The distribution of replicas over 3 to 30 brokers. Each letter of a pattern is the rack of the next broker.</summary>
public sealed class ReplicaPlacerTests
{
    public static TheoryData<string> Patterns => ["a", "ab", "abc", "abcd", "aabbc", "abcaaa"];

    [Theory]
    [MemberData(nameof(Patterns))]
    public void A_large_topic_has_even_leaders_even_successors_and_all_racks(string pattern)
    {
        for (int count = 3; count <= 30; count++)
        {
            PlacementBroker[] brokers = Brokers(pattern, count);
            int[][] partitions = Place(brokers, $"t{count}", (10 * count) + 1);
            int racks = brokers.DistinctBy(static broker => broker.Rack).Count();

            Assert.All(partitions, static ids => Assert.Distinct(ids));
            Assert.All(partitions, ids => Assert.Equal(Math.Min(3, racks), ids.DistinctBy(id => brokers[id].Rack).Count()));
            Assert.InRange(Spread(brokers, partitions.Select(static ids => ids[0])), 0, 1);
            foreach (PlacementBroker leader in brokers)
            {
                var allowed = brokers.Where(other => racks == 1 ? other != leader : other.Rack != leader.Rack);
                Assert.InRange(Spread(allowed, partitions.Where(ids => ids[0] == leader.Id).Select(static ids => ids[1])), 0, 1);
            }

            // A broker has 30 replicas on average.
            Assert.All(
                brokers.GroupBy(static broker => broker.Rack),
                rack => Assert.InRange(Spread(rack, partitions.SelectMany(static ids => ids)), 0, 6));
        }
    }

    [Theory]
    [InlineData("a")]
    [InlineData("ab")]
    [InlineData("abc")]
    [InlineData("abcd")]
    public void Equal_racks_get_exactly_even_replicas(string pattern)
    {
        foreach (int count in Enumerable.Range(3, 28).Where(count => count % pattern.Length == 0))
        {
            PlacementBroker[] brokers = Brokers(pattern, count);
            Assert.Equal(0, Spread(brokers, Place(brokers, $"t{count}", 5 * count).SelectMany(static ids => ids)));
        }
    }

    [Fact]
    public void Small_topics_are_even_within_racks_of_different_sizes()
    {
        PlacementBroker[] brokers = Brokers("abc", 8);
        int[] replicas = [.. Enumerable.Range(0, 2_000).SelectMany(topic => Place(brokers, $"t{topic}", 1)[0])];
        Assert.All(brokers.GroupBy(static broker => broker.Rack), rack => Assert.InRange(Spread(rack, replicas), 0, 80));
    }

    // Each broker leads about 40. With Apache Kafka's placement of the first case, the busiest survivor gained 9.
    [Theory]
    [InlineData(10, 48, 6)]
    [InlineData(160, 3, 12)]
    [InlineData(480, 1, 12)]
    public void The_leaderships_of_many_topics_spread_over_the_survivors(int topics, int partitions, int gainMax)
    {
        var placed = Enumerable.Range(0, topics).SelectMany(topic => Place(Brokers("abc", 12), $"t{topic}", partitions));

        Assert.InRange(placed.CountBy(static ids => (ids[0], ids[1])).Max(static pair => pair.Value), 5, gainMax);
    }

    [Theory]
    [InlineData(2, 12)]
    [InlineData(3, 0)]
    public void A_rack_that_is_down_gets_replicas_if_the_partitions_are_writable_without_it(int minimum, int replicas)
    {
        ControllerFixture fixture = new(0);
        foreach (PlacementBroker broker in Brokers("aabbc", 5)) fixture.Start(broker.Id + 1, broker.Rack);
        fixture.Heartbeat(5, wantFence: true);

        fixture.Create("t", 12, 3, ("min.insync.replicas", $"{minimum}"));

        var partitions = fixture.Image.Topic("t")!.Partitions;
        Assert.Equal(replicas, partitions.Count(static partition => partition.Replicas.Contains(5)));
        Assert.All(partitions, partition => Assert.Equal(minimum, partition.Isr.Length));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_avoided_broker_gets_nothing_for_the_sake_of_its_rack(bool isDown) => Assert.DoesNotContain(
        4, Place([.. Brokers("ab", 4), new(4, "c") { IsAvoided = true, IsDown = isDown }], "t", 12).SelectMany(static ids => ids));

    private static PlacementBroker[] Brokers(string pattern, int count) =>
        Enumerable.Range(0, count).ToArray(id => new PlacementBroker(id, $"{pattern[id % pattern.Length]}"));

    private static int[][] Place(PlacementBroker[] brokers, string topic, int partitions)
    {
        ReplicaPlacer placer = new(brokers, topic);
        return Enumerable.Range(0, partitions).ToArray(index => placer.Place(index, 3, 2));
    }

    private static int Spread(IEnumerable<PlacementBroker> brokers, IEnumerable<int> ids)
    {
        var counts = ids.CountBy(static id => id).ToDictionary();
        int[] each = brokers.ToArray(broker => counts.GetValueOrDefault(broker.Id));
        return each.Max() - each.Min();
    }
}
