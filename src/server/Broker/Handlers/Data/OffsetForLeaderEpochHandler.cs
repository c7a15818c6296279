using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage.Policies;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// OffsetForLeaderEpoch (key 23), v2-v4: where a leader epoch ends in this log, so that consumers and followers find the point up to
/// which their logs agree (KIP-101, KIP-320). v2 current leader epoch, v3 replica id. An epoch that is not known gives -1 and -1.
/// </summary>
public sealed class OffsetForLeaderEpochHandler(PartitionHost host)
    : IRequestHandler<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>
{
    /// <summary>Followers are authorized by CLUSTER_ACTION; clients need DESCRIBE.</summary>
    public AuthorizationResult<OffsetForLeaderEpochResponse> Authorize(RequestContext context, OffsetForLeaderEpochRequest request)
    {
        if (context.MayQuietly(AclOperation.ClusterAction, AclResourceType.Cluster)) return default;
        (request.Topics, OffsetForLeaderEpochRequest.OffsetForLeaderTopic[] refused) = Split(
            request.Topics, topic => context.MayTopic(AclOperation.Describe, topic.Topic, topic.Partitions.Length));
        if (refused.Length == 0) return default;
        return new Action<OffsetForLeaderEpochResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.ToArray(static topic => new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult
            {
                Topic = topic.Topic,
                Partitions = topic.Partitions.ToArray(static partition => new OffsetForLeaderEpochResponse.EpochEndOffset
                {
                    Partition = partition.Partition, ErrorCode = ErrorCode.TopicAuthorizationFailed,
                }),
            }),
        ]);
    }

    public ValueTask<OffsetForLeaderEpochResponse> HandleAsync(
        RequestContext context, OffsetForLeaderEpochRequest request, CancellationToken token) =>
        new(new OffsetForLeaderEpochResponse
        {
            Topics = request.Topics.ToArray(topic => new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult
            {
                Topic = topic.Topic,
                Partitions = topic.Partitions.ToArray(partition => Find(topic.Topic, partition, isFollower: request.ReplicaId >= 0)),
            }),
        });

    private OffsetForLeaderEpochResponse.EpochEndOffset Find(
        string topic, OffsetForLeaderEpochRequest.OffsetForLeaderPartition requested, bool isFollower)
    {
        OffsetForLeaderEpochResponse.EpochEndOffset response = new() { Partition = requested.Partition };
        response.ErrorCode = host.Find(topic, requested.Partition, out Partition? partition);
        if (partition is null) return response;

        response.ErrorCode = partition.View(requested.CurrentLeaderEpoch, mustLead: true, ReadLimit.LogEnd).Error;

        // A follower would keep records up to an upper bound, so it has to retry. A consumer stores nothing, and need not wait.
        if (response.ErrorCode == ErrorCode.None && isFollower && partition.Log.Tier.LacksEndOf(requested.LeaderEpoch))
        {
            response.ErrorCode = ErrorCode.UnknownLeaderEpoch;
        }

        if (response.ErrorCode != ErrorCode.None) return response;

        EpochStart end = partition.Log.OffsetForEpoch(requested.LeaderEpoch);
        response.LeaderEpoch = end.Epoch;
        response.EndOffset = end.StartOffset;
        return response;
    }
}
