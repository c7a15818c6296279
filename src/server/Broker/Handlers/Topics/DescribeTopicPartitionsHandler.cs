using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DescribeTopicPartitionsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Topics;

/// <summary>
/// DescribeTopicPartitions (75): topics with eligible leader replicas, paginated (KIP-966). Topics are sorted by name. A page holds at
/// least one partition, and at most the smaller of the client's limit and max.request.partition.size.limit. The cursor names the first
/// partition left out. A negative cursor, or one on a topic that was not requested, is INVALID_REQUEST for every topic. Topics without
/// DESCRIBE get an error after the others, or are left out if all topics are requested.
/// </summary>
public sealed class DescribeTopicPartitionsHandler(ClusterView cluster)
    : IRequestHandler<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>
{
    // Topics are authorized while the page is filled, so that hidden ones take no room in it.
    public AuthorizationResult<DescribeTopicPartitionsResponse> Authorize(
        RequestContext context, DescribeTopicPartitionsRequest request) => default;

    public ValueTask<DescribeTopicPartitionsResponse> HandleAsync(
        RequestContext context, DescribeTopicPartitionsRequest request, CancellationToken token)
    {
        MetadataImage image = cluster.Image;
        bool isAll = request.Topics.Length == 0;
        IEnumerable<string> requested = isAll ? image.TopicsByName.Keys : request.Topics.Select(static topic => topic.Name);
        string[] names = [.. requested.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        if (request.Cursor is { } cursor)
        {
            if (cursor.PartitionIndex < 0 || (!isAll && !names.Contains(cursor.TopicName, StringComparer.Ordinal)))
            {
                return new(new DescribeTopicPartitionsResponse { Topics = [.. Refuse(names, ErrorCode.InvalidRequest)] });
            }

            names = [.. names.SkipWhile(name => string.CompareOrdinal(name, cursor.TopicName) < 0)];
        }

        (names, string[] hidden) = AuthorizationChecks.Split(names, name => context.MayTopic(AclOperation.Describe, name));
        int first = request.Cursor is { } begun && begun.TopicName == names.FirstOrDefault() ? begun.PartitionIndex : 0;
        int most = cluster.BrokerValues().Get(NetworkDefinitions.MaxRequestPartitionSizeLimit);
        DescribeTopicPartitionsResponse response =
            Describe(image, context.ListenerName, names, first, Math.Max(1, Math.Min(request.ResponsePartitionLimit, most)));
        foreach (DescribeTopicPartitionsResponseTopic topic in response.Topics)
        {
            topic.TopicAuthorizedOperations = context.OperationsOnTopic(topic.Name!);
        }

        if (!isAll) response.Topics = [.. response.Topics, .. Refuse(hidden, ErrorCode.TopicAuthorizationFailed)];
        return new(response);
    }

    private static IEnumerable<DescribeTopicPartitionsResponseTopic> Refuse(string[] names, ErrorCode code) =>
        names.Select(name => new DescribeTopicPartitionsResponseTopic { Name = name, ErrorCode = code });

    private static DescribeTopicPartitionsResponse Describe(MetadataImage image, string listener, string[] names, int first, int limit)
    {
        var topics = new List<DescribeTopicPartitionsResponseTopic>();
        int left = limit;
        foreach (string name in names)
        {
            if (left == 0) return Page(topics, name, 0);
            if (image.Topic(name) is not { } topic)
            {
                topics.Add(Missing(name));
                continue;
            }

            int count = Math.Min(left, Math.Max(0, topic.Partitions.Length - first));
            topics.Add(Describe(image, listener, topic, first, count));
            left -= count;
            if (first + count < topic.Partitions.Length) return Page(topics, name, first + count);
            first = 0;
        }

        return new DescribeTopicPartitionsResponse { Topics = [.. topics], NextCursor = null };
    }

    private static DescribeTopicPartitionsResponse Page(
        List<DescribeTopicPartitionsResponseTopic> topics, string nextTopic, int nextPartition) =>
        new() { Topics = [.. topics], NextCursor = new Cursor { TopicName = nextTopic, PartitionIndex = nextPartition } };

    private static DescribeTopicPartitionsResponseTopic Missing(string name) => new()
    {
        Name = name,
        ErrorCode = TopicName.IsValid(name) ? ErrorCode.UnknownTopicOrPartition : ErrorCode.InvalidTopicException,
        IsInternal = TopicName.IsInternal(name),
    };

    private static DescribeTopicPartitionsResponseTopic Describe(
        MetadataImage image, string listener, TopicImage topic, int first, int count) => new()
        {
            Name = topic.Name,
            TopicId = topic.Id,
            IsInternal = TopicName.IsInternal(topic.Name),
            Partitions = Enumerable.Range(first, count).ToArray(index => Describe(image, listener, topic.Partitions[index], index)),
        };

    private static DescribeTopicPartitionsResponsePartition Describe(
        MetadataImage image, string listener, PartitionImage partition, int index) => new()
        {
            PartitionIndex = index,
            ErrorCode = PartitionHealth.ErrorOf(image, partition, listener),
            LeaderId = partition.Leader,
            LeaderEpoch = partition.LeaderEpoch,
            ReplicaNodes = partition.Replicas,
            IsrNodes = partition.Isr,
            EligibleLeaderReplicas = partition.EligibleLeaderReplicas,
            LastKnownElr = partition.LastKnownElr,
            OfflineReplicas = PartitionHealth.OfflineReplicas(image, partition, listener),
        };
}
