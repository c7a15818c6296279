using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>Maps the errors of an append to a coordinator's log to the errors that its clients get.</summary>
internal static class CoordinatorErrors
{
    /// <summary>Returns an error that clients of a coordinator handle: they find the coordinator again, retry, or fail.</summary>
    public static ErrorCode Of(ErrorCode append) => append switch
    {
        ErrorCode.UnknownTopicOrPartition or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
            or ErrorCode.RequestTimedOut =>
            ErrorCode.CoordinatorNotAvailable,
        ErrorCode.NotLeaderOrFollower or ErrorCode.KafkaStorageError => ErrorCode.NotCoordinator,
        ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge => ErrorCode.UnknownServerError,
        _ => append,
    };

    /// <summary>Whether a batch was rejected because of its size.</summary>
    public static bool IsTooLarge(ErrorCode append) => append is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge;

    /// <summary>A sentence to append to the error in the log; empty if the operator has nothing to do.</summary>
    public static string RemedyFor(ErrorCode append) => append switch
    {
        ErrorCode.MessageTooLarge => ". Raise max.message.bytes of this topic with kafka-configs.sh",
        ErrorCode.RecordListTooLarge => ". Raise segment.bytes of this topic with kafka-configs.sh",
        _ => "",
    };
}
