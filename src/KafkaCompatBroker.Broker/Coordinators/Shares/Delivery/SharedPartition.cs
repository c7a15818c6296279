using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>
/// A partition as one share group reads it while this broker leads it in one epoch: the pure <see cref="DeliveryWindow"/> and the lock that
/// guards it. Nobody is awaited or woken inside the lock; reading the log inside of it keeps members from reading the same records.
/// </summary>
internal sealed class SharedPartition(SharePartitionKey key, Partition replica, int leaderEpoch, ShareDelivery delivery) : TimerEntry
{
    private readonly Lock _lock = new();
    private readonly HashSet<ShareFetchOperation> _waiting = [];
    private List<(DeliveryChange Change, TaskCompletionSource<ErrorCode>? Answer)> _unwritten = [];
    private DeliveryWindow? _window;
    private ErrorCode _error;
    private int _stateEpoch;
    private bool _isWriting;
    private long _wakesAtMs = long.MaxValue;

    public SharePartitionKey Key => key;

    /// <summary>True while nobody has a record and nothing has to be written.</summary>
    public bool IsAtRest
    {
        get
        {
            lock (_lock)
                return !_isWriting && (_window is null ? _error != ErrorCode.None : !_window.HasLocks);
        }
    }

    /// <summary>Whether it belongs to the replica as it leads now.</summary>
    public bool IsOf(Partition other, int epoch) => ReferenceEquals(replica, other) && leaderEpoch == epoch;

    /// <summary>Asks the share coordinator what is known. Until then there is nothing to read.</summary>
    public async Task LoadAsync()
    {
        ShareStateAnswer answer = await delivery.States.LoadAsync(key, leaderEpoch).ConfigureAwait(false);
        ErrorCode error = answer.Error;
        long startOffset = answer.State.StartOffset;
        bool isNew = startOffset < 0;
        if (error == ErrorCode.None && isNew) error = FindBeginning(out startOffset);
        if (error != ErrorCode.None)
        {
            // A coordinator that is not there yet is asked again with the next fetch; any other reason is told first.
            if (ShareErrors.ForMember(error) is var told && told != ErrorCode.CoordinatorNotAvailable) Fail(told);
            else delivery.Forget(this);
            delivery.CameToRest(this);
            return;
        }

        lock (_lock)
        {
            _stateEpoch = answer.State.StateEpoch;
            _window = new DeliveryWindow(startOffset, answer.State.Batches);
            // Where a group began must not depend on who leads next.
            if (isNew) _unwritten.Add((new(), null));
        }

        if (isNew) BeginWriting();
        else delivery.CameToRest(this);
        WakeAll();
    }

    /// <summary>Gives a member records that nobody has.</summary>
    public void Read(SharedRead read, string memberId, in ShareFetchLimits asked)
    {
        LockedRead(read, memberId, asked, delivery.Settings.LimitsOf(key.GroupId));
        // Whoever comes next tries again.
        if (read.Error != ErrorCode.None) delivery.Forget(this);
    }

    /// <summary>About how many bytes a member would get now.</summary>
    public int SizeOfNext(in ShareFetchLimits asked)
    {
        lock (_lock)
        {
            if (_window is null || Find(asked, delivery.Settings.LimitsOf(key.GroupId), out FetchRead found) is null) return 0;
            found.Lease?.Dispose();
            return found.Records.Length;
        }
    }

    /// <summary>Takes what a member says of its records; answered when the share coordinator has written it.</summary>
    public async Task<(ErrorCode Error, string? Reason)> AcknowledgeAsync(string memberId, IReadOnlyList<Acknowledgement> all)
    {
        TaskCompletionSource<ErrorCode> written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_window is null) return (ErrorCode.InvalidRecordState, ErrorCode.InvalidRecordState.Message());
            AcknowledgeOutcome outcome = _window.Acknowledge(
                memberId, all, delivery.Settings.LimitsOf(key.GroupId), delivery.Timers.NowMs);
            Schedule();
            if (outcome.Error != ErrorCode.None || outcome.Change.IsEmpty) return (outcome.Error, outcome.Reason);
            _unwritten.Add((outcome.Change, written));
        }

        BeginWriting();
        ErrorCode error = ShareErrors.ForMember(await written.Task.ConfigureAwait(false));
        return (error, error == ErrorCode.None ? null : error.Message());
    }

    /// <summary>Takes back what a member has.</summary>
    public void Release(string memberId) => Free((window, limits) => window.Release(memberId, limits));

    /// <summary>Wakes a fetch when there may be records for it.</summary>
    public void Join(ShareFetchOperation fetch)
    {
        lock (_lock)
            _waiting.Add(fetch);
    }

    public void Leave(ShareFetchOperation fetch)
    {
        lock (_lock)
            _waiting.Remove(fetch);
    }

    protected internal override void OnDue() => ThreadPool.UnsafeQueueUserWorkItem(
        static partition => partition.Free((window, limits) =>
        {
            partition._wakesAtMs = long.MaxValue;
            return window.Expire(partition.Timers.NowMs, limits);
        }), this, preferLocal: false);

    private TimerQueue Timers => delivery.Timers;

    private void LockedRead(SharedRead read, string memberId, in ShareFetchLimits asked, in DeliveryLimits limits)
    {
        lock (_lock)
        {
            read.Error = _error;
            if (_window is null) return;
            long? before = null;
            while (Find(asked, limits, out FetchRead found) is { } next && next != before)
            {
                before = next;
                BatchesRead batches = BatchesRead.In(found.Records.Span, next, found.AbortedTransactions);
                read.Acquired = _window.Acquire(
                    memberId, next, batches.Batches, asked.RecordsMax, asked.IsStrict, limits, delivery.Timers.NowMs);
                if (read.Acquired.Count > 0)
                {
                    read.Records = batches.Cut(found.Records, read.Acquired[0].First, read.Acquired[^1].Last);
                    read.Lease = found.Lease;
                    Schedule();
                    return;
                }

                // Only markers and the like: what comes behind them may be records.
                found.Lease?.Dispose();
            }
        }
    }

    /// <summary>Reads from the window's next offset on; null when there is nothing.</summary>
    private long? Find(in ShareFetchLimits asked, in DeliveryLimits limits, out FetchRead found)
    {
        found = default;
        _window!.MoveStart(replica.Log.LogStartOffset);
        if (_window.NextOffset(limits) is not { } next) return null;
        FetchedPartitionKey name = new(key.TopicId, "", key.Partition);
        found = new FetchRead { Asked = new FetchedPartition(name) { FetchOffset = next, BytesMax = asked.BytesMax }, Partition = replica };
        FetchParameters parameters = new(-1, asked.Limit, MustLead: true, 1, asked.BytesMax, 0) { LooksInside = true };
        PartitionReader.Read(ref found, parameters, asked.BytesMax, needsBatch: true, notesProgress: false);
        return found.Records.IsEmpty ? null : next;
    }

    private ErrorCode FindBeginning(out long offset)
    {
        PartitionView view = replica.View(leaderEpoch, mustLead: true, delivery.Settings.ReadLimitOf(key.GroupId));
        offset = view.EndOffset;
        long beginning = delivery.Settings.BeginningOf(key.GroupId, delivery.WallClockMs);
        if (view.Error != ErrorCode.None || beginning == ShareGroupSettings.End) return view.Error;
        try
        {
            offset = beginning < 0 ? view.LogStartOffset
                : Math.Min(replica.Log.FindByTimestamp(beginning)?.Offset ?? view.EndOffset, view.EndOffset);
            return ErrorCode.None;
        }
        catch (StorageException)
        {
            return ErrorCode.KafkaStorageError;
        }
        catch (RecordFormatException)
        {
            return ErrorCode.CorruptMessage;
        }
    }

    /// <summary>Frees records and has that written: if it is not, only delivery counts are forgotten with this leader.</summary>
    private void Free(Func<DeliveryWindow, DeliveryLimits, DeliveryChange> free)
    {
        lock (_lock)
        {
            if (_window is null) return;
            DeliveryChange change = free(_window, delivery.Settings.LimitsOf(key.GroupId));
            Schedule();
            if (!change.IsEmpty) _unwritten.Add((change, null));
        }

        BeginWriting();
        WakeAll();
    }

    /// <summary>Comes back when the next member loses a record; under the lock.</summary>
    private void Schedule()
    {
        long endMs = _window!.NextLockEndMs;
        // When it cannot be cancelled it runs just now, and schedules itself.
        if (endMs >= _wakesAtMs || (_wakesAtMs != long.MaxValue && !Timers.Cancel(this))) return;
        _wakesAtMs = endMs;
        Timers.Add(this, endMs - Timers.NowMs);
    }

    private void BeginWriting()
    {
        lock (_lock)
        {
            if (_isWriting || _unwritten.Count == 0) return;
            _isWriting = true;
        }

        _ = WriteAllAsync();
    }

    /// <summary>One write at a time; what is decided meanwhile goes together with the next.</summary>
    private async Task WriteAllAsync()
    {
        while (TakeUnwritten() is var (taken, data))
        {
            ErrorCode error = (await delivery.States.WriteAsync(key, data).ConfigureAwait(false)).Error;
            lock (_lock)
            {
                foreach ((DeliveryChange change, _) in taken)
                {
                    if (error == ErrorCode.None) _window!.Complete(change);
                    else _window!.RollBack(change);
                }

                Schedule();
            }

            // The state belongs to another leader, or to a later use of the partition.
            if (error != ErrorCode.None && ShareErrors.ForMember(error) != ErrorCode.CoordinatorNotAvailable) delivery.Forget(this);
            foreach ((_, TaskCompletionSource<ErrorCode>? answer) in taken) answer?.SetResult(error);
            WakeAll();
        }

        delivery.CameToRest(this);
    }

    private (List<(DeliveryChange Change, TaskCompletionSource<ErrorCode>? Answer)> Taken, WriteShareGroupStateRequest.PartitionData Data)?
        TakeUnwritten()
    {
        lock (_lock)
        {
            if (_unwritten.Count == 0)
            {
                _isWriting = false;
                return null;
            }

            var taken = _unwritten;
            _unwritten = [];
            return (taken, new()
            {
                Partition = key.Partition,
                StateEpoch = _stateEpoch,
                LeaderEpoch = leaderEpoch,
                StartOffset = _window!.StartOffset,
                DeliveryCompleteCount = _window.SettledCount,
                StateBatches = [.. taken.SelectMany(static one => one.Change.Batches).Select(static batch =>
                    new WriteShareGroupStateRequest.StateBatch
                    {
                        FirstOffset = batch.FirstOffset,
                        LastOffset = batch.LastOffset,
                        DeliveryState = batch.DeliveryState,
                        DeliveryCount = batch.DeliveryCount,
                    })],
            });
        }
    }

    private void Fail(ErrorCode error)
    {
        lock (_lock)
            _error = error;
        WakeAll();
    }

    private void WakeAll()
    {
        ShareFetchOperation[] waiting;
        lock (_lock)
            waiting = [.. _waiting];
        foreach (ShareFetchOperation fetch in waiting) fetch.Wake();
    }
}
