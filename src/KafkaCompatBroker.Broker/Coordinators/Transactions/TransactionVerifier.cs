using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// Checks with the coordinator of a transactional id, on this broker or another, that partitions are part of its transaction, or adds them
/// to it (KIP-890). Thread-safe.
/// </summary>
public sealed class TransactionVerifier(ClusterView cluster, TransactionCoordinator coordinator, PeerConnections peers, TimeSpan timeout)
{
    /// <summary>Returns the coordinator's untranslated error code for every partition, in order.</summary>
    public async Task<ErrorCode[]> VerifyAsync(
        ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, TransactionSupport support, CancellationToken token)
    {
        MetadataImage image = cluster.Image;
        TopicImage? topic = image.Topic(TopicName.TransactionState);
        int leader = topic?.Partition(JavaHash.CoordinatorPartition(claim.TransactionalId, topic.Partitions.Length))?.Leader ?? -1;
        if (leader < 0) return Same(partitions, ErrorCode.CoordinatorNotAvailable);
        if (leader != cluster.NodeId) return await VerifyRemoteAsync(leader, claim, partitions, support).WithoutHostPool();
        if (support == TransactionSupport.AddsPartitions)
        {
            return Same(
                partitions,
                await coordinator.AddPartitionsAsync(claim, partitions, TransactionState.EpochBumpVersion, token).WithoutHostPool());
        }

        VerificationResult response = await coordinator.VerifyAsync(claim, partitions).WithoutHostPool();
        return response.Error != ErrorCode.None
            ? Same(partitions, response.Error)
            : partitions.ToArray(partition => response.Missing.Contains(partition) ? ErrorCode.TransactionAbortable : ErrorCode.None);
    }

    private static ErrorCode[] Same(IReadOnlyList<TopicPartition> partitions, ErrorCode error) => partitions.ToArray(_ => error);

    private async Task<ErrorCode[]> VerifyRemoteAsync(
        int leader, ProducerClaim claim, IReadOnlyList<TopicPartition> partitions, TransactionSupport support)
    {
        AddPartitionsToTxnRequest request = new()
        {
            Transactions =
            [
                new AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction
                {
                    TransactionalId = claim.TransactionalId,
                    ProducerId = claim.ProducerId,
                    ProducerEpoch = claim.ProducerEpoch,
                    VerifyOnly = support != TransactionSupport.AddsPartitions,
                    Topics = partitions.GroupBy(static partition => partition.Topic, StringComparer.Ordinal).ToArray(static topic =>
                        new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic
                        {
                            Name = topic.Key, Partitions = topic.ToArray(static partition => partition.Partition),
                        }),
                },
            ],
        };
        try
        {
            AddPartitionsToTxnResponse response = await peers.CallAsync(leader, request, timeout).WithoutHostPool();
            Dictionary<TopicPartition, ErrorCode> errors = response.ResultsByTransaction
                .SelectMany(static transaction => transaction.TopicResults)
                .SelectMany(static topic =>
                    topic.ResultsByPartition.Select(partition =>
                        (new TopicPartition(topic.Name, partition.PartitionIndex), partition.PartitionErrorCode)))
                .ToDictionary(static result => result.Item1, static result => result.PartitionErrorCode);
            ErrorCode missing = response.ErrorCode != ErrorCode.None ? response.ErrorCode : ErrorCode.NetworkException;
            return partitions.ToArray(partition => errors.GetValueOrDefault(partition, missing));
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return Same(partitions, ErrorCode.NetworkException);
        }
    }
}
