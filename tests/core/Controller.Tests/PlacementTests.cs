using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

/// <summary>Which brokers get the replicas of new partitions.</summary>
public class PlacementTests
{
    private readonly ControllerFixture _fixture = new(4);

    [Fact]
    public void A_broker_that_is_stopping_gets_replicas_if_it_is_alone_in_its_rack()
    {
        _fixture.Start(5, "third");
        _fixture.Create("led", 10, 3);
        _fixture.Heartbeat(5, wantShutDown: true);
        Assert.False(_fixture.Image.Brokers[5].IsFenced);
        _fixture.Create("t", 20, 3);
        Assert.All(Partitions("t"), static partition => Assert.Equal([5], partition.Replicas.Except(partition.Isr)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_broker_that_is_down_gets_nothing_while_enough_others_are_up(short replicationFactor)
    {
        _fixture.Heartbeat(4, wantFence: true);
        _fixture.Create("t", 20, replicationFactor);
        Assert.All(Partitions("t"), partition => Assert.Equal(replicationFactor, partition.Isr.Length));
        Assert.DoesNotContain(4, Partitions("t").SelectMany(static partition => partition.Replicas));
    }

    [Fact]
    public void Fenced_brokers_get_the_remaining_replicas_and_never_lead()
    {
        _fixture.Heartbeat(1, wantFence: true);
        _fixture.Heartbeat(3, wantFence: true);
        _fixture.Create("t", 20, 4);
        Assert.All(Partitions("t"), static partition => Assert.Equal([2, 4], partition.Replicas[..2].Order()));
    }

    [Fact]
    public void A_broker_that_is_stopping_gets_nothing()
    {
        _fixture.Create("led", 8, 1);
        _fixture.Heartbeat(2, wantShutDown: true);
        Assert.Equal(ErrorCode.InvalidReplicationFactor, _fixture.Create("t", 1, 4).ErrorCode);
        Assert.Equal(ErrorCode.None, _fixture.Create("t", 20, 3).ErrorCode);
        Assert.DoesNotContain(2, Partitions("t").SelectMany(static partition => partition.Replicas));
    }

    [Fact]
    public void A_broker_whose_directories_are_all_cordoned_is_refused_by_name()
    {
        _fixture.Run(_fixture.Controller.BrokerHeartbeat(
            new BrokerHeartbeatRequest
            {
                BrokerId = 3,
                BrokerEpoch = _fixture.Image.Brokers[3].Epoch,
                CurrentMetadataOffset = _fixture.Image.Offset,
                CordonedLogDirs = [new Uuid(5, 3)],
            }, 0));
        CreateTopicsResponse.CreatableTopicResult refused = Assert.Single(_fixture.Run(_fixture.Controller.CreateTopics(
            new CreateTopicsRequest { Topics = [ControllerFixture.Manual("t", (0, [2, 3]))] })).Topics);
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, refused.ErrorCode);
        Assert.Equal("The manual partition assignment includes broker 3, but all its log directories are cordoned.", refused.ErrorMessage);
        _fixture.Create("t", 20, 3);
        Assert.DoesNotContain(3, Partitions("t").SelectMany(static partition => partition.Replicas));
    }

    private IEnumerable<PartitionImage> Partitions(string topic) => _fixture.Image.Topic(topic)!.Partitions;
}
