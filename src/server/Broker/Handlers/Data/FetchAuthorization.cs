using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// Authorizes one fetch: followers need CLUSTER_ACTION, consumers READ on each topic. Every request is checked, since ACLs can change
/// during a fetch session. A broker repairs its replica as a debugging consumer; CLUSTER_ACTION is enough for that, because it already
/// allows reading the same records as a follower.
/// </summary>
/// <param name="image">Resolves topic ids to names; null if the request uses names.</param>
internal struct FetchAuthorization(RequestContext context, int replicaId, FetchedPartition[] partitions, MetadataImage? image)
{
    private readonly bool _isOpen = !context.Authorizer.IsOn
        || (replicaId == FetchParameters.DebuggingConsumerId && context.MayQuietly(AclOperation.ClusterAction, AclResourceType.Cluster));

    private readonly bool _mayFollow = replicaId >= 0 && context.Authorizer.IsOn && context.MayCluster(AclOperation.ClusterAction);
    private Dictionary<string, ErrorCode>? _byTopic;
    private Dictionary<(string, Uuid), int>? _references;

    public ErrorCode Authorize(FetchedPartitionKey key)
    {
        if (_isOpen) return ErrorCode.None;
        if (replicaId >= 0) return _mayFollow ? ErrorCode.None : ErrorCode.TopicAuthorizationFailed;
        if ((image is null ? key.Topic : image.Topic(key.TopicId)?.Name) is not { } name) return ErrorCode.UnknownTopicId;
        _byTopic ??= new(StringComparer.Ordinal);
        if (_byTopic.TryGetValue(name, out ErrorCode known)) return known;
        _references ??= partitions.CountBy(static partition => (partition.Key.Topic, partition.Key.TopicId)).ToDictionary();
        return _byTopic[name] = context.TopicRefusal(AclOperation.Read, name, _references.GetValueOrDefault((key.Topic, key.TopicId)));
    }
}
