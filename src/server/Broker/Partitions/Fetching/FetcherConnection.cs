using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>
/// The state that a broker keeps between the fetches of one connection. In a large session, partitions on which the fetcher is fully up to
/// date are suspended: no fetch reads them until they change. So the cost of a fetch depends on the changed partitions, not on the size of
/// the session. Thread-safe; the lock order is this object, session, partition.
/// </summary>
/// <param name="lagTimeMaxMs">
/// replica.lag.time.max.ms. Only a fetch that reads a partition records that the follower is caught up on it.
/// </param>
internal sealed class FetcherConnection(long lagTimeMaxMs)
{
    // Reading this few partitions is faster than suspending and resuming them.
    private const int ReadAlwaysMax = 16;
    private const int RoundsInLagTime = 4;

    // A new log start offset, a preferred read replica or a revoked ACL wakes no consumer. Records always do, and are authorized then.
    private const long ConsumerRoundMs = 1_000;

    private readonly Lock _lock = new();

    // The suspended partitions. All belong to _session and were read by _reader, and a closed connection has none.
    private readonly Dictionary<FetchedPartition, SuspendedPartition> _suspended = [];

    // The session of the last fetch that could suspend; null before the first.
    private FetchSession? _session;

    // The fetch that waits now, which a resumed partition ends. It is taken without the lock.
    private FetchOperation? _waiting;

    // Who that last fetch was from, and how far it could read. Another reader resumes everything.
    private (int ReplicaId, ReadLimit Limit) _reader;

    // When all partitions were last resumed, so that a fetch reads each of them.
    private long _roundMs;

    // Whether a partition was resumed since the current fetch arrived, which then must not wait.
    private bool _hasResumed;

    // Nothing is suspended any more, because the connection has ended or consumers share it.
    private bool _isClosed;

    private FetchSession SessionOfSuspended =>
        _session ?? throw new InvalidOperationException("A partition is suspended on a connection without a fetch session.");

    /// <summary>Whether a fetch may suspend partitions. One with a minimum size has to count the bytes of all.</summary>
    public static bool MaySuspend(in FetchPlan plan, in FetchParameters parameters) =>
        plan is { IsIncremental: true, IsLast: false, Session.Count: > ReadAlwaysMax } && parameters.BytesMin <= 1
        && (parameters.IsFollower || parameters.ReplicaId == FetchParameters.ConsumerId);

    /// <summary>The plan of a fetch, with the partitions that another connection has suspended in its session.</summary>
    public static FetchPlan TakeOver(FetchPlan plan, FetcherConnection? connection)
    {
        if (plan is not { Session: { } session, SuspendedBy: FetcherConnection other } || other == connection) return plan;

        lock (other._lock)
        {
            if (other._session == session) other.ResumeAll();
        }

        lock (session) return plan with { Partitions = session.Partitions() };
    }

    /// <summary>
    /// Called when a new fetch arrives. Completes a fetch that is still waiting, because a follower now has more partitions than it
    /// listed there.
    /// </summary>
    public void OnFetch(in FetchParameters parameters)
    {
        FetchOperation? waiting = Interlocked.Exchange(ref _waiting, null);

        // Consumers that share a connection would end each other's fetches again and again.
        if (waiting is not null && !parameters.IsFollower) Close();
        waiting?.OnDue();
        lock (_lock)
        {
            _hasResumed = false;
            long roundMs = parameters.IsFollower ? lagTimeMaxMs / RoundsInLagTime : ConsumerRoundMs;
            bool readsAsBefore = _reader == (parameters.ReplicaId, parameters.Limit) && parameters.BytesMin <= 1;
            if (readsAsBefore && Math.Abs(parameters.NowMs - _roundMs) < roundMs) return;

            _roundMs = parameters.NowMs;
            ResumeAll();
        }
    }

    /// <summary>Suspends the unchanged partitions of a fetch after its first read, so that this and later fetches skip them.</summary>
    public void SuspendIdlePartitions(FetchSession session, FetchOperation fetch, in FetchParameters parameters)
    {
        FetchRead[] reads = fetch.Reads;
        int activeCount = 0;
        lock (_lock)
        {
            if (_isClosed) return;
            if (_session != session) ResumeAll();

            _session = session;
            _reader = (parameters.ReplicaId, parameters.Limit);
            lock (session)
            {
                session.SuspendedBy = this;
                foreach (ref readonly FetchRead read in reads.AsSpan())
                {
                    if (TrySuspend(read, parameters)) session.Suspend(read.Requested);
                    else reads[activeCount++] = read;
                }
            }
        }

        if (activeCount < reads.Length) fetch.Reads = reads[..activeCount];
    }

    /// <summary>Called before the response of a fetch that has waited.</summary>
    public void ClearWaitingFetch(FetchOperation fetch) => Interlocked.CompareExchange(ref _waiting, null, fetch);

    /// <summary>Registers a fetch that is about to wait. Resuming any partition ends the wait.</summary>
    public void SetWaitingFetch(FetchOperation fetch)
    {
        lock (_lock)
        {
            // Nothing is suspended any more, so no later fetch has a reason to end this wait.
            if (_isClosed) return;

            _waiting = fetch;
            if (!_hasResumed) return;
        }

        fetch.OnDue();
    }

    /// <summary>The partitions of a session to read now; null if none was resumed since the fetch arrived.</summary>
    public FetchedPartition[]? PartitionsIfResumed(FetchSession? session)
    {
        lock (_lock)
        {
            if (!_hasResumed || session is null || session != _session) return null;
            lock (session) return session.Partitions();
        }
    }

    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            ResumeAll();
        }
    }

    private bool TrySuspend(in FetchRead read, in FetchParameters parameters)
    {
        if (read.Partition is not { } partition || read.Requested.MustBeInResponse(read.Result)) return false;

        // A consumer below its limit has records to get. Above it the high watermark is about to move, and a follower's suspended partition
        // would end the fetch for that alone.
        long limitOffset = parameters.Limit == ReadLimit.LastStableOffset ? read.LastStableOffset : read.HighWatermark;
        if (limitOffset != read.Requested.FetchOffset) return false;

        // The fetcher listed the partition in a request while it was suspended.
        if (_suspended.Remove(read.Requested, out SuspendedPartition? earlier)) earlier.Partition.Unpark(earlier);

        SuspendedPartition suspended = new(this, partition, read.Requested) { Limit = parameters.Limit };
        if (parameters.IsFollower) suspended.KnownHighWatermark = read.HighWatermark;
        bool isSuspended = parameters.IsFollower
            ? partition.TryParkFollower(suspended, read, parameters.ReplicaId) : partition.TryPark(suspended, read.ReadableBytes);
        return isSuspended && _suspended.TryAdd(read.Requested, suspended);
    }

    private void ResumeAll()
    {
        foreach ((FetchedPartition requested, SuspendedPartition suspended) in _suspended)
        {
            suspended.Partition.Unpark(suspended);
            lock (SessionOfSuspended) SessionOfSuspended.Resume(requested);
        }

        _suspended.Clear();
        if (_session is null) return;

        lock (_session)
        {
            if (_session.SuspendedBy == this) _session.SuspendedBy = null;
        }
    }

    private void Resume(SuspendedPartition suspended, FetchedPartition requested)
    {
        lock (_lock)
        {
            if (_suspended.GetValueOrDefault(requested) != suspended) return;
            if (_isClosed) throw new InvalidOperationException("A partition is suspended on a closed connection.");

            _suspended.Remove(requested);
            lock (SessionOfSuspended) SessionOfSuspended.Resume(requested);
            _hasResumed = true;
        }

        Interlocked.Exchange(ref _waiting, null)?.OnDue();
    }

    private sealed class SuspendedPartition(FetcherConnection owner, Partition partition, FetchedPartition asked) : FetchWait
    {
        public Partition Partition => partition;

        public override void Wake() => owner.Resume(this, asked);
    }
}
