using KafkaCompatBroker.Coordination.Partitions;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>
/// What a leader keeps between the fetches of one follower. In a large session, partitions of which the follower has and knows everything
/// rest: no fetch reads them until something happens there, so a fetch costs what has changed, not what there is. Any thread; locks are
/// taken in the order this, session, partition.
/// </summary>
/// <param name="lagTimeMaxMs">replica.lag.time.max.ms: only a fetch that reads a partition tells it that the follower keeps up.</param>
internal sealed class FollowerConnection(long lagTimeMaxMs)
{
    // So few are read faster than they are put to rest and roused.
    private const int AwakeMax = 16;
    private const int RoundsInLagTime = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<FetchedPartition, Rest> _resting = [];
    private FetchSession? _session;
    private FetchOperation? _waiting;
    private long _roundMs;
    private bool _hasRoused;
    private bool _isClosed;

    /// <summary>Another fetch has come. One that still waits is answered: the follower has more to follow than it named there.</summary>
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

    /// <summary>Takes the partitions without news out of a fetch that has read once, and out of those to come.</summary>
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

    /// <summary>A fetch is about to wait; a partition that is roused ends that.</summary>
    public void Waits(FetchOperation fetch)
    {
        lock (_lock)
        {
            _waiting = fetch;
            if (!_hasRoused) return;
        }

        fetch.OnDue();
    }

    /// <summary>The partitions of a session to read now; null when none was roused since the fetch came.</summary>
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

        // The follower has named it while it rested.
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
