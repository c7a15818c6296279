using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class PartitionCapacityTests
{
    // Broker 1 declares no capacity, and broker 2 has one of 100.
    private readonly ControllerFixture _cluster = new();

    public PartitionCapacityTests()
    {
        BrokerRegistrationRequest small = _cluster.Registration(2);
        small.Features = [.. small.Features, .. PartitionCapacity.Declare(99 * PartitionCapacity.ReplicaBytes)];
        _cluster.Run(_cluster.Controller.RegisterBroker(small, _cluster.Image.Offset + 1, nowMs: 20_000));
        _cluster.Heartbeat(2);
    }

    [Fact]
    public void The_topics_of_one_request_count_together() =>
        Assert.Equal([ErrorCode.None, ErrorCode.PolicyViolation, ErrorCode.None], Create(broker: 2, ("a", 60), ("b", 41), ("c", 40)));

    [Fact]
    public void Internal_topics_and_brokers_without_a_capacity_are_not_refused()
    {
        Assert.Equal([ErrorCode.None], Create(broker: 2, (TopicName.GroupMetadata, 150)));
        Assert.Equal([ErrorCode.None], Create(broker: 1, ("wide", 500)));
    }

    [Fact]
    public void A_topic_cannot_grow_on_a_full_broker_until_another_is_deleted()
    {
        Create(broker: 2, ("a", 99), ("b", 1));
        _cluster.Controller.Load(_cluster.Log, _cluster.Image.Offset, epoch: 1);
        CreatePartitionsRequest more = new() { Topics = [new() { Name = "b", Count = 2, Assignments = [new() { BrokerIds = [2] }] }] };
        Assert.StartsWith("Broker 2 has memory for 100 partitions, and would have 101.", Grow(), StringComparison.Ordinal);

        _cluster.Commit([new RemoveTopicRecord { TopicId = _cluster.Image.Topic("a")!.Id }]);

        Assert.Null(Grow());

        string? Grow() => _cluster.Run(_cluster.Controller.CreatePartitions(more)).Results[0].ErrorMessage;
    }

    [Theory]
    [InlineData(50, ErrorCode.PolicyViolation)]
    [InlineData(0, ErrorCode.PolicyViolation)]
    [InlineData(150, ErrorCode.None)]
    public void The_last_heartbeat_overrides_the_registration(int capacity, ErrorCode expected)
    {
        BrokerHeartbeatRequest heartbeat = new()
        {
            BrokerId = 2,
            BrokerEpoch = _cluster.Image.Brokers[2].Epoch,
            CurrentMetadataOffset = _cluster.Image.Offset,
            PartitionMemoryBytes = capacity * PartitionCapacity.ReplicaBytes,
        };
        _cluster.Run(_cluster.Controller.BrokerHeartbeat(heartbeat, nowMs: 20_000));

        Assert.Equal([ErrorCode.None, expected], Create(broker: 2, ("a", 50), ("b", capacity == 50 ? 1 : 100)));
    }

    private ErrorCode[] Create(int broker, params (string Name, int Count)[] topics) => _cluster.Run(_cluster.Controller.CreateTopics(new()
    {
        Topics = topics.ToArray(topic => new CreateTopicsRequest.CreatableTopic
        {
            Name = topic.Name,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = Enumerable.Range(0, topic.Count).ToArray(
                index => new CreateTopicsRequest.CreatableReplicaAssignment { PartitionIndex = index, BrokerIds = [broker] }),
        }),
    })).Topics.ToArray(static topic => topic.ErrorCode);
}
