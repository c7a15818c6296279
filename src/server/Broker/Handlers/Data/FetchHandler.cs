using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// Fetch (key 1), v4-v18. Responds when min bytes are available, an error occurs, or max wait expires; whole batches are slices of the log.
/// v4 isolation level and aborted transactions (KIP-98), v7 sessions (KIP-227), v9 current leader epoch (KIP-320), v11 any replica may
/// serve consumers (KIP-392), v12 diverging epochs (KIP-595), v13 topic ids (KIP-516), v15 replica state (KIP-903), v16 current leader and
/// node endpoints (KIP-951), v17 directory ids (KIP-853), v18 high watermark of followers (KIP-1166). A consumer over its quota gets an
/// empty response (KIP-219).
/// </summary>
public sealed class FetchHandler(PartitionHost host, FetchSessions sessions, WaitingFetches delayed, int bytesMax)
    : IRequestHandler<FetchRequest, FetchResponse>
{
    private const short TopicIdVersion = 13;
    private const short AnyReplicaVersion = 11;
    private const int ConsumerReplicaId = FetchParameters.ConsumerId;
    private const sbyte ReadCommitted = 1;
    private const int SizePrefixBytes = 4;
    private const int StackPartitionsMax = 256;

    // A response for every new high watermark would double the fetches of a busy partition, where the next records carry it anyway.
    // Apache Kafka waits the whole replica.fetch.wait.max.ms. There is no delay if consumers may read from followers.
    private const int HighWatermarkDelayMs = 250;

    private readonly ConcurrentDictionary<long, FetcherConnection> _connections = new();

    public bool MayOverlap => true;

    // A session remembers its partitions, so each is authorized when it is read.
    public AuthorizationResult<FetchResponse> Authorize(RequestContext context, FetchRequest request) => default;

    public ValueTask<FetchResponse> HandleAsync(RequestContext context, FetchRequest request, CancellationToken token)
    {
        if (!IsMeaningful(request)) return new(new FetchResponse { ErrorCode = ErrorCode.InvalidRequest });

        FetchParameters parameters = Parameters(context, request);
        bool usesTopicIds = context.ApiVersion >= TopicIdVersion;

        // Any client can send a replica id. Without the permission, FetchAuthorization refuses its partitions.
        bool isFollower = parameters.IsFollower && context.MayQuietly(AclOperation.ClusterAction, AclResourceType.Cluster);
        FetcherConnection? connection = isFollower ? ConnectionOf(context) : _connections.GetValueOrDefault(context.ConnectionId);
        connection?.OnFetch(parameters);
        FetchPlan plan = FetcherConnection.TakeOver(sessions.Plan(request, usesTopicIds, parameters.NowMs), connection);
        if (plan.Error != ErrorCode.None) return new(new FetchResponse { ErrorCode = plan.Error });

        FetchRead[] reads = Locate(context, plan.Partitions, usesTopicIds, parameters.ReplicaId);
        plan = sessions.Settle(plan, reads, usesTopicIds, isFollower, parameters.NowMs);
        context.IsOfFollower = isFollower;
        if (isFollower) context.Quota?.ExemptTime();
        if (isFollower && !context.Session.IsKnownFollower) NoteFollower(context, parameters);
        ShardDigests? digests = isFollower ? TakeMemoryReport(request, parameters.ReplicaId) : null;
        bool maySuspend = FetcherConnection.MaySuspend(plan, parameters);
        parameters = parameters with { HasSuspendedPartitions = maySuspend || plan.Session?.SuspendedBy is not null };
        if (!isFollower) connection = parameters.HasSuspendedPartitions ? ConnectionOf(context) : null;
        FetchOperation operation = new(delayed, parameters, reads);

        // The offsets of a follower may end the waits of many clients, and those of one consumer in many partitions.
        using (parameters.IsFollower ? HomeThread.BeginBatch() : default)
        using (parameters.IsFollower ? HeldWakeups.Begin() : default)
        {
            operation.Read();
        }

        if (maySuspend) connection!.SuspendIdlePartitions(plan.Session!, operation, parameters);

        int waitMsMax = plan.Partitions.Length == 0 && (plan.Session is null || connection is null) ? 0 : request.MaxWaitMs;
        if (context.Memory is { } memory) waitMsMax = Math.Min(waitMsMax, memory.IdleMsMax);
        return operation.IsComplete(waitMsMax)
            ? new(Respond(context, plan, operation, digests))
            : WaitAsync(context, plan, operation, connection, waitMsMax, digests, token);
    }

    // Each node may have a user of its own.
    private static void NoteFollower(RequestContext context, in FetchParameters parameters) => context.Session.IsKnownFollower =
        context.Session is { Nodes: { } nodes, Principal.IntroducedBy: null } session && (session.TokenId ?? session.User) is { } user
        && nodes.TryNoteFollower(user, parameters.ReplicaId, parameters.ReplicaEpoch);

    // Null for a follower that says nothing about its memory.
    private ShardDigests? TakeMemoryReport(FetchRequest request, int follower)
    {
        if (request.GroupShardsDigest == 0) return null;
        host.Bounds.Followers.Note(follower, request.RefusedState);
        return new(request.GroupShardsDigest, request.TransactionShardsDigest);
    }

    private FetcherConnection ConnectionOf(RequestContext context) =>
        _connections.GetValueOrDefault(context.ConnectionId) ?? AddConnection(context.ConnectionId, context.Session.Closed);

    private FetcherConnection AddConnection(long connectionId, CancellationToken closed)
    {
        FetcherConnection connection = _connections[connectionId] = new(host.LagTimeMaxMs);
        closed.Register(() =>
        {
            _connections.TryRemove(connectionId, out _);
            connection.Close();
        });
        return connection;
    }

    /// <summary>Whether no size is negative and the isolation level is known.</summary>
    private static bool IsMeaningful(FetchRequest request)
    {
        if (request.MaxBytes < 0 || request.MinBytes < 0 || request.IsolationLevel is < 0 or > ReadCommitted) return false;

        foreach (FetchRequest.FetchTopic topic in request.Topics)
        {
            foreach (FetchRequest.FetchPartition partition in topic.Partitions)
            {
                if (partition.PartitionMaxBytes < 0) return false;
            }
        }

        return true;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<FetchResponse> WaitAsync(
        RequestContext context, FetchPlan plan, FetchOperation operation, FetcherConnection? connection, int waitMsMax,
        ShardDigests? digests, CancellationToken token)
    {
        connection?.SetWaitingFetch(operation);
        Func<FetchRead[]?>? changed = connection is null || !operation.Parameters.HasSuspendedPartitions
            ? null : ChangedPartitions(context, connection, plan.Session, operation.Parameters.ReplicaId);
        await operation.WaitAsync(waitMsMax, changed, token).WithoutHostPool();
        connection?.ClearWaitingFetch(operation);
        return Respond(context, plan, operation, digests);
    }

    private Func<FetchRead[]?> ChangedPartitions(
        RequestContext context, FetcherConnection connection, FetchSession? session, int replicaId) =>
        () => connection.PartitionsIfResumed(session) is { } awake ? Locate(context, awake, session!.UsesTopicIds, replicaId) : null;

    private FetchParameters Parameters(RequestContext context, FetchRequest request)
    {
        int replicaId = request.ReplicaId != ConsumerReplicaId ? request.ReplicaId : request.ReplicaState.ReplicaId;
        ReadLimit limit = replicaId < 0 && request.IsolationLevel == ReadCommitted ? ReadLimit.LastStableOffset
            : replicaId == ConsumerReplicaId ? ReadLimit.HighWatermark : ReadLimit.LogEnd;
        int most = Math.Min(request.MaxBytes, bytesMax);

        // A response that needs the whole quota would be withheld for as long as another consumer uses a part of it.
        if (replicaId < 0 && context.Quota is { FetchBytesMax: < int.MaxValue and var atOnce }) most = Math.Min(most, (atOnce + 1) / 2);
        bool mustLead = replicaId >= 0 || (replicaId == ConsumerReplicaId && context.ApiVersion < AnyReplicaVersion);
        long replicaEpoch = request.ReplicaState.ReplicaEpoch;
        return new(replicaId, limit, mustLead, Math.Min(request.MinBytes, most), most, delayed.Timers.NowMs)
        {
            ReplicaEpoch = replicaEpoch,
            HighWatermarkDelayMs = host.PrefersNearbyReplicas ? 0 : HighWatermarkDelayMs,
            Throttle = replicaId >= 0 ? host.Throttles.Leaders : null,
            Nearby = replicaId < 0 && host.PrefersNearbyReplicas && !string.IsNullOrEmpty(request.RackId)
                ? Nearby(request.RackId, context.ListenerName) : null,
            Follower = replicaId >= 0 ? FollowerEligibilities.Of(host.Image, replicaId, replicaEpoch) : FollowerEligibility.Ineligible,
        };
    }

    private NearbyReader Nearby(string rack, string listener) =>
        new(rack, broker => host.Image is var image && image.IsAlive(broker) && image.Brokers[broker].EndpointOf(listener) is not null
            ? image.Brokers[broker].Rack ?? "" : null);

    private FetchRead[] Locate(RequestContext context, FetchedPartition[] partitions, bool usesTopicIds, int replicaId)
    {
        FetchAuthorization rights = new(context, replicaId, partitions, usesTopicIds ? host.Image : null);
        FetchRead[] reads = new FetchRead[partitions.Length];
        for (int i = 0; i < reads.Length; i++)
        {
            ref FetchRead read = ref reads[i];
            FetchedPartitionKey key = partitions[i].Key;
            read.Requested = partitions[i];
            read.LookupError = rights.Authorize(key);
            if (read.LookupError != ErrorCode.None) continue;
            read.LookupError = usesTopicIds
                ? host.Find(key.TopicId, key.Partition, out read.Partition)
                : host.Find(key.Topic, key.Partition, out read.Partition);
            if (read.LookupError == ErrorCode.NotLeaderOrFollower)
            {
                read.RemotePlacement = usesTopicIds ? host.Placement(key.TopicId, key.Partition) : host.Placement(key.Topic, key.Partition);
                read.KnowsNewLeader = host.PrefersNearbyReplicas && NoteRepeatedRefusal(context.Session, read.RemotePlacement);
            }
        }

        return reads;
    }

    // Only an error makes KafkaJS refresh its metadata, and it waits silently for a preferred replica that it does not know.
    // Returns whether this connection has had that error before.
    private bool NoteRepeatedRefusal(ClientSession session, PartitionImage? placement) =>
        placement is not null && !placement.Replicas.Contains(host.BrokerId)
        && host.Image.Brokers.GetValueOrDefault(placement.Leader) is { } leader && !session.TryNoteRefusal(leader.Epoch);

    private FetchResponse Respond(RequestContext context, in FetchPlan plan, FetchOperation operation, ShardDigests? digests)
    {
        ref readonly FetchParameters parameters = ref operation.Parameters;
        operation.MoveLeases(context, static (owner, lease) => owner.AddLease(lease));
        operation.ChargeThrottle();
        if (!context.IsOfFollower && context.Quota is { } quota
            && Respond(context, plan, operation.Reads, isTrial: true) is { ErrorCode: ErrorCode.None } trial
            && !quota.TryChargeFetch(
                SizePrefixBytes + trial.Size(context.ApiVersion), isSingleBatch: operation.SizeBytes > parameters.BytesMax))
        {
            // The client will fetch the withheld data again, so the session must not record it as sent.
            sessions.Abandon(plan);
            return new FetchResponse { SessionId = plan.IsIncremental ? trial.SessionId : 0 };
        }

        operation.Count();
        FetchResponse response = Respond(context, plan, operation.Reads, isTrial: false);
        if (digests is not { } known) return response;

        response.ReportsShards = true;
        response.GroupShardBytes = host.Bounds.Groups.ReportTo(parameters.ReplicaId, known.Groups);
        response.TransactionShardBytes = host.Bounds.TransactionalIds.ReportTo(parameters.ReplicaId, known.TransactionalIds);
        return response;
    }

    private FetchResponse Respond(RequestContext context, in FetchPlan plan, FetchRead[] reads, bool isTrial)
    {
        Span<bool> isNamed = reads.Length <= StackPartitionsMax ? stackalloc bool[reads.Length] : new bool[reads.Length];
        ErrorCode error = FetchSessions.Select(plan, reads, isNamed, isTrial);
        if (error != ErrorCode.None) return new FetchResponse { ErrorCode = error };

        FetchResponse response = new() { SessionId = plan.SessionId };
        HashSet<int>? leaders = null;
        response.Responses = FetchResponses.Group(reads, isNamed, context.ApiVersion, ref leaders);
        if (leaders is not null)
        {
            response.NodeEndpoints = host.Endpoints(leaders, context.ListenerName).ToArray(FetchResponses.Endpoint);
        }

        return response;
    }

    /// <summary>
    /// What a follower knows of the memory of the coordinators' shards that this broker leads. It reserves as much to take them over,
    /// so the response has the sizes if they have changed.
    /// </summary>
    private readonly record struct ShardDigests(long Groups, long TransactionalIds);
}
