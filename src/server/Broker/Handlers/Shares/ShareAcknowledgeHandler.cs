using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.ShareAcknowledgeResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// ShareAcknowledge (79), v1-v2 (KIP-932): a member of a share group acknowledges its records; the response is sent once the new state is
/// written. v2 renewals (KIP-1222). SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH; INVALID_RECORD_STATE for records that the member
/// has not acquired.
/// </summary>
public sealed class ShareAcknowledgeHandler(ShareDelivery delivery, PartitionHost host, ClusterView cluster)
    : IRequestHandler<ShareAcknowledgeRequest, ShareAcknowledgeResponse>
{
    private const ErrorCode GroupRefused = ErrorCode.GroupAuthorizationFailed;
    private const int FirstEpoch = 0;
    private const int LastEpoch = -1;
    private const short RenewalVersion = 2;

    public AuthorizationResult<ShareAcknowledgeResponse> Authorize(RequestContext context, ShareAcknowledgeRequest request)
    {
        if (request.GroupId is not { } group) return default;
        if (!context.MayGroup(AclOperation.Read, group)) return new ShareAcknowledgeResponse { ErrorCode = GroupRefused };
        (request.Topics, ShareAcknowledgeRequest.AcknowledgeTopic[] refused) = Split(
            request.Topics, topic => context.MayRead(topic.TopicId));
        if (refused.Length == 0) return default;
        return new Action<ShareAcknowledgeResponse>(response => response.Responses = response.ErrorCode != ErrorCode.None ? [] :
        [
            .. response.Responses,
            .. refused.ToArray(static topic => new ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse
            {
                TopicId = topic.TopicId,
                Partitions = topic.Partitions.ToArray(static partition => new ShareAcknowledgeResponse.PartitionData
                {
                    PartitionIndex = partition.PartitionIndex, ErrorCode = ErrorCode.TopicAuthorizationFailed,
                }),
            }),
        ]);
    }

    public async ValueTask<ShareAcknowledgeResponse> HandleAsync(
        RequestContext context, ShareAcknowledgeRequest request, CancellationToken token)
    {
        ErrorCode error = ShareMembers.Check(cluster, request.GroupId, request.MemberId);
        // A member has no records to acknowledge before its first fetch.
        if (error == ErrorCode.None && request.ShareSessionEpoch == FirstEpoch) error = ErrorCode.InvalidShareSessionEpoch;
        ShareSession? session = null;
        if (error == ErrorCode.None)
        {
            int? epoch = request.ShareSessionEpoch == LastEpoch ? null : request.ShareSessionEpoch;
            error = delivery.Continue(request.GroupId!, request.MemberId!, epoch, out session);
        }

        if (session is null) return new() { ErrorCode = error };
        bool mayRenew = context.ApiVersion >= RenewalVersion && request.IsRenewAck;
        AcknowledgedPartition[] acknowledged = await Task.WhenAll(
            from topic in request.Topics
            from partition in topic.Partitions
            where partition.AcknowledgementBatches.Length > 0
            select ShareMembers.AcknowledgeAsync(delivery, session, topic.TopicId, partition.PartitionIndex, mayRenew,
                partition.AcknowledgementBatches.ToArray(static batch =>
                    new Acknowledgement(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes)))).WithoutHostPool();
        if (request.ShareSessionEpoch == LastEpoch) delivery.End(session);

        HashSet<int> leaders = [];
        return new()
        {
            AcquisitionLockTimeoutMs = session.Settings.Limits.LockMs,
            Responses = acknowledged.GroupBy(static partition => partition.TopicId).ToArray(topic => new ShareAcknowledgeTopicResponse
            {
                TopicId = topic.Key,
                Partitions = topic.ToArray(partition => PartitionResponse(partition, leaders)),
            }),
            NodeEndpoints = host.Endpoints(leaders, context.ListenerName).ToArray(static endpoint =>
                new NodeEndpoint { NodeId = endpoint.NodeId, Host = endpoint.Host, Port = endpoint.Port, Rack = endpoint.Rack }),
        };
    }

    private PartitionData PartitionResponse(AcknowledgedPartition one, HashSet<int> leaders) => new()
    {
        PartitionIndex = one.Partition,
        ErrorCode = one.Error,
        ErrorMessage = one.Reason,
        CurrentLeader = ShareMembers.NewLeader(host, one.TopicId, one.Partition, one.Error, leaders) is { } leader
            ? new() { LeaderId = leader.Leader, LeaderEpoch = leader.LeaderEpoch } : new(),
    };
}
