using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Handlers.Security.Rights.Asking;

namespace KafkaCompatBroker.Broker.Handlers.Security.Rights;

/// <summary>The rights to committed offsets: on the group, then on each topic.</summary>
internal sealed class OffsetGuards(ClusterView cluster)
{
    private const short CommitsByIdVersion = 10;
    private const short CommitsInTransactionByIdVersion = 6;
    private const short FirstVersionWithError = 2;
    private const short FirstVersionWithManyGroups = 8;
    private const short FetchesByIdVersion = 10;

    public Passage<OffsetCommitResponse> OffsetCommit(RequestContext context, OffsetCommitRequest request)
    {
        if (!context.MayGroup(AclOperation.Read, request.GroupId))
        {
            return new OffsetCommitResponse
            {
                Topics = [.. request.Topics.Select(static topic => Refuse(topic, ErrorCode.GroupAuthorizationFailed))],
            };
        }

        bool isById = context.ApiVersion >= CommitsByIdVersion;
        (request.Topics, OffsetCommitResponse.OffsetCommitResponseTopic[] refusals) = Part(
            request.Topics, topic => context.TopicRefusal(AclOperation.Read, NameOf(isById, topic.TopicId, topic.Name)), Refuse);
        if (refusals.Length == 0) return default;
        return request.Topics.Length == 0 ? new OffsetCommitResponse { Topics = refusals }
            : new Action<OffsetCommitResponse>(response => response.Topics = [.. response.Topics, .. refusals]);
    }

    /// <summary>WRITE on the transactional id, then as without a transaction.</summary>
    public Passage<TxnOffsetCommitResponse> TxnOffsetCommit(RequestContext context, TxnOffsetCommitRequest request)
    {
        ErrorCode whole = !context.MayTransact(AclOperation.Write, request.TransactionalId) ? ErrorCode.TransactionalIdAuthorizationFailed
            : !context.MayGroup(AclOperation.Read, request.GroupId) ? ErrorCode.GroupAuthorizationFailed
            : ErrorCode.None;
        if (whole != ErrorCode.None)
            return new TxnOffsetCommitResponse { Topics = [.. request.Topics.Select(topic => Refuse(topic, whole))] };
        bool isById = context.ApiVersion >= CommitsInTransactionByIdVersion;
        (request.Topics, TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic[] refusals) = Part(
            request.Topics, topic => context.TopicRefusal(AclOperation.Read, NameOf(isById, topic.TopicId, topic.Name)), Refuse);
        if (refusals.Length == 0) return default;
        return request.Topics.Length == 0 ? new TxnOffsetCommitResponse { Topics = refusals }
            : new Action<TxnOffsetCommitResponse>(response => response.Topics = [.. response.Topics, .. refusals]);
    }

    public static Passage<OffsetDeleteResponse> OffsetDelete(RequestContext context, OffsetDeleteRequest request)
    {
        if (!context.MayGroup(AclOperation.Delete, request.GroupId))
            return new OffsetDeleteResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };
        (request.Topics, OffsetDeleteRequest.OffsetDeleteRequestTopic[] refused) = Part(
            request.Topics, topic => context.MayTopic(AclOperation.Read, topic.Name));
        if (refused.Length == 0) return default;
        return new Action<OffsetDeleteResponse>(response => response.Topics = response.ErrorCode != ErrorCode.None ? response.Topics :
        [
            .. response.Topics,
            .. refused.Select(static topic => new OffsetDeleteResponse.OffsetDeleteResponseTopic
            {
                Name = topic.Name,
                Partitions =
                [
                    .. topic.Partitions.Select(static partition => new OffsetDeleteResponse.OffsetDeleteResponsePartition
                    {
                        PartitionIndex = partition.PartitionIndex, ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    }),
                ],
            }),
        ]);
    }

    /// <summary>DESCRIBE on each group and topic; where all topics are asked for, others are left out.</summary>
    public Passage<OffsetFetchResponse> OffsetFetch(RequestContext context, OffsetFetchRequest request) =>
        context.ApiVersion < FirstVersionWithManyGroups ? FetchOne(context, request) : FetchMany(context, request);

    private static Passage<OffsetFetchResponse> FetchOne(RequestContext context, OffsetFetchRequest request)
    {
        if (!context.MayGroup(AclOperation.Describe, request.GroupId))
        {
            return context.ApiVersion >= FirstVersionWithError
                ? new OffsetFetchResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed }
                : new OffsetFetchResponse
                {
                    Topics = [.. (request.Topics ?? []).Select(static topic => Refuse(topic, ErrorCode.GroupAuthorizationFailed))],
                };
        }

        if (request.Topics is null)
        {
            return new Action<OffsetFetchResponse>(response =>
                response.Topics = [.. response.Topics.Where(topic => MayDescribeQuietly(context, topic.Name))]);
        }

        (request.Topics, OffsetFetchRequest.OffsetFetchRequestTopic[] refused) = Part(
            request.Topics, topic => context.MayTopic(AclOperation.Describe, topic.Name));
        return refused.Length == 0 ? default : new Action<OffsetFetchResponse>(response =>
        {
            if (response.ErrorCode == ErrorCode.None)
            {
                response.Topics =
                    [.. response.Topics, .. refused.Select(static topic => Refuse(topic, ErrorCode.TopicAuthorizationFailed))];
            }
        });
    }

    private Passage<OffsetFetchResponse> FetchMany(RequestContext context, OffsetFetchRequest request)
    {
        bool isById = context.ApiVersion >= FetchesByIdVersion;
        (request.Groups, OffsetFetchRequest.OffsetFetchRequestGroup[] refused) = Part(
            request.Groups, group => context.MayGroup(AclOperation.Describe, group.GroupId));
        Action<OffsetFetchResponse.OffsetFetchResponseGroup>[] completions =
            [.. request.Groups.Select(group => Take(context, group, isById))];
        return new Action<OffsetFetchResponse>(response =>
        {
            // The handler answers each group in its place.
            for (int at = 0; at < response.Groups.Length; at++)
                if (response.Groups[at].ErrorCode == ErrorCode.None) completions[at](response.Groups[at]);
            response.Groups =
            [
                .. response.Groups,
                .. refused.Select(static group => new OffsetFetchResponse.OffsetFetchResponseGroup
                {
                    GroupId = group.GroupId, ErrorCode = ErrorCode.GroupAuthorizationFailed,
                }),
            ];
        });
    }

    private Action<OffsetFetchResponse.OffsetFetchResponseGroup> Take(
        RequestContext context, OffsetFetchRequest.OffsetFetchRequestGroup group, bool isById)
    {
        if (group.Topics is null)
        {
            return answer => answer.Topics = [.. answer.Topics.Where(topic =>
                NameOf(isById, topic.TopicId, topic.Name) is { } name && MayDescribeQuietly(context, name))];
        }

        (group.Topics, OffsetFetchRequest.OffsetFetchRequestTopics[] refused) = Part(group.Topics, topic =>
            NameOf(isById, topic.TopicId, topic.Name) is not { } name || context.MayTopic(AclOperation.Describe, name));
        return answer => answer.Topics =
        [
            .. answer.Topics,
            .. refused.Select(static topic => new OffsetFetchResponse.OffsetFetchResponseTopics
            {
                Name = topic.Name,
                TopicId = topic.TopicId,
                Partitions =
                [
                    .. topic.PartitionIndexes.Select(static index => new OffsetFetchResponse.OffsetFetchResponsePartitions
                    {
                        PartitionIndex = index, CommittedOffset = -1, Metadata = "", ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    }),
                ],
            }),
        ];
    }

    private static bool MayDescribeQuietly(RequestContext context, string topic) =>
        context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, topic);

    private string? NameOf(bool isById, Uuid id, string name) => isById ? cluster.Image.Topic(id)?.Name : name;

    private static OffsetCommitResponse.OffsetCommitResponseTopic Refuse(
        OffsetCommitRequest.OffsetCommitRequestTopic topic, ErrorCode code) => new()
        {
            Name = topic.Name,
            TopicId = topic.TopicId,
            Partitions = [.. topic.Partitions.Select(partition =>
                new OffsetCommitResponse.OffsetCommitResponsePartition { PartitionIndex = partition.PartitionIndex, ErrorCode = code })],
        };

    private static TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic Refuse(
        TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic, ErrorCode code) => new()
        {
            Name = topic.Name,
            TopicId = topic.TopicId,
            Partitions = [.. topic.Partitions.Select(partition => new TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition
            {
                PartitionIndex = partition.PartitionIndex, ErrorCode = code,
            })],
        };

    private static OffsetFetchResponse.OffsetFetchResponseTopic Refuse(
        OffsetFetchRequest.OffsetFetchRequestTopic topic, ErrorCode code) => new()
        {
            Name = topic.Name,
            Partitions =
            [
                .. topic.PartitionIndexes.Select(index => new OffsetFetchResponse.OffsetFetchResponsePartition
                {
                    PartitionIndex = index, CommittedOffset = -1, Metadata = "", ErrorCode = code,
                }),
            ],
        };
}
