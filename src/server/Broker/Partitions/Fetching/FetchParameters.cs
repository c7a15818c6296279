using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>The part of a fetch that is the same for all its partitions.</summary>
/// <param name="ReplicaId">Broker id of a follower; -1 for consumers, -2 for debugging consumers.</param>
/// <param name="Limit">How far the fetcher may read.</param>
/// <param name="MustLead">Whether only the leader may serve the fetch: true for followers, and for consumers older than KIP-392.</param>
/// <param name="BytesMin">Respond once this many bytes are available.</param>
/// <param name="BytesMax">The maximum bytes of all partitions together; the first batch may exceed it.</param>
/// <param name="NowMs">When the request arrived, by the monotonic clock.</param>
public readonly record struct FetchParameters(int ReplicaId, ReadLimit Limit, bool MustLead, int BytesMin, int BytesMax, long NowMs)
{
    public const int ConsumerId = -1;

    /// <summary>The replica id of tools that compare replicas, and of repairs.</summary>
    public const int DebuggingConsumerId = -2;

    public bool IsFollower => ReplicaId >= 0;

    /// <summary>The broker epoch in a follower's request, or -1 (KIP-903).</summary>
    public long ReplicaEpoch { get; init; } = -1;

    /// <summary>Throttles followers that lag; null for consumers.</summary>
    public ReplicationThrottle? Throttle { get; init; }

    /// <summary>A consumer that may get a preferred read replica in its rack; null for others.</summary>
    public NearbyReader? Nearby { get; init; }

    /// <summary>Whether the broker parses the batches before it sends them. If so, they are all complete and in memory.</summary>
    public bool LooksInside { get; init; }

    /// <summary>Whether the fetch's session may have more partitions than it reads.</summary>
    public bool HasSuspendedPartitions { get; init; }

    /// <summary>True on the threads of <see cref="IDiskReads"/>; all others read only from the page cache.</summary>
    public bool MayBlock { get; init; }

    /// <summary>The follower's state according to the metadata.</summary>
    public FollowerEligibility Follower { get; init; }

    /// <summary>How long a follower's fetch still waits for records once it has a new high watermark to report.</summary>
    public int HighWatermarkDelayMs { get; init; }

    /// <summary>A high watermark above this value triggers a response even without records. Applies to followers only.</summary>
    public long KnownHighWatermark(FetchedPartition requested) => IsFollower ? requested.KnownHighWatermark : long.MaxValue;
}
