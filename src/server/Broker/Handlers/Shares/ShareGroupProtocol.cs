using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>Whether share groups (KIP-932) are enabled in this cluster.</summary>
internal static class ShareGroupProtocol
{
    /// <summary>The feature share.version is at least 1.</summary>
    public static bool IsOn(ClusterView cluster) => cluster.Image.Features.GetValueOrDefault(FeatureNames.Share) >= 1;

    /// <summary>UNSUPPORTED_VERSION while share groups are off, INVALID_GROUP_ID for a group without a name.</summary>
    public static ErrorCode Check(ClusterView cluster, string groupId) =>
        !IsOn(cluster) ? ErrorCode.UnsupportedVersion : groupId.Length == 0 ? ErrorCode.InvalidGroupId : ErrorCode.None;

    /// <summary>The error with which the group coordinator returned no partitions.</summary>
    public static ErrorCode RefusedWith(this ShardResult<SharePartitions> response) => response.Response?.Error ?? response.Error;

    /// <summary>The error message for the response.</summary>
    public static string Message(this ShardResult<SharePartitions> response) => response.Response?.Reason ?? response.RefusedWith().Text();

    /// <summary>The message for a share coordinator error; null if there is no error.</summary>
    public static string? Message(this ShareStateResult response) =>
        response.Error == ErrorCode.None ? null : response.Reason ?? response.Error.Text();
}
