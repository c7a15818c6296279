using System.Runtime.CompilerServices;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>
/// A fetch from its first read to its response. <see cref="Read()"/> never blocks: it takes what is in the page cache. Every event that the
/// fetch may wait for signals the same <see cref="Wakeup"/>: records from the disk (<see cref="ColdFetch"/>), new records (<see
/// cref="ParkedFetch"/>), and its deadline. The fetch continues on the thread that signalled, or on its <see cref="HomeThread"/>.
/// </summary>
public sealed class FetchOperation(WaitingFetches waiting, FetchParameters parameters, FetchRead[] reads) : TimerEntry
{
    private readonly FetchParameters _parameters = parameters;
    private Wakeup? _wakeup;
    private volatile bool _isDue;
    private bool _hasRead;
    private bool _isCold;
    private bool _isSatisfied;
    private bool _hasNewHighWatermark;
    private long _remoteQuotaWaitMs;

    /// <summary>What a fetch does after a read. Each state but the last ends with another read.</summary>
    private enum State
    {
        /// <summary>Some records are not in the page cache, and other threads get them.</summary>
        Loading,

        /// <summary>There are too few bytes, and there is time to wait for more.</summary>
        Parked,

        /// <summary>The response would be empty, but partitions that its session left out may have changed.</summary>
        CheckingSession,
        Complete,
    }

    /// <summary>The partitions to read. They may be replaced while the fetch is not waiting.</summary>
    public FetchRead[] Reads { get; internal set; } = reads;

    /// <summary>Bytes of records found by the last read.</summary>
    public long SizeBytes { get; private set; }

    internal ref readonly FetchParameters Parameters => ref _parameters;

    /// <summary>Whether the result of the last read can be sent as the response.</summary>
    /// <param name="waitMsMax">How long the client lets the fetch wait for more records.</param>
    public bool IsComplete(int waitMsMax) => !_isCold && (_isSatisfied || waitMsMax <= 0);

    /// <summary>Reads every partition within the limits, and releases the bytes of an earlier read.</summary>
    public void Read() => Read(loaded: null);

    /// <summary>Completes when the result of the last read can be sent as the response.</summary>
    /// <param name="waitMsMax">How long to wait for more records. It does not limit the wait for records that are on the disk.</param>
    /// <param name="findChanged">The partitions to read instead, if some that its session left out have changed.</param>
    /// <param name="closed">Cancelled when the connection ends.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask WaitAsync(int waitMsMax, Func<FetchRead[]?>? findChanged, CancellationToken closed)
    {
        HomeThread? home = HomeThread.Current;
        Wakeup wakeup = new();
        Interlocked.Exchange(ref _wakeup, wakeup);
        if (waitMsMax <= 0) _isDue = true;
        using CancellationTokenRegistration closing = closed.UnsafeRegister(static fetch => ((FetchOperation)fetch!).OnDue(), this);
        ParkedFetch? parked = null;
        waiting.Add(this, waitMsMax);
        try
        {
            bool isDiskResponsive = true;
            bool mayCheckSession = findChanged is not null;
            bool hasEarlyDeadline = waitMsMax <= _parameters.HighWatermarkDelayMs;
            State state = NextState(mayLoad: !closed.IsCancellationRequested, mayCheckSession);
            while (state != State.Complete)
            {
                if (state == State.Loading)
                {
                    using ColdFetch cold = new(Reads, _parameters, waiting, wakeup);
                    while (!cold.IsDone && !closed.IsCancellationRequested) await wakeup.WaitAsync().WithoutHostPool();
                    isDiskResponsive = !cold.HasTimedOut;
                    Read(cold);
                }
                else if (state == State.Parked)
                {
                    if (_hasNewHighWatermark && !hasEarlyDeadline) waiting.Reschedule(this, _parameters.HighWatermarkDelayMs);
                    hasEarlyDeadline |= _hasNewHighWatermark;
                    if (_remoteQuotaWaitMs > 0) waiting.Reschedule(this, _remoteQuotaWaitMs);
                    parked ??= new ParkedFetch(this, Reads, wakeup);
                    parked.Park();
                    while (!_isDue && !parked.IsWorthReading()) await wakeup.WaitAsync().WithoutHostPool();
                    await HomeThread.ReturnIfBusy(home);

                    // Further partitions may have changed on the way.
                    if (home is not null) parked.TakeChanges();

                    // A fetch with a minimum size has released the records of its last read.
                    Read(loaded: null, unchanged: _isDue || _parameters.BytesMin > 1 || _parameters.IsFollower ? null : parked);
                }
                else
                {
                    if (findChanged!() is not { } changed) return;
                    Reads = changed;
                    mayCheckSession = false;
                    _isDue = true;
                    Read();
                }

                state = NextState(mayLoad: state != State.Loading && isDiskResponsive && !closed.IsCancellationRequested, mayCheckSession);
            }
        }
        finally
        {
            waiting.Remove(this);
            parked?.Leave();
        }
    }

    /// <summary>Transfers the leases of the record bytes to the code that sends them.</summary>
    public void MoveLeases<TOwner>(TOwner owner, Action<TOwner, IDisposable> add)
    {
        foreach (ref FetchRead read in Reads.AsSpan())
        {
            if (read.Lease is { } lease) add(owner, lease);
            read.Lease = null;
        }
    }

    /// <summary>Counts the last read of a follower against the leader's replication throttle.</summary>
    public void ChargeThrottle()
    {
        if (_parameters.Throttle is not { } throttle) return;
        foreach (ref readonly FetchRead read in Reads.AsSpan())
        {
            if (read.Partition is { } partition && partition.Throttled.HasFlag(ThrottledRoles.Leader)) throttle.Count(read.Records.Length);
        }
    }

    /// <summary>Records the last read in the metrics of its topics.</summary>
    public void Count()
    {
        foreach (ref readonly FetchRead read in Reads.AsSpan())
        {
            read.Partition?.Counts.Fetched(read.Records.Length, read.Error, _parameters.IsFollower);
        }
    }

    /// <summary>Ends the wait before its deadline.</summary>
    protected internal override void OnDue()
    {
        _isDue = true;

        // A full fence: either this call sees the wakeup, or the wait that is just starting sees that it is due.
        Interlocked.CompareExchange(ref _wakeup, null, null)?.Signal();
    }

    private State NextState(bool mayLoad, bool mayCheckSession)
    {
        if (_isCold && mayLoad) return State.Loading;
        if (!_isSatisfied && !_isDue) return State.Parked;
        return SizeBytes == 0 && mayCheckSession ? State.CheckingSession : State.Complete;
    }

    private void Read(ColdFetch? loaded, ParkedFetch? unchanged = null)
    {
        try
        {
            ReadPartitions(loaded, unchanged);
        }
        catch
        {
            // No response will release the files and copies of the partitions that were read.
            foreach (ref FetchRead read in Reads.AsSpan()) read.Clear();
            throw;
        }
    }

    private void ReadPartitions(ColdFetch? loaded, ParkedFetch? unchanged)
    {
        long size = 0;
        long available = 0;
        _isSatisfied = _isCold = false;
        for (int index = 0; index < Reads.Length; index++)
        {
            ref FetchRead read = ref Reads[index];
            if (unchanged?.IsParked(index) == true && !read.IsCold) continue;

            read.Clear();
            ReadBudget budget = ReadBudget.After(size, read.Requested, _parameters);
            if (loaded?.TryTake(index, budget, ref read) != true)
            {
                // Only the first read updates the follower's position: by the time of a later read it may have advanced or restarted.
                PartitionReader.Read(ref read, _parameters, budget, notesProgress: !_hasRead);
            }

            // Beyond the quota a remote partition stays empty, so that the others do not wait for it (KIP-956).
            if (read.IsRemote && read.Partition!.Tier!.Reads.QuotaWaitMs is > 0 and var waitMs)
            {
                read.IsRemote = read.IsCold = read.CannotGrow = false;
                _remoteQuotaWaitMs = waitMs + 1;
            }

            size += read.Records.Length;
            available += read.AvailableBytes;
            _isCold |= read.IsCold;
            _isSatisfied |= read.EndsWait(_parameters);
            _hasNewHighWatermark |= read.HasNewHighWatermark(_parameters);
        }

        _isSatisfied |= available >= _parameters.BytesMin;
        SizeBytes = size;
        _hasRead = true;
    }
}
