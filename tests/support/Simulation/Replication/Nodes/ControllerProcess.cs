using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>The metadata after one batch of the quorum's log.</summary>
internal sealed record MetadataStep(MetadataImage Image, MetadataChanges Changes);

/// <summary>
/// A voter of the quorum with the controller on top. It decides, commits and responds to one command at a time. Its disk never fails; the
/// quorum simulation covers disk faults.
/// </summary>
internal sealed class ControllerProcess : Actor
{
    private readonly RaftNode _raft;
    private readonly MetadataController _controller;
    private readonly List<MetadataStep> _steps = [];
    private readonly Dictionary<long, TaskCompletionSource<RaftResponse?>> _asked = [];
    private readonly Queue<Action> _commands = new();
    private readonly List<TaskCompletionSource> _readers = [];
    private Action? _answer;
    private int _activeEpoch = -1;
    private long _wakeMs = long.MaxValue;
    private bool _isSettling;

    public ControllerProcess(ClusterHistory history, int id, Cluster.SimulatedDisk disk, ControllerFiles? files)
        : base(history, id)
    {
        Disk = disk;
        Files = files;
        RaftOptions options = new(new ReplicaKey(id, DirectoryId.Zero))
        {
            ElectionTimeoutMs = 150,
            ElectionBackoffMaxMs = 150,
            FetchTimeoutMs = 600,
            FetchWaitMs = 250,
            RequestTimeoutMs = ClusterNetwork.TimeoutMs,
        };
        VoterSet voters = new(history.Quorum.Ids.Select(voter => new Voter(new ReplicaKey(voter, DirectoryId.Zero), [], 0, 0)));
        _raft = new RaftNode(options, files?.Start(options, voters) ?? disk.Load(), disk.State, voters, Random.Fork(), NowMs);
        _controller = new MetadataController(history.Swarm.Settings.OfController(id), history.NextId)
        {
            WallClockMs = () => history.Quorum.Clock.WallMs,
        };
        After(0, FenceSilent);
    }

    public Cluster.SimulatedDisk Disk { get; }

    /// <summary>Only in histories that roll disks back.</summary>
    public ControllerFiles? Files { get; }

    public bool IsActive => _raft.Role == RoleKind.Leader && _activeEpoch == _raft.Epoch;

    private long NowMs => History.Timeline.NowMs;

    private long Applied => _controller.Image.Offset + 1;

    public Task<TResponse?> ExecuteAsync<TResponse>(Func<MetadataController, long, Decision<TResponse>> command)
        where TResponse : class
    {
        TaskCompletionSource<TResponse?> answered = new();
        _commands.Enqueue(() =>
        {
            Decision<TResponse> decision = command(_controller, NowMs);
            Propose(decision.Records, decision.IsAtomic);
            _answer = () => answered.SetResult(decision.Response);
        });
        return answered.Task;
    }

    /// <summary>What is committed after the steps that a broker knows, as soon as there is any.</summary>
    public async Task<List<MetadataStep>?> ReadAsync(int known)
    {
        if (_steps.Count <= known)
        {
            _readers.Add(new TaskCompletionSource());
            await _readers[^1].Task;
        }

        return _steps[Math.Min(known, _steps.Count)..];
    }

    /// <summary>The connection of a broker breaks, and a new one is refused.</summary>
    public void NoticeDeath(int broker, long epoch) => After(Random.Exponential(30), () => _commands.Enqueue(() =>
    {
        IReadOnlyList<IMessage> records = _controller.FenceEarly(broker, epoch, NowMs).Records;
        if (records.OfType<PartitionChangeRecord>().Any(static change => change.Leader == PartitionImage.NoLeader))
        {
            throw new InvariantViolation("EarlyFencingIsHarmless", $"a partition has no leader without broker {broker}");
        }

        Propose(records, isAtomic: false);
    }));

    public override void Settle()
    {
        if (_isSettling) return;
        _isSettling = true;
        do
        {
            while (_raft.HasReady) CarryOut(_raft.TakeReady());
        }
        while (TakeTurn());
        _isSettling = false;
        if (_raft.DeadlineMs >= _wakeMs) return;
        long wakeMs = _wakeMs = Math.Max(_raft.DeadlineMs, NowMs);
        After(wakeMs - NowMs, () =>
        {
            if (_wakeMs == wakeMs) _wakeMs = long.MaxValue;
            _raft.Tick(NowMs);
        });
    }

    private bool TakeTurn()
    {
        if (!IsActive)
        {
            _answer = null;
            _commands.Clear();
        }

        if (_raft.Role != RoleKind.Leader || Applied != _raft.EndOffset) return false;
        if (!IsActive)
        {
            History.Note(Situation.ControllerFailedOver, History.IsFaulty && History.Swarm.Controllers > 1);
            _activeEpoch = _raft.Epoch;
            _controller.ForgetSessions();
            RollbackEvidence rollback = Files is null ? RollbackEvidence.None : ControllerActivation.EvidenceOf(Files.Log, _raft.Epoch);
            Propose(_controller.RecoverFromLoss(Files?.Log.Undone.Count ?? 0, rollback), isAtomic: true);
            Propose(_controller.Activate(BootstrapRecords.For(FeatureCatalog.HighestMetadataVersion)), isAtomic: true);
            _commands.Enqueue(Register);
            return true;
        }

        _answer?.Invoke();
        _answer = null;
        if (!_commands.TryDequeue(out Action? command)) return false;
        command();
        return true;
    }

    private void Register()
    {
        Files?.Log.Undone.Clear();
        foreach (ControllerProcess voter in History.Quorum.Ids.Select(id => History.Quorum[id]!).Where(static voter => voter.IsAlive))
        {
            voter.Files?.Log.Restored.Clear();
        }

        ControllerRegistrationRequest request =
            new() { ControllerId = Id, Features = [new() { Name = OwnNodes.Feature, MaxSupportedVersion = OwnNodes.Level }] };
        if (!_controller.Image.Controllers.ContainsKey(Id)) Propose(_controller.RegisterController(request).Records, isAtomic: true);
    }

    private void FenceSilent()
    {
        _commands.Enqueue(() => Propose(_controller.FenceExpiredBroker(NowMs), isAtomic: false));
        After(100, FenceSilent);
    }

    // Records that need not be atomic are sometimes split into batches, so the next leader may have only some of them.
    private void Propose(IReadOnlyList<IMessage> records, bool isAtomic)
    {
        if (records.Count == 0) return;
        foreach (IMessage[] batch in _controller.WithClockEpochs(records).Chunk(isAtomic || Random.Chance(700) ? records.Count : 1))
        {
            _raft.Propose(batch.Length, BitConverter.GetBytes(History.Quorum.Batches.Count));
            History.Quorum.Batches.Add(batch);
        }
    }

    private void CarryOut(Ready ready)
    {
        if (ready.QuorumState is { } state) Disk.Write(state);
        if (ready.TruncateTo is { } cut) Disk.TruncateTo(cut);
        foreach (RaftEntry entry in ready.Entries) Disk.Append(entry);
        Files?.Write(ready, isOnlyVoter: History.Swarm.Controllers == 1);
        foreach (RaftMessage message in ready.Messages) Send(message);
        while (Applied < ready.HighWatermark) Apply(Disk.Read(Applied, 1)[0]);
        if (ready.HighWatermark is not null)
        {
            _readers.ForEach(reader => reader.SetResult());
            _readers.Clear();
        }

        _raft.Advance(ready, NowMs);
    }

    private void Apply(RaftEntry entry)
    {
        IMessage[] records = entry.Control is null ? History.Quorum.Batches[BitConverter.ToInt32(entry.Bytes.Span)] : [];
        MetadataChanges changes = _controller.Apply(records, entry.NextOffset - 1, entry.Epoch);
        _steps.Add(new MetadataStep(_controller.Image, changes));
        History.Metadata.Committed(this, _controller.Image);
    }

    private void Send(RaftMessage message)
    {
        if (message is RaftFetchResponse { ReadFrom: { } offset } fetch)
        {
            message = fetch with { ReadFrom = null, Entries = Disk.Read(offset, Random.Next(1, 6)) };
        }

        if (message is not RaftResponse response)
        {
            Spawn(() => AskAsync(message));
        }
        else if (_asked.Remove(response.CorrelationId, out TaskCompletionSource<RaftResponse?>? asked))
        {
            asked.SetResult(response);
        }
    }

    private async Task AskAsync(RaftMessage request)
    {
        if (await CallAsync(History.Quorum[request.Destination], voter => voter.AnswerAsync(request)) is { } response)
        {
            _raft.Step(response with { CorrelationId = request.CorrelationId }, NowMs);
        }
    }

    private Task<RaftResponse?> AnswerAsync(RaftMessage request)
    {
        long number = History.NextNumber();
        TaskCompletionSource<RaftResponse?> answered = _asked[number] = new();
        _raft.Step(request with { CorrelationId = number }, NowMs);
        return answered.Task;
    }
}
