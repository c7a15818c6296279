using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>The partitions for which a share group has, or may have, state in the share coordinator; or an error.</summary>
/// <param name="Error">GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP, or None.</param>
/// <param name="Partitions">Empty with an error.</param>
public sealed record SharePartitions(ErrorCode Error, IReadOnlyList<(Uuid Topic, int Partition)> Partitions)
{
    /// <summary>The group epoch with which the state is initialized; 0 when it does not matter.</summary>
    public int StateEpoch { get; init; }

    /// <summary>The error message; null when the error code is sufficient.</summary>
    public string? Reason { get; init; }

    /// <summary>An error result.</summary>
    public static SharePartitions Refused(ErrorCode error, string? reason = null) => new(error, []) { Reason = reason };
}
