using KafkaCompatBroker.Coordination.Partitions;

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
    private const int AwakeMax = 16;
    private const int RoundsInLagTime = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<FetchedPartition, Rest> _resting = [];
    private FetchSession? _session;
    private FetchOperation? _waiting;
    private long _roundMs;
    private bool _hasRoused;
    private bool _isClosed;

    /// <summary>
    /// Called when a new fetch arrives. Completes a fetch that is still waiting, because the follower now has more partitions than it
    /// listed there.
    /// </summary>
    public void Asks(long nowMs)
    {
        Interlocked.Exchange(ref _waiting, null)?.OnDue();
        lock (_lock)
        {
            _hasRoused = false;
            if (Math.Abs(nowMs - _roundMs) < lagTimeMaxMs / RoundsInLagTime) return;

            _roundMs = nowMs;
            RouseAll();
        }
    }

    /// <summary>Parks the unchanged partitions of a fetch after its first read, which removes them from this and later fetches.</summary>
    public void LetRest(FetchSession session, FetchOperation fetch, in FetchParameters parameters)
    {
        if (fetch.Reads.Length <= AwakeMax) return;

        List<FetchRead> awake = [];
        lock (_lock)
        {
            if (_isClosed) return;
            if (_session != session) RouseAll();

            _session = session;
            lock (session)
            {
                foreach (ref readonly FetchRead read in fetch.Reads.AsSpan())
                {
                    if (TryRest(read, parameters.ReplicaId)) session.Rest(read.Asked);
                    else awake.Add(read);
                }
            }
        }

        fetch.Reads = [.. awake];
    }

    /// <summary>Registers a fetch that is about to wait. Unparking any partition ends the wait.</summary>
    public void Waits(FetchOperation fetch)
    {
        lock (_lock)
        {
            _waiting = fetch;
            if (!_hasRoused) return;
        }

        fetch.OnDue();
    }

    /// <summary>The partitions of a session to read now; null if none was unparked since the fetch arrived.</summary>
    public FetchedPartition[]? AwakeIfRoused(FetchSession? session)
    {
        lock (_lock)
        {
            if (!_hasRoused || session is null || session != _session) return null;
            lock (session) return session.Partitions();
        }
    }

    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            RouseAll();
        }
    }

    private bool TryRest(in FetchRead read, int replicaId)
    {
        if (read.Partition is not { } partition || read.Asked.HasNews(read.Answer)) return false;

        // The follower listed the partition in a request while it was parked.
        if (_resting.Remove(read.Asked, out Rest? earlier)) earlier.Partition.Unpark(earlier);

        Rest rest = new(this, partition, read.Asked) { Limit = ReadLimit.LogEnd, KnownHighWatermark = read.HighWatermark };
        return partition.TryRest(rest, read, replicaId) && _resting.TryAdd(read.Asked, rest);
    }

    private void RouseAll()
    {
        foreach ((FetchedPartition asked, Rest rest) in _resting)
        {
            rest.Partition.Unpark(rest);
            lock (_session!) _session.Rouse(asked);
        }

        _resting.Clear();
    }

    private void Rouse(Rest rest, FetchedPartition asked)
    {
        lock (_lock)
        {
            if (_resting.GetValueOrDefault(asked) != rest) return;

            _resting.Remove(asked);
            lock (_session!) _session.Rouse(asked);
            _hasRoused = true;
        }

        Interlocked.Exchange(ref _waiting, null)?.OnDue();
    }

    private sealed class Rest(FollowerConnection owner, Partition partition, FetchedPartition asked) : FetchWait
    {
        public Partition Partition => partition;

        public override void Wake() => owner.Rouse(this, asked);
    }
}
