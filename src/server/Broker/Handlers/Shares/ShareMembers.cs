using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>The result of one partition's acknowledgements.</summary>
internal readonly record struct AcknowledgedPartition(Uuid TopicId, int Partition, ErrorCode Error, string? Reason);

/// <summary>What ShareFetch and ShareAcknowledge have in common.</summary>
internal static class ShareMembers
{
    /// <summary>As long as a UUID with its dashes.</summary>
    public const int MemberIdLengthMax = 36;

    /// <summary>UNSUPPORTED_VERSION while share groups are disabled, INVALID_REQUEST without a valid group id and member id.</summary>
    public static ErrorCode Check(ClusterView cluster, string? groupId, string? memberId) =>
        !ShareGroupProtocol.IsOn(cluster) ? ErrorCode.UnsupportedVersion
        : string.IsNullOrEmpty(groupId) || memberId is not { Length: > 0 and <= MemberIdLengthMax }
            ? ErrorCode.InvalidRequest : ErrorCode.None;

    public static async Task<AcknowledgedPartition> AcknowledgeAsync(
        ShareDelivery delivery, ShareSession session, Uuid topicId, int partition, bool mayRenew, IReadOnlyList<Acknowledgement> all)
    {
        (ErrorCode error, string? reason) = await delivery.AcknowledgeAsync(session, topicId, partition, all, mayRenew).WithoutHostPool();
        return new(topicId, partition, error, reason);
    }

    /// <summary>The current leader of a partition, if the error shows that the client's leader is stale.</summary>
    public static PartitionImage? NewLeader(PartitionHost host, Uuid topicId, int partition, ErrorCode error, HashSet<int> leaders)
    {
        PartitionImage? placement = error is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch
            ? host.Placement(topicId, partition) : null;
        if (placement is { Leader: >= 0 }) leaders.Add(placement.Leader);
        return placement;
    }
}
