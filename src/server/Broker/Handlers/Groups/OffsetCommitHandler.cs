using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.OffsetCommitResponse;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// OffsetCommit (8), v2-v10: stores a group's offsets; when the response is sent they are as durable as the offsets topic. v5 drops the
/// retention time (KIP-211), v6 leader epochs (KIP-320), v7 static members (KIP-345), v9 members of consumer groups (KIP-848), v10 topic
/// ids (KIP-848). Unknown partitions get UNKNOWN_TOPIC_OR_PARTITION or UNKNOWN_TOPIC_ID and never reach the group coordinator.
/// </summary>
public sealed class OffsetCommitHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<OffsetCommitRequest, OffsetCommitResponse>
{
    private const short CommitsByIdVersion = 10;
    private const short FirstVersionWithTopicIds = 10;

    public AuthorizationResult<OffsetCommitResponse> Authorize(RequestContext context, OffsetCommitRequest request)
    {
        if (!context.MayGroup(AclOperation.Read, request.GroupId))
        {
            return new OffsetCommitResponse
            {
                Topics = request.Topics.ToArray(static topic => Refuse(topic, ErrorCode.GroupAuthorizationFailed)),
            };
        }

        bool isById = context.ApiVersion >= CommitsByIdVersion;
        (request.Topics, OffsetCommitResponse.OffsetCommitResponseTopic[] refusals) = Split(
            request.Topics, topic => context.TopicRefusal(AclOperation.Read, context.TopicName(isById, topic.TopicId, topic.Name)), Refuse);
        if (refusals.Length == 0) return default;
        return request.Topics.Length == 0 ? new OffsetCommitResponse { Topics = refusals }
            : new Action<OffsetCommitResponse>(response => response.Topics = [.. response.Topics, .. refusals]);
    }

    public async ValueTask<OffsetCommitResponse> HandleAsync(RequestContext context, OffsetCommitRequest request, CancellationToken token)
    {
        bool isById = context.ApiVersion >= FirstVersionWithTopicIds;
        List<OffsetCommitResponseTopic> topics = TakeMissing(request, cluster.Image, isById);
        if (request.Topics.Length == 0 && topics.Count > 0) return new() { Topics = [.. topics] };

        GroupClient client = context.Client();
        ShardResult<OffsetCommitResponse> response = await groups.ExecuteAsync<OffsetCommitResponse>(
            request.GroupId, (shard, step, reply) => shard.OffsetCommit(step, client, request, reply)).WithoutHostPool();
        if (topics.Count == 0 && response.Response is { } whole) return whole;

        topics.AddRange(response.Response?.Topics ?? Refuse(request, response.Error));
        return new()
        {
            Topics = topics.GroupBy(static topic => (topic.Name, topic.TopicId)).ToArray(static same => new OffsetCommitResponseTopic
            {
                Name = same.Key.Name,
                TopicId = same.Key.TopicId,
                Partitions = [.. same.SelectMany(static topic => topic.Partitions)],
            }),
        };
    }

    /// <summary>Removes unknown topics and partitions from the request and returns their error results.</summary>
    private static List<OffsetCommitResponseTopic> TakeMissing(OffsetCommitRequest request, MetadataImage image, bool isById)
    {
        List<OffsetCommitResponseTopic> missing = [];
        List<OffsetCommitRequest.OffsetCommitRequestTopic> existing = new(request.Topics.Length);
        foreach (OffsetCommitRequest.OffsetCommitRequestTopic topic in request.Topics)
        {
            TopicImage? known = isById ? image.Topic(topic.TopicId) : image.Topic(topic.Name);
            ErrorCode error = isById && known is null ? ErrorCode.UnknownTopicId : ErrorCode.UnknownTopicOrPartition;
            OffsetCommitRequest.OffsetCommitRequestPartition[] found = known is null ? [] : Existing(topic.Partitions, known);
            if (found.Length < topic.Partitions.Length || known is null)
            {
                missing.Add(ErrorResult(topic, topic.Partitions.Except(found), error, isById));
            }

            if (found.Length == 0) continue;

            topic.Name = known!.Name;
            topic.Partitions = found;
            existing.Add(topic);
        }

        request.Topics = [.. existing];
        return missing;
    }

    private static OffsetCommitRequest.OffsetCommitRequestPartition[] Existing(
        OffsetCommitRequest.OffsetCommitRequestPartition[] partitions, TopicImage topic)
    {
        Predicate<OffsetCommitRequest.OffsetCommitRequestPartition> exists = each => topic.Partition(each.PartitionIndex) is not null;
        return Array.TrueForAll(partitions, exists) ? partitions : Array.FindAll(partitions, exists);
    }

    private static IEnumerable<OffsetCommitResponseTopic> Refuse(OffsetCommitRequest request, ErrorCode error) =>
        request.Topics.Select(topic => ErrorResult(topic, topic.Partitions, error, isById: topic.TopicId != default));

    private static OffsetCommitResponseTopic ErrorResult(
        OffsetCommitRequest.OffsetCommitRequestTopic topic,
        IEnumerable<OffsetCommitRequest.OffsetCommitRequestPartition> partitions,
        ErrorCode error,
        bool isById) => new()
        {
            Name = topic.Name,
            TopicId = isById ? topic.TopicId : default,
            Partitions =
                partitions.ToArray(partition =>
                    new OffsetCommitResponsePartition { PartitionIndex = partition.PartitionIndex, ErrorCode = error }),
        };

    private static OffsetCommitResponse.OffsetCommitResponseTopic Refuse(
        OffsetCommitRequest.OffsetCommitRequestTopic topic, ErrorCode code) => new()
        {
            Name = topic.Name,
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ToArray(partition =>
                new OffsetCommitResponse.OffsetCommitResponsePartition { PartitionIndex = partition.PartitionIndex, ErrorCode = code }),
        };
}
