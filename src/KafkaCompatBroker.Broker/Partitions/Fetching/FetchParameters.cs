
using KafkaCompatBroker.Coordination.Partitions;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>The part of a fetch that is the same for all its partitions.</summary>
/// <param name="ReplicaId">Broker id of a follower; -1 for consumers, -2 for debugging consumers.</param>
/// <param name="Limit">How far the fetcher may see.</param>
/// <param name="MustLead">Whether only the leader may answer: followers and consumers older than KIP-392.</param>
/// <param name="BytesMin">Answer once this many bytes are there.</param>
/// <param name="BytesMax">Most bytes of all partitions; the first batch may exceed it.</param>
/// <param name="NowMs">When the request came, in milliseconds since 1970.</param>
public readonly record struct FetchParameters(int ReplicaId, ReadLimit Limit, bool MustLead, int BytesMin, int BytesMax, long NowMs)
{
    public const int ConsumerId = -1;

    /// <summary>The replica id of tools that compare replicas, and of repairs.</summary>
    public const int DebuggingConsumerId = -2;

    public bool IsFollower => ReplicaId >= 0;

    /// <summary>The broker epoch that a follower names, -1 when it does not (KIP-903).</summary>
    public long ReplicaEpoch { get; init; } = -1;

    /// <summary>Holds back followers that lag; null for consumers.</summary>
    public ReplicationThrottle? Throttle { get; init; }

    /// <summary>A consumer that may be sent to a replica in its rack; null for others.</summary>
    public NearbyReader? Nearby { get; init; }

    /// <summary>Whether the broker looks at the batches before it sends them; they are all whole then, and in memory.</summary>
    public bool LooksInside { get; init; }

    /// <summary>True on the threads of <see cref="IDiskReads"/>; all others read only from the page cache.</summary>
    public bool MayBlock { get; init; }

    /// <summary>What the metadata says about a follower.</summary>
    public FollowerStanding Follower { get; init; }

    /// <summary>A high watermark above this one is worth a response without records; that holds for followers only.</summary>
    public long KnownHighWatermark(FetchedPartition asked) => IsFollower ? asked.KnownHighWatermark : long.MaxValue;
}
