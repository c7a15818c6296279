using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// The operations that request handlers call for the transactional ids that this broker coordinates. They return NOT_COORDINATOR for an id
/// that another broker coordinates, and COORDINATOR_LOAD_IN_PROGRESS while its shard is loading. Thread-safe.
/// </summary>
public sealed class TransactionCoordinator(
    CoordinatorRuntime<TransactionShard> runtime, ProducerIds producerIds, IStateBound bound, CommitGate gate)
{
    private const long NoSpare = -1;

    public CommitGate Gate => gate;

    /// <summary>Allocates a producer id, or returns the one that belongs to the request's transactional id.</summary>
    public async Task<ProducerResult> InitProducerIdAsync(RequestContext context, InitProducerIdRequest request, CancellationToken token)
    {
        if (request.TransactionalId is { } id)
        {
            return await ExecuteAsync(id, (shard, step, spare, reply) =>
            {
                bool isRefused = bound.IsWatched && shard.Find(id) is null
                    && bound.Admit(StateNeed.Newcomer, id, context.ClientId ?? "", context.ClientHost) is not null;
                if (isRefused) step.Respond(reply, new ProducerResult(ErrorCode.PolicyViolation));
                else shard.InitProducerId(step, request, spare, reply);
            }, token).WithoutHostPool();
        }

        (ErrorCode error, long producerId) = await producerIds.NextAsync(token).WithoutHostPool();
        return error == ErrorCode.None ? new ProducerResult(ErrorCode.None, producerId, 0) : new ProducerResult(error);
    }

    /// <summary>Adds partitions to a transaction.</summary>
    /// <param name="mayWait">Whether it may wait for the markers of the previous transaction.</param>
    public async Task<ErrorCode> AddPartitionsAsync(
        ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, short clientVersion, bool mayWait, CancellationToken token) =>
        (await ExecuteAsync(claim.TransactionalId, (shard, step, _, reply) =>
            shard.AddPartitions(step, claim, partitions, clientVersion, reply, mayWait), token).WithoutHostPool()).Error;

    /// <summary>Checks which partitions are part of a transaction.</summary>
    /// <param name="mayWait">Whether it may wait for the markers of the previous transaction.</param>
    public async Task<VerificationResult> VerifyAsync(ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, bool mayWait)
    {
        ShardResult<VerificationResult> response = await runtime.ExecuteAsync<VerificationResult>(
            claim.TransactionalId, (shard, step, reply) => shard.Verify(step, claim, partitions, reply, mayWait)).WithoutHostPool();
        return response.Response ?? new VerificationResult(response.Error, []);
    }

    /// <summary>Commits or aborts.</summary>
    public async Task<ProducerResult> EndAsync(ProducerClaim claim, bool isCommit, bool bumpsEpoch, CancellationToken token)
    {
        if (isCommit) await gate.Opened.WithoutHostPool();
        return await ExecuteAsync(
            claim.TransactionalId, (shard, step, spare, reply) => shard.EndTransaction(step, claim, isCommit, bumpsEpoch, spare, reply),
            token).WithoutHostPool();
    }

    /// <summary>The partitions that this broker coordinates; null if one is loading, or has a commit that may lack a marker.</summary>
    public async Task<int[]?> FindSettledAsync(int partitionCount)
    {
        TransactionFilter committing = new(new() { StateFilters = [nameof(TransactionStatus.PrepareCommit)] });
        ShardResult<ListTransactionsResponse>[] results = await Task.WhenAll(Enumerable.Range(0, partitionCount).Select(partition =>
            runtime.ExecuteAsync<ListTransactionsResponse>(partition, (shard, step, reply) => shard.List(step, committing, reply))
                .ToTask())).WithoutHostPool();
        int[] own = [.. Enumerable.Range(0, partitionCount).Where(partition => results[partition].Error != ErrorCode.NotCoordinator)];
        return own.All(partition => results[partition].Response is { TransactionStates: [] }) ? own : null;
    }

    /// <summary>Describes one transactional id.</summary>
    public async Task<DescribeTransactionsResponse.TransactionStateData> DescribeAsync(string transactionalId)
    {
        ShardResult<DescribeTransactionsResponse.TransactionStateData> response =
            await runtime.ReadAsync<DescribeTransactionsResponse.TransactionStateData>(
            transactionalId, (shard, step, reply) => shard.Describe(step, transactionalId, reply)).WithoutHostPool();
        return response.Response
            ?? new DescribeTransactionsResponse.TransactionStateData { TransactionalId = transactionalId, ErrorCode = response.Error };
    }

    /// <summary>Lists the transactions that this broker coordinates; an error if a shard is unavailable.</summary>
    public async Task<ListTransactionsResponse> ListAsync(TransactionFilter filter)
    {
        ShardResult<ListTransactionsResponse>[] results = await runtime.ReadAllAsync<ListTransactionsResponse>(
            (shard, step, reply) => shard.List(step, filter, reply)).WithoutHostPool();
        // A shard that has moved meanwhile is listed by its new coordinator.
        ErrorCode error = Array.Find(results, response => response.Error is not (ErrorCode.None or ErrorCode.NotCoordinator)).Error;
        return error != ErrorCode.None
            ? new ListTransactionsResponse { ErrorCode = error }
            : new ListTransactionsResponse
            {
                TransactionStates = [.. results.SelectMany(static response => response.Response?.TransactionStates ?? [])],
            };
    }

    /// <summary>Completes a transaction after its markers are written to all its partitions.</summary>
    public async Task<ErrorCode> MarkersWrittenAsync(int shardPartition, WriteMarkers markers)
    {
        ShardResult<ProducerResult> response = await runtime.ExecuteAsync<ProducerResult>(
            shardPartition, (shard, step, reply) => shard.MarkersWritten(step, markers.Producer, markers.DecidedMs, reply))
                .WithoutHostPool();
        if (response.Error != ErrorCode.None) return response.Error;

        // Resume the requests that wait for the completion now, not at the next deadline.
        runtime.ExecuteAsync<ProducerResult>(shardPartition, (shard, step, reply) =>
        {
            if (shard.DeadlineMs <= step.NowMs) shard.Tick(step);
            step.Respond(reply, new ProducerResult(ErrorCode.None));
        }).ToTask().IgnoreFailure();
        return ErrorCode.None;
    }

    /// <summary>Aborts a transaction that has timed out. If that fails, the shard requests it again.</summary>
    public async Task AbortOverdueAsync(int shardPartition, AbortWithNewId overdue)
    {
        (ErrorCode error, long spare) = await producerIds.NextAsync(CancellationToken.None).WithoutHostPool();
        if (error == ErrorCode.None)
        {
            await runtime.ExecuteAsync<ProducerResult>(
                shardPartition, (shard, step, reply) => shard.AbortOverdue(step, overdue, spare, reply)).WithoutHostPool();
        }
    }

    /// <inheritdoc cref="TransactionShard.Fence"/>
    public async Task<ErrorCode> FenceAsync(ProducerFence fence, CancellationToken token) => (await ExecuteAsync(
        fence.Producer.TransactionalId, (shard, step, spare, reply) => shard.Fence(step, fence, spare, reply), token).WithoutHostPool())
        .Error;

    private async Task<ProducerResult> ExecuteAsync(
        string transactionalId, Action<TransactionShard, ShardStep, long, Reply<ProducerResult>> command, CancellationToken token)
    {
        ProducerResult response = await OnceAsync(transactionalId, NoSpare, command).WithoutHostPool();
        while (response.NeedsProducerId)
        {
            (ErrorCode error, long spare) = await producerIds.NextAsync(token).WithoutHostPool();
            if (error != ErrorCode.None) return new ProducerResult(error);
            response = await OnceAsync(transactionalId, spare, command).WithoutHostPool();
        }

        return response;
    }

    private async Task<ProducerResult> OnceAsync(
        string transactionalId, long spare, Action<TransactionShard, ShardStep, long, Reply<ProducerResult>> command)
    {
        ShardResult<ProducerResult> response = await runtime.ExecuteAsync<ProducerResult>(
            transactionalId, (shard, step, reply) => command(shard, step, spare, reply)).WithoutHostPool();
        return response.Response ?? new ProducerResult(response.Error);
    }
}
