using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>
/// A share partition during one leader epoch of this broker: the pure <see cref="DeliveryWindow"/> and the lock that guards it. Nothing is
/// awaited under the lock. The page cache is read under it, so that two members do not read the same records.
/// </summary>
internal sealed class SharedPartition(SharePartitionKey key, SharedLog log, ShareDelivery delivery) : TimerEntry
{
    private const int DeadLettersAtOnce = 1_000;

    private readonly Lock _lock = new();
    private readonly List<ShareFetchOperation> _waiting = [];
    private List<Unwritten> _unwritten = [];
    private DeliveryWindow? _window;
    private ErrorCode _error;
    private int _stateEpoch;
    private bool _isWriting;
    private bool _isArchiving;
    private long _wakesAtMs = long.MaxValue;

    public SharePartitionKey Key => key;

    /// <summary>True while no record is acquired and no state has to be written.</summary>
    public bool IsIdle
    {
        get
        {
            lock (_lock)
            {
                return _error != ErrorCode.None
                    || (!_isWriting && _unwritten.Count == 0 && _window is { HasLocks: false, HasDeadLetters: false });
            }
        }
    }

    private DeliveryLimits Limits => log.Settings.Limits;

    private TimerQueue Timers => delivery.Context.Timers;

    /// <summary>Whether this object belongs to the given replica and leader epoch.</summary>
    public bool IsOf(Partition replica, int epoch) => ReferenceEquals(log.Replica, replica) && log.LeaderEpoch == epoch;

    /// <summary>Reads the state from the share coordinator. No records are delivered until then.</summary>
    public async Task LoadAsync()
    {
        (ErrorCode error, ShareState state) = await delivery.States.LoadAsync(key, log.LeaderEpoch).WithoutHostPool();
        _stateEpoch = state.StateEpoch;
        long startOffset = state.StartOffset;
        if (error == ErrorCode.None && startOffset < 0)
        {
            long beginning = log.Settings.Beginning(delivery.Context.Time.GetUtcNow().ToUnixTimeMilliseconds());
            (error, startOffset) = await log.FindBeginningAsync(beginning).WithoutHostPool();

            // Persist the start offset. Otherwise the next leader would start later and skip the records in between.
            if (error == ErrorCode.None && beginning != ShareGroupSettings.Start)
            {
                error = (await delivery.States.WriteAsync(key, ToWrite(startOffset, -1, [])).WithoutHostPool()).Error;
            }
        }

        if (error != ErrorCode.None)
        {
            Close(ShareErrors.ForMember(error));
            delivery.RemoveIfIdle(this);
            return;
        }

        // State for offsets beyond the log end offset does not apply to the records that will get those offsets.
        long last = log.Replica.Log.LogEndOffset - 1;
        lock (_lock)
        {
            if (_error == ErrorCode.None)
            {
                _window = new(startOffset, state.Batches.Select(batch => batch with { LastOffset = Math.Min(batch.LastOffset, last) }));
            }
        }

        OnWindowChanged();
    }

    /// <summary>Acquires available records for a member.</summary>
    public void Read(SharedRead read, in ShareFetchLimits fetchLimits)
    {
        ErrorCode error;
        lock (_lock)
        {
            error = _error;
            if (_window is not null) LockedRead(_window, read, fetchLimits);
        }

        if (error == ErrorCode.None) return;

        // The next fetch loads the state again. Clients do not expect coordinator errors here.
        delivery.Forget(this);
        if (error != ErrorCode.CoordinatorNotAvailable) read.Error = error;
    }

    /// <summary>Estimates the bytes that are available to a member, up to a limit.</summary>
    public int SizeOfNext(long endOffset, int enough)
    {
        lock (_lock)
        {
            return NextOffset(endOffset) is { } next ? log.SizeFrom(next, endOffset, enough) : 0;
        }
    }

    /// <summary>Applies a member's acknowledgements. Completes when the share coordinator has persisted them.</summary>
    public async ValueTask<(ErrorCode Error, string? Reason)> AcknowledgeAsync(string memberId, IReadOnlyList<Acknowledgement> all)
    {
        Completion<ErrorCode> written = new();
        lock (_lock)
        {
            if (_window is null) return (ErrorCode.InvalidRecordState, ErrorCode.InvalidRecordState.Text());
            AcknowledgeOutcome outcome = _window.Acknowledge(memberId, all, Limits, Timers.NowMs);
            Schedule(_window);
            if (outcome.Error != ErrorCode.None || outcome.Change.IsEmpty) return (outcome.Error, outcome.Reason);
            _unwritten.Add(new(outcome.Change, written));
        }

        WriteAllAsync().StopNodeOnFailure();
        ErrorCode error = await written.Task.WithoutHostPool();
        return (error, error == ErrorCode.None ? null : error.Text());
    }

    /// <summary>Releases the records that a member has acquired.</summary>
    public void Release(string memberId) => Change(window => window.Release(memberId, Limits));

    /// <summary>Registers a fetch, to wake it when there may be records for it.</summary>
    public void Join(ShareFetchOperation fetch)
    {
        lock (_lock) _waiting.Add(fetch);
    }

    public void Leave(ShareFetchOperation fetch)
    {
        lock (_lock)
        {
            _waiting.Remove(fetch);
            WakeNext();
        }
    }

    /// <summary>Stops delivering records and writing state, because another window may replace this one.</summary>
    public void Close(ErrorCode error)
    {
        lock (_lock)
        {
            if (_error != ErrorCode.None) return;
            _window = null;
            _error = error;
            Timers.Cancel(this);
            foreach (Unwritten unwritten in _unwritten) unwritten.Completion?.SetResult(error);
            _unwritten.Clear();
            foreach (ShareFetchOperation fetch in _waiting) fetch.WakeOnPool();
        }
    }

    /// <summary>Drops the partition after an unexpected failure. The next fetch loads it from the share coordinator.</summary>
    public void Discard(Exception cause)
    {
        Supervisor.Current.Log("share partition", cause);
        delivery.Forget(this);
    }

    protected internal override void OnDue() => Workers.Queue(
        static partition => partition.Change(window =>
        {
            partition._wakesAtMs = long.MaxValue;
            return window.Expire(partition.Timers.NowMs, partition.Limits);
        }), this);

    private void LockedRead(DeliveryWindow window, SharedRead read, in ShareFetchLimits fetchLimits)
    {
        DeliveryLimits limits = Limits;
        for (long before = -1; NextOffset(read.EndOffset) is { } next && next != before; before = next)
        {
            long last = Math.Min(window.LastOffsetFor(fetchLimits.Demand.RecordsMax, limits), read.EndOffset - 1);
            BatchesRead batches = log.Read(next, last, fetchLimits.BytesMax, OnWindowChanged, out FetchRead found);
            if (found.IsCold) return;
            if (found.Error != ErrorCode.OffsetOutOfRange) read.Error = found.Error;
            DeliveryChange aborted = new();
            read.Acquired = window.Acquire(fetchLimits.Demand, next, batches.Batches, limits, Timers.NowMs, aborted);
            if (!aborted.IsEmpty) WriteInBackground(aborted);
            if (read.Acquired.Count > 0)
            {
                read.Records = batches.Cut(found.Records, read.Acquired[0].First, read.Acquired[^1].Last);
                read.Lease = found.Lease;
                Schedule(window);
                return;
            }

            // All records read were aborted; there may be others after them.
            found.Lease?.Dispose();
        }
    }

    /// <summary>The first available offset before an end offset. Call it under the lock.</summary>
    private long? NextOffset(long endOffset)
    {
        if (log.Replica.Log.LogStartOffset is var start && start > _window?.StartOffset)
        {
            // No member will acknowledge deleted records, so they count as lag until the new start offset is written.
            _window.MoveStart(start);
            WriteInBackground(new DeliveryChange());
        }

        return _window?.NextOffset(Limits) is { } next && next < endOffset ? next : null;
    }

    /// <summary>Persists a change that no request waits for. Call it under the lock.</summary>
    private void WriteInBackground(DeliveryChange change)
    {
        _unwritten.Add(new(change, null));
        Workers.Run(WriteAllAsync).StopNodeOnFailure();
    }

    /// <summary>Changes the window at once and persists the change. If that write is lost, the next leader only repeats work.</summary>
    private void Change(Func<DeliveryWindow, DeliveryChange> change)
    {
        lock (_lock)
        {
            if (_window is not null && change(_window) is { IsEmpty: false } changed) _unwritten.Add(new(changed, null));
        }

        WriteAllAsync().StopNodeOnFailure();
        OnWindowChanged();
    }

    /// <summary>After a change of the window, sets the lock timer, wakes a fetch and archives dead letters.</summary>
    private void OnWindowChanged()
    {
        lock (_lock)
        {
            if (_window is null) return;
            Schedule(_window);
            WakeNext();
            if (!_isArchiving && _window.HasDeadLetters)
            {
                _isArchiving = true;
                List<DeadLetter> letters = _window.DeadLetters(DeadLettersAtOnce, Limits);
                Workers.Run(() => ArchiveAsync(letters)).OnFailure(Discard);
            }
        }

        delivery.RemoveIfIdle(this);
    }

    /// <summary>
    /// Wakes the oldest waiting fetch if there are records; that one wakes the next when it completes. Call it under the lock.
    /// </summary>
    private void WakeNext()
    {
        if (_waiting.Count == 0 || NextOffset(log.Replica.HighWatermark) is null) return;
        foreach (ShareFetchOperation fetch in _waiting)
        {
            fetch.WakeOnPool();
            if (fetch.TakesAnything) return;
        }
    }

    private async Task ArchiveAsync(List<DeadLetter> letters)
    {
        int done = await delivery.DeadLetters.SendAsync(key.GroupId, log, letters).WithoutHostPool();
        if (done == 0) delivery.Forget(this);
        Change(window =>
        {
            _isArchiving = false;
            return window.Archive(letters.Take(done));
        });
    }

    /// <summary>Sets the timer for the next acquisition lock timeout. Call it under the lock.</summary>
    private void Schedule(DeliveryWindow window)
    {
        long endMs = window.NextLockEndMs;

        // If the timer cannot be cancelled, it is firing now and will reschedule itself.
        if (endMs >= _wakesAtMs || (_wakesAtMs != long.MaxValue && !Timers.Cancel(this))) return;
        _wakesAtMs = endMs;
        Timers.Add(this, endMs - Timers.NowMs);
    }

    /// <summary>Writes one request at a time; changes made meanwhile are batched into the next.</summary>
    private async Task WriteAllAsync()
    {
        while (TakeUnwritten() is var (taken, data))
        {
            ErrorCode error = ShareErrors.ForMember((await delivery.States.WriteAsync(key, data).WithoutHostPool()).Error);
            lock (_lock)
            {
                _isWriting = false;
                foreach ((DeliveryChange change, _) in taken)
                {
                    if (error == ErrorCode.None) _window?.Complete(change);
                    else _window?.RollBack(change);
                }
            }

            // The state belongs to another leader or to a later state epoch.
            if (error is not (ErrorCode.None or ErrorCode.CoordinatorNotAvailable)) delivery.Forget(this);
            foreach (Unwritten unwritten in taken) unwritten.Completion?.SetResult(error);
            OnWindowChanged();
        }
    }

    private (List<Unwritten> Taken, WriteShareGroupStateRequest.PartitionData Data)? TakeUnwritten()
    {
        lock (_lock)
        {
            if (_isWriting || _window is null || _unwritten.Count == 0) return null;
            List<Unwritten> taken = _unwritten;
            _unwritten = [];
            _isWriting = true;
            return (taken, ToWrite(
                _window.StartOffset, _window.SettledCount, taken.SelectMany(static unwritten => unwritten.Change.Batches)));
        }
    }

    private WriteShareGroupStateRequest.PartitionData ToWrite(long startOffset, int settled, IEnumerable<ShareStateBatch> batches) => new()
    {
        Partition = key.Partition,
        StateEpoch = _stateEpoch,
        LeaderEpoch = log.LeaderEpoch,
        StartOffset = startOffset,
        DeliveryCompleteCount = settled,
        StateBatches = ShareStateBatch.Merge(batches, startOffset).ToArray(static batch => batch.ToWrite()),
    };

    private readonly record struct Unwritten(DeliveryChange Change, Completion<ErrorCode>? Completion);
}
