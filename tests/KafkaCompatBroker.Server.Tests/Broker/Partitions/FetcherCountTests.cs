using KafkaCompatBroker.Broker.Partitions.Following;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class FetcherCountTests
{
    [Theory]
    [InlineData(2, 3, 1, 1)]
    [InlineData(7, 2, 1, 1)]
    [InlineData(8, 3, 1, 4)]
    [InlineData(16, 2, 1, 8)]
    [InlineData(16, 3, 1, 8)]
    [InlineData(16, 3, 4, 2)]
    [InlineData(64, 3, 1, 16)]
    [InlineData(64, 12, 1, 5)]
    [InlineData(64, 100, 12, 1)]
    public void A_large_machine_has_several_fetchers_within_a_total(int processors, int brokers, int directories, int expected) =>
        Assert.Equal(expected, FetcherCount.ByDefault(processors, brokers, directories, connectionsMax: int.MaxValue));

    [Theory]
    [InlineData(30, 3)]
    [InlineData(0, 1)]
    public void Fetchers_leave_most_of_a_limit_on_connections_to_others(int connectionsMax, int expected) =>
        Assert.Equal(expected, FetcherCount.ByDefault(processors: 64, brokers: 3, directories: 1, connectionsMax));
}
