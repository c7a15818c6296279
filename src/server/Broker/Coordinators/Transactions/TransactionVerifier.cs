using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.AddPartitionsToTxnRequest;
using static KafkaCompatBroker.Protocol.Messages.AddPartitionsToTxnResponse;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// Checks with the coordinator of a transactional id, on this broker or another, that partitions are part of its transaction, or adds them
/// to it (KIP-890). Thread-safe.
/// </summary>
public sealed class TransactionVerifier(
    ClusterView cluster, TransactionCoordinator coordinator, PeerConnections peers, TimeSpan timeout, TimeProvider time)
{
    // Markers usually take a few milliseconds.
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<int, PeerBatches<string, AddPartitionsToTxnTransaction, AddPartitionsToTxnResult>> _batches = [];

    /// <summary>Returns the coordinator's untranslated error code for every partition, in order.</summary>
    public async Task<ErrorCode[]> VerifyAsync(
        ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, TransactionSupport support, CancellationToken token)
    {
        MetadataImage image = cluster.Image;
        TopicImage? topic = image.Topic(TopicName.TransactionState);
        int leader = topic?.Partition(JavaHash.CoordinatorPartition(claim.TransactionalId, topic.Partitions.Length))?.Leader ?? -1;
        if (leader < 0) return Same(partitions, ErrorCode.CoordinatorNotAvailable);
        if (leader != cluster.NodeId) return await VerifyRemoteAsync(leader, claim, partitions, support, token).WithoutHostPool();
        if (support == TransactionSupport.AddsPartitions)
        {
            return Same(
                partitions,
                await coordinator.AddPartitionsAsync(claim, partitions, TransactionState.EpochBumpVersion, mayWait: true, token)
                    .WithoutHostPool());
        }

        VerificationResult response = await coordinator.VerifyAsync(claim, partitions, mayWait: true).WithoutHostPool();
        return response.Error != ErrorCode.None
            ? Same(partitions, response.Error)
            : partitions.ToArray(partition => response.Missing.Contains(partition) ? ErrorCode.TransactionAbortable : ErrorCode.None);
    }

    private static ErrorCode[] Same(IReadOnlyList<TopicPartition> partitions, ErrorCode error) => partitions.ToArray(_ => error);

    // All producers share the connection to a coordinator, so the wait for the markers of the previous transaction is here, not there.
    private async Task<ErrorCode[]> VerifyRemoteAsync(
        int leader, ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, TransactionSupport support, CancellationToken token)
    {
        AddPartitionsToTxnTransaction transaction = new()
        {
            TransactionalId = claim.TransactionalId,
            ProducerId = claim.ProducerId,
            ProducerEpoch = claim.ProducerEpoch,
            VerifyOnly = support != TransactionSupport.AddsPartitions,
            Topics = partitions.GroupBy(static partition => partition.Topic, StringComparer.Ordinal).ToArray(static topic =>
                new AddPartitionsToTxnTopic { Name = topic.Key, Partitions = topic.ToArray(static partition => partition.Partition) }),
        };
        long untilMs = time.MonotonicMs() + TransactionSettings.ConcurrentWaitMsByDefault;
        RetryPause pause = new(FirstPause, LongestPause);
        for (int attempt = 1; ; attempt++)
        {
            ErrorCode[] errors = await AskAsync(leader, transaction, partitions).WithoutHostPool();
            if (errors is not [ErrorCode.ConcurrentTransactions, ..] || time.MonotonicMs() >= untilMs) return errors;

            // Markers take about two round trips, so the first retries need no pause.
            if (attempt > 2) await Task.Delay(pause.Next(), time, token).OnWorker().WithoutHostPool();
        }
    }

    private async Task<ErrorCode[]> AskAsync(
        int leader, AddPartitionsToTxnTransaction transaction, IReadOnlyList<TopicPartition> partitions)
    {
        var batches = _batches.GetOrAdd(
            leader, id => new(batch => SendAsync(id, batch), static send => Workers.Run(send).StopNodeOnFailure()));
        try
        {
            AddPartitionsToTxnResult? result = await batches.SendAsync(transaction.TransactionalId, transaction).WithoutHostPool();
            Dictionary<TopicPartition, ErrorCode> errors = (result?.TopicResults ?? [])
                .SelectMany(static topic =>
                    topic.ResultsByPartition.Select(partition =>
                        (new TopicPartition(topic.Name, partition.PartitionIndex), partition.PartitionErrorCode)))
                .ToDictionary(static result => result.Item1, static result => result.PartitionErrorCode);
            return partitions.ToArray(partition => errors.GetValueOrDefault(partition, ErrorCode.NetworkException));
        }
        catch (ServerErrorException refusal)
        {
            return Same(partitions, refusal.Code);
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return Same(partitions, ErrorCode.NetworkException);
        }
    }

    private async Task<ILookup<string, AddPartitionsToTxnResult>> SendAsync(int leader, AddPartitionsToTxnTransaction[] transactions)
    {
        AddPartitionsToTxnResponse response =
            await peers.CallAsync(leader, new AddPartitionsToTxnRequest { Transactions = transactions }, timeout).WithoutHostPool();
        return response.ErrorCode != ErrorCode.None
            ? throw new ServerErrorException(response.ErrorCode)
            : response.ResultsByTransaction.ToLookup(static result => result.TransactionalId, StringComparer.Ordinal);
    }
}
