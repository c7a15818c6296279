using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Testing;

/// <summary>Requests about one topic or one partition.</summary>
public static class TestRequests
{
    private const int TimeoutMs = 10_000;

    public static ProduceRequest Produce(
        string topic, int partition, ReadOnlyMemory<byte>? batch, short acks = -1, int timeoutMs = TimeoutMs, string? transaction = null)
    {
        ProduceRequest.TopicProduceData data = new() { Name = topic, PartitionData = [new() { Index = partition, Records = batch }] };
        return new() { TransactionalId = transaction, Acks = acks, TimeoutMs = timeoutMs, TopicData = [data] };
    }

    public static FetchRequest Fetch(string topic, int partition, long offset = 0, int bytesMax = 1 << 20)
    {
        FetchRequest.FetchPartition wanted = new() { Partition = partition, FetchOffset = offset, PartitionMaxBytes = bytesMax };
        return new() { MaxBytes = bytesMax, Topics = [new() { Topic = topic, Partitions = [wanted] }] };
    }

    public static ListOffsetsRequest ListOffset(string topic, int index, long timestamp = -1) =>
        new() { ReplicaId = -1, Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = index, Timestamp = timestamp }] }] };

    public static CreateTopicsRequest CreateTopic(string name, int partitions, short factor, params (string Name, string Value)[] configs)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = name, NumPartitions = partitions, ReplicationFactor = factor };
        topic.Configs = configs.ToArray(each => new CreateTopicsRequest.CreatableTopicConfig { Name = each.Name, Value = each.Value });
        return new() { TimeoutMs = TimeoutMs, Topics = [topic] };
    }

    public static CreateTopicsRequest CreateTopic(string name, IEnumerable<int[]> replicas, params (string Name, string Value)[] configs)
    {
        CreateTopicsRequest request = CreateTopic(name, -1, -1, configs);
        request.Topics[0].Assignments = replicas.ToArray(
            static (brokers, index) => new CreateTopicsRequest.CreatableReplicaAssignment { PartitionIndex = index, BrokerIds = brokers });
        return request;
    }
}
