using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// Produce (key 0), v3-v13. Appends one batch per partition, then responds: with acks=1 at once, with acks=-1 when the whole ISR has it,
/// with acks=0 never (an error closes the connection). v3 magic 2 and transactional ids (KIP-98), v5 log start offset, v7 zstd (KIP-110),
/// v8 record errors (KIP-467), v10 current leader (KIP-951), v11 TRANSACTION_ABORTABLE, v13 topic ids (KIP-516). Before a transaction's
/// first write to a partition, the transaction coordinator verifies the partition or, from v12, adds it (KIP-890). While the coordinator is
/// unavailable the error is NOT_ENOUGH_REPLICAS, which clients retry.
/// </summary>
public sealed class ProduceHandler(PartitionHost host, TimerQueue timers, TransactionVerifier verifier, IDiskReads disk)
    : IRequestHandler<ProduceRequest, ProduceResponse?>
{
    private const short ProducesByIdVersion = 13;

    // Tools that repair a coordinator's log use this client id to write to internal topics. The coordinator sees the records on its next
    // load.
    private const string AdministratorsClientId = "__admin_client";

    private const short AbortableVersion = 11;
    private const short AddsPartitionsVersion = 12;

    private const short TopicIdVersion = 13;
    private const short ZstdVersion = 7;
    private const short CurrentLeaderVersion = 10;

    public bool MayOverlap => true;

    /// <summary>WRITE on the transactional id for transactional records, then on each topic.</summary>
    public AuthorizationResult<ProduceResponse?> Authorize(RequestContext context, ProduceRequest request)
    {
        if (HasTransactional(request) && (request.TransactionalId is not { } id || !context.MayTransact(AclOperation.Write, id)))
        {
            return ResponseOrClose(request, new ProduceResponse
            {
                Responses = request.TopicData.ToArray(static topic => Refuse(topic, ErrorCode.TransactionalIdAuthorizationFailed)),
            });
        }

        bool isById = context.ApiVersion >= ProducesByIdVersion;
        (request.TopicData, ProduceResponse.TopicProduceResponse[] refusals) = Split(
            request.TopicData,
            topic => context.TopicRefusal(
                AclOperation.Write, context.TopicName(isById, topic.TopicId, topic.Name), topic.PartitionData.Length),
            Refuse);
        if (refusals.Length == 0) return default;
        if (request.TopicData.Length == 0) return ResponseOrClose(request, new ProduceResponse { Responses = refusals });
        return new AuthorizationResult<ProduceResponse?>(null, response =>
        {
            if (ResponseOrClose(request, response) is { } sent) sent.Responses = [.. sent.Responses, .. refusals];
        });
    }

    public ValueTask<ProduceResponse?> HandleAsync(RequestContext context, ProduceRequest request, CancellationToken token)
    {
        Task turn = context.Session.LastAppend;
        ProduceVerification? verification = null;
        return turn.IsCompleted && !host.HasSlowDisk
            && (string.IsNullOrEmpty(request.TransactionalId) || (verification = Verification(context, request)) is null)
            ? Append(context, request, null)
            : InTurnAsync(turn, context, request, verification, token);
    }

    /// <summary>
    /// Appends once the coordinator has responded, and on a thread of the log directory if its disk is slow. Later requests of the
    /// connection wait, so that its records keep their order.
    /// </summary>
    private async ValueTask<ProduceResponse?> InTurnAsync(
        Task turn, RequestContext context, ProduceRequest request, ProduceVerification? verification, CancellationToken token)
    {
        long deadlineMs = timers.NowMs + request.TimeoutMs;
        TaskCompletionSource done = new();
        context.Session.LastAppend = done.Task;
        ValueTask<ProduceResponse?> response;
        try
        {
            await turn.WithoutHostPool();
            verification ??= string.IsNullOrEmpty(request.TransactionalId) ? null : Verification(context, request);
            if (verification is not null) await verification.VerifyAsync(verifier, token).WithoutHostPool();
            if (SlowDisk(context, request) is { } slow)
            {
                // If the disk is still stalled after the wait, the append fails with REQUEST_TIMED_OUT.
                TimeSpan left = TimeSpan.FromMilliseconds(Math.Max(0, deadlineMs - timers.NowMs));
                await slow.StallEnded.WaitAsync(left, Workers.Time, token).SuppressThrowing();
                await slow.SwitchIfSlow();
            }

            response = Append(context, request, verification);
        }
        finally
        {
            done.SetResult();
        }

        return await response.WithoutHostPool();
    }

    /// <summary>A slow disk that the request would write to; null when there is none.</summary>
    private DiskActivity? SlowDisk(RequestContext context, ProduceRequest request) => !host.HasSlowDisk ? null : request.TopicData
        .SelectMany(topic => topic.PartitionData.Select(data => Locate(context, topic, data, new())))
        .Where(static partition => partition is { Log.Disk.IsSlow: true, IsServingLeader: true })
        .Select(static partition => partition!.Log.Disk)
        .MinBy(static slow => slow.IsStalled);

    /// <summary>The partitions that the transaction coordinator must verify; null if all of them already know the transaction.</summary>
    private ProduceVerification? Verification(RequestContext context, ProduceRequest request)
    {
        TransactionSupport support = context.ApiVersion switch
        {
            >= AddsPartitionsVersion => TransactionSupport.AddsPartitions,
            AbortableVersion => TransactionSupport.Abortable,
            _ => TransactionSupport.Plain,
        };
        ProduceVerification verification = new(request.TransactionalId!, support);
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
            {
                if (Locate(context, topic, data, new()) is { } partition && ShapeError(context, data) == ErrorCode.None)
                {
                    verification.Add(partition, data.Records!.Value, context.NowMs);
                }
            }
        }

        return verification.IsEmpty ? null : verification;
    }

    private ValueTask<ProduceResponse?> Append(RequestContext context, ProduceRequest request, ProduceVerification? verification)
    {
        ErrorCode refused = ProduceChecks.OfRequest(request);
        var topics = new ProduceResponse.TopicProduceResponse[request.TopicData.Length];
        int responseCount = 0;
        ProduceProgress progress = new() { Verification = verification };
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            if (topic.PartitionData.Length > 0) topics[responseCount++] = Append(context, request, topic, refused, ref progress);
        }

        ProduceResponse response = new() { Responses = responseCount == topics.Length ? topics : topics[..responseCount] };
        SetNodeEndpoints(context, response, progress);
        if (request.Acks == 0)
        {
            return progress.HasError ? throw new CloseConnectionException("produce with acks=0 failed") : default;
        }

        return progress.Pending is { } pending ? WaitAsync(context, pending, request.TimeoutMs, response, progress) : new(response);
    }

    private async ValueTask<ProduceResponse?> WaitAsync(
        RequestContext context, WaitingProduce pending, int timeoutMs, ProduceResponse response, ProduceProgress progress)
    {
        if (progress.LateRetries is { } retries)
        {
            foreach (LateRetry retry in retries) await retry.ResolveAsync(disk, pending).WithoutHostPool();
        }

        await pending.WaitAsync(timeoutMs).WithoutHostPool();
        foreach (WaitingProducePart part in pending.Parts)
        {
            if (part.Response.ErrorCode != ErrorCode.None) part.Partition.HasFailedAfterAppend = true;
            if (part.Response.ErrorCode == ErrorCode.NotLeaderOrFollower && part.Partition.Report().Assignment is var now
                && now.LeaderEpoch > part.LeaderEpoch)
            {
                SetCurrentLeader(context.ApiVersion, part.Response, now.Leader, now.LeaderEpoch, ref progress);
            }
        }

        SetNodeEndpoints(context, response, progress);
        return response;
    }

    private void SetNodeEndpoints(RequestContext context, ProduceResponse response, in ProduceProgress progress)
    {
        if (progress.Leaders is { } leaders) response.NodeEndpoints = host.Endpoints(leaders, context.ListenerName).ToArray(Endpoint);
    }

    private ProduceResponse.TopicProduceResponse Append(
        RequestContext context,
        ProduceRequest request,
        ProduceRequest.TopicProduceData topic,
        ErrorCode refused,
        ref ProduceProgress progress)
    {
        var partitionResponses = new ProduceResponse.PartitionProduceResponse[topic.PartitionData.Length];
        for (int i = 0; i < partitionResponses.Length; i++)
        {
            ProduceRequest.PartitionProduceData data = topic.PartitionData[i];
            ProduceResponse.PartitionProduceResponse response = new() { Index = data.Index, ErrorCode = refused, BaseOffset = -1 };
            partitionResponses[i] = response;
            ProducedPartition named = new(topic.Name, topic.TopicId, data.Index);
            if (refused == ErrorCode.None && Locate(context, topic, data, response) is { } partition)
            {
                if (WouldOvertake(context.Session, named, data, partition)) response.ErrorCode = ErrorCode.NotLeaderOrFollower;
                else Append(context, request, data, partition, response, ref progress);
            }
            else if (response.ErrorCode == ErrorCode.NotLeaderOrFollower && Placement(context, topic, data.Index) is { } elsewhere)
            {
                SetCurrentLeader(context.ApiVersion, response, elsewhere.Leader, elsewhere.LeaderEpoch, ref progress);
            }

            if (response.ErrorCode == ErrorCode.None) continue;
            progress.HasError = true;
            if (response.ErrorCode.IsRetriable() && data.Records is { } records && BatchIdentity.Of(records.Span) is { } batch)
            {
                (context.Session.RefusedBatches ??= new()).Add(named, batch);
            }
        }

        return new() { Name = topic.Name, TopicId = topic.TopicId, PartitionResponses = partitionResponses };
    }

    private static bool WouldOvertake(
        ClientSession session, in ProducedPartition named, ProduceRequest.PartitionProduceData data, Partition partition) =>
        session.RefusedBatches is { } refused
        && BatchIdentity.Of(data.Records!.Value.Span) is { } batch
        && refused.WouldOvertake(named, batch, partition.Log.Producers);

    /// <summary>Finds the replica to append to. On failure it returns null and sets the error in the partition's response.</summary>
    private Partition? Locate(
        RequestContext context,
        ProduceRequest.TopicProduceData topic,
        ProduceRequest.PartitionProduceData data,
        ProduceResponse.PartitionProduceResponse response)
    {
        response.ErrorCode = context.ApiVersion >= TopicIdVersion
            ? host.Find(topic.TopicId, data.Index, out Partition? partition)
            : host.Find(topic.Name, data.Index, out partition);
        if (partition is null) return null;

        if (TopicName.IsInternal(partition.Name.Topic) && context.ClientId != AdministratorsClientId)
        {
            // Clients must not write to an internal topic: its coordinator would not know about the records.
            response.ErrorCode = ErrorCode.InvalidTopicException;
            return null;
        }

        if (data.Records is not null) return partition;

        (response.ErrorCode, response.ErrorMessage) = (ErrorCode.InvalidRecord, "A produce request must hold records.");
        return null;
    }

    private static ErrorCode ShapeError(RequestContext context, ProduceRequest.PartitionProduceData data) =>
        ProduceChecks.OfRecords(data.Records!.Value.Span, context.ApiVersion >= ZstdVersion);

    private void Append(
        RequestContext context,
        ProduceRequest request,
        ProduceRequest.PartitionProduceData data,
        Partition partition,
        ProduceResponse.PartitionProduceResponse response,
        ref ProduceProgress progress)
    {
        if (ProduceChecks.OfAcks(request.Acks) is not ErrorCode.None and var refusal)
        {
            response.ErrorCode = ShapeError(context, data) is not ErrorCode.None and var shape ? shape : refusal;
            return;
        }

        VerificationGuard? guard = null;
        if (progress.Verification is { } verification)
        {
            response.ErrorCode = verification.Check(partition, out guard, out string? message);
            response.ErrorMessage = message;
            if (response.ErrorCode != ErrorCode.None) return;
        }

        ReadOnlyMemory<byte> records = data.Records!.Value;
        AppendOutcome outcome = context.ClientId == ConditionalAppend.ClientId && ConditionalAppend.Take(ref records) is { } endOffset
            ? partition.AppendAt(endOffset, records, request.Acks, context.NowMs, out PartitionView view)
            : partition.Append(records, request.Acks, context.NowMs, context.ApiVersion >= ZstdVersion, out view, guard);
        if (outcome.Error != ErrorCode.None && (response.ErrorCode = ShapeError(context, data)) != ErrorCode.None) return;

        response.ErrorCode = outcome.Error;
        response.LogStartOffset = IncludesLogStartOffset(outcome.Error) ? outcome.LogStartOffset : -1;
        if (outcome.Error != ErrorCode.None)
        {
            if (outcome.Error != ConditionalAppend.Conflict) host.AppendFailed(partition, outcome);
            Explain(context.ApiVersion, response, outcome, view, ref progress);
            if (outcome.Error == ErrorCode.OutOfOrderSequenceNumber
                && LateRetry.Of(partition, view.LeaderEpoch, data.Records!.Value.Span, response) is { } retry)
            {
                (progress.LateRetries ??= []).Add(retry);
                progress.Pending ??= new(timers);
            }

            return;
        }

        response.BaseOffset = outcome.BaseOffset;
        response.LogAppendTimeMs = outcome.LogAppendTimeMs;
        if (request.Acks == -1 && view.HighWatermark <= outcome.LastOffset)
        {
            (progress.Pending ??= new(timers)).Add(partition, view.LeaderEpoch, outcome.LastOffset + 1, response);
        }
        else if (request.Acks == 1 && view.Sync is { } sync)
        {
            (progress.Pending ??= new(timers)).Add(sync, response);
        }
    }

    private static void Explain(
        short version,
        ProduceResponse.PartitionProduceResponse response,
        in AppendOutcome outcome,
        in PartitionView view,
        ref ProduceProgress progress)
    {
        response.ErrorMessage = outcome.Message;
        if (outcome.RecordErrors.Count > 0)
        {
            response.RecordErrors = outcome.RecordErrors.ToArray(error =>
                new ProduceResponse.BatchIndexAndErrorMessage { BatchIndex = error.BatchIndex, BatchIndexErrorMessage = error.Message });
        }

        if (outcome.Error == ErrorCode.NotLeaderOrFollower)
        {
            SetCurrentLeader(version, response, view.Leader, view.LeaderEpoch, ref progress);
        }
    }

    private static void SetCurrentLeader(
        short version, ProduceResponse.PartitionProduceResponse response, int leader, int leaderEpoch, ref ProduceProgress progress)
    {
        if (leader < 0 || version < CurrentLeaderVersion) return;

        response.CurrentLeader = new() { LeaderId = leader, LeaderEpoch = leaderEpoch };
        (progress.Leaders ??= []).Add(leader);
    }

    private PartitionImage? Placement(RequestContext context, ProduceRequest.TopicProduceData topic, int index) =>
        context.ApiVersion >= TopicIdVersion ? host.Placement(topic.TopicId, index) : host.Placement(topic.Name, index);

    /// <summary>Kafka returns the log start offset with errors of single records, but not with errors of the batch or the log.</summary>
    private static bool IncludesLogStartOffset(ErrorCode error) => error is not (
        ErrorCode.NotLeaderOrFollower
        or ErrorCode.NotEnoughReplicas
        or ErrorCode.CorruptMessage
        or ErrorCode.MessageTooLarge
        or ErrorCode.RecordListTooLarge
        or ErrorCode.UnsupportedCompressionType
        or ErrorCode.KafkaStorageError);

    private static ProduceResponse.NodeEndpoint Endpoint(BrokerEndpoint endpoint) =>
        new() { NodeId = endpoint.NodeId, Host = endpoint.Host, Port = endpoint.Port, Rack = endpoint.Rack };

    private static ProduceResponse.TopicProduceResponse Refuse(ProduceRequest.TopicProduceData topic, ErrorCode code) => new()
    {
        Name = topic.Name,
        TopicId = topic.TopicId,
        PartitionResponses = topic.PartitionData.ToArray(partition => new ProduceResponse.PartitionProduceResponse
        {
            Index = partition.Index,
            ErrorCode = code,
            BaseOffset = -1,
        }),
    };

    private static bool HasTransactional(ProduceRequest request) => request.TopicData.Any(static topic =>
        topic.PartitionData.Any(static partition => ProduceChecks.IsTransactional(partition.Records)));

    // With acks=0 there is no response, so the client learns of an error when the connection closes.
    private static ProduceResponse? ResponseOrClose(ProduceRequest request, ProduceResponse? response) => request.Acks == 0
        ? throw new CloseConnectionException("produce with acks=0 is not allowed") : response;

    /// <summary>The state collected so far from the partitions of one request.</summary>
    private struct ProduceProgress
    {
        public ProduceVerification? Verification;
        public WaitingProduce? Pending;
        public List<LateRetry>? LateRetries;
        public HashSet<int>? Leaders;
        public bool HasError;
    }
}
