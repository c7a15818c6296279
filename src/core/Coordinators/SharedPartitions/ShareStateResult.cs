using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.SharedPartitions;

/// <summary>The share coordinator's result for one share-partition.</summary>
/// <param name="Error">INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION, a fenced epoch, an error of the coordinator, or None.</param>
/// <param name="State">The state; <see cref="ShareState.None"/> when there is none, and with an error.</param>
public sealed record ShareStateResult(ErrorCode Error, ShareState State)
{
    /// <summary>Success, with no state to return.</summary>
    public static ShareStateResult Done { get; } = new(ErrorCode.None, ShareState.None);

    /// <summary>The error message; null when the error code is sufficient.</summary>
    public string? Reason { get; init; }

    /// <summary>An error result.</summary>
    public static ShareStateResult Refused(ErrorCode error, string? reason = null) => new(error, ShareState.None) { Reason = reason };
}
