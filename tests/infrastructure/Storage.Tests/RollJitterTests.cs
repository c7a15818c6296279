using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class RollJitterTests
{
    [Theory]
    [InlineData(1000, 1)]
    [InlineData(1, 1000)]
    public void The_first_rolls_of_logs_spread_over_the_jitter(int topics, int partitions)
    {
        LogConfig config = TestLog.Config() with { SegmentMs = 60_000, SegmentJitterMs = 10_000 };

        var seconds = from topic in Enumerable.Range(0, topics)
                      from partition in Enumerable.Range(0, partitions)
                      group topic by RollPolicy.Jitter(config, new($"topic-{topic}", partition), baseOffset: 0) / 1000;

        Assert.All(seconds, static rolls => Assert.InRange(rolls.Count(), 60, 140));
    }
}
