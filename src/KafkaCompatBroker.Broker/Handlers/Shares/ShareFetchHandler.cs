using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Broker.Handlers.Security.Rights;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.ShareFetchResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// ShareFetch (78), v1-v2 (KIP-932): gives a member of a share group records that nobody else has, and takes what it says of earlier ones.
/// v2 strict record limits (KIP-1206) and renewals (KIP-1222). SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH,
/// SHARE_SESSION_LIMIT_REACHED; INVALID_RECORD_STATE for records that the member does not have.
/// </summary>
public sealed class ShareFetchHandler(ShareDelivery delivery, PartitionHost host, ClusterView cluster)
    : IRequestHandler<ShareFetchRequest, ShareFetchResponse>
{
    private const int FirstEpoch = 0;
    private const int LastEpoch = -1;
    private const short RenewalVersion = 2;
    private const sbyte StrictRecordLimit = 1;

    public async ValueTask<ShareFetchResponse> HandleAsync(RequestContext context, ShareFetchRequest request, CancellationToken token)
    {
        ErrorCode error = ShareMembers.Check(cluster, request.GroupId, request.MemberId);
        bool isRenewal = context.ApiVersion >= RenewalVersion && request.IsRenewAck;
        if (error == ErrorCode.None && isRenewal && (request.MaxWaitMs | request.MinBytes | request.MaxBytes | request.MaxRecords) != 0)
        {
            return new()
            {
                ErrorCode = ErrorCode.InvalidRequest,
                ErrorMessage = "maxWaitMs, minBytes, maxBytes and maxRecords must be 0 when locks are renewed.",
            };
        }

        ShareSession? session = null;
        if (error == ErrorCode.None) error = Plan(request, context.Session.Closed, out session);
        if (session is null) return new() { ErrorCode = error };

        Task<AcknowledgedPartition[]> acknowledging = Task.WhenAll(
            from topic in request.Topics
            from partition in topic.Partitions
            where partition.AcknowledgementBatches.Length > 0
            select ShareMembers.AcknowledgeAsync(delivery, session, topic.TopicId, partition.PartitionIndex, isRenewal,
                [.. partition.AcknowledgementBatches.Select(static batch =>
                    new Acknowledgement(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes))]));
        ILookup<bool, (Uuid Topic, int Partition)> asked = Rights(context, session);
        IReadOnlyList<SharedRead> reads = isRenewal || request.ShareSessionEpoch == LastEpoch ? [] : await delivery.FetchAsync(
            session, [.. asked[true]], Limits(context, request), asked[false].Any() ? 0 : request.MaxWaitMs, token);
        AcknowledgedPartition[] acknowledged = await acknowledging;
        if (request.ShareSessionEpoch == LastEpoch) delivery.End(session);
        ShareFetchResponse response = Answer(context, session, [.. reads.Where(read =>
            request.ShareSessionEpoch == FirstEpoch || read.Error != ErrorCode.None || read.Acquired.Count > 0)], acknowledged);
        response.Responses =
        [
            .. response.Responses,
            .. asked[false].GroupBy(static one => one.Topic).Select(static topic => new ShareFetchableTopicResponse
            {
                TopicId = topic.Key,
                Partitions = [.. topic.Select(static one =>
                    new PartitionData { PartitionIndex = one.Partition, ErrorCode = ErrorCode.TopicAuthorizationFailed })],
            }),
        ];
        return response;
    }

    /// <summary>The partitions of a session by whether the client may read them: it may have lost the right, or be another one.</summary>
    private ILookup<bool, (Uuid Topic, int Partition)> Rights(RequestContext context, ShareSession session)
    {
        HashSet<Uuid> hidden = [.. session.Partitions.Select(static one => one.Topic).Distinct().Where(id =>
            host.Image.Topic(id)?.Name is { } name && !context.MayTopic(AclOperation.Read, name))];
        return session.Partitions.ToLookup(one => !hidden.Contains(one.Topic));
    }

    private static ShareFetchLimits Limits(RequestContext context, ShareFetchRequest request) => new(
        request.MinBytes, Math.Min(request.MaxBytes, context.Quota?.FetchBytesMax ?? int.MaxValue), request.MaxRecords,
        request.ShareAcquireMode == StrictRecordLimit, ReadLimit.HighWatermark);

    private ErrorCode Plan(ShareFetchRequest request, CancellationToken connection, out ShareSession? session)
    {
        session = null;
        IEnumerable<(Uuid, int)> named = request.Topics.SelectMany(static topic =>
            topic.Partitions.Select(partition => (topic.TopicId, partition.PartitionIndex)));
        if (request.ShareSessionEpoch == FirstEpoch)
        {
            // Nobody has records before the first fetch.
            return request.Topics.Any(static topic => topic.Partitions.Any(static one => one.AcknowledgementBatches.Length > 0))
                ? ErrorCode.InvalidRequest : delivery.Open(request.GroupId!, request.MemberId!, named, connection, out session);
        }

        int? epoch = request.ShareSessionEpoch == LastEpoch ? null : request.ShareSessionEpoch;
        ErrorCode error = delivery.Continue(request.GroupId!, request.MemberId!, epoch, out session);
        if (session is not null && epoch is not null && request.Topics.Length + request.ForgottenTopicsData.Length > 0)
        {
            session.Partitions = [.. session.Partitions.Union(named).Except(request.ForgottenTopicsData.SelectMany(static topic =>
                topic.Partitions.Select(partition => (topic.TopicId, partition))))];
        }

        return error;
    }

    private ShareFetchResponse Answer(
        RequestContext context, ShareSession session, IReadOnlyList<SharedRead> reads, AcknowledgedPartition[] acknowledged)
    {
        Dictionary<(Uuid Topic, int Partition), PartitionData> rows = [];
        HashSet<int> leaders = [];
        foreach (SharedRead read in reads)
        {
            if (read.Lease is { } lease) context.AddLease(lease);
            rows.Add((read.TopicId, read.Partition), new()
            {
                PartitionIndex = read.Partition,
                ErrorCode = read.Error,
                CurrentLeader = Leader(read.TopicId, read.Partition, read.Error, leaders),
                Records = read.Records,
                AcquiredRecords = [.. read.Acquired.Select(static range => new AcquiredRecordsData
                {
                    FirstOffset = range.First, LastOffset = range.Last, DeliveryCount = range.DeliveryCount,
                })],
            });
        }

        foreach (AcknowledgedPartition one in acknowledged)
        {
            if (!rows.TryGetValue((one.TopicId, one.Partition), out PartitionData? row))
            {
                row = new() { PartitionIndex = one.Partition, CurrentLeader = Leader(one.TopicId, one.Partition, one.Error, leaders) };
                rows.Add((one.TopicId, one.Partition), row);
            }

            (row.AcknowledgeErrorCode, row.AcknowledgeErrorMessage) = (one.Error, one.Reason);
        }

        return new()
        {
            AcquisitionLockTimeoutMs = delivery.LockMs(session.GroupId),
            Responses = [.. rows.GroupBy(static row => row.Key.Topic, static row => row.Value).Select(static topic =>
                new ShareFetchableTopicResponse { TopicId = topic.Key, Partitions = [.. topic] })],
            NodeEndpoints = [.. host.Endpoints(leaders, context.ListenerName).Select(static one =>
                new NodeEndpoint { NodeId = one.NodeId, Host = one.Host, Port = one.Port, Rack = one.Rack })],
        };
    }

    private LeaderIdAndEpoch Leader(Uuid topicId, int partition, ErrorCode error, HashSet<int> leaders) =>
        ShareMembers.NewLeader(host, topicId, partition, error, leaders) is { } leader
            ? new() { LeaderId = leader.Leader, LeaderEpoch = leader.LeaderEpoch } : new();
}
