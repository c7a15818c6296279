using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.ShareFetchResponse;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// ShareFetch (78), v1-v2 (KIP-932): acquires available records for a member of a share group, and applies its acknowledgements of earlier
/// ones. v2 strict record limits (KIP-1206) and renewals (KIP-1222). SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH,
/// SHARE_SESSION_LIMIT_REACHED; INVALID_RECORD_STATE for records that the member has not acquired.
/// </summary>
public sealed class ShareFetchHandler(ShareDelivery delivery, PartitionHost host, ClusterView cluster)
    : IRequestHandler<ShareFetchRequest, ShareFetchResponse>
{
    private const ErrorCode GroupRefused = ErrorCode.GroupAuthorizationFailed;
    private const int FirstEpoch = 0;
    private const int LastEpoch = -1;
    private const short RenewalVersion = 2;
    private const sbyte StrictRecordLimit = 1;

    public AuthorizationResult<ShareFetchResponse> Authorize(RequestContext context, ShareFetchRequest request)
    {
        if (request.GroupId is not { } group) return default;
        if (!context.MayGroup(AclOperation.Read, group)) return new ShareFetchResponse { ErrorCode = GroupRefused };
        // The handler authorizes reads per partition: denied partitions stay in the session, and are served once an ACL allows them.
        List<(Uuid Topic, int Partition)> refused = [];
        foreach (ShareFetchRequest.FetchTopic topic in request.Topics)
        {
            ShareFetchRequest.FetchPartition[] acknowledged =
                [.. topic.Partitions.Where(static partition => partition.AcknowledgementBatches is not [])];
            if (acknowledged.Length == 0 || context.MayRead(topic.TopicId)) continue;
            if (request.ShareSessionEpoch == 0) return new ShareFetchResponse { ErrorCode = ErrorCode.InvalidRequest };
            refused.AddRange(acknowledged.Select(partition => (topic.TopicId, partition.PartitionIndex)));
            foreach (ShareFetchRequest.FetchPartition partition in acknowledged) partition.AcknowledgementBatches = [];
        }

        return refused.Count == 0 ? default : new Action<ShareFetchResponse>(response => RefuseAcknowledgements(response, refused));
    }

    public async ValueTask<ShareFetchResponse> HandleAsync(RequestContext context, ShareFetchRequest request, CancellationToken token)
    {
        ErrorCode error = ShareMembers.Check(cluster, request.GroupId, request.MemberId);
        bool isRenewal = context.ApiVersion >= RenewalVersion && request.IsRenewAck;
        if (error == ErrorCode.None && isRenewal && (request.MaxWaitMs | request.MinBytes | request.MaxBytes | request.MaxRecords) != 0)
        {
            error = ErrorCode.InvalidRequest;
        }

        ShareSession? session = null;
        if (error == ErrorCode.None) error = Plan(request, context.Session.Closed, out session);
        if (error == ErrorCode.None && request.ShareAcquireMode is < 0 or > StrictRecordLimit) error = ErrorCode.InvalidRequest;
        if (session is null || error != ErrorCode.None) return new() { ErrorCode = error };

        Task<AcknowledgedPartition[]> acknowledging = Task.WhenAll(
            from topic in request.Topics
            from partition in topic.Partitions
            where partition.AcknowledgementBatches.Length > 0
            select ShareMembers.AcknowledgeAsync(delivery, session, topic.TopicId, partition.PartitionIndex, isRenewal,
                partition.AcknowledgementBatches.ToArray(static batch =>
                    new Acknowledgement(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes))));
        Refused[] forbidden = Forbidden(context, session);
        IReadOnlyList<SharedRead> reads = isRenewal || request.ShareSessionEpoch == LastEpoch ? [] : await delivery.FetchAsync(
            session, forbidden.Length == 0 ? session.Partitions
                : [.. session.Partitions.Except(forbidden.Select(static refused => refused.Key))],
            Limits(context, request), forbidden.Length == 0 ? request.MaxWaitMs : 0, token).WithoutHostPool();
        AcknowledgedPartition[] acknowledged = await acknowledging.WithoutHostPool();
        if (request.ShareSessionEpoch == LastEpoch) delivery.End(session);
        ShareFetchResponse response = BuildResponse(context, session, reads.Where(read =>
            request.ShareSessionEpoch == FirstEpoch || read.Error != ErrorCode.None || read.Acquired.Count > 0), forbidden, acknowledged);
        context.Quota?.ChargeDelivered(response.Size(context.ApiVersion));
        return response;
    }

    /// <summary>
    /// The partitions of a session that the client may not read: its ACLs may have changed, or it may not be the client that opened the
    /// session.
    /// </summary>
    private Refused[] Forbidden(RequestContext context, ShareSession session) => !context.Authorizer.IsOn ? [] :
    [
        .. from topic in session.Partitions.GroupBy(static partition => partition.Topic)
           let error = context.TopicRefusal(AclOperation.Read, host.Image.Topic(topic.Key)?.Name)
           where error != ErrorCode.None
           from partition in topic
           select new Refused(partition, error),
    ];

    private ShareFetchLimits Limits(RequestContext context, ShareFetchRequest request)
    {
        int bytesMax = Math.Min(
            request.MaxBytes,
            Math.Min(cluster.BrokerValues().Get(ReplicationDefinitions.FetchMaxBytes), context.Quota?.FetchBytesMax ?? int.MaxValue));
        return new(
            Math.Min(request.MinBytes, bytesMax), bytesMax,
            new(request.MemberId!, request.MaxRecords, request.BatchSize, request.ShareAcquireMode == StrictRecordLimit));
    }

    private ErrorCode Plan(ShareFetchRequest request, CancellationToken connection, out ShareSession? session)
    {
        session = null;
        int epoch = request.ShareSessionEpoch;

        // A member has no records to acknowledge before its first fetch.
        if (epoch == FirstEpoch
            && request.Topics.Any(topic => topic.Partitions.Any(partition => partition.AcknowledgementBatches.Length > 0)))
        {
            return ErrorCode.InvalidRequest;
        }

        ErrorCode error = epoch == FirstEpoch ? delivery.Open(request.GroupId!, request.MemberId!, connection, out session)
            : delivery.Continue(request.GroupId!, request.MemberId!, epoch == LastEpoch ? null : epoch, out session);
        if (session is null) return error;
        bool isKept = session.TryChange(
            request.Topics.SelectMany(static topic => topic.Partitions, static (topic, each) => (topic.TopicId, each.PartitionIndex)),
            request.ForgottenTopicsData.SelectMany(static topic => topic.Partitions, static (topic, number) => (topic.TopicId, number)),
            cluster.Image);
        if (isKept) return error;

        // Clients retry after this error, with a new session.
        delivery.End(session);
        return ErrorCode.ShareSessionLimitReached;
    }

    private ShareFetchResponse BuildResponse(
        RequestContext context, ShareSession session, IEnumerable<SharedRead> reads, Refused[] forbidden,
        AcknowledgedPartition[] acknowledged)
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
                AcquiredRecords = read.Acquired.ToArray(static range => new AcquiredRecordsData
                {
                    FirstOffset = range.First,
                    LastOffset = range.Last,
                    DeliveryCount = range.DeliveryCount,
                }),
            });
        }

        foreach (Refused refused in forbidden)
        {
            rows.Add(refused.Key, new() { PartitionIndex = refused.Key.Partition, ErrorCode = refused.Error });
        }

        foreach (AcknowledgedPartition partition in acknowledged)
        {
            if (!rows.TryGetValue((partition.TopicId, partition.Partition), out PartitionData? row))
            {
                row = new()
                {
                    PartitionIndex = partition.Partition,
                    CurrentLeader = Leader(partition.TopicId, partition.Partition, partition.Error, leaders),
                };
                rows.Add((partition.TopicId, partition.Partition), row);
            }

            row.AcknowledgeErrorCode = partition.Error;
            row.AcknowledgeErrorMessage = partition.Reason;
        }

        return new()
        {
            AcquisitionLockTimeoutMs = session.Settings.Limits.LockMs,
            Responses = rows.GroupBy(static row => row.Key.Topic, static row => row.Value).ToArray(static topic =>
                new ShareFetchableTopicResponse { TopicId = topic.Key, Partitions = [.. topic] }),
            NodeEndpoints = host.Endpoints(leaders, context.ListenerName).ToArray(static endpoint =>
                new NodeEndpoint { NodeId = endpoint.NodeId, Host = endpoint.Host, Port = endpoint.Port, Rack = endpoint.Rack }),
        };
    }

    private LeaderIdAndEpoch Leader(Uuid topicId, int partition, ErrorCode error, HashSet<int> leaders) =>
        ShareMembers.NewLeader(host, topicId, partition, error, leaders) is { } leader
            ? new() { LeaderId = leader.Leader, LeaderEpoch = leader.LeaderEpoch } : new();

    private static void RefuseAcknowledgements(ShareFetchResponse response, List<(Uuid Topic, int Partition)> refused)
    {
        if (response.ErrorCode != ErrorCode.None) return;
        Dictionary<(Uuid Topic, int Partition), ShareFetchResponse.PartitionData> rows = [];
        foreach (ShareFetchResponse.ShareFetchableTopicResponse topic in response.Responses)
        {
            foreach (ShareFetchResponse.PartitionData row in topic.Partitions) rows[(topic.TopicId, row.PartitionIndex)] = row;
        }

        foreach ((Uuid Topic, int Partition) key in refused)
        {
            rows.TryAdd(key, new() { PartitionIndex = key.Partition });
            rows[key].AcknowledgeErrorCode = ErrorCode.TopicAuthorizationFailed;
        }

        response.Responses = rows.GroupBy(static row => row.Key.Topic, static row => row.Value).ToArray(static topic =>
            new ShareFetchResponse.ShareFetchableTopicResponse { TopicId = topic.Key, Partitions = [.. topic] });
    }

    private sealed record Refused((Uuid Topic, int Partition) Key, ErrorCode Error);
}
