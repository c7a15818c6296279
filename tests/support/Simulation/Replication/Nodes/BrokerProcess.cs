using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Directories;
using KafkaCompatBroker.Broker.Partitions.DiskFaults;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Checks;
using KafkaCompatBroker.Simulation.Replication.Tiered;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>One run of a broker: the product's logs, partitions and timers, taken through a broker's life in the product's order.</summary>
internal sealed class BrokerProcess : Actor
{
    private const int RetryMs = 100;

    private static readonly TimeSpan FaultInterval = TimeSpan.FromMilliseconds(100);

    private static readonly LogStoreOptions StoreOptions = new()
    {
        Directories = [ClusterSettings.Directory],
        RecoveryThreads = 1,
        HighWatermarkCheckpointMs = 1_000,
        OffsetCheckpointMs = 2_000,
        LogStartCheckpointMs = 2_000,
        InitialTaskDelayMs = 1_000,
        RetentionCheckMs = 2_000,
        RecoveryStateMs = 3_000,
        RecoveryStateBytesMin = 1,
    };

    private static readonly BrokerRegistrationRequest.Feature[] Features =
    [
        .. FeatureCatalog.Supported.Select(feature => new BrokerRegistrationRequest.Feature
        {
            Name = feature.Key, MinSupportedVersion = feature.Value.Lowest, MaxSupportedVersion = feature.Value.Highest,
        }),
        new() { Name = OwnNodes.Feature, MaxSupportedVersion = OwnNodes.Level },
    ];

    private readonly MetadataPublisher _publisher = new();
    private readonly Dictionary<int, FollowerLane> _followers = [];
    private long _wakeMs;
    private int? _stopsForMs;
    private bool _hasReplicas;

    public BrokerProcess(BrokerMachine machine)
        : base(machine.History, machine.Id)
    {
        Machine = machine;
        Timers = new TimerQueue(machine.Clock, WakeIn);
        Lane = new DiskLane(this);
        bool isTiered = History.Swarm.Settings.IsTiered;
        LogStoreOptions options = isTiered ? StoreOptions with { InitialTaskDelayMs = 0, RetentionCheckMs = 300 } : StoreOptions;
        Logs = LogStore.Open(options, machine.Clock, NullLogger.Instance, _ => machine.Disk.Mount(History.IsWindows), _ => Lane);
        Proposer = new IsrProposer(this);
        Host = new(
            History.Swarm.Settings.OfBroker(Id), Logs, Proposer.Submit, fetchers: null, static () => true,
            _ => isTiered ? new SimulatedTieringHost(this).Create() : null, machine.Clock, NullLogger.Instance);
        if (Logs.Directories[0] is { Meta: null } unformatted)
        {
            unformatted.WriteMeta(new MetaProperties(ClusterSettings.ClusterId, Id, DirectoryId), default);
        }

        Host.Load(History.Metadata.Image);
        PreviousEpoch = new NodeDirectories(Logs, Logs.Directories, Logs.Directories[0], ClusterSettings.ClusterId, new TieredLogs(Id, []))
            .PreviousEpoch;
        Host.CatchUps.PreviousEpoch = PreviousEpoch;
        _publisher.Subscribe(Host.CatchUps.Observe);
        Coordinators = new BrokerCoordinators(this);
        Requests = new BrokerRequests(this);
        BrokerConnections connections = new(this);
        ProcessClock clock = new(this, Lane.ShowingStall);
        Faults = new(Host, Logs, connections, () => Epoch, clock, RunLater) { Interval = FaultInterval };
        new WithdrawnLogStarts(Host, connections, clock) { Interval = FaultInterval }.AddTo(Faults);
    }

    public BrokerMachine Machine { get; }

    public TimerQueue Timers { get; }

    public DiskLane Lane { get; }

    public LogStore Logs { get; }

    public PartitionHost Host { get; }

    public IsrProposer Proposer { get; }

    public BrokerCoordinators Coordinators { get; }

    public BrokerRequests Requests { get; }

    public DiskFaultDriver Faults { get; }

    public long PreviousEpoch { get; }

    /// <summary>The broker epoch; -1 until it is registered.</summary>
    public long Epoch { get; private set; } = -1;

    public bool IsServing { get; private set; }

    public bool IsStopping => _stopsForMs is not null;

    /// <summary>A fault is scheduled for this process.</summary>
    public bool IsDoomed { get; set; }

    public long WallMs => Machine.Clock.WallMs;

    private Uuid DirectoryId => new(5, (ulong)Id);

    public Partition? Find(TopicPartition name) =>
        Host.Find(name.Topic, name.Partition, out Partition? partition) == ErrorCode.None ? partition : null;

    /// <summary>The leader of a partition, as far as this broker knows.</summary>
    public BrokerProcess? LeaderOf(TopicPartition name) => History.Serving(Host.Placement(name.Topic, name.Partition)?.Leader ?? -1);

    /// <summary>Begins a controlled shutdown.</summary>
    public void StopFor(int downMs) => _stopsForMs = downMs;

    public override void Settle()
    {
        if (!IsAlive) return;
        History.Replicas.Look(this);
        PauseChecks.Look(this);
    }

    public async Task RunAsync()
    {
        // Its only directory is gone, and with it what the kernel had not written.
        Logs.DirectoryFailed += () =>
        {
            History.Note(Situation.SyncFailed);
            Tell($"its log directory fails");
            if (!Machine.Disk.FailsToSync && !Machine.Disk.Failures.HasDeviceFailed)
            {
                Fail(new InvariantViolation("OnlyDevicesFail", $"{Logs.Directories[0].Failure}"));
            }

            After(0, () => Machine.LosePower(Random.Next(1_000)));
        };
        StrayReplicas strays = new(Id, Logs);
        _publisher.Subscribe(strays.Observe);
        Spawn(FollowMetadataAsync);
        Epoch = await RegisterAsync();
        Logs.BeginRun(Epoch);
        while (_publisher.Image.Offset < Epoch) await SleepAsync(20);
        strays.SetAside(_publisher.Image);
        Host.SubscribeTo(_publisher);
        Faults.Start(_publisher);
        _hasReplicas = true;
        if (History.Swarm is { FlipsBits: true } or { LosesLogs: true } or { IsRestored: true }) Spawn(new ReplicaRepairer(this).RunAsync);
        TakeRoles(new MetadataChanges());
        KeepHouse();
        while (await BeatAsync() is var response && response is not { ShouldShutDown: true })
        {
            // A start that cannot succeed ends, and is tried again.
            bool isOvertaken = !IsServing && response?.ErrorCode == ErrorCode.StaleBrokerEpoch;
            History.Note(Situation.RegistrationOvertaken, isOvertaken);
            if (isOvertaken) Machine.Kill(RetryMs);
            await SleepAsync(IsServing && !IsStopping ? ClusterSettings.HeartbeatMs : RetryMs);
        }

        Host.Stop();
        Machine.Stop(_stopsForMs!.Value);
    }

    private async Task<long> RegisterAsync()
    {
        BrokerRegistrationRequest request = new()
        {
            BrokerId = Id,
            ClusterId = ClusterSettings.ClusterId,
            IncarnationId = History.NextId(),
            Features = Features,
            LogDirs = [DirectoryId],
            PreviousBrokerEpoch = PreviousEpoch,
        };
        History.Metadata.Registers(request);
        while (true)
        {
            BrokerRegistrationResponse? response = await History.Quorum.CallAsync(
                this, (controller, nowMs) => controller.RegisterBroker(request, controller.Image.Offset + 1, nowMs));
            if (response is { ErrorCode: ErrorCode.None }) return response.BrokerEpoch;
            await SleepAsync(RetryMs);
        }
    }

    private Task<BrokerHeartbeatResponse?> BeatAsync()
    {
        BrokerHeartbeatRequest request = new()
        {
            BrokerId = Id,
            BrokerEpoch = Epoch,
            CurrentMetadataOffset = _publisher.Image.Offset,
            WantShutDown = IsStopping,
        };
        return History.Quorum.CallAsync(this, (controller, nowMs) => controller.BrokerHeartbeat(request, nowMs));
    }

    private async Task FollowMetadataAsync()
    {
        for (int known = 0; ;)
        {
            int asked = known;
            ControllerProcess? source = History.Quorum.Guess(Random);
            if (source is null) await SleepAsync(RetryMs);
            if (await CallAsync(source, controller => controller.ReadAsync(asked)) is not { } steps) continue;
            if (History.IsFaulty && History.Swarm.MetadataDelayMs > 0) await SleepAsync(Random.Exponential(History.Swarm.MetadataDelayMs));
            known += steps.Count;
            foreach (MetadataStep step in steps)
            {
                _publisher.Publish(step.Image, step.Changes);
                if (_hasReplicas) TakeRoles(step.Changes);
            }
        }
    }

    private void TakeRoles(MetadataChanges changes)
    {
        IsServing |= Host.Image.IsAlive(Id);
        foreach (int leader in Host.Image.Brokers.Keys)
        {
            if (leader == Id) continue;
            if (!_followers.TryGetValue(leader, out FollowerLane? lane)) _followers[leader] = lane = new FollowerLane(this, leader);
            lane.TakeReplicas();
        }

        Coordinators.MetadataChanged(changes);
        Host.Tier?.MetadataChanged(changes);
    }

    private void KeepHouse()
    {
        After(Host.LagTimeMaxMs / 2, KeepHouse);

        // The store takes its logs in an order that differs from one run of the simulation to the next: no fault falls in between.
        Machine.Life.Unharmed(() => Machine.Disk.Failures.Suspended(() =>
        {
            if (!Machine.IsDiskFrozen) Lane.KeepHouse();
        }));
        Lane.Watch();
        int open = Logs.Directories[0].LogCount;
        Host.OpenOffline();
        if (Logs.Directories[0].LogCount > open) TakeRoles(new MetadataChanges());
        foreach (Partition partition in Host.Partitions) partition.MaybeShrinkIsr(WallMs);
    }

    private Task RunLater(Func<Task> work)
    {
        After(0, () => Lane.ShowingStall(() => Spawn(work)));
        return Task.CompletedTask;
    }

    private void WakeIn(long delayMs)
    {
        long wakeMs = _wakeMs = Timers.NowMs + delayMs;
        After(delayMs, () =>
        {
            if (_wakeMs == wakeMs && Timers.RunDue() is >= 0 and var waitMs) WakeIn(waitMs);
        });
    }
}
