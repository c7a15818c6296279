using System.Collections.Concurrent;

namespace KafkaCompatBroker.Replication;

/// <summary>
/// A broker's bounded cache of fetch sessions (KIP-227). A new session takes a free slot, or evicts a session that has been unused for too
/// long, or an old enough smaller one. A follower's evicts a consumer's of any age. Pure. The caller holds a lock, except for
/// <see cref="Find"/> and <see cref="NeedsTouch"/>, which are all that most fetches need.
/// </summary>
/// <param name="slots"><c>max.incremental.fetch.session.cache.slots</c>; 0 turns sessions off.</param>
/// <param name="evictionMs">A session may be replaced when it is older, or unused for longer, than this many milliseconds.</param>
/// <param name="partitionsMax">While all sessions together have more partitions, those of consumers neither open nor grow.</param>
public sealed class FetchSessionCache(int slots, long evictionMs, long partitionsMax = long.MaxValue)
{
    // The time of the last use is kept to a hundredth of the eviction time.
    private const int UsesNotedPerEviction = 100;

    private readonly ConcurrentDictionary<int, FetchSession> _sessions = new(concurrencyLevel: 1, capacity: 0);
    private readonly SortedSet<FetchSession> _byLastUse = new(Comparer<FetchSession>.Create(CompareLastUse));
    private readonly SortedSet<FetchSession> _byRank = new(Comparer<FetchSession>.Create(CompareRank));

    /// <summary>Number of sessions.</summary>
    public int Count => _byRank.Count;

    /// <summary>Number of partitions in all sessions.</summary>
    public long PartitionCount { get; private set; }

    /// <summary>Number of evicted sessions.</summary>
    public long EvictedCount { get; private set; }

    /// <summary>Finds a session.</summary>
    /// <param name="id">The id that the fetcher sent.</param>
    public FetchSession? Find(int id) => _sessions.GetValueOrDefault(id);

    /// <summary>Opens a session if a slot is free or another session can be evicted.</summary>
    /// <param name="id">A positive id that is not in use; see <see cref="IsFree"/>.</param>
    /// <param name="partitions">The partitions of the first fetch, each once.</param>
    /// <param name="isPrivileged">Whether the fetcher is a follower.</param>
    /// <param name="usesTopicIds">Whether the fetcher names topics by id.</param>
    /// <returns>Null when there is no room: the fetcher goes on without a session.</returns>
    public FetchSession? TryOpen(int id, IReadOnlyList<FetchedPartition> partitions, bool isPrivileged, bool usesTopicIds, long nowMs)
    {
        FetchSession session = new(id, isPrivileged, usesTopicIds, nowMs);
        if (!isPrivileged && !HasRoomFor(partitions.Count, nowMs)) return null;
        if (Count >= slots && !TryMakeRoom(isPrivileged, partitions.Count, nowMs)) return null;

        foreach (FetchedPartition partition in partitions) session.Add(partition);
        session.CachedCount = session.Count;
        _sessions[id] = session;
        Index(session);
        return session;
    }

    /// <summary>Whether an id may be given to a new session.</summary>
    public bool IsFree(int id) => id > 0 && !_sessions.ContainsKey(id);

    /// <summary>Whether a use of a session could change which one is evicted, so that it must be noted by <see cref="Touch"/>.</summary>
    public bool NeedsTouch(FetchSession session, long nowMs) =>
        session.Count != session.CachedCount || nowMs - session.LastUsedMs >= evictionMs / UsesNotedPerEviction;

    /// <summary>Notes a use of a session, after its partitions were changed.</summary>
    public void Touch(FetchSession session, long nowMs)
    {
        if (!_sessions.ContainsKey(session.Id)) return;

        Unindex(session);
        session.LastUsedMs = nowMs;
        bool hasGrown = session.Count > session.CachedCount;
        session.CachedCount = session.Count;
        Index(session);
        if (hasGrown && !session.IsPrivileged && !HasRoomFor(0, nowMs)) Evict(session);
    }

    /// <summary>Closes a session.</summary>
    /// <param name="id">The id that the fetcher sent.</param>
    /// <returns>False when there is none of that id.</returns>
    public bool Close(int id)
    {
        if (!_sessions.TryRemove(id, out FetchSession? session)) return false;

        Unindex(session);
        return true;
    }

    private static int CompareLastUse(FetchSession left, FetchSession right)
    {
        int order = left.LastUsedMs.CompareTo(right.LastUsedMs);
        return order != 0 ? order : left.Id.CompareTo(right.Id);
    }

    private static int CompareRank(FetchSession left, FetchSession right)
    {
        int order = left.IsPrivileged.CompareTo(right.IsPrivileged);
        if (order == 0) order = left.CachedCount.CompareTo(right.CachedCount);
        return order != 0 ? order : left.Id.CompareTo(right.Id);
    }

    private bool HasRoomFor(int partitionCount, long nowMs)
    {
        while (PartitionCount + partitionCount > partitionsMax)
        {
            if (_byLastUse.Min is not { } oldest || nowMs - oldest.LastUsedMs <= evictionMs) return false;
            Evict(oldest);
        }

        return true;
    }

    private bool TryMakeRoom(bool isPrivileged, int partitionCount, long nowMs)
    {
        FetchSession? oldest = _byLastUse.Min;
        if (oldest is null) return false;

        if (nowMs - oldest.LastUsedMs > evictionMs) return Evict(oldest);

        FetchSession lowest = _byRank.Min!;
        if (isPrivileged != lowest.IsPrivileged) return isPrivileged && Evict(lowest);
        return partitionCount > lowest.CachedCount && nowMs - lowest.CreatedMs > evictionMs && Evict(lowest);
    }

    private bool Evict(FetchSession session)
    {
        EvictedCount++;
        return Close(session.Id);
    }

    private void Index(FetchSession session)
    {
        PartitionCount += session.CachedCount;
        _byLastUse.Add(session);
        _byRank.Add(session);
    }

    private void Unindex(FetchSession session)
    {
        PartitionCount -= session.CachedCount;
        _byLastUse.Remove(session);
        _byRank.Remove(session);
    }
}
