using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Replication;

/// <summary>
/// A follower replica in one leader epoch; a new epoch gets a new object. The broker's subclass supplies the log position.
/// </summary>
/// <param name="id">The partition.</param>
/// <param name="leaderEpoch">The leader epoch as the metadata log has it.</param>
public abstract class FollowingReplica(TopicIdPartition id, string topic, int leaderEpoch)
{
    /// <summary>The partition.</summary>
    public TopicIdPartition Id { get; } = id;

    /// <summary>Name of its topic.</summary>
    public string Topic { get; } = topic;

    /// <summary>The leader epoch in which it follows.</summary>
    public int LeaderEpoch { get; } = leaderEpoch;

    /// <summary>The current position of the follower's log.</summary>
    public abstract FollowerPosition Position { get; }

    /// <summary>Whether <see cref="Position"/> will have a later log start offset when a sync has ended.</summary>
    public virtual bool IsRecordingStart => false;

    /// <summary>Whether the replica is throttled and must not fetch now (KIP-73).</summary>
    public virtual bool IsThrottled => false;

    /// <summary>Whether the log no longer ends where the last request said, so that the response does not continue it.</summary>
    public bool HasMovedSinceRequest => RequestedPosition is { } requested && requested.LogEndOffset != Position.LogEndOffset;

    /// <summary>The position last sent to the leader; null when the open session does not contain this replica.</summary>
    internal FollowerPosition? RequestedPosition { get; set; }

    /// <summary>The number of the last response that had records for this replica; 0 before the first.</summary>
    internal long LastServed { get; set; }

    /// <summary>The replica is left out of fetches until this time, in milliseconds of the caller's clock.</summary>
    internal long RetryAtMs { get; set; } = long.MinValue;

    /// <summary>The last backoff, in milliseconds, after a leader that did not know this leader epoch yet.</summary>
    public long MetadataLagBackoffMs { get; internal set; }
}
