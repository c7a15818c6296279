namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>
/// The sizes of a coordinator's shards that have a replica on this broker. It measures those that it has loaded, and the leaders of the
/// others report theirs when a fetch shows that this broker knows other sizes. Thread-safe; an ordinary fetch takes no lock.
/// </summary>
internal sealed class ShardSizes
{
    /// <summary>The size of a shard whose leader says nothing, because it runs Apache Kafka.</summary>
    public const long Unknown = -1;

    // Leaders round to this, so that the small ups and downs of a busy shard are no news.
    private const long StepBytes = 4096;

    // Every fetch of a follower needs a digest on both sides. A broker with more peers than this computes some of them each time.
    private const int KnownDigestsMax = 64;

    private readonly Lock _lock = new();
    private volatile KnownDigest[] _digests = [];
    private long _version;
    private volatile Shard[] _shards = [];
    private long _loadedBytes;
    private long _reservedBytes;
    private double _weight = 1;

    public long LoadedBytes => Volatile.Read(ref _loadedBytes);

    /// <summary>What this broker would hold if it led every shard of which it has a replica.</summary>
    public long CountedBytes => (long)(LoadedBytes * _weight) + Volatile.Read(ref _reservedBytes);

    public long NeededBytes => LoadedBytes + Volatile.Read(ref _reservedBytes);

    public int LocalId { get; private set; }

    public bool HasReplicas { get; private set; }

    public void Assign(int localId, IReadOnlyList<(int Leader, int[] Replicas)> placements)
    {
        lock (_lock)
        {
            LocalId = localId;
            _shards = [.. _shards, .. Enumerable.Range(0, Math.Max(0, placements.Count - _shards.Length)).Select(static _ => new Shard())];
            foreach ((int index, Shard shard) in _shards.Index())
            {
                (shard.Leader, shard.Replicas) = index < placements.Count ? placements[index] : (-1, []);
                shard.IsReplicatedHere = shard.Replicas.Contains(localId);
            }

            Recount();
        }
    }

    public void AddShard(int index, int count, long bytes)
    {
        lock (_lock)
        {
            _shards[index].LoadedCount += count;
            _shards[index].KnownBytes = bytes;
            AddBytes(index, count * bytes);
            Recount();
        }
    }

    public void SetLoading(int index, long bytes)
    {
        lock (_lock)
        {
            _shards[index].LoadingBytes = bytes;
            Recount();
        }
    }

    public void AddBytes(int index, long bytes)
    {
        long total = Interlocked.Add(ref _shards[index].LoadedBytes, bytes);
        if (Round(total) != Round(total - bytes)) Interlocked.Increment(ref _version);
        Interlocked.Add(ref _loadedBytes, bytes);
    }

    /// <summary>A positive hash of the sizes of the shards that one broker leads and another follows.</summary>
    public long Digest(int leader, int follower)
    {
        // The version is read first and raised after each change, so a digest of half a change is never used again.
        long version = Volatile.Read(ref _version);
        foreach (KnownDigest known in _digests)
        {
            if (known.Version == version && known.Leader == leader && known.Follower == follower) return known.Digest;
        }

        return ComputeDigest(leader, follower, version);
    }

    /// <summary>The sizes of all shards in order, with <see cref="Unknown"/> for those that the follower does not get from here.</summary>
    public long[] Report(int follower) => Array.ConvertAll(_shards, shard => SizeOf(shard, LocalId, follower));

    /// <summary>Takes a leader's report. The sizes stay when that leader fails, which is when they are needed.</summary>
    /// <param name="sizes">Empty if the leader reports nothing.</param>
    /// <param name="ofGrowth">Whether to take only the changes of known sizes, which clients have caused.</param>
    public void Take(int leader, long[] sizes, bool ofGrowth)
    {
        lock (_lock)
        {
            foreach ((int index, Shard shard) in _shards.Index())
            {
                long bytes = Math.Clamp(index < sizes.Length ? sizes[index] : Unknown, Unknown, int.MaxValue * StepBytes);
                bool isGrowth = bytes != Unknown && shard.KnownBytes != Unknown;
                if (shard.Leader == leader && isGrowth == ofGrowth && (bytes != Unknown || sizes is [])) shard.KnownBytes = bytes;
            }

            Recount();
        }
    }

    public bool KnowsAny(int leader)
    {
        foreach (Shard shard in _shards)
        {
            if (SizeOf(shard, leader, LocalId) != Unknown) return true;
        }

        return false;
    }

    private static long SizeOf(Shard shard, int leader, int follower)
    {
        if (shard.Leader != leader || !shard.Replicas.Contains(follower)) return Unknown;
        return Round(shard.LoadedCount > 0 ? shard.LoadedBytes : shard.KnownBytes);
    }

    private static long Round(long bytes) => bytes < 0 ? Unknown : (bytes + (StepBytes / 2)) / StepBytes * StepBytes;

    private long ComputeDigest(int leader, int follower, long version)
    {
        long digest = 0;
        foreach (Shard shard in _shards) digest = (digest * 1_000_003) + SizeOf(shard, leader, follower);
        digest = (digest & long.MaxValue) | 1;
        KnownDigest[] current = Array.FindAll(_digests, known => known.Version >= version);
        if (current.Length < KnownDigestsMax) _digests = [.. current, new(leader, follower, version, digest)];
        return digest;
    }

    private void Recount()
    {
        (int loaded, int unknown, long reserved) = (0, 0, 0);
        foreach (Shard shard in _shards)
        {
            if (shard.LoadedCount > 0) loaded++;
            else if (shard is { IsReplicatedHere: true, KnownBytes: Unknown, LoadingBytes: 0 }) unknown++;
            else if (shard.IsReplicatedHere) reserved += Math.Max(shard.KnownBytes, shard.LoadingBytes);
        }

        // An unknown shard counts as an average one, but very few say little about the others.
        _weight = 1 + Math.Min((double)unknown / Math.Max(1, loaded), 3);
        Volatile.Write(ref _reservedBytes, reserved);
        HasReplicas = _shards.Any(static shard => shard.IsReplicatedHere);
        Interlocked.Increment(ref _version);
    }

    private readonly record struct KnownDigest(int Leader, int Follower, long Version, long Digest);

    private sealed class Shard
    {
        public long LoadedBytes;

        public int Leader { get; set; } = -1;

        public int[] Replicas { get; set; } = [];

        public bool IsReplicatedHere { get; set; }

        public int LoadedCount { get; set; }

        public long LoadingBytes { get; set; }

        public long KnownBytes { get; set; } = Unknown;
    }
}
