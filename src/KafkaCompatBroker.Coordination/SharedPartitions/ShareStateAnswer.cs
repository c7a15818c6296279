using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.SharedPartitions;

/// <summary>What the share coordinator says of one partition of a group.</summary>
/// <param name="Error">INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION, a fenced epoch, an error of the coordinator, or None.</param>
/// <param name="State">The state; <see cref="ShareState.None"/> when there is none, and with an error.</param>
public sealed record ShareStateAnswer(ErrorCode Error, ShareState State)
{
    /// <summary>Done, and nothing to tell.</summary>
    public static ShareStateAnswer Done { get; } = new(ErrorCode.None, ShareState.None);

    /// <summary>What exactly is wrong; null when the error says it all.</summary>
    public string? Reason { get; init; }

    /// <summary>No state, for a reason.</summary>
    public static ShareStateAnswer Refused(ErrorCode error, string? reason = null) => new(error, ShareState.None) { Reason = reason };
}
