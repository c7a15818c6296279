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
using static KafkaCompatBroker.Protocol.Messages.OffsetDeleteResponse;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// OffsetDelete (47), v0 (KIP-496): deletes a group's offsets, except for topics that a member subscribes to (GROUP_SUBSCRIBED_TO_TOPIC).
/// Unknown partitions are UNKNOWN_TOPIC_OR_PARTITION; a group-level error is returned without topics. An empty group id is
/// INVALID_GROUP_ID.
/// </summary>
public sealed class OffsetDeleteHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<OffsetDeleteRequest, OffsetDeleteResponse>
{
    public AuthorizationResult<OffsetDeleteResponse> Authorize(RequestContext context, OffsetDeleteRequest request)
    {
        if (!context.MayGroup(AclOperation.Delete, request.GroupId))
        {
            return new OffsetDeleteResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };
        }

        (request.Topics, OffsetDeleteRequest.OffsetDeleteRequestTopic[] refused) = Split(
            request.Topics, topic => context.MayTopic(AclOperation.Read, topic.Name));
        if (refused.Length == 0) return default;
        return new Action<OffsetDeleteResponse>(response => response.Topics = response.ErrorCode != ErrorCode.None ? response.Topics :
        [
            .. response.Topics,
            .. refused.ToArray(static topic => new OffsetDeleteResponse.OffsetDeleteResponseTopic
            {
                Name = topic.Name,
                Partitions = topic.Partitions.ToArray(static partition => new OffsetDeleteResponse.OffsetDeleteResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex, ErrorCode = ErrorCode.TopicAuthorizationFailed,
                }),
            }),
        ]);
    }

    public async ValueTask<OffsetDeleteResponse> HandleAsync(RequestContext context, OffsetDeleteRequest request, CancellationToken token)
    {
        if (request.GroupId.Length == 0) return new() { ErrorCode = ErrorCode.InvalidGroupId };

        List<OffsetDeleteResponseTopic> topics = TakeMissing(request, cluster.Image);
        GroupClient client = context.Client();
        ShardResult<OffsetDeleteResponse> outcome = await groups.ExecuteAsync<OffsetDeleteResponse>(
            request.GroupId, (shard, step, reply) => shard.OffsetDelete(step, client, request, reply)).WithoutHostPool();
        if (outcome.Response is not { ErrorCode: ErrorCode.None } response)
        {
            return outcome.Response ?? new() { ErrorCode = outcome.Error };
        }

        return new()
        {
            Topics = topics.Concat(response.Topics).GroupBy(static topic => topic.Name).ToArray(static same => new OffsetDeleteResponseTopic
            {
                Name = same.Key,
                Partitions = [.. same.SelectMany(static topic => topic.Partitions)],
            }),
        };
    }

    /// <summary>Removes unknown topics and partitions from the request and returns their error results.</summary>
    private static List<OffsetDeleteResponseTopic> TakeMissing(OffsetDeleteRequest request, MetadataImage image)
    {
        List<OffsetDeleteResponseTopic> missing = [];
        List<OffsetDeleteRequest.OffsetDeleteRequestTopic> existing = new(request.Topics.Length);
        foreach (OffsetDeleteRequest.OffsetDeleteRequestTopic topic in request.Topics)
        {
            TopicImage? known = image.Topic(topic.Name);
            OffsetDeleteRequest.OffsetDeleteRequestPartition[] found =
                [.. topic.Partitions.Where(partition => known?.Partition(partition.PartitionIndex) is not null)];
            if (found.Length < topic.Partitions.Length || known is null)
            {
                missing.Add(ErrorResult(topic.Name, topic.Partitions.Except(found)));
            }

            if (found.Length == 0) continue;

            topic.Partitions = found;
            existing.Add(topic);
        }

        request.Topics = [.. existing];
        return missing;
    }

    private static OffsetDeleteResponseTopic ErrorResult(
        string name, IEnumerable<OffsetDeleteRequest.OffsetDeleteRequestPartition> partitions) => new()
        {
            Name = name,
            Partitions = partitions.ToArray(static partition => new OffsetDeleteResponsePartition
            {
                PartitionIndex = partition.PartitionIndex,
                ErrorCode = ErrorCode.UnknownTopicOrPartition,
            }),
        };
}
