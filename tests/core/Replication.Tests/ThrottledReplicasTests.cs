namespace KafkaCompatBroker.Replication.Tests;

public sealed class ThrottledReplicasTests
{
    [Fact]
    public void Listed_replicas_of_this_broker_are_throttled()
    {
        ThrottledReplicas throttled = ThrottledReplicas.Of(["0:1", "1:2", "3:1", "10:12"], brokerId: 1);

        Assert.Equal([0, 3], Enumerable.Range(0, 20).Where(throttled.Contains));
    }

    [Fact]
    public void Asterisk_throttles_all_replicas() => Assert.True(ThrottledReplicas.Of(["*"], brokerId: 1).Contains(7));

    [Fact]
    public void Empty_list_throttles_no_replica() => Assert.False(ThrottledReplicas.Of([], brokerId: 1).Contains(0));
}
