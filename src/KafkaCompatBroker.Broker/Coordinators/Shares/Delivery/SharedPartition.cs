using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>
/// A partition as one share group reads it while this broker leads it in one epoch: the pure <see cref="DeliveryWindow"/> and the lock that
/// guards it. Nobody is awaited inside the lock; reading the page cache inside of it keeps members from reading the same records.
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

    /// <summary>True while nobody has a record and nothing has to be written.</summary>
    public bool IsAtRest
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

    private TimerQueue Timers => delivery.Site.Timers;

    /// <summary>Whether it belongs to the replica as it leads now.</summary>
    public bool IsOf(Partition replica, int epoch) => ReferenceEquals(log.Replica, replica) && log.LeaderEpoch == epoch;

    /// <summary>Asks the share coordinator what is known. Until then there is nothing to read.</summary>
    public async Task LoadAsync()
    {
        (ErrorCode error, ShareState state) = await delivery.States.LoadAsync(key, log.LeaderEpoch).ConfigureAwait(false);
        _stateEpoch = state.StateEpoch;
        long startOffset = state.StartOffset;
        if (error == ErrorCode.None && startOffset < 0)
        {
            long beginning = log.Settings.Beginning(delivery.Site.Time.GetUtcNow().ToUnixTimeMilliseconds());
            (error, startOffset) = await log.FindBeginningAsync(beginning).ConfigureAwait(false);

            // The next leader would begin later, and leave out what came in between.
            if (error == ErrorCode.None && beginning != ShareGroupSettings.Start)
                error = (await delivery.States.WriteAsync(key, ToWrite(startOffset, -1, [])).ConfigureAwait(false)).Error;
        }

        if (error != ErrorCode.None)
        {
            Close(ShareErrors.ForMember(error));
            delivery.CameToRest(this);
            return;
        }

        // What is known of offsets behind the end of the log is not about the records that will get them.
        long last = log.Replica.Log.LogEndOffset - 1;
        lock (_lock)
        {
            if (_error == ErrorCode.None)
                _window = new(startOffset, state.Batches.Select(batch => batch with { LastOffset = Math.Min(batch.LastOffset, last) }));
        }

        GoOn();
    }

    /// <summary>Gives a member records that nobody has.</summary>
    public void Read(SharedRead read, in ShareFetchLimits asked)
    {
        ErrorCode error;
        lock (_lock)
        {
            error = _error;
            if (_window is not null) LockedRead(_window, read, asked);
        }

        if (error == ErrorCode.None) return;

        // Whoever comes next tries again. Clients do not expect to hear of a coordinator here.
        delivery.Forget(this);
        if (error != ErrorCode.CoordinatorNotAvailable) read.Error = error;
    }

    /// <summary>About how many bytes there are for a member; counted no further than to those that are enough.</summary>
    public int SizeOfNext(long endOffset, int enough)
    {
        lock (_lock)
        {
            return NextOffset(endOffset) is { } next ? log.SizeFrom(next, endOffset, enough) : 0;
        }
    }

    /// <summary>Takes what a member says of its records; answered when the share coordinator has written it.</summary>
    public async ValueTask<(ErrorCode Error, string? Reason)> AcknowledgeAsync(string memberId, IReadOnlyList<Acknowledgement> all)
    {
        TaskCompletionSource<ErrorCode> written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_window is null) return (ErrorCode.InvalidRecordState, ErrorCode.InvalidRecordState.Text());
            AcknowledgeOutcome outcome = _window.Acknowledge(memberId, all, Limits, Timers.NowMs);
            Schedule(_window);
            if (outcome.Error != ErrorCode.None || outcome.Change.IsEmpty) return (outcome.Error, outcome.Reason);
            _unwritten.Add(new(outcome.Change, written));
        }

        _ = WriteAllAsync();
        ErrorCode error = await written.Task.ConfigureAwait(false);
        return (error, error == ErrorCode.None ? null : error.Text());
    }

    /// <summary>Takes back what a member has.</summary>
    public void Release(string memberId) => Change(window => window.Release(memberId, Limits));

    /// <summary>Wakes a fetch when there may be records for it.</summary>
    public void Join(ShareFetchOperation fetch)
    {
        lock (_lock)
            _waiting.Add(fetch);
    }

    public void Leave(ShareFetchOperation fetch)
    {
        lock (_lock)
        {
            _waiting.Remove(fetch);
            WakeNext();
        }
    }

    /// <summary>Gives and writes nothing more: another window may tell the truth from now on.</summary>
    public void Close(ErrorCode error)
    {
        lock (_lock)
        {
            if (_error != ErrorCode.None) return;
            (_window, _error) = (null, error);
            Timers.Cancel(this);
            foreach (Unwritten one in _unwritten) one.Answer?.SetResult(error);
            _unwritten.Clear();
            foreach (ShareFetchOperation fetch in _waiting) fetch.WakeAside();
        }
    }

    protected internal override void OnDue() => ThreadPool.UnsafeQueueUserWorkItem(
        static partition => partition.Change(window =>
        {
            partition._wakesAtMs = long.MaxValue;
            return window.Expire(partition.Timers.NowMs, partition.Limits);
        }), this, preferLocal: false);

    private void LockedRead(DeliveryWindow window, SharedRead read, in ShareFetchLimits asked)
    {
        DeliveryLimits limits = Limits;
        for (long before = -1; NextOffset(read.EndOffset) is { } next && next != before; before = next)
        {
            long last = Math.Min(window.LastOffsetFor(asked.Demand.RecordsMax, limits), read.EndOffset - 1);
            BatchesRead batches = log.Read(next, last, asked.BytesMax, GoOn, out FetchRead found);
            if (found.IsCold) return;
            if (found.Error != ErrorCode.OffsetOutOfRange) read.Error = found.Error;
            DeliveryChange aborted = new();
            read.Acquired = window.Acquire(asked.Demand, next, batches.Batches, limits, Timers.NowMs, aborted);
            if (!aborted.IsEmpty) WriteAside(aborted);
            if (read.Acquired.Count > 0)
            {
                read.Records = batches.Cut(found.Records, read.Acquired[0].First, read.Acquired[^1].Last);
                read.Lease = found.Lease;
                Schedule(window);
                return;
            }

            // Only what was aborted: behind it there may be records.
            found.Lease?.Dispose();
        }
    }

    /// <summary>The first record for a member before an offset; under the lock.</summary>
    private long? NextOffset(long endOffset)
    {
        if (log.Replica.Log.LogStartOffset is var start && start > _window?.StartOffset)
        {
            // Nobody will acknowledge what was deleted: unless the new start is written, it counts as lag.
            _window.MoveStart(start);
            WriteAside(new DeliveryChange());
        }

        return _window?.NextOffset(Limits) is { } next && next < endOffset ? next : null;
    }

    /// <summary>Has a change written for which nobody waits; under the lock.</summary>
    private void WriteAside(DeliveryChange change)
    {
        _unwritten.Add(new(change, null));
        _ = Task.Run(WriteAllAsync);
    }

    /// <summary>Changes the window at once and has that written: if it is not, the next leader only does something again.</summary>
    private void Change(Func<DeliveryWindow, DeliveryChange> change)
    {
        lock (_lock)
        {
            if (_window is not null && change(_window) is { IsEmpty: false } changed) _unwritten.Add(new(changed, null));
        }

        _ = WriteAllAsync();
        GoOn();
    }

    /// <summary>Does what follows from a change of the window.</summary>
    private void GoOn()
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
                _ = Task.Run(() => ArchiveAsync(letters));
            }
        }

        delivery.CameToRest(this);
    }

    /// <summary>Wakes who has waited longest when there are records; it wakes the next when it leaves. Under the lock.</summary>
    private void WakeNext()
    {
        if (_waiting.Count == 0 || NextOffset(log.Replica.HighWatermark) is null) return;
        foreach (ShareFetchOperation fetch in _waiting)
        {
            fetch.WakeAside();
            if (fetch.TakesAnything) return;
        }
    }

    private async Task ArchiveAsync(List<DeadLetter> letters)
    {
        int done = await delivery.DeadLetters.SendAsync(key.GroupId, log, letters).ConfigureAwait(false);
        if (done == 0) delivery.Forget(this);
        Change(window =>
        {
            _isArchiving = false;
            return window.Archive(letters.Take(done));
        });
    }

    /// <summary>Comes back when the next member loses a record; under the lock.</summary>
    private void Schedule(DeliveryWindow window)
    {
        long endMs = window.NextLockEndMs;

        // When it cannot be cancelled it runs just now, and schedules itself.
        if (endMs >= _wakesAtMs || (_wakesAtMs != long.MaxValue && !Timers.Cancel(this))) return;
        _wakesAtMs = endMs;
        Timers.Add(this, endMs - Timers.NowMs);
    }

    /// <summary>One write at a time; what is decided meanwhile goes together with the next.</summary>
    private async Task WriteAllAsync()
    {
        while (TakeUnwritten() is var (taken, data))
        {
            ErrorCode error = ShareErrors.ForMember((await delivery.States.WriteAsync(key, data).ConfigureAwait(false)).Error);
            lock (_lock)
            {
                _isWriting = false;
                foreach ((DeliveryChange change, _) in taken)
                {
                    if (error == ErrorCode.None) _window?.Complete(change);
                    else _window?.RollBack(change);
                }
            }

            // The state belongs to another leader, or to a later use of the partition.
            if (error is not (ErrorCode.None or ErrorCode.CoordinatorNotAvailable)) delivery.Forget(this);
            foreach (Unwritten one in taken) one.Answer?.SetResult(error);
            GoOn();
        }
    }

    private (List<Unwritten> Taken, WriteShareGroupStateRequest.PartitionData Data)? TakeUnwritten()
    {
        lock (_lock)
        {
            if (_isWriting || _window is null || _unwritten.Count == 0) return null;
            List<Unwritten> taken = _unwritten;
            (_unwritten, _isWriting) = ([], true);
            return (taken, ToWrite(_window.StartOffset, _window.SettledCount, taken.SelectMany(static one => one.Change.Batches)));
        }
    }

    private WriteShareGroupStateRequest.PartitionData ToWrite(long startOffset, int settled, IEnumerable<ShareStateBatch> batches) => new()
    {
        Partition = key.Partition,
        StateEpoch = _stateEpoch,
        LeaderEpoch = log.LeaderEpoch,
        StartOffset = startOffset,
        DeliveryCompleteCount = settled,
        StateBatches = [.. ShareStateBatch.Merge(batches, startOffset).Select(static batch => batch.ToWrite())],
    };

    private readonly record struct Unwritten(DeliveryChange Change, TaskCompletionSource<ErrorCode>? Answer);
}
