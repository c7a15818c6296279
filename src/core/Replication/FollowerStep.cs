using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Replication;

/// <summary>What a follower does with one partition of the leader's Fetch response.</summary>
public enum FollowerStepKind
{
    /// <summary>Appends the records if there are any, then takes over the high watermark and the log start offset.</summary>
    Append,

    /// <summary>Truncates the records that the leader does not have (KIP-595): see <see cref="FollowerTruncation.Target"/>.</summary>
    Truncate,

    /// <summary>Requests the leader's log start and end offsets, because the fetch offset is out of range.</summary>
    FindOffsets,

    /// <summary>Continues after a remote segment, because the leader has the fetch offset only in the remote store (KIP-405).</summary>
    Restore,

    /// <summary>Nothing: the partition backs off after an error.</summary>
    Rest,
}

/// <summary>One partition of a leader's Fetch response, with the action to take.</summary>
/// <param name="Kind">What to do.</param>
/// <param name="Response">The partition's response; its records are valid only as long as the response frame.</param>
public readonly record struct FollowerStep(FollowerStepKind Kind, FollowingReplica Replica, FetchResponse.PartitionData Response);
