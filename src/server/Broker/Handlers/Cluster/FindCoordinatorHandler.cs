using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.FindCoordinatorResponse;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// FindCoordinator (10), v0-v6: the leader of the internal topic's partition that owns a group, a transactional id (v1+) or a share
/// partition (v6, KIP-932). One key up to v3, many from v4 (KIP-699). A missing internal topic is created. Until it exists and has a leader
/// the error is COORDINATOR_NOT_AVAILABLE, and clients retry. An unknown key type is INVALID_REQUEST.
/// </summary>
public sealed class FindCoordinatorHandler(ClusterView cluster, TopicCreation creation)
    : IRequestHandler<FindCoordinatorRequest, FindCoordinatorResponse>
{
    private const short FirstVersionWithShareKeys = 6;
    private const sbyte GroupKey = 0;
    private const sbyte TransactionKey = 1;
    private const sbyte ShareKey = 2;
    private const short FirstVersionWithKinds = 1;
    private const short FirstVersionWithManyKeys = 4;
    private const short FirstVersionWithShareGroups = 6;
    private const sbyte HighestKind = 2;
    private const string Success = "NONE";

    public AuthorizationResult<FindCoordinatorResponse> Authorize(RequestContext context, FindCoordinatorRequest request)
    {
        bool isOne = context.ApiVersion < FirstVersionWithManyKeys;
        string[] keys = isOne ? [request.Key] : request.CoordinatorKeys;
        if (request.KeyType == ShareKey && context.ApiVersion >= FirstVersionWithShareKeys)
        {
            return context.MayCluster(AclOperation.ClusterAction) ? default : ErrorResponse(
                keys.ToArray(static key => Refuse(key, ErrorCode.ClusterAuthorizationFailed, RefusalText)), isOne);
        }

        if (request.KeyType is not (GroupKey or TransactionKey)) return default;
        bool isGroup = request.KeyType == GroupKey;
        (string[] allowed, string[] refused) = Split(keys, key =>
            isGroup ? context.MayGroup(AclOperation.Describe, key) : context.MayTransact(AclOperation.Describe, key));
        if (refused.Length == 0) return default;
        ErrorCode code = isGroup ? ErrorCode.GroupAuthorizationFailed : ErrorCode.TransactionalIdAuthorizationFailed;
        FindCoordinatorResponse.Coordinator[] refusals = refused.ToArray(key => Refuse(key, code, isOne ? code.Text() : ""));
        if (allowed.Length == 0) return ErrorResponse(refusals, isOne);
        request.CoordinatorKeys = allowed;
        return new Action<FindCoordinatorResponse>(response => response.Coordinators = [.. response.Coordinators, .. refusals]);
    }

    public async ValueTask<FindCoordinatorResponse> HandleAsync(
        RequestContext context, FindCoordinatorRequest request, CancellationToken token)
    {
        // After its coordinator has stopped, this may be a producer's first request to this broker.
        context.Session.IsOfProducerOrConsumer |= request.KeyType == TransactionKey;
        await cluster.Failover.WithoutHostPool();
        bool isOne = context.ApiVersion < FirstVersionWithManyKeys;
        string[] keys = isOne ? [request.Key] : request.CoordinatorKeys;
        string? topic = TopicOf(context.ApiVersion, request.KeyType);
        MetadataImage image = cluster.Image;
        Coordinator[] found = keys.ToArray(key => Find(context, image, topic, request.KeyType, key));
        if (topic is not null && image.Topic(topic) is null
            && found.Any(static coordinator => coordinator.ErrorCode == ErrorCode.CoordinatorNotAvailable))
        {
            await creation.CreateAsync([topic], token).WithoutHostPool();
        }

        return isOne ? ForOneKey(found[0]) : new() { Coordinators = found };
    }

    private static string? TopicOf(short version, sbyte kind) => (version < FirstVersionWithKinds ? 0 : kind) switch
    {
        0 => TopicName.GroupMetadata,
        1 => TopicName.TransactionState,
        2 when version >= FirstVersionWithShareGroups => TopicName.ShareGroupState,
        _ => null,
    };

    private static Coordinator Find(RequestContext context, MetadataImage image, string? topicName, sbyte kind, string key)
    {
        if (topicName is null || (topicName == TopicName.ShareGroupState && !IsSharePartition(key)))
        {
            return Refuse(key, ErrorCode.InvalidRequest, kind > HighestKind ? "There is no such kind of key." : "");
        }

        if (image.Topic(topicName) is not { } topic) return Refuse(key, ErrorCode.CoordinatorNotAvailable);

        int leader = topic.Partitions[JavaHash.CoordinatorPartition(key, topic.Partitions.Length)].Leader;
        return image.Brokers.TryGetValue(leader, out BrokerImage? broker) && !broker.IsFenced
            && broker.EndpointOf(context.ListenerName) is { } endpoint
            ? new() { Key = key, NodeId = leader, Host = endpoint.Host, Port = endpoint.Port, ErrorMessage = "" }
            : Refuse(key, ErrorCode.CoordinatorNotAvailable);
    }

    // Whether the key is group:topicId:partition. The group id may itself contain colons.
    private static bool IsSharePartition(string key)
    {
        string[] parts = key.Split(':');
        return parts.Length >= 3
            && string.Join(':', parts[..^2]).Trim().Length > 0
            && Uuid.TryParse(parts[^2], out _)
            && int.TryParse(parts[^1], out _);
    }

    private static Coordinator Refuse(string key, ErrorCode error, string reason = "") =>
        new() { Key = key, NodeId = -1, Host = "", Port = -1, ErrorCode = error, ErrorMessage = reason };

    private static FindCoordinatorResponse ForOneKey(Coordinator found) => new()
    {
        ErrorCode = found.ErrorCode,
        ErrorMessage = found.ErrorCode == ErrorCode.None ? Success : found.ErrorCode.Text(),
        NodeId = found.NodeId,
        Host = found.Host,
        Port = found.Port,
    };

    private static FindCoordinatorResponse ErrorResponse(FindCoordinatorResponse.Coordinator[] refusals, bool isOne) => isOne
        ? new FindCoordinatorResponse
        {
            ErrorCode = refusals[0].ErrorCode,
            ErrorMessage = refusals[0].ErrorMessage,
            NodeId = -1,
            Host = "",
            Port = -1,
        }
        : new FindCoordinatorResponse { Coordinators = refusals };
}
