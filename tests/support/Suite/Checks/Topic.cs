using System.Text;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Suite.Checks;

/// <summary>A topic of one check, and the requests about its first partition. It is deleted when the check ends.</summary>
internal sealed class Topic(Session session, string name)
{
    public const long Latest = -1;
    public const long Earliest = -2;
    public const sbyte ResourceType = 2;
    public const sbyte ReadCommitted = 1;
    public const int TimeoutMs = 20_000;

    public string Name => name;

    public Uuid Id { get; private set; }

    public int LeaderId { get; private set; }

    public int LeaderEpoch { get; private set; }

    /// <summary>The timestamp of the first record of every batch; the others follow a millisecond apart.</summary>
    public long TimeMs { get; } = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - 10_000;

    public Route Leader => () =>
    {
        var metadata = session.Metadata([name]);
        LeaderId = metadata.Topics.Single().Partitions.Single(partition => partition.PartitionIndex == 0).LeaderId;
        var leader = metadata.Brokers.Single(broker => broker.NodeId == LeaderId);
        return session.To(leader.Host, leader.Port)();
    };

    /// <summary>Creates a topic, and waits until every broker knows it.</summary>
    public static Topic Create(Session session, int partitions = 1, params (string Name, string Value)[] configs)
    {
        Topic topic = new(session, session.Target.NewName());
        session.Call(topic.Creation(partitions, configs));
        topic.Await(partitions);
        return topic;
    }

    /// <summary>A topic with the records a, b and c.</summary>
    public static Topic Filled(Session session)
    {
        Topic topic = Create(session);
        topic.Produce("a", "b", "c");
        return topic;
    }

    public static DeleteTopicsResponse Delete(Session session, params string[] names) =>
        session.Call(session.Version(ApiKey.DeleteTopics) < 6
            ? new DeleteTopicsRequest { TimeoutMs = TimeoutMs, TopicNames = names }
            : new()
            {
                TimeoutMs = TimeoutMs,
                Topics = [.. names.Select(name => new DeleteTopicsRequest.DeleteTopicState { Name = name })],
            });

    public CreateTopicsRequest Creation(int partitions, params (string Name, string Value)[] configs) => new()
    {
        TimeoutMs = TimeoutMs,
        Topics =
        [
            new()
            {
                Name = name,
                NumPartitions = partitions,
                ReplicationFactor = (short)Math.Min(3, session.Brokers().Length),
                Configs = [.. configs.Select(config =>
                    new CreateTopicsRequest.CreatableTopicConfig { Name = config.Name, Value = config.Value })],
            },
        ],
    };

    /// <summary>Waits until every broker knows that many partitions.</summary>
    public void Await(int partitions)
    {
        if (Id == Uuid.Zero) session.Finally(() => Delete(session, name));
        foreach (Route broker in session.EveryBroker())
        {
            session.Until(() =>
            {
                var described = session.Metadata([name], broker).Topics.Single();
                session.Equal(partitions, described.Partitions.Length);
                var first = described.Partitions.Single(partition => partition.PartitionIndex == 0);
                (Id, LeaderId, LeaderEpoch) = (described.TopicId, first.LeaderId, first.LeaderEpoch);
            });
        }
    }

    public byte[] Batch(RecordBatchOptions options, params string[] values)
    {
        RecordBatchBuilder builder = new(options);
        for (int index = 0; index < values.Length; index++)
        {
            builder.Append(TimeMs + index, "key"u8.ToArray(), Encoding.UTF8.GetBytes(values[index]));
        }

        return builder.Build();
    }

    public ProduceResponse.PartitionProduceResponse Produce(params string[] values) => Produce(Batch(new(), values));

    public ProduceResponse.PartitionProduceResponse Produce(byte[] batch, string? transactionalId = null, Route? route = null)
    {
        ProduceRequest request = Production(batch);
        request.TransactionalId = transactionalId;
        var response = session.Call(request, route ?? Leader).Responses.Single();
        session.True(session.Version(ApiKey.Produce) < 13 ? response.Name == name : response.TopicId == Id);
        return response.PartitionResponses.Single();
    }

    public ProduceRequest Production(byte[] batch) => new()
    {
        Acks = -1,
        TimeoutMs = TimeoutMs,
        TopicData = [new() { Name = name, TopicId = Id, PartitionData = [new() { Records = batch }] }],
    };

    public FetchRequest FetchFrom(long offset) => new()
    {
        Topics = [new() { Topic = name, TopicId = Id, Partitions = [new() { FetchOffset = offset, PartitionMaxBytes = 1 << 20 }] }],
    };

    public FetchResponse.PartitionData Fetch(long offset, sbyte isolation = 0)
    {
        FetchRequest request = FetchFrom(offset);
        request.IsolationLevel = isolation;
        return Fetch(request);
    }

    public FetchResponse.PartitionData Fetch(FetchRequest request, Route? route = null)
    {
        var response = session.Call(request, route ?? Leader).Responses.Single();
        session.True(session.Version(ApiKey.Fetch) < 13 ? response.Topic == name : response.TopicId == Id);
        return response.Partitions.Single();
    }

    /// <summary>The records from an offset on, each as "offset:value".</summary>
    public IEnumerable<string> Read(long offset = 0) => FetchedRecord.Texts(Fetch(offset).Records);

    public ListOffsetsResponse.ListOffsetsPartitionResponse Offset(long timestamp) => session.Call(
        new ListOffsetsRequest
        {
            ReplicaId = -1,
            TimeoutMs = TimeoutMs,
            Topics = [new() { Name = name, Partitions = [new() { Timestamp = timestamp }] }],
        },
        Leader).Topics.Single().Partitions.Single();

    public Dictionary<string, DescribeConfigsResponse.DescribeConfigsResourceResult> Configs() =>
        session.Call(
            new DescribeConfigsRequest
            {
                IncludeSynonyms = true,
                Resources = [new() { ResourceType = ResourceType, ResourceName = name, ConfigurationKeys = null }],
            })
        .Results.Single().Configs.ToDictionary(config => config.Name);
}
