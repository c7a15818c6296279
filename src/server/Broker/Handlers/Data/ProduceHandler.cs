using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// Produce (key 0), v3-v13. Appends one batch per partition, then responds: with acks=1 at once, with acks=-1 when the whole ISR has it,
/// with acks=0 never (an error closes the connection). v3 magic 2 and transactional ids (KIP-98), v5 log start offset, v7 zstd (KIP-110),
/// v8 record errors (KIP-467), v10 current leader (KIP-951), v11 TRANSACTION_ABORTABLE, v13 topic ids (KIP-516). Before a transaction's
/// first write to a partition, the transaction coordinator verifies the partition or, from v12, adds it (KIP-890). While the coordinator is
/// unavailable the error is NOT_ENOUGH_REPLICAS, which clients retry. This class keeps the requests of a connection in order;
/// <see cref="ProduceAppends"/> appends.
/// </summary>
public sealed class ProduceHandler(PartitionHost host, TimerQueue timers, TransactionVerifier verifier, IDiskReads disk)
    : IRequestHandler<ProduceRequest, ProduceResponse?>
{
    private const short AbortableVersion = 11;
    private const short AddsPartitionsVersion = 12;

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

        bool isById = context.ApiVersion >= ProduceTarget.TopicIdVersion;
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
        if (request.Acks == 0) context.Quota?.ExemptTime();
        Task turn = context.Session.LastAppend;
        if (!turn.IsCompleted || host.HasSlowDisk) return InTurnAsync(turn, context, request, null, token);
        return Verification(context, request) is not { } verification
            ? new ProduceAppends(host, timers, context, request, null).RunAsync(disk)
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
            verification ??= Verification(context, request);
            if (verification is not null) await verification.VerifyAsync(verifier, token).WithoutHostPool();
            if (SlowDisk(context, request) is { } slow)
            {
                // If the disk is still stalled after the wait, the append fails with REQUEST_TIMED_OUT.
                TimeSpan left = TimeSpan.FromMilliseconds(Math.Max(0, deadlineMs - timers.NowMs));
                await slow.StallEnded.WaitAsync(left, Workers.Time, token).SuppressThrowing();
                await slow.SwitchIfSlow();
            }

            response = new ProduceAppends(host, timers, context, request, verification).RunAsync(disk);
        }
        finally
        {
            done.SetResult();
        }

        return await response.WithoutHostPool();
    }

    /// <summary>A slow disk that the request would write to; null when there is none.</summary>
    private DiskActivity? SlowDisk(RequestContext context, ProduceRequest request) => !host.HasSlowDisk ? null : request.TopicData
        .SelectMany(topic => topic.PartitionData.Select(data => ProduceTarget.Find(host, context, topic, data, out _)))
        .Where(static partition => partition is { Log.Disk.IsSlow: true, IsServingLeader: true })
        .Select(static partition => partition!.Log.Disk)
        .MinBy(static slow => slow.IsStalled);

    /// <summary>The partitions that the transaction coordinator must verify; null if all of them already know the transaction.</summary>
    private ProduceVerification? Verification(RequestContext context, ProduceRequest request)
    {
        if (string.IsNullOrEmpty(request.TransactionalId)) return null;
        TransactionSupport support = context.ApiVersion switch
        {
            >= AddsPartitionsVersion => TransactionSupport.AddsPartitions,
            AbortableVersion => TransactionSupport.Abortable,
            _ => TransactionSupport.Plain,
        };
        ProduceVerification verification = new(request.TransactionalId, support);
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
            {
                if (ProduceTarget.Find(host, context, topic, data, out _) is { } partition
                    && ProduceChecks.OfRecords(data.Records!.Value.Span, ProduceChecks.AllowsZstd(context.ApiVersion)) == ErrorCode.None)
                {
                    verification.Add(partition, data.Records!.Value, context.WallClockMs);
                }
            }
        }

        return verification.IsEmpty ? null : verification;
    }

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
}
