using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// One partition of a coordinator's topic on this broker: its mailbox, its single timer entry, and whether it is unloaded, loading or
/// active. Apart from the mailbox itself, all fields belong to the mailbox. Only the log survives a crash.
/// </summary>
internal sealed class ShardHost<TShard> : TimerEntry
    where TShard : class, ICoordinatorShard
{
    // Long enough that a shard which keeps failing costs little, and short enough for clients that retry.
    private const long ReloadDelayMs = 1_000;

    // Healthy replicas commit within this time.
    private static readonly TimeSpan ReadCommitTimeout = TimeSpan.FromMilliseconds(250);
    private readonly ShardContext<TShard> _context;
    private readonly int _index;
    private readonly ShardMailbox _mailbox;
    private readonly RetriedWork _retries;
    private Partition? _partition;
    private int _leaderEpoch = -1;
    private ErrorCode _unavailableError = ErrorCode.NotCoordinator;
    private ShardTerm<TShard>? _term;
    private volatile MetadataImage _image = MetadataImage.Empty;
    private volatile CommittedReads<TShard>? _reads;
    private long _reloadAtMs = long.MaxValue;
    private long _armedMs = long.MaxValue;
    private volatile object? _loading;
    private volatile bool _isLed;
    private volatile bool _hasFailed;
    private volatile Partition? _replica;

    public ShardHost(ShardContext<TShard> context, int index)
    {
        _context = context;
        _index = index;
        _mailbox = new ShardMailbox(Settle, Failed, () => _replica?.Log.Disk);
        _retries = new("load", $"{context.Options.Topic}-{index}", context.Failing);
    }

    /// <summary>Whether this broker leads the partition, even if the shard is not loaded yet.</summary>
    public bool IsLed => _isLed;

    /// <summary>Whether the shard is reading its log, other than to try again after a failure.</summary>
    public bool IsLoading => _loading is not null && !_hasFailed;

    // Checked outside the mailbox: it may be blocked in an append, and the metadata that would unload the shard may be on the same disk.
    private bool HasHandedOver => _replica is { } replica && (replica.IsWithdrawn || replica.Log.Disk.IsSlow) && !replica.IsServingLeader;

    /// <summary>Runs a command on the shard.</summary>
    public ValueTask<ShardResult<TResponse>> ExecuteAsync<TResponse>(Action<TShard, ShardStep, Reply<TResponse>> command)
        where TResponse : class
    {
        if (HasHandedOver) return new(new ShardResult<TResponse>(ErrorCode.NotCoordinator, null));
        Command<TResponse> pending = new(this, command);
        _mailbox.Post(pending, mayRunHere: true);
        return pending.Completion;
    }

    /// <summary>
    /// Runs a read-only query. If the shard has uncommitted state and the followers lag, the result comes from the last committed state.
    /// </summary>
    public async Task<ShardResult<TResponse>> ReadAsync<TResponse>(Action<TShard, ShardStep, Reply<TResponse>> query)
        where TResponse : class
    {
        ValueTask<ShardResult<TResponse>> pending = ExecuteAsync(query);
        if (pending.IsCompleted) return await pending.WithoutHostPool();

        Task<ShardResult<TResponse>> response = pending.ToTask();
        await response.WaitAsync(ReadCommitTimeout, _context.Time).SuppressThrowing();
        return !response.IsCompleted && _reads is { } reads
            ? await reads.ReadAsync(query, _image).WithoutHostPool()
            : await response.WithoutHostPool();
    }

    /// <summary>Writes a transaction marker, if this broker leads the partition and the shard is loaded.</summary>
    public async Task<ErrorCode> WriteMarkerAsync(TransactionMarker marker)
    {
        if (HasHandedOver) return ErrorCode.NotCoordinator;
        WaitingReply<MarkerWritten> reply = new();
        Post(() =>
        {
            if (_term is { } term)
            {
                term.WriteMarker(marker, reply);
            }
            else
            {
                reply.Fail(_unavailableError);
            }
        });
        return (await reply.Completion.WithoutHostPool()).Error;
    }

    /// <summary>
    /// Called when this broker leads the partition in a new epoch. Loads the shard, or keeps the loaded one where possible.
    /// </summary>
    public void Elect(Partition partition, int leaderEpoch, MetadataImage image)
    {
        _isLed = true;
        _replica = partition;

        // The log is complete for the new epoch only after an append of the previous epoch has finished.
        Task assigned = partition.Assigned;
        if (assigned.IsCompleted) PostToPool(Begin);
        else assigned.Then(() => PostToPool(Begin));

        void Begin()
        {
            if (image.Offset >= _image.Offset) _image = image;
            if (leaderEpoch <= _leaderEpoch) return;

            _leaderEpoch = leaderEpoch;
            // A broker that remains the leader still has the same log.
            if (_context.Options.OutlivesEpochs && _partition == partition && (_term is not null || _loading is not null))
            {
                _term?.TakeEpoch(leaderEpoch);
                return;
            }

            _partition = partition;
            EndTerm();
            Load();
        }
    }

    /// <summary>Called when this broker cannot run the shard in this epoch or an earlier one.</summary>
    public void Resign(int leaderEpoch)
    {
        _isLed = false;
        PostToPool(() => Unload(leaderEpoch));
    }

    /// <summary>Called when the partition is deleted or the broker shuts down.</summary>
    public void Stop()
    {
        _isLed = false;
        Post(() => Unload(int.MaxValue));
    }

    public void MetadataChanged(MetadataImage image, MetadataChanges changes) => PostToPool(() =>
    {
        _image = image;
        _term?.MetadataChanged(image, changes);
    });

    protected internal override void OnDue() => PostToPool(Tick);

    private void Post(Action work) => _mailbox.Post(new ShardAction(work), mayRunHere: true);

    private void PostToPool(Action work) => _mailbox.Post(new ShardAction(work), mayRunHere: false);

    private void Settle()
    {
        // If a step set a deadline that is already due, handle it before the next request.
        if (_term is { IsAheadOfLog: false } term && term.DeadlineMs <= _context.Timers.NowMs) term.Tick();
        if (_term is { IsAheadOfLog: true })
        {
            Drop();
        }
        else
        {
            Arm();
        }
    }

    private void Tick()
    {
        _context.Timers.Cancel(this);
        _armedMs = long.MaxValue;
        if (_reloadAtMs <= _context.Timers.NowMs)
        {
            EndTerm();
            Load();
        }

        _term?.Tick();
    }

    // Leaves a timer that is set for an earlier time: deadlines mostly move later, and a spurious tick is cheaper than rescheduling each
    // time.
    private void Arm()
    {
        long dueMs = Math.Min(_reloadAtMs, _term?.DeadlineMs ?? long.MaxValue);
        if (dueMs >= _armedMs) return;

        _context.Timers.Cancel(this);
        _context.Timers.Add(this, Math.Max(dueMs - _context.Timers.NowMs, 1));
        _armedMs = dueMs;
    }

    private void Load()
    {
        _reloadAtMs = long.MaxValue;
        _unavailableError = ErrorCode.CoordinatorLoadInProgress;
        object loading = new();
        _loading = loading;
        Partition partition = _partition!;
        int leaderEpoch = _leaderEpoch;
        Task<TShard?> shard = Workers.Run(() => LoadAsync(partition, leaderEpoch, loading));
        shard.ThenInline(() => Post(() => Loaded(shard, partition, loading)));
    }

    /// <summary>Loads the log into a new shard; null if the load was cancelled.</summary>
    private async Task<TShard?> LoadAsync(Partition partition, int leaderEpoch, object loading)
    {
        await _context.Loads.EnterAsync().WithoutHostPool();
        try
        {
            long startedMs = _context.Timers.NowMs;
            TShard shard = _context.Create(_index, leaderEpoch);
            ShardLoader loader = new(partition.Log, _context.Options.Log, shard, _context.Options.LoadBufferBytes)
            {
                Progress = bytes => _context.Options.Bound?.SetLoading(_index, bytes),
            };
            FaultPoints.Pass("load of a shard");
            if (!loader.Load(() => _loading != loading)) return null;

            if (loader.SizeBytes > 0)
            {
                BrokerLog.CoordinatorLoaded(
                    _context.Logger, partition.Name, leaderEpoch, loader.RecordCount, loader.SizeBytes, _context.Timers.NowMs - startedMs,
                    loader.UnknownCount);
            }

            return shard;
        }
        finally
        {
            _context.Loads.Release();
            _context.Options.Bound?.SetLoading(_index, 0);
        }
    }

    private void Loaded(Task<TShard?> loaded, Partition partition, object loading)
    {
        if (_loading != loading) return;

        _loading = null;
        if (loaded.Exception?.InnerException is InvalidDataException)
        {
            // The repair logs the damage. Clients keep getting COORDINATOR_LOAD_IN_PROGRESS until it is done.
            ReloadAfter(cause: null);
        }
        else if (loaded.Exception is { } failure)
        {
            ReloadAfter(
                failure.InnerException ?? failure, cause => BrokerLog.CoordinatorLoadFailed(_context.Logger, cause, partition.Name));
        }
        else if (loaded.Result is { } shard)
        {
            _term = new ShardTerm<TShard>(_context, _mailbox, partition, _leaderEpoch, shard);
            _reads = new CommittedReads<TShard>(_context, partition, _index, _leaderEpoch);
            _hasFailed = false;
            _term.Begin(_image);
            _retries.Reset();
        }
    }

    private void Unload(int leaderEpoch)
    {
        _leaderEpoch = Math.Max(_leaderEpoch, leaderEpoch);
        _unavailableError = ErrorCode.NotCoordinator;
        _context.Timers.Cancel(this);
        _armedMs = long.MaxValue;
        _retries.Reset();
        EndTerm();
    }

    private void ReloadAfter(Exception? cause, Action<Exception>? log = null)
    {
        _hasFailed = true;
        TimeSpan pause = TimeSpan.FromMilliseconds(ReloadDelayMs);
        if (cause is not null) pause = _retries.Failed(cause, pause, log);
        _unavailableError = ErrorCode.CoordinatorLoadInProgress;
        _reloadAtMs = _context.Timers.NowMs + (long)pause.TotalMilliseconds;
    }

    private void EndTerm()
    {
        ShardTerm<TShard>? term = _term;
        _reads = null;
        _loading = null;
        _reloadAtMs = long.MaxValue;
        _term = null;
        term?.Close();
    }

    private void Failed(Exception cause)
    {
        bool isDue = _context.Failing.ShouldLog($"coordinator of {_context.Options.Topic}-{_index}", cause.GetType().Name);
        if (_term is { IsDeciding: true } term)
        {
            // The failed step has changed neither the log nor the state that is replayed from it.
            if (isDue) BrokerLog.CoordinatorStepFailed(_context.Logger, cause, _context.Options.Topic, _index);
            term.FailStep();
            Arm();
            return;
        }

        // The state may be partly changed, so reload it from the log.
        if (isDue) BrokerLog.CoordinatorFailed(_context.Logger, cause, _context.Options.Topic, _index);
        Drop(cause);
    }

    private void Drop(Exception? cause = null)
    {
        ShardTerm<TShard>? term = _term;
        _reads = null;
        _term = null;
        term?.Abandon();
        if (_isLed && _loading is null) ReloadAfter(cause);
        Arm();
    }

    private sealed class Command<TResponse>(ShardHost<TShard> host, Action<TShard, ShardStep, Reply<TResponse>> command)
        : WaitingReply<TResponse>, IShardWork
        where TResponse : class
    {
        public void Run()
        {
            if (host._term is { } term)
            {
                term.Execute(command, this);
            }
            else
            {
                Fail(host._unavailableError);
            }
        }
    }
}
