using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Replication;

/// <summary>Identifies a partition as the Fetch request does: by topic id since v13, by topic name before.</summary>
/// <param name="TopicId">The id, <see cref="Uuid.Zero"/> when the fetcher uses names.</param>
/// <param name="Topic">The name, empty when the fetcher uses ids.</param>
public readonly record struct FetchedPartitionKey(Uuid TopicId, string Topic, int Partition);

/// <summary>One partition of a fetch: the requested values and, in a session, the values last sent in a response.</summary>
/// <param name="key">The partition as the fetcher names it.</param>
public sealed class FetchedPartition(FetchedPartitionKey key) : ChainLink<FetchedPartition>
{
    private long _sentHighWatermark = -1;
    private long _sentLogStartOffset = -1;

    /// <summary>The partition as the fetcher names it.</summary>
    public FetchedPartitionKey Key { get; } = key;

    /// <summary>First offset wanted.</summary>
    public long FetchOffset { get; set; }

    /// <summary>Maximum bytes to return for this partition.</summary>
    public int BytesMax { get; set; }

    /// <summary>The fetcher's current leader epoch, -1 when it sends none.</summary>
    public int CurrentLeaderEpoch { get; set; } = -1;

    /// <summary>Epoch of the fetcher's last record, -1 when it sends none (KIP-595).</summary>
    public int LastFetchedEpoch { get; set; } = -1;

    /// <summary>Log start offset of a follower, -1 for consumers.</summary>
    public long FollowerLogStartOffset { get; set; } = -1;

    /// <summary>Copies the requested values from a fetch.</summary>
    public void UpdateFrom(FetchRequest.FetchPartition requested)
    {
        // A follower drops a response that arrives after it has learned of a new leader epoch, also if the leader stays.
        if (requested.CurrentLeaderEpoch != CurrentLeaderEpoch && requested.LogStartOffset >= 0) _sentHighWatermark = -1;
        FetchOffset = requested.FetchOffset;
        BytesMax = requested.PartitionMaxBytes;
        CurrentLeaderEpoch = requested.CurrentLeaderEpoch;
        LastFetchedEpoch = requested.LastFetchedEpoch;
        FollowerLogStartOffset = requested.LogStartOffset;
    }

    /// <summary>Whether an incremental response must include this partition because something has changed (KIP-227).</summary>
    /// <param name="response">The outcome of reading it.</param>
    public bool MustBeInResponse(in FetchedPartitionResult response) =>
        response.RecordsSizeBytes > 0
        || response.HasError
        || response.IsDiverging
        || response.HasPreferredReadReplica
        || response.HighWatermark != _sentHighWatermark
        || response.LogStartOffset != _sentLogStartOffset;

    /// <summary>The high watermark last sent to the session's fetcher; <see cref="long.MaxValue"/> when it is unknown.</summary>
    public long KnownHighWatermark => _sentHighWatermark >= 0 ? _sentHighWatermark : long.MaxValue;

    /// <summary>The log start offset last sent to the session's fetcher; <see cref="long.MaxValue"/> when it is unknown.</summary>
    public long KnownLogStartOffset => _sentLogStartOffset >= 0 ? _sentLogStartOffset : long.MaxValue;

    /// <summary>Records the values that the response sends to the fetcher.</summary>
    /// <param name="response">The outcome of reading it.</param>
    public void MarkSent(in FetchedPartitionResult response)
    {
        // The next response must repeat an error or report the recovery from it. A fetcher that gets a diverging epoch ignores the rest of
        // the partition's response.
        _sentHighWatermark = response.HasError || response.IsDiverging ? -1 : response.HighWatermark;
        _sentLogStartOffset = response.LogStartOffset;
    }
}

/// <summary>The fields of a partition's result that decide whether an incremental fetch response includes it.</summary>
/// <param name="HasError">Whether the result is an error.</param>
/// <param name="IsDiverging">Whether it has a diverging epoch, which makes the fetcher truncate.</param>
/// <param name="HighWatermark">The high watermark in the response.</param>
/// <param name="LogStartOffset">The log start offset in the response.</param>
public readonly record struct FetchedPartitionResult(
    bool HasError, bool IsDiverging, int RecordsSizeBytes, long HighWatermark, long LogStartOffset)
{
    /// <summary>Whether it names a preferred read replica (KIP-392).</summary>
    public bool HasPreferredReadReplica { get; init; }
}

/// <summary>
/// An incremental fetch session (KIP-227): a fetcher's partitions, in the order in which they are read. Pure and not thread-safe: the
/// caller holds a lock. A restart loses the session, and the fetcher opens a new one.
/// </summary>
public sealed class FetchSession
{
    private readonly Dictionary<FetchedPartitionKey, FetchedPartition> _byKey = [];
    private readonly Chain<FetchedPartition> _inOrder = new();

    internal FetchSession(int id, bool isPrivileged, bool usesTopicIds, long nowMs)
    {
        Id = id;
        IsPrivileged = isPrivileged;
        UsesTopicIds = usesTopicIds;
        CreatedMs = nowMs;
        LastUsedMs = nowMs;
    }

    /// <summary>Positive id, unique among the sessions of a broker.</summary>
    public int Id { get; }

    /// <summary>Whether a follower owns it; followers' sessions are not evicted for consumers'.</summary>
    public bool IsPrivileged { get; }

    /// <summary>Whether the fetcher names topics by id. It may not change within a session.</summary>
    public bool UsesTopicIds { get; }

    /// <summary>When it was created, in milliseconds.</summary>
    public long CreatedMs { get; }

    /// <summary>When it was used last, in milliseconds.</summary>
    public long LastUsedMs { get; internal set; }

    /// <summary>The epoch that the next request of this session must carry.</summary>
    public int NextEpoch { get; private set; } = 1;

    /// <summary>Number of partitions.</summary>
    public int Count => _byKey.Count;

    /// <summary>The connection that wakes the suspended partitions; null only if none is suspended.</summary>
    public object? SuspendedBy { get; set; }

    /// <summary>Number of partitions when the cache last indexed the session.</summary>
    internal int CachedCount { get; set; }

    /// <summary>Checks that a request continues this session.</summary>
    /// <param name="epoch">The epoch of the request.</param>
    /// <param name="usesTopicIds">Whether the request names topics by id.</param>
    /// <returns>
    /// <see cref="ErrorCode.InvalidFetchSessionEpoch"/>, <see cref="ErrorCode.FetchSessionTopicIdError"/>, or
    /// <see cref="ErrorCode.None"/>.
    /// </returns>
    public ErrorCode Check(int epoch, bool usesTopicIds)
    {
        if (epoch != NextEpoch) return ErrorCode.InvalidFetchSessionEpoch;
        return usesTopicIds == UsesTopicIds ? ErrorCode.None : ErrorCode.FetchSessionTopicIdError;
    }

    /// <summary>Moves to the next epoch. It wraps to 1, because 0 and -1 have special meanings.</summary>
    public void Advance() => NextEpoch = NextEpoch == int.MaxValue ? 1 : NextEpoch + 1;

    /// <summary>A partition that a request names. It is added if it is new, and resumed otherwise.</summary>
    public FetchedPartition Include(FetchedPartitionKey key)
    {
        if (!_byKey.TryGetValue(key, out FetchedPartition? partition)) Add(partition = new(key));
        else if (!partition.IsChained) _inOrder.Insert(partition, _inOrder.Last);
        return partition;
    }

    internal void Add(FetchedPartition partition)
    {
        _byKey.Add(partition.Key, partition);
        _inOrder.Insert(partition, _inOrder.Last);
    }

    /// <summary>Removes a partition.</summary>
    /// <param name="key">The partition as the fetcher names it.</param>
    public void Forget(FetchedPartitionKey key)
    {
        if (_byKey.Remove(key, out FetchedPartition? partition)) _inOrder.Remove(partition);
    }

    /// <summary>Removes all partitions and frees their memory, because a connection may still refer to a closed session.</summary>
    public void Clear()
    {
        foreach (FetchedPartition partition in _byKey.Values) _inOrder.Remove(partition);
        _byKey.Clear();
        _byKey.TrimExcess();
    }

    /// <summary>Suspends a partition: it is not read until it is resumed or a request names it.</summary>
    /// <param name="partition">A partition of this session.</param>
    public void Suspend(FetchedPartition partition) => _inOrder.Remove(partition);

    /// <summary>Resumes a partition, so that it is read again.</summary>
    /// <param name="partition">The partition; ignored if it has been removed from the session.</param>
    public void Resume(FetchedPartition partition)
    {
        if (!partition.IsChained && _byKey.GetValueOrDefault(partition.Key) == partition) _inOrder.Insert(partition, _inOrder.Last);
    }

    /// <summary>Copies the partitions that are not suspended, in reading order.</summary>
    public FetchedPartition[] Partitions()
    {
        FetchedPartition[] partitions = new FetchedPartition[_inOrder.Count];
        int index = 0;
        for (FetchedPartition? partition = _inOrder.First; partition is not null; partition = partition.Next)
        {
            partitions[index++] = partition;
        }

        return partitions;
    }

    /// <summary>Moves a partition that returned records to the end, so that the byte limit starves no partition.</summary>
    /// <param name="partition">A partition of this session.</param>
    public void ReadLater(FetchedPartition partition)
    {
        if (ReferenceEquals(partition, _inOrder.Last) || !_byKey.ContainsKey(partition.Key)) return;

        _inOrder.Remove(partition);
        _inOrder.Insert(partition, _inOrder.Last);
    }
}
