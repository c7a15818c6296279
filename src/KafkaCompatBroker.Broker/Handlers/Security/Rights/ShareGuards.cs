using KafkaCompatBroker.Broker.Handlers.Shares;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;
using static KafkaCompatBroker.Broker.Handlers.Security.Rights.Asking;

namespace KafkaCompatBroker.Broker.Handlers.Security.Rights;

/// <summary>The rights to share groups: members read, operators move offsets, only brokers touch the state.</summary>
internal sealed class ShareGuards(ClusterView cluster)
{
    private const ErrorCode GroupRefused = ErrorCode.GroupAuthorizationFailed;

    public static RequestRights AddTo(RequestRights rights, ClusterView cluster)
    {
        ShareGuards shares = new(cluster);
        return rights
            .Add<ShareFetchRequest, ShareFetchResponse>(shares.Fetch)
            .Add<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(shares.Acknowledge)
            .Add<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(shares.DescribeOffsets)
            .Add<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(shares.AlterOffsets)
            .Add<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(DeleteOffsets)
            .Cluster<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>(
                AclOperation.ClusterAction, static (request, code, text) => new()
                {
                    Results = [.. request.Topics.Select(topic => new InitializeShareGroupStateResponse.InitializeStateResult
                    {
                        TopicId = topic.TopicId,
                        Partitions = [.. topic.Partitions.Select(one => new InitializeShareGroupStateResponse.PartitionResult
                        {
                            Partition = one.Partition, ErrorCode = code, ErrorMessage = text,
                        })],
                    })],
                })
            .Cluster<ReadShareGroupStateRequest, ReadShareGroupStateResponse>(
                AclOperation.ClusterAction, static (request, code, text) => new()
                {
                    Results = [.. request.Topics.Select(topic => new ReadShareGroupStateResponse.ReadStateResult
                    {
                        TopicId = topic.TopicId,
                        Partitions = [.. topic.Partitions.Select(one => new ReadShareGroupStateResponse.PartitionResult
                        {
                            Partition = one.Partition, ErrorCode = code, ErrorMessage = text,
                        })],
                    })],
                })
            .Cluster<WriteShareGroupStateRequest, WriteShareGroupStateResponse>(
                AclOperation.ClusterAction, static (request, code, text) => new()
                {
                    Results = [.. request.Topics.Select(topic => new WriteShareGroupStateResponse.WriteStateResult
                    {
                        TopicId = topic.TopicId,
                        Partitions = [.. topic.Partitions.Select(one => new WriteShareGroupStateResponse.PartitionResult
                        {
                            Partition = one.Partition, ErrorCode = code, ErrorMessage = text,
                        })],
                    })],
                })
            .Cluster<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>(
                AclOperation.ClusterAction, static (request, code, text) => new()
                {
                    Results = [.. request.Topics.Select(topic => new DeleteShareGroupStateResponse.DeleteStateResult
                    {
                        TopicId = topic.TopicId,
                        Partitions = [.. topic.Partitions.Select(one => new DeleteShareGroupStateResponse.PartitionResult
                        {
                            Partition = one.Partition, ErrorCode = code, ErrorMessage = text,
                        })],
                    })],
                })
            .Cluster<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>(
                AclOperation.ClusterAction, static (request, code, text) => new()
                {
                    Results = [.. request.Topics.Select(topic => new ReadShareGroupStateSummaryResponse.ReadStateSummaryResult
                    {
                        TopicId = topic.TopicId,
                        Partitions = [.. topic.Partitions.Select(one => new ReadShareGroupStateSummaryResponse.PartitionResult
                        {
                            Partition = one.Partition, ErrorCode = code, ErrorMessage = text,
                        })],
                    })],
                });
    }

    private Passage<ShareFetchResponse> Fetch(RequestContext context, ShareFetchRequest request)
    {
        if (request.GroupId is not { } group) return default;
        if (!context.MayGroup(AclOperation.Read, group)) return new ShareFetchResponse { ErrorCode = GroupRefused };
        // The handler refuses to read, partition by partition: they stay in the session, and are served once the right is given.
        List<(Uuid Topic, int Partition)> refused = [];
        foreach (ShareFetchRequest.FetchTopic topic in request.Topics)
        {
            ShareFetchRequest.FetchPartition[] acknowledged =
                [.. topic.Partitions.Where(static one => one.AcknowledgementBatches is not [])];
            if (acknowledged.Length == 0 || MayRead(context, topic.TopicId)) continue;
            if (request.ShareSessionEpoch == 0) return new ShareFetchResponse { ErrorCode = ErrorCode.InvalidRequest };
            refused.AddRange(acknowledged.Select(one => (topic.TopicId, one.PartitionIndex)));
            foreach (ShareFetchRequest.FetchPartition partition in acknowledged) partition.AcknowledgementBatches = [];
        }

        return refused.Count == 0 ? default : new Action<ShareFetchResponse>(response => RefuseAcknowledgements(response, refused));
    }

    private static void RefuseAcknowledgements(ShareFetchResponse response, List<(Uuid Topic, int Partition)> refused)
    {
        if (response.ErrorCode != ErrorCode.None) return;
        Dictionary<(Uuid Topic, int Partition), ShareFetchResponse.PartitionData> rows = [];
        foreach (ShareFetchResponse.ShareFetchableTopicResponse topic in response.Responses)
            foreach (ShareFetchResponse.PartitionData row in topic.Partitions) rows[(topic.TopicId, row.PartitionIndex)] = row;
        foreach ((Uuid Topic, int Partition) key in refused)
        {
            rows.TryAdd(key, new() { PartitionIndex = key.Partition });
            rows[key].AcknowledgeErrorCode = ErrorCode.TopicAuthorizationFailed;
        }

        response.Responses = [.. rows.GroupBy(static row => row.Key.Topic, static row => row.Value).Select(static topic =>
            new ShareFetchResponse.ShareFetchableTopicResponse { TopicId = topic.Key, Partitions = [.. topic] })];
    }

    private Passage<ShareAcknowledgeResponse> Acknowledge(RequestContext context, ShareAcknowledgeRequest request)
    {
        if (request.GroupId is not { } group) return default;
        if (!context.MayGroup(AclOperation.Read, group))
            return new ShareAcknowledgeResponse { ErrorCode = GroupRefused };
        (request.Topics, ShareAcknowledgeRequest.AcknowledgeTopic[] refused) = Part(
            request.Topics, topic => MayRead(context, topic.TopicId));
        if (refused.Length == 0) return default;
        return new Action<ShareAcknowledgeResponse>(response => response.Responses = response.ErrorCode != ErrorCode.None ? [] :
        [
            .. response.Responses,
            .. refused.Select(static topic => new ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse
            {
                TopicId = topic.TopicId,
                Partitions = [.. topic.Partitions.Select(static partition => new ShareAcknowledgeResponse.PartitionData
                {
                    PartitionIndex = partition.PartitionIndex, ErrorCode = ErrorCode.TopicAuthorizationFailed,
                })],
            }),
        ]);
    }

    private Passage<DescribeShareGroupOffsetsResponse> DescribeOffsets(RequestContext context, DescribeShareGroupOffsetsRequest request)
    {
        if (!ShareGroupProtocol.IsOn(cluster)) return default;
        (request.Groups, DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup[] refused) = Part(
            request.Groups, group => context.MayGroup(AclOperation.Describe, group.GroupId));
        DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup[] asked = request.Groups;
        var hidden = new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic[asked.Length][];
        for (int at = 0; at < asked.Length; at++)
        {
            hidden[at] = [];
            if (asked[at].Topics is { } topics)
                (asked[at].Topics, hidden[at]) = Part(topics, topic => context.MayTopic(AclOperation.Describe, topic.TopicName));
        }

        return new Action<DescribeShareGroupOffsetsResponse>(response =>
        {
            for (int at = 0; at < response.Groups.Length; at++)
            {
                DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup group = response.Groups[at];
                if (group.ErrorCode != ErrorCode.None) continue;
                group.Topics = asked[at].Topics is null
                    ? [.. group.Topics.Where(topic => context.MayQuietly(AclOperation.Describe, AclResourceType.Topic, topic.TopicName))]
                    : [.. group.Topics, .. hidden[at].Select(Refuse)];
            }

            response.Groups =
            [
                .. response.Groups,
                .. refused.Select(static group => new DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup
                {
                    GroupId = group.GroupId,
                    ErrorCode = GroupRefused,
                }),
            ];
        });
    }

    private static DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic Refuse(
        DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic topic) => new()
        {
            TopicName = topic.TopicName,
            Partitions = [.. topic.Partitions.Select(static index =>
                new DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition
                {
                    PartitionIndex = index,
                    StartOffset = -1,
                    ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    ErrorMessage = ErrorCode.TopicAuthorizationFailed.Text(),
                })],
        };

    private Passage<AlterShareGroupOffsetsResponse> AlterOffsets(RequestContext context, AlterShareGroupOffsetsRequest request)
    {
        if (!context.MayGroup(AclOperation.Read, request.GroupId))
            return new AlterShareGroupOffsetsResponse { ErrorCode = GroupRefused, ErrorMessage = GroupRefused.Text() };
        (request.Topics, AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic[] refused) = Part(
            request.Topics, topic => context.MayTopic(AclOperation.Read, topic.TopicName));
        if (refused.Length == 0) return default;
        return new Action<AlterShareGroupOffsetsResponse>(response => response.Responses = response.ErrorCode != ErrorCode.None ? [] :
        [
            .. response.Responses,
            .. refused.Select(topic => new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic
            {
                TopicId = cluster.Image.Topic(topic.TopicName)?.Id ?? default,
                TopicName = topic.TopicName,
                Partitions = [.. topic.Partitions.Select(static one =>
                    new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition
                    {
                        PartitionIndex = one.PartitionIndex,
                        ErrorCode = ErrorCode.TopicAuthorizationFailed,
                        ErrorMessage = ErrorCode.TopicAuthorizationFailed.Text(),
                    })],
            }),
        ]);
    }

    private static Passage<DeleteShareGroupOffsetsResponse> DeleteOffsets(RequestContext context, DeleteShareGroupOffsetsRequest request)
    {
        if (!context.MayGroup(AclOperation.Delete, request.GroupId))
            return new DeleteShareGroupOffsetsResponse { ErrorCode = GroupRefused, ErrorMessage = GroupRefused.Text() };
        (request.Topics, DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic[] refused) = Part(
            request.Topics, topic => context.MayTopic(AclOperation.Read, topic.TopicName));
        if (refused.Length == 0) return default;
        return new Action<DeleteShareGroupOffsetsResponse>(response => response.Responses = response.ErrorCode != ErrorCode.None ? [] :
        [
            .. response.Responses,
            .. refused.Select(static topic => new DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic
            {
                TopicName = topic.TopicName,
                ErrorCode = ErrorCode.TopicAuthorizationFailed,
                ErrorMessage = ErrorCode.TopicAuthorizationFailed.Text(),
            }),
        ]);
    }

    private bool MayRead(RequestContext context, Uuid topic) =>
        cluster.Image.Topic(topic)?.Name is not { } name || context.MayTopic(AclOperation.Read, name);
}
