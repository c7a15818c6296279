using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>Counts the commits of this broker's coordinators, and makes new ones wait while a backup has a lease. Thread-safe.</summary>
public sealed class CommitGate(TimeProvider time)
{
    /// <summary>Enough for the markers under way and a listing of offsets, and too short for any timeout of a producer.</summary>
    public const int LeaseMs = 200;

    public const long NoLease = 0;

    // Leases fill at most a tenth of the time, however many are asked for.
    private const int RestFactor = 9;

    private readonly Lock _lock = new();
    private volatile Lease? _lease;
    private long _nextLeaseAtMs = long.MinValue;
    private long _lastId;

    // It begins anywhere, so that a restart changes it too.
    private long _commits = new Random().NextInt64();

    public long Commits => Interlocked.Read(ref _commits);

    /// <summary>Completes when a new commit may be decided.</summary>
    public Task Opened => _lease?.Ended.Task ?? Task.CompletedTask;

    /// <summary>Call it before any marker of a commit is sent.</summary>
    public void CountCommit() => Interlocked.Increment(ref _commits);

    /// <summary>Returns <see cref="NoLease"/> during another lease, and during the rest after it.</summary>
    public long TryClose()
    {
        Lease lease;
        lock (_lock)
        {
            long nowMs = time.MonotonicMs();
            if (_lease is not null || nowMs < _nextLeaseAtMs) return NoLease;
            _lease = lease = new(++_lastId, nowMs, new());
        }

        ExpireAsync(lease.Id).StopNodeOnFailure();
        return lease.Id;
    }

    /// <summary>Ends a lease, unless it has ended. Returns how long no other is granted.</summary>
    public int Open(long leaseId)
    {
        lock (_lock)
        {
            long nowMs = time.MonotonicMs();
            if (_lease is { } lease && lease.Id == leaseId)
            {
                // The clock drops fractions of a millisecond.
                _nextLeaseAtMs = nowMs + (RestFactor * (nowMs - lease.BeganMs + 1));
                _lease = null;
                lease.Ended.SetResult();
            }

            return _lease is not null ? LeaseMs : int.CreateSaturating(Math.Max(nowMs, _nextLeaseAtMs) - nowMs);
        }
    }

    private async Task ExpireAsync(long leaseId)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(LeaseMs), time).WithoutHostPool();
        Open(leaseId);
    }

    private sealed record Lease(long Id, long BeganMs, Completion Ended);
}
