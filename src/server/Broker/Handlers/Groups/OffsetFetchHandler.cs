using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.OffsetFetchResponse;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// OffsetFetch (9), v1-v10: committed offsets of groups. Up to v7 one group; v1 has no top-level error, so partitions carry it; from v2
/// null topics mean all; v5 leader epochs (KIP-320); v7 can require stable offsets, which no open transaction will change (KIP-447); v8
/// many groups (KIP-709); v9 members of consumer groups; v10 topic ids (KIP-848): an unknown one is UNKNOWN_TOPIC_ID, and deleted topics
/// are left out when all are requested.
/// </summary>
public sealed class OffsetFetchHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<OffsetFetchRequest, OffsetFetchResponse>
{
    private const short FetchesByIdVersion = 10;
    private const short FirstVersionWithError = 2;
    private const short FirstVersionWithManyGroups = 8;
    private const short FirstVersionWithTopicIds = 10;

    /// <summary>Requires DESCRIBE on each group and topic. If all topics are requested, unauthorized ones are left out.</summary>
    public AuthorizationResult<OffsetFetchResponse> Authorize(RequestContext context, OffsetFetchRequest request) =>
        context.ApiVersion < FirstVersionWithManyGroups ? FetchOne(context, request) : FetchMany(context, request);

    public async ValueTask<OffsetFetchResponse> HandleAsync(RequestContext context, OffsetFetchRequest request, CancellationToken token)
    {
        if (context.ApiVersion >= FirstVersionWithManyGroups)
        {
            return new()
            {
                Groups = await context.CollectAsync(
                    request.Groups, group => FetchAsync(context, group, request.RequireStable),
                    static (group, version) => group.SizeOf(version)).WithoutHostPool(),
            };
        }

        OffsetFetchRequest.OffsetFetchRequestGroup only = new()
        {
            GroupId = request.GroupId,
            Topics = request.Topics is null
                ? null
                : request.Topics.ToArray(static topic =>
                    new OffsetFetchRequest.OffsetFetchRequestTopics { Name = topic.Name, PartitionIndexes = topic.PartitionIndexes }),
        };
        OffsetFetchResponseGroup response = await FetchAsync(context, only, request.RequireStable).WithoutHostPool();
        if (context.ApiVersion < FirstVersionWithError && response.ErrorCode != ErrorCode.None)
        {
            return new() { Topics = (only.Topics ?? []).ToArray(topic => ForOneGroup(Refuse(topic, response.ErrorCode))) };
        }

        if (only.Topics is null) context.ChargeParts(2 * response.Topics.Sum(static topic => topic.Partitions.Length));
        return new() { ErrorCode = response.ErrorCode, Topics = response.Topics.ToArray(ForOneGroup) };
    }

    private async Task<OffsetFetchResponseGroup> FetchAsync(
        RequestContext context, OffsetFetchRequest.OffsetFetchRequestGroup request, bool requireStable)
    {
        bool isById = context.ApiVersion >= FirstVersionWithTopicIds;
        List<OffsetFetchResponseTopics> unknown = isById ? TakeUnknown(request, cluster.Image) : [];
        GroupClient client = context.Client();
        void Fetch(GroupShard shard, ShardStep step, Reply<OffsetFetchResponseGroup> reply) =>
            shard.OffsetFetch(step, client, request, requireStable, reply);
        ShardResult<OffsetFetchResponseGroup> result = requireStable
            ? await groups.ExecuteAsync<OffsetFetchResponseGroup>(request.GroupId, Fetch).WithoutHostPool()
            : await groups.ReadAsync<OffsetFetchResponseGroup>(request.GroupId, Fetch).WithoutHostPool();
        if (result.Response is not { ErrorCode: ErrorCode.None } response)
        {
            return result.Response ?? new() { GroupId = request.GroupId, ErrorCode = ErrorOf(result.Error) };
        }

        if (isById) response.Topics = [.. WithIds(response.Topics, cluster.Image), .. unknown];
        return response;
    }

    // Consumers before 3.9 do not know COORDINATOR_NOT_AVAILABLE here.
    private static ErrorCode ErrorOf(ErrorCode error) => error == ErrorCode.CoordinatorNotAvailable ? ErrorCode.NotCoordinator : error;

    /// <summary>Resolves topic ids to names. Removes topics with unknown ids from the request and returns their error results.</summary>
    private static List<OffsetFetchResponseTopics> TakeUnknown(OffsetFetchRequest.OffsetFetchRequestGroup request, MetadataImage image)
    {
        List<OffsetFetchResponseTopics> unknown = [];
        if (request.Topics is null) return unknown;

        List<OffsetFetchRequest.OffsetFetchRequestTopics> known = new(request.Topics.Length);
        foreach (OffsetFetchRequest.OffsetFetchRequestTopics topic in request.Topics)
        {
            if (image.Topic(topic.TopicId) is { } found)
            {
                topic.Name = found.Name;
                known.Add(topic);
            }
            else
            {
                unknown.Add(Refuse(topic, ErrorCode.UnknownTopicId));
            }
        }

        request.Topics = [.. known];
        return unknown;
    }

    private static IEnumerable<OffsetFetchResponseTopics> WithIds(OffsetFetchResponseTopics[] topics, MetadataImage image)
    {
        foreach (OffsetFetchResponseTopics topic in topics)
        {
            if (topic.TopicId == default && image.Topic(topic.Name) is { } known) topic.TopicId = known.Id;
            if (topic.TopicId != default) yield return topic;
        }
    }

    private static OffsetFetchResponseTopics Refuse(OffsetFetchRequest.OffsetFetchRequestTopics topic, ErrorCode error) => new()
    {
        Name = topic.Name,
        TopicId = topic.TopicId,
        Partitions = topic.PartitionIndexes.ToArray(partition => new OffsetFetchResponsePartitions
        {
            PartitionIndex = partition,
            CommittedOffset = -1,
            CommittedLeaderEpoch = -1,
            Metadata = "",
            ErrorCode = error,
        }),
    };

    private static OffsetFetchResponseTopic ForOneGroup(OffsetFetchResponseTopics topic) => new()
    {
        Name = topic.Name,
        Partitions = topic.Partitions.ToArray(static partition => new OffsetFetchResponsePartition
        {
            PartitionIndex = partition.PartitionIndex,
            CommittedOffset = partition.CommittedOffset,
            CommittedLeaderEpoch = partition.CommittedLeaderEpoch,
            Metadata = partition.Metadata,
            ErrorCode = partition.ErrorCode,
        }),
    };

    private static AuthorizationResult<OffsetFetchResponse> FetchOne(RequestContext context, OffsetFetchRequest request)
    {
        if (!context.MayGroup(AclOperation.Describe, request.GroupId))
        {
            return context.ApiVersion >= FirstVersionWithError
                ? new OffsetFetchResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed }
                : new OffsetFetchResponse
                {
                    Topics = (request.Topics ?? []).ToArray(static topic => Refuse(topic, ErrorCode.GroupAuthorizationFailed)),
                };
        }

        if (request.Topics is null)
        {
            return new Action<OffsetFetchResponse>(response =>
                response.Topics = [.. response.Topics.Where(topic => MayDescribeQuietly(context, topic.Name))]);
        }

        (request.Topics, OffsetFetchRequest.OffsetFetchRequestTopic[] refused) = Split(
            request.Topics, topic => context.MayTopic(AclOperation.Describe, topic.Name));
        return refused.Length == 0 ? default : new Action<OffsetFetchResponse>(response =>
        {
            if (response.ErrorCode == ErrorCode.None)
            {
                response.Topics =
                    [.. response.Topics, .. refused.ToArray(static topic => Refuse(topic, ErrorCode.TopicAuthorizationFailed))];
            }
        });
    }

    private static AuthorizationResult<OffsetFetchResponse> FetchMany(RequestContext context, OffsetFetchRequest request)
    {
        bool isById = context.ApiVersion >= FetchesByIdVersion;
        (request.Groups, OffsetFetchRequest.OffsetFetchRequestGroup[] refused) = Split(
            request.Groups, group => context.MayGroup(AclOperation.Describe, group.GroupId));
        Action<OffsetFetchResponse.OffsetFetchResponseGroup>[] completions =
            request.Groups.ToArray(group => Take(context, group, isById));
        return new Action<OffsetFetchResponse>(response =>
        {
            // The handler returns the groups in request order.
            for (int at = 0; at < response.Groups.Length; at++)
            {
                if (response.Groups[at].ErrorCode == ErrorCode.None) completions[at](response.Groups[at]);
            }

            response.Groups =
            [
                .. response.Groups,
                .. refused.ToArray(static group => new OffsetFetchResponse.OffsetFetchResponseGroup
                {
                    GroupId = group.GroupId, ErrorCode = ErrorCode.GroupAuthorizationFailed,
                }),
            ];
        });
    }

    private static bool MayDescribeQuietly(RequestContext context, string topic) =>
        context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, topic);

    private static OffsetFetchResponse.OffsetFetchResponseTopic Refuse(
        OffsetFetchRequest.OffsetFetchRequestTopic topic, ErrorCode code) => new()
        {
            Name = topic.Name,
            Partitions = topic.PartitionIndexes.ToArray(index => new OffsetFetchResponse.OffsetFetchResponsePartition
            {
                PartitionIndex = index,
                CommittedOffset = -1,
                Metadata = "",
                ErrorCode = code,
            }),
        };

    private static Action<OffsetFetchResponse.OffsetFetchResponseGroup> Take(
        RequestContext context, OffsetFetchRequest.OffsetFetchRequestGroup group, bool isById)
    {
        if (group.Topics is null)
        {
            return response => response.Topics = [.. response.Topics.Where(topic =>
                context.TopicName(isById, topic.TopicId, topic.Name) is { } name && MayDescribeQuietly(context, name))];
        }

        (group.Topics, OffsetFetchRequest.OffsetFetchRequestTopics[] refused) = Split(group.Topics, topic =>
            context.TopicName(isById, topic.TopicId, topic.Name) is not { } name || context.MayTopic(AclOperation.Describe, name));
        return response => response.Topics =
        [
            .. response.Topics,
            .. refused.ToArray(static topic => new OffsetFetchResponse.OffsetFetchResponseTopics
            {
                Name = topic.Name,
                TopicId = topic.TopicId,
                Partitions = topic.PartitionIndexes.ToArray(static index => new OffsetFetchResponse.OffsetFetchResponsePartitions
                {
                    PartitionIndex = index, CommittedOffset = -1, Metadata = "", ErrorCode = ErrorCode.TopicAuthorizationFailed,
                }),
            }),
        ];
    }
}
