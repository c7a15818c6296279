using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Client;

/// <summary>The errors after which a request is sent again. The protocol calls more of them retriable, such as an unknown topic.</summary>
internal static class RetriableErrors
{
    public static bool ForTools(ErrorCode error) => MayHaveMoved(error) || error
        is ErrorCode.NotController or ErrorCode.ReplicaNotAvailable or ErrorCode.OffsetNotAvailable or ErrorCode.UnknownLeaderEpoch
        or ErrorCode.FencedLeaderEpoch or ErrorCode.ConcurrentTransactions or ErrorCode.UnstableOffsetCommit or ErrorCode.NetworkException;

    /// <summary>A node writes to topics that its own metadata has, so it also waits for the leader to learn of them.</summary>
    public static bool ForNodes(ErrorCode error) =>
        MayHaveMoved(error) || error is ErrorCode.UnknownTopicId or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend;

    private static bool MayHaveMoved(ErrorCode error) => error
        is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator
        or ErrorCode.LeaderNotAvailable or ErrorCode.NotLeaderOrFollower or ErrorCode.RequestTimedOut or ErrorCode.KafkaStorageError;
}
