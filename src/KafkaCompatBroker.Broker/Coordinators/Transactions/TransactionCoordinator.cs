using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordination.Coordinators;
using KafkaCompatBroker.Coordination.Transactions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// The operations that request handlers call for the transactional ids that this broker coordinates. They return NOT_COORDINATOR for an id
/// that another broker coordinates, and COORDINATOR_LOAD_IN_PROGRESS while its shard is loading. Thread-safe.
/// </summary>
public sealed class TransactionCoordinator(CoordinatorRuntime<TransactionShard> runtime, ProducerIds producerIds)
{
    private const long NoSpare = -1;

    /// <summary>Allocates a producer id, or returns the one that belongs to the request's transactional id.</summary>
    public async Task<ProducerAnswer> InitProducerIdAsync(InitProducerIdRequest request, CancellationToken token)
    {
        if (request.TransactionalId is not null)
        {
            return await AskAsync(
                request.TransactionalId, (shard, step, spare, reply) => shard.InitProducerId(step, request, spare, reply), token)
                    .ConfigureAwait(false);
        }

        (ErrorCode error, long producerId) = await producerIds.NextAsync(token).ConfigureAwait(false);
        return error == ErrorCode.None ? new ProducerAnswer(ErrorCode.None, producerId, 0) : new ProducerAnswer(error);
    }

    /// <summary>Adds partitions to a transaction.</summary>
    public async Task<ErrorCode> AddPartitionsAsync(
        ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, short clientVersion, CancellationToken token) =>
        (await AskAsync(claim.TransactionalId, (shard, step, _, reply) =>
            shard.AddPartitions(step, claim, partitions, clientVersion, reply), token).ConfigureAwait(false)).Error;

    /// <summary>Checks which partitions are part of a transaction.</summary>
    public async Task<VerificationAnswer> VerifyAsync(ProducerClaim claim, IReadOnlyList<TopicPartition> partitions)
    {
        ShardAnswer<VerificationAnswer> answer = await runtime.AskAsync<VerificationAnswer>(
            claim.TransactionalId, (shard, step, reply) => shard.Verify(step, claim, partitions, reply)).ConfigureAwait(false);
        return answer.Response ?? new VerificationAnswer(answer.Error, []);
    }

    /// <summary>Commits or aborts.</summary>
    public Task<ProducerAnswer> EndAsync(ProducerClaim claim, bool isCommit, bool bumpsEpoch, CancellationToken token) =>
        AskAsync(
            claim.TransactionalId, (shard, step, spare, reply) => shard.EndTransaction(step, claim, isCommit, bumpsEpoch, spare, reply),
            token);

    /// <summary>Describes one transactional id.</summary>
    public async Task<DescribeTransactionsResponse.TransactionStateData> DescribeAsync(string transactionalId)
    {
        ShardAnswer<DescribeTransactionsResponse.TransactionStateData> answer =
            await runtime.ReadAsync<DescribeTransactionsResponse.TransactionStateData>(
            transactionalId, (shard, step, reply) => shard.Describe(step, transactionalId, reply)).ConfigureAwait(false);
        return answer.Response
            ?? new DescribeTransactionsResponse.TransactionStateData { TransactionalId = transactionalId, ErrorCode = answer.Error };
    }

    /// <summary>Lists the transactions that this broker coordinates; an error if a shard is unavailable.</summary>
    public async Task<ListTransactionsResponse> ListAsync(TransactionFilter filter)
    {
        ShardAnswer<ListTransactionsResponse>[] answers = await runtime.ReadAllAsync<ListTransactionsResponse>(
            (shard, step, reply) => shard.List(step, filter, reply)).ConfigureAwait(false);
        // A shard that has moved meanwhile is listed by its new coordinator.
        ErrorCode error = Array.Find(answers, answer => answer.Error is not (ErrorCode.None or ErrorCode.NotCoordinator)).Error;
        return error != ErrorCode.None
            ? new ListTransactionsResponse { ErrorCode = error }
            : new ListTransactionsResponse
            {
                TransactionStates = [.. answers.SelectMany(static answer => answer.Response?.TransactionStates ?? [])],
            };
    }

    /// <summary>Completes a transaction after its markers are written to all its partitions.</summary>
    public async Task<ErrorCode> MarkersWrittenAsync(int shardPartition, WriteMarkers markers)
    {
        ShardAnswer<ProducerAnswer> answer = await runtime.AskAsync<ProducerAnswer>(
            shardPartition, (shard, step, reply) => shard.MarkersWritten(step, markers.Producer, markers.DecidedMs, reply))
                .ConfigureAwait(false);
        if (answer.Error != ErrorCode.None)
            return answer.Error;

        // Resume the requests that wait for the completion now, not at the next deadline.
        _ = runtime.AskAsync<ProducerAnswer>(shardPartition, (shard, step, reply) =>
        {
            if (shard.DeadlineMs <= step.NowMs)
                shard.Tick(step);
            step.Answer(reply, new ProducerAnswer(ErrorCode.None));
        }).AsTask();
        return ErrorCode.None;
    }

    /// <summary>Aborts a transaction that has timed out. If that fails, the shard requests it again.</summary>
    public async Task AbortOverdueAsync(int shardPartition, AbortWithNewId overdue)
    {
        (ErrorCode error, long spare) = await producerIds.NextAsync(CancellationToken.None).ConfigureAwait(false);
        if (error == ErrorCode.None)
        {
            await runtime.AskAsync<ProducerAnswer>(
                shardPartition, (shard, step, reply) => shard.AbortOverdue(step, overdue, spare, reply)).ConfigureAwait(false);
        }
    }

    private async Task<ProducerAnswer> AskAsync(
        string transactionalId, Action<TransactionShard, ShardStep, long, Reply<ProducerAnswer>> command, CancellationToken token)
    {
        ProducerAnswer answer = await OnceAsync(transactionalId, NoSpare, command).ConfigureAwait(false);
        while (answer.NeedsProducerId)
        {
            (ErrorCode error, long spare) = await producerIds.NextAsync(token).ConfigureAwait(false);
            if (error != ErrorCode.None)
                return new ProducerAnswer(error);
            answer = await OnceAsync(transactionalId, spare, command).ConfigureAwait(false);
        }

        return answer;
    }

    private async Task<ProducerAnswer> OnceAsync(
        string transactionalId, long spare, Action<TransactionShard, ShardStep, long, Reply<ProducerAnswer>> command)
    {
        ShardAnswer<ProducerAnswer> answer = await runtime.AskAsync<ProducerAnswer>(
            transactionalId, (shard, step, reply) => command(shard, step, spare, reply)).ConfigureAwait(false);
        return answer.Response ?? new ProducerAnswer(answer.Error);
    }
}
