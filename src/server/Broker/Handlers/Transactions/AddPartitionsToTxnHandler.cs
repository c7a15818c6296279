using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.AddPartitionsToTxnRequest;
using static KafkaCompatBroker.Protocol.Messages.AddPartitionsToTxnResponse;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>
/// AddPartitionsToTxn (key 24), v0-v5: adds partitions to a producer's transaction atomically; if one is unknown, the others get
/// OPERATION_NOT_ATTEMPTED. v2 adds PRODUCER_FENCED. v4 is for brokers (KIP-890): batched transactions, and a verify-only mode in which a
/// partition outside the transaction is TRANSACTION_ABORTABLE.
/// </summary>
public sealed class AddPartitionsToTxnHandler(TransactionCoordinator coordinator, ClusterView cluster)
    : IRequestHandler<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>
{
    private const short BetweenBrokersVersion = 4;
    private const short FencedVersion = 2;
    private const short BatchedVersion = 4;

    /// <summary>The coordinator has queued a request's commands, in order, before the next request starts.</summary>
    public bool MayOverlap => true;

    /// <summary>Nothing is added if WRITE is denied on any topic. v4+ is for brokers and needs CLUSTER_ACTION.</summary>
    public AuthorizationResult<AddPartitionsToTxnResponse> Authorize(RequestContext context, AddPartitionsToTxnRequest request)
    {
        if (context.ApiVersion >= BetweenBrokersVersion)
        {
            return context.MayCluster(AclOperation.ClusterAction)
                ? default : new AddPartitionsToTxnResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };
        }

        AddPartitionsToTxnRequest.AddPartitionsToTxnTopic[] topics = request.V3AndBelowTopics;
        if (!context.MayTransact(AclOperation.Write, request.V3AndBelowTransactionalId))
        {
            return ErrorResponse(topics, static (_, _) => ErrorCode.TransactionalIdAuthorizationFailed);
        }

        HashSet<string> refused = [.. topics.Select(static topic => topic.Name).Distinct(StringComparer.Ordinal)
            .Where(name => TopicName.IsInternal(name) || !context.MayTopic(AclOperation.Write, name))];
        return refused.Count == 0 ? default : ErrorResponse(topics, (name, index) =>
            refused.Contains(name) ? ErrorCode.TopicAuthorizationFailed
            : cluster.Image.Topic(name)?.Partition(index) is null ? ErrorCode.UnknownTopicOrPartition
            : ErrorCode.OperationNotAttempted);
    }

    public async ValueTask<AddPartitionsToTxnResponse> HandleAsync(
        RequestContext context, AddPartitionsToTxnRequest request, CancellationToken token)
    {
        if (context.ApiVersion < BatchedVersion)
        {
            ProducerClaim claim = new(request.V3AndBelowTransactionalId, request.V3AndBelowProducerId, request.V3AndBelowProducerEpoch);
            return new AddPartitionsToTxnResponse
            {
                ResultsByTopicV3AndBelow = await AddOrVerifyAsync(
                    claim, request.V3AndBelowTopics, context.ApiVersion, isVerification: false, token).WithoutHostPool(),
            };
        }

        if (request.Transactions.Length == 0) return new AddPartitionsToTxnResponse { ErrorCode = ErrorCode.InvalidRequest };

        return new AddPartitionsToTxnResponse
        {
            ResultsByTransaction = await Task.WhenAll(request.Transactions.ToArray(transaction => AddOrVerifyAsync(transaction, token)))
                .WithoutHostPool(),
        };
    }

    private async Task<AddPartitionsToTxnResult> AddOrVerifyAsync(AddPartitionsToTxnTransaction transaction, CancellationToken token)
    {
        ProducerClaim claim = new(transaction.TransactionalId, transaction.ProducerId, transaction.ProducerEpoch);
        return new AddPartitionsToTxnResult
        {
            TransactionalId = transaction.TransactionalId,
            TopicResults = await AddOrVerifyAsync(
                claim, transaction.Topics, BetweenBrokersVersion, transaction.VerifyOnly, token).WithoutHostPool(),
        };
    }

    private async Task<AddPartitionsToTxnTopicResult[]> AddOrVerifyAsync(
        ProducerClaim claim, AddPartitionsToTxnTopic[] topics, short apiVersion, bool isVerification, CancellationToken token)
    {
        // A broker's connection carries the requests of all its producers, so none of them may wait here. That broker retries.
        bool isOfClient = apiVersion < BetweenBrokersVersion;
        TopicPartition[] partitions =
            [.. topics.SelectMany(static topic => topic.Partitions.Select(index => new TopicPartition(topic.Name, index))).Distinct()];
        Func<TopicPartition, ErrorCode> errorOf;
        if (partitions.Any(IsUnknown))
        {
            errorOf = partition => IsUnknown(partition) ? ErrorCode.UnknownTopicOrPartition : ErrorCode.OperationNotAttempted;
        }
        else if (isVerification)
        {
            VerificationResult response = await coordinator.VerifyAsync(claim, partitions, mayWait: isOfClient).WithoutHostPool();
            errorOf = partition => response.Missing.Contains(partition) ? ErrorCode.TransactionAbortable : response.Error;
        }
        else
        {
            short clientVersion = isOfClient ? (short)0 : TransactionState.EpochBumpVersion;
            ErrorCode error = TransactionRequests.Fencing(
                await coordinator.AddPartitionsAsync(claim, partitions, clientVersion, mayWait: isOfClient, token).WithoutHostPool(),
                knowsFenced: apiVersion >= FencedVersion);
            errorOf = _ => error;
        }

        return topics.ToArray(topic => new AddPartitionsToTxnTopicResult
        {
            Name = topic.Name,
            ResultsByPartition = topic.Partitions.ToArray(index => new AddPartitionsToTxnPartitionResult
            {
                PartitionIndex = index,
                PartitionErrorCode = errorOf(new TopicPartition(topic.Name, index)),
            }),
        });
    }

    private bool IsUnknown(TopicPartition partition) => cluster.Image.Topic(partition.Topic)?.Partition(partition.Partition) is null;

    private static AddPartitionsToTxnResponse ErrorResponse(
        AddPartitionsToTxnRequest.AddPartitionsToTxnTopic[] topics, Func<string, int, ErrorCode> errorOf) => new()
        {
            ResultsByTopicV3AndBelow = topics.ToArray(topic => new AddPartitionsToTxnTopicResult
            {
                Name = topic.Name,
                ResultsByPartition = topic.Partitions.ToArray(index => new AddPartitionsToTxnPartitionResult
                {
                    PartitionIndex = index,
                    PartitionErrorCode = errorOf(topic.Name, index),
                }),
            }),
        };
}
