using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>Maps the errors that a partition leader gets from the share coordinator to errors for members.</summary>
internal static class ShareErrors
{
    public static ErrorCode ForMember(ErrorCode error) => error switch
    {
        ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress => ErrorCode.CoordinatorNotAvailable,
        ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch => ErrorCode.NotLeaderOrFollower,
        ErrorCode.None or ErrorCode.CoordinatorNotAvailable or ErrorCode.GroupIdNotFound or ErrorCode.UnknownTopicOrPartition
            or ErrorCode.NotLeaderOrFollower or ErrorCode.KafkaStorageError => error,
        _ => ErrorCode.UnknownServerError,
    };
}
