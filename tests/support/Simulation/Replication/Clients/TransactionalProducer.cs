using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Simulation.Replication.Checks;

namespace KafkaCompatBroker.Simulation.Replication.Clients;

/// <summary>
/// Writes records and group offsets in transactions, and starts over after an error; another producer may have the same id. With
/// transaction version 2 it gets a new epoch with each transaction (KIP-890). With version 1 it requests one, which is its only protection
/// from delayed requests.
/// </summary>
internal sealed class TransactionalProducer(ClusterHistory history, string transactionalId) : ClusterClient(history)
{
    private const string GroupId = "copiers";

    private readonly bool _bumpsEpochs = history.Random.Chance(700);

    public async Task RunAsync()
    {
        ProducerResult? granted = null;
        for (bool isDone = false; !isDone; await SleepAsync(Random.Exponential(150)))
        {
            bool isLast = !History.IsFaulty;
            if (granted is not { Error: ErrorCode.None } || !_bumpsEpochs)
            {
                InitProducerIdRequest request = new() { TransactionalId = transactionalId, TransactionTimeoutMs = 1_000 };
                granted = await AskAsync((shard, step, reply) => shard.InitProducerId(step, request, History.NextNumber(), reply));
            }

            granted = await TransactAsync(new ProducerClaim(transactionalId, granted.ProducerId, granted.ProducerEpoch));
            History.Note(Situation.ProducerFenced, granted.Error == ErrorCode.ProducerFenced);
            isDone = isLast && granted.Error == ErrorCode.None;
        }
    }

    private async Task<ProducerResult> TransactAsync(ProducerClaim claim)
    {
        AttemptedTransaction transaction = History.Promises.Begin();
        for (int count = Random.Next(1, 4); count > 0; count--)
        {
            TopicPartition name = History.Swarm.HasGroups && Random.Chance(400)
                ? ClusterHistory.OffsetsPartition : new(ClusterHistory.Topic, Random.Next(History.Swarm.Partitions));
            int sequence = transaction.Writes.Count(write => write.Name == name);
            if (!_bumpsEpochs && sequence == 0)
            {
                ProducerResult added = await AskAsync((shard, step, reply) => shard.AddPartitions(step, claim, [name], 0, reply));
                if (added.Error != ErrorCode.None) return added;
            }

            long value = History.NextNumber();
            transaction.Writes.Add((name, value));
            ErrorCode error =
                await (name.Topic == ClusterHistory.Topic ? WriteAsync(claim, name, value, sequence) : CommitAsync(claim, value));
            Tell($"{claim} writes {value} to {name}: {error}");
            if (error != ErrorCode.None) return new ProducerResult(error);
            History.Promises.Acknowledged(name, value);
        }

        bool commits = transaction.WantsCommit = Random.Chance(650);
        ProducerResult ended = await AskAsync((shard, step, reply) => shard.EndTransaction(step, claim, commits, _bumpsEpochs, -1, reply));
        Tell($"{claim} {(commits ? "commits" : "aborts")}: {ended.Error}");
        transaction.IsAcknowledged = ended.Error == ErrorCode.None;
        return ended;
    }

    private async Task<ErrorCode> WriteAsync(ProducerClaim claim, TopicPartition name, long value, int sequence)
    {
        byte[] batch = BatchOf(value, 1, BatchSource.Of(claim.ProducerId, claim.ProducerEpoch, sequence, isTransactional: true));
        ProduceResponse.PartitionProduceResponse written = await CallWithRetriesAsync(
            name, broker => broker.Requests.ProduceInTransactionAsync(name, batch, claim, sequence, _bumpsEpochs),
            response => response.ErrorCode);
        return written.ErrorCode;
    }

    private async Task<ErrorCode> CommitAsync(ProducerClaim claim, long offset)
    {
        TxnOffsetCommitRequest request = new()
        {
            GroupId = GroupId,
            TransactionalId = transactionalId,
            ProducerId = claim.ProducerId,
            ProducerEpoch = claim.ProducerEpoch,
            GenerationIdOrMemberEpoch = -1,
            Topics = [new() { Name = ClusterHistory.Topic, Partitions = [new() { CommittedOffset = offset }] }],
        };
        ProducerResult committed = await CallWithRetriesAsync(
            ClusterHistory.OffsetsPartition, broker => broker.Coordinators.CommitInTransactionAsync(request, _bumpsEpochs),
            response => response.Error);
        OffsetFetchResponse.OffsetFetchResponsePartitions seen = await FetchOffsetAsync(GroupId, 0);
        History.Note(Situation.OffsetsUnstable, seen.ErrorCode == ErrorCode.UnstableOffsetCommit);
        return seen.CommittedOffset == offset ? throw new InvariantViolation("Atomic", $"offset {offset} is seen early") : committed.Error;
    }

    private Task<ProducerResult> AskAsync(Action<TransactionShard, ShardStep, Reply<ProducerResult>> command) =>
        CallWithRetriesAsync(
            ClusterHistory.TransactionsPartition, broker => broker.Coordinators.Transactions.CallAsync(command),
            response => response.Error);
}
