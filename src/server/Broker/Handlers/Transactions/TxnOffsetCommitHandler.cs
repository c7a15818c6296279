using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.TxnOffsetCommitRequest;
using static KafkaCompatBroker.Protocol.Messages.TxnOffsetCommitResponse;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>
/// TxnOffsetCommit (key 28), v0-v6: stores group offsets that take effect when the transaction commits. The first commit of a transaction
/// waits until the transaction coordinator verifies the offsets partition or, from v5, adds it (KIP-890). v3 fences by member and
/// generation (KIP-447), v4 adds TRANSACTION_ABORTABLE, v6 topic ids. Unknown partitions get UNKNOWN_TOPIC_OR_PARTITION or UNKNOWN_TOPIC_ID
/// and never reach the group coordinator.
/// </summary>
public sealed class TxnOffsetCommitHandler(CoordinatorRuntime<GroupShard> groups, PartitionHost host, TransactionVerifier verifier)
    : IRequestHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse>
{
    private const short CommitsInTransactionByIdVersion = 6;
    private const short AbortableVersion = 4;
    private const short AddsPartitionsVersion = 5;
    private const short TopicIdVersion = 6;
    private const int NoSequence = -1;

    /// <summary>Requires WRITE on the transactional id, and the same ACLs as OffsetCommit.</summary>
    public AuthorizationResult<TxnOffsetCommitResponse> Authorize(RequestContext context, TxnOffsetCommitRequest request)
    {
        ErrorCode whole = !context.MayTransact(AclOperation.Write, request.TransactionalId) ? ErrorCode.TransactionalIdAuthorizationFailed
            : !context.MayGroup(AclOperation.Read, request.GroupId) ? ErrorCode.GroupAuthorizationFailed
            : ErrorCode.None;
        if (whole != ErrorCode.None)
        {
            return new TxnOffsetCommitResponse { Topics = request.Topics.ToArray(topic => Refuse(topic, whole)) };
        }

        bool isById = context.ApiVersion >= CommitsInTransactionByIdVersion;
        (request.Topics, TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic[] refusals) = Split(
            request.Topics, topic => context.TopicRefusal(AclOperation.Read, context.TopicName(isById, topic.TopicId, topic.Name)), Refuse);
        if (refusals.Length == 0) return default;
        return request.Topics.Length == 0 ? new TxnOffsetCommitResponse { Topics = refusals }
            : new Action<TxnOffsetCommitResponse>(response => response.Topics = [.. response.Topics, .. refusals]);
    }

    public async ValueTask<TxnOffsetCommitResponse> HandleAsync(
        RequestContext context, TxnOffsetCommitRequest request, CancellationToken token)
    {
        TxnOffsetCommitRequestTopic[] requested = request.Topics;
        Dictionary<(TxnOffsetCommitRequestTopic Topic, int Partition), ErrorCode> errors = [];
        bool isById = context.ApiVersion >= TopicIdVersion;
        request.Topics = [.. requested.Select(topic => Existing(topic, isById, errors)).Where(static topic => topic.Partitions.Length > 0)];
        if (request.Topics.Length > 0)
        {
            (ErrorCode error, TxnOffsetCommitResponse? response) = await CommitAsync(context, request, token).WithoutHostPool();
            Dictionary<(string, int), ErrorCode> given = (response?.Topics ?? [])
                .SelectMany(static topic =>
                    topic.Partitions.Select(partition => (topic.Name, partition.PartitionIndex, partition.ErrorCode)))
                .DistinctBy(static result => (result.Name, result.PartitionIndex))
                .ToDictionary(static result => (result.Name, result.PartitionIndex), static result => result.ErrorCode);
            foreach (TxnOffsetCommitRequestTopic topic in requested)
            {
                foreach (TxnOffsetCommitRequestPartition partition in topic.Partitions)
                {
                    errors.TryAdd(
                        (topic, partition.PartitionIndex), given.GetValueOrDefault((topic.Name, partition.PartitionIndex), error));
                }
            }
        }

        return new TxnOffsetCommitResponse
        {
            Topics = requested.ToArray(topic => new TxnOffsetCommitResponseTopic
            {
                Name = topic.Name,
                TopicId = topic.TopicId,
                Partitions = topic.Partitions.ToArray(partition => new TxnOffsetCommitResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex,
                    ErrorCode = errors[(topic, partition.PartitionIndex)],
                }),
            }),
        };
    }

    /// <summary>Returns the topic with its name filled in and only its existing partitions, and records errors for the others.</summary>
    private TxnOffsetCommitRequestTopic Existing(
        TxnOffsetCommitRequestTopic topic, bool isById, Dictionary<(TxnOffsetCommitRequestTopic Topic, int Partition), ErrorCode> errors)
    {
        TopicImage? known = isById ? host.Image.Topic(topic.TopicId) : host.Image.Topic(topic.Name);
        ErrorCode error = isById && known is null ? ErrorCode.UnknownTopicId : ErrorCode.UnknownTopicOrPartition;
        if (known is not null) topic.Name = known.Name;
        foreach (TxnOffsetCommitRequestPartition partition in topic.Partitions)
        {
            if (known?.Partition(partition.PartitionIndex) is null) errors[(topic, partition.PartitionIndex)] = error;
        }

        return new TxnOffsetCommitRequestTopic
        {
            Name = topic.Name,
            TopicId = topic.TopicId,
            Partitions = [.. topic.Partitions.Where(partition => known?.Partition(partition.PartitionIndex) is not null)],
        };
    }

    private async Task<(ErrorCode Error, TxnOffsetCommitResponse? Response)> CommitAsync(
        RequestContext context, TxnOffsetCommitRequest request, CancellationToken token)
    {
        if (request.GroupId.Length == 0) return (ErrorCode.InvalidGroupId, null);
        if (groups.PartitionOf(request.GroupId) is not { } index
            || host.Find(TopicName.GroupMetadata, index, out Partition? partition) != ErrorCode.None || partition is null)
        {
            return (ErrorCode.NotCoordinator, null);
        }

        TransactionSupport support = context.ApiVersion switch
        {
            >= AddsPartitionsVersion => TransactionSupport.AddsPartitions,
            AbortableVersion => TransactionSupport.Abortable,
            _ => TransactionSupport.Plain,
        };
        VerificationGuard? guard = partition.Log.Producers.BeginVerification(
            request.ProducerId, request.ProducerEpoch, NoSequence, startsAtZero: support == TransactionSupport.AddsPartitions,
            context.WallClockMs);
        if (guard is not null && (support == TransactionSupport.AddsPartitions || partition.Log.Config.VerifiesTransactions))
        {
            ProducerClaim claim = new(request.TransactionalId, request.ProducerId, request.ProducerEpoch);
            ErrorCode error = support.Translate(
                (await verifier.VerifyAsync(claim, [partition.Name], support, token).WithoutHostPool())[0]);
            if (error != ErrorCode.None)
            {
                return (TransactionSupports.IsRetriable(error) ? ErrorCode.CoordinatorLoadInProgress : error, null);
            }
        }

        GroupClient client = context.Client();
        bool isVerified = true;
        ShardResult<TxnOffsetCommitResponse> response = await groups.ExecuteAsync<TxnOffsetCommitResponse>(
            request.GroupId, (shard, step, reply) =>
        {
            // This runs in the shard's mailbox, where markers are written too, so the transaction cannot end between this check and the
            // append.
            isVerified = partition.Log.Producers.IsVerified(request.ProducerId, request.ProducerEpoch, guard);
            if (isVerified)
            {
                shard.TxnOffsetCommit(step, client, request, reply);
            }
            else
            {
                step.Respond(reply, new TxnOffsetCommitResponse());
            }
        }).WithoutHostPool();
        return isVerified ? (response.Error, response.Response) : (ErrorCode.InvalidTxnState, null);
    }

    private static TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic Refuse(
        TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic, ErrorCode code) => new()
        {
            Name = topic.Name,
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ToArray(partition => new TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition
            {
                PartitionIndex = partition.PartitionIndex,
                ErrorCode = code,
            }),
        };
}
