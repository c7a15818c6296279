using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>
/// The state that a leader keeps between the fetches of one follower. In a large session, partitions on which the follower is fully up to
/// date are parked: no fetch reads them until they change. So the cost of a fetch depends on the changed partitions, not on the size of the
/// session. Thread-safe; the lock order is this object, session, partition.
/// </summary>
/// <param name="lagTimeMaxMs">
/// replica.lag.time.max.ms. Only a fetch that reads a partition records that the follower is caught up on it.
/// </param>
internal sealed class FollowerConnection(long lagTimeMaxMs)
{
    // Reading this few partitions is faster than parking and unparking them.
    private const int UnparkedMax = 16;
    private const int RoundsInLagTime = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<FetchedPartition, ParkedPartition> _parked = [];
    private FetchSession? _session;
    private FetchOperation? _waiting;
    private long _roundMs;
    private bool _hasUnparked;
    private bool _isClosed;

    /// <summary>
    /// Called when a new fetch arrives. Completes a fetch that is still waiting, because the follower now has more partitions than it
    /// listed there.
    /// </summary>
    public void OnFetch(long nowMs)
    {
        Interlocked.Exchange(ref _waiting, null)?.OnDue();
        lock (_lock)
        {
            _hasUnparked = false;
            if (Math.Abs(nowMs - _roundMs) < lagTimeMaxMs / RoundsInLagTime) return;

            _roundMs = nowMs;
            UnparkAll();
        }
    }

    /// <summary>Parks the unchanged partitions of a fetch after its first read, which removes them from this and later fetches.</summary>
    public void ParkIdlePartitions(FetchSession session, FetchOperation fetch, in FetchParameters parameters)
    {
        if (fetch.Reads.Length <= UnparkedMax) return;

        List<FetchRead> active = [];
        lock (_lock)
        {
            if (_isClosed) return;
            if (_session != session) UnparkAll();

            _session = session;
            lock (session)
            {
                foreach (ref readonly FetchRead read in fetch.Reads.AsSpan())
                {
                    if (TryPark(read, parameters.ReplicaId)) session.Park(read.Requested);
                    else active.Add(read);
                }
            }
        }

        fetch.Reads = [.. active];
    }

    /// <summary>Registers a fetch that is about to wait. Unparking any partition ends the wait.</summary>
    public void SetWaitingFetch(FetchOperation fetch)
    {
        lock (_lock)
        {
            _waiting = fetch;
            if (!_hasUnparked) return;
        }

        fetch.OnDue();
    }

    /// <summary>The partitions of a session to read now; null if none was unparked since the fetch arrived.</summary>
    public FetchedPartition[]? PartitionsIfUnparked(FetchSession? session)
    {
        lock (_lock)
        {
            if (!_hasUnparked || session is null || session != _session) return null;
            lock (session) return session.Partitions();
        }
    }

    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            UnparkAll();
        }
    }

    private bool TryPark(in FetchRead read, int replicaId)
    {
        if (read.Partition is not { } partition || read.Requested.MustBeInResponse(read.Result)) return false;

        // The high watermark is about to move, and a parked partition would end the fetch for that alone.
        if (read.HighWatermark < read.Requested.FetchOffset) return false;

        // The follower listed the partition in a request while it was parked.
        if (_parked.Remove(read.Requested, out ParkedPartition? earlier)) earlier.Partition.Unpark(earlier);

        ParkedPartition parked = new(this, partition, read.Requested) { Limit = ReadLimit.LogEnd, KnownHighWatermark = read.HighWatermark };
        return partition.TryParkFollower(parked, read, replicaId) && _parked.TryAdd(read.Requested, parked);
    }

    private void UnparkAll()
    {
        foreach ((FetchedPartition requested, ParkedPartition parked) in _parked)
        {
            parked.Partition.Unpark(parked);
            lock (_session!) _session.Unpark(requested);
        }

        _parked.Clear();
    }

    private void Unpark(ParkedPartition parked, FetchedPartition requested)
    {
        lock (_lock)
        {
            if (_parked.GetValueOrDefault(requested) != parked) return;

            _parked.Remove(requested);
            lock (_session!) _session.Unpark(requested);
            _hasUnparked = true;
        }

        Interlocked.Exchange(ref _waiting, null)?.OnDue();
    }

    private sealed class ParkedPartition(FollowerConnection owner, Partition partition, FetchedPartition asked) : FetchWait
    {
        public Partition Partition => partition;

        public override void Wake() => owner.Unpark(this, asked);
    }
}
