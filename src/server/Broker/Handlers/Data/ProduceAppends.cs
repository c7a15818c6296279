using System.Runtime.CompilerServices;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Threading;
using PartitionResponse = KafkaCompatBroker.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// Appends the batches of one Produce request whose turn has come, and collects what its response must wait for. It is a struct, so that
/// a request which need not wait allocates nothing for it.
/// </summary>
internal struct ProduceAppends(
    PartitionHost host, TimerQueue timers, RequestContext context, ProduceRequest request, ProduceVerification? verification)
{
    private const short CurrentLeaderVersion = 10;

    // KafkaJS, which sends version 7, gives the sequences of a refused batch to the next one, and that would pass as a duplicate.
    private const short OrderedRetryVersion = 8;

    private WaitingProduce? _pending;
    private List<LateRetry>? _lateRetries;
    private HashSet<int>? _leaders;
    private bool _hasError;
    private int _recordErrorCount;

    public ValueTask<ProduceResponse?> RunAsync(IDiskReads disk)
    {
        ProduceResponse.TopicProduceResponse[] topics = AppendAll();
        if (request.Acks == 0) return _hasError ? throw new CloseConnectionException("produce with acks=0 failed") : default;
        ProduceResponse response = new() { Responses = topics };
        return _pending is { } pending ? WaitAsync(pending, disk, response) : new(WithEndpoints(response));
    }

    private ProduceResponse.TopicProduceResponse[] AppendAll()
    {
        using HeldWakeups.Hold hold = HeldWakeups.Begin();
        ErrorCode refusal = ProduceChecks.OfRequest(request);
        var topics = new ProduceResponse.TopicProduceResponse[request.TopicData.Length];
        int count = 0;
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            if (topic.PartitionData.Length == 0) continue;
            var partitions = new PartitionResponse[topic.PartitionData.Length];
            for (int i = 0; i < partitions.Length; i++) partitions[i] = RespondFor(topic, topic.PartitionData[i], refusal);
            topics[count++] = new() { Name = topic.Name, TopicId = topic.TopicId, PartitionResponses = partitions };
        }

        return count == topics.Length ? topics : topics[..count];
    }

    private PartitionResponse RespondFor(ProduceRequest.TopicProduceData topic, ProduceRequest.PartitionProduceData data, ErrorCode refusal)
    {
        PartitionResponse response = new() { Index = data.Index, ErrorCode = refusal, BaseOffset = -1 };
        ProducedPartition named = new(topic.Name, topic.TopicId, data.Index);
        if (refusal == ErrorCode.None)
        {
            Partition? partition = ProduceTarget.Find(host, context, topic, data, out ErrorCode error);
            if (partition is null) ExplainMissing(topic, error, response);
            else AppendInOrder(named, partition, data.Records!.Value, response);
        }

        if (response.ErrorCode == ErrorCode.None) return response;
        _hasError = true;
        if (response.ErrorCode.IsRetriable() && data.Records is { } records && BatchIdentity.Of(records.Span) is { } batch)
        {
            (context.Session.RefusedBatches ??= new()).Add(named, batch);
        }

        return response;
    }

    // The log checks the sequences only of a producer that it knows.
    private void AppendInOrder(in ProducedPartition named, Partition partition, ReadOnlyMemory<byte> sent, PartitionResponse response)
    {
        BatchIdentity? behindRefused = context.Session.RefusedBatches is { } refused && BatchIdentity.Of(sent.Span) is { } batch
            && refused.TakeEarlier(named, batch) ? batch : null;
        if ((context.ApiVersion >= OrderedRetryVersion && partition.MayOvertake(sent.Span))
            || (behindRefused is { } later && !partition.Log.Producers.Knows(later.ProducerId)))
        {
            response.ErrorCode = ErrorCode.NotLeaderOrFollower;
        }
        else
        {
            Append(partition, sent, isBehindRefused: behindRefused is not null, response);
        }
    }

    private void Append(Partition partition, ReadOnlyMemory<byte> sent, bool isBehindRefused, PartitionResponse response)
    {
        bool allowsZstd = ProduceChecks.AllowsZstd(context.ApiVersion);
        if (ProduceChecks.OfAcks(request.Acks) is not ErrorCode.None and var refusal)
        {
            response.ErrorCode = ProduceChecks.OfRecords(sent.Span, allowsZstd) is not ErrorCode.None and var shape ? shape : refusal;
            return;
        }

        if (host.Bounds.Producers.Admit(partition, sent.Span, context) is { } reason)
        {
            // Every client retries after this error, and knows that nothing was written.
            response.ErrorCode = ErrorCode.NotEnoughReplicas;
            response.ErrorMessage = reason;
            return;
        }

        VerificationGuard? guard = null;
        if (verification is not null)
        {
            response.ErrorCode = verification.Check(partition, out guard, out string? message);
            response.ErrorMessage = message;
            if (response.ErrorCode != ErrorCode.None) return;
        }

        ReadOnlyMemory<byte> records = sent;
        AppendOutcome outcome = context.ClientId == ConditionalAppend.ClientId && ConditionalAppend.Take(ref records) is { } endOffset
            ? partition.AppendAt(endOffset, records, request.Acks, context.WallClockMs, out PartitionView view)
            : partition.Append(records, request.Acks, context.WallClockMs, allowsZstd, out view, guard);
        if (outcome.Error == ErrorCode.OutOfOrderSequenceNumber && isBehindRefused)
        {
            response.ErrorCode = ErrorCode.NotLeaderOrFollower;
            return;
        }

        if (outcome.Error == ErrorCode.InvalidTxnState && verification?.HasMoved(partition) == true)
        {
            response.ErrorCode = ErrorCode.NotEnoughReplicas;
            response.ErrorMessage = "The replica has moved to another log directory while the transaction was being verified.";
            return;
        }

        if (outcome.Error != ErrorCode.None)
        {
            // Kafka checks the shape of the records before anything else; here only a failed append pays for that.
            response.ErrorCode = ProduceChecks.OfRecords(sent.Span, allowsZstd);
            if (response.ErrorCode == ErrorCode.None) ExplainFailure(partition, sent, outcome, view, response);
            return;
        }

        response.LogStartOffset = outcome.LogStartOffset;
        response.BaseOffset = outcome.BaseOffset;
        response.LogAppendTimeMs = outcome.LogAppendTimeMs;
        if (request.Acks == -1 && view.HighWatermark <= outcome.LastOffset)
        {
            (_pending ??= new(timers)).Add(partition, view.LeaderEpoch, outcome.LastOffset + 1, response);
        }
        else if (request.Acks == 1 && view.Sync is { } sync)
        {
            (_pending ??= new(timers)).Add(sync, response);
        }
    }

    private void ExplainMissing(ProduceRequest.TopicProduceData topic, ErrorCode error, PartitionResponse response)
    {
        response.ErrorCode = error;
        if (error == ErrorCode.InvalidRecord) response.ErrorMessage = "A produce request must hold records.";
        if (error == ErrorCode.NotLeaderOrFollower && ProduceTarget.Placement(host, context, topic, response.Index) is { } elsewhere)
        {
            SetCurrentLeader(response, elsewhere.Leader, elsewhere.LeaderEpoch);
        }
    }

    private void ExplainFailure(
        Partition partition, ReadOnlyMemory<byte> sent, in AppendOutcome outcome, in PartitionView view, PartitionResponse response)
    {
        if (outcome.Error != ConditionalAppend.Conflict) host.AppendFailed(partition, outcome);
        response.ErrorCode = outcome.Error;
        response.ErrorMessage = outcome.Message;
        response.LogStartOffset = IncludesLogStartOffset(outcome.Error) ? outcome.LogStartOffset : -1;

        // The errors of a compressed batch can be a hundred times as large as the batch.
        response.RecordErrors = _recordErrorCount >= RecordLimits.RecordErrorsMax ? [] : outcome.RecordErrors.ToArray(static error =>
            new ProduceResponse.BatchIndexAndErrorMessage { BatchIndex = error.BatchIndex, BatchIndexErrorMessage = error.Message });
        _recordErrorCount += response.RecordErrors.Length;
        if (outcome.Error == ErrorCode.NotLeaderOrFollower) SetCurrentLeader(response, view.Leader, view.LeaderEpoch);
        if (outcome.Error == ErrorCode.OutOfOrderSequenceNumber
            && LateRetry.Of(partition, view.LeaderEpoch, sent.Span, response) is { } retry)
        {
            (_lateRetries ??= []).Add(retry);
            _pending ??= new(timers);
        }
    }

    // An asynchronous method of a struct works on a copy, which is all that the rest of the request needs.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ProduceResponse?> WaitAsync(WaitingProduce pending, IDiskReads disk, ProduceResponse response)
    {
        if (_lateRetries is not null)
        {
            foreach (LateRetry retry in _lateRetries) await retry.ResolveAsync(disk, pending, request.TimeoutMs).WithoutHostPool();
        }

        await pending.WaitAsync(request.TimeoutMs).WithoutHostPool();
        foreach (WaitingProducePart part in pending.Parts)
        {
            if (part.Response.ErrorCode != ErrorCode.None) part.Partition.HasFailedAfterAppend = true;
            if (part.Response.ErrorCode == ErrorCode.NotLeaderOrFollower && part.Partition.Report().Assignment is var now
                && now.LeaderEpoch > part.LeaderEpoch)
            {
                SetCurrentLeader(part.Response, now.Leader, now.LeaderEpoch);
            }
        }

        return WithEndpoints(response);
    }

    private void SetCurrentLeader(PartitionResponse response, int leader, int leaderEpoch)
    {
        if (leader < 0 || context.ApiVersion < CurrentLeaderVersion) return;
        response.CurrentLeader = new() { LeaderId = leader, LeaderEpoch = leaderEpoch };
        (_leaders ??= []).Add(leader);
    }

    private readonly ProduceResponse WithEndpoints(ProduceResponse response)
    {
        if (_leaders is not null) response.NodeEndpoints = host.Endpoints(_leaders, context.ListenerName).ToArray(Endpoint);
        return response;
    }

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
}
