namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>What may happen in a history. A seed draws about a quarter, because faults that always come together hide each other.</summary>
internal enum CopyFeatures
{
    Kills,
    TwoCommands,
    Subsets,
    SlowLine,
    BusySource,
    Outages,
    MovingCoordinators,
    HiddenTopics,
    LateMarkers,
    Purges,
    Retention,
    Compaction,
    ShortTombstones,
    Erasure,
    NewOutputs,
    Resets,
    DeletedTopics,
    ChangedSettings,
    Redpanda,
    SmallSegments,
    LateShareStart,
    LargeTopic,
    DamagedStore,
    Connector,
    LongTransactions,
    FormerReader,
    OwnRights,
}

/// <summary>
/// The clock, the two clusters and the store of one seed. Commands run on the caller's thread, and everything else happens inside their
/// requests and pauses. So does a second command, while the first one stands still and its records go on being copied.
/// </summary>
internal sealed class CopyHistory
{
    private const int EndlessMs = 3_600_000;

    private readonly Action<string>? _tell;
    private readonly HashSet<CopyFeatures> _features;
    private readonly List<ModelCommand> _running = [];
    private readonly SourceNemesis _nemesis;

    public CopyHistory(ulong seed, Action<string>? tell)
    {
        _tell = tell;
        Random = new(seed);
        Age = new(seed);
        IsMirror = seed % 2 == 0;
        _features = [.. Enum.GetValues<CopyFeatures>().Where(_ => Random.Chance(250))];
        Tell(string.Join(' ', _features));
        Source = new(this, "the source");
        Destination = new(this, "the cluster");
        Store = new(this);
        Applications = new(this);
        _nemesis = new(this);
    }

    public SimulatedRandom Random { get; }

    public LogAge Age { get; }

    public bool IsMirror { get; }

    public long WallClockMs { get; private set; } = 1_800_000_000_000;

    public ModelCluster Source { get; }

    public ModelCluster Destination { get; }

    public ModelStore Store { get; }

    public Applications Applications { get; }

    public bool HasFaults { get; set; } = true;

    /// <summary>Whether the topic "large" is copied very slowly.</summary>
    public bool IsLargeSlow { get; set; }

    /// <summary>Runs once inside a request of another command.</summary>
    public Action? SecondCommand { get; set; }

    public bool Has(CopyFeatures feature) => _features.Contains(feature);

    public void Tell(string text) => _tell?.Invoke($"{WallClockMs % 100_000_000,8} {text}");

    public int FetchPauseMs(string topic) => topic == Applications.Large && IsLargeSlow ? 3_000
        : HasFaults && Has(CopyFeatures.Purges) && topic is Applications.Middle or Applications.Results ? Random.Exponential(2_500)
        : HasFaults && Has(CopyFeatures.SlowLine) ? Random.Exponential(1_200) : 0;

    /// <summary>Runs a command until it ends, or kills it after a time.</summary>
    public ModelCommand Run(string name, Action<ModelCommand> work, int killAfterMs = EndlessMs)
    {
        ModelCommand command = new(this, _running.Count == 0 ? name : $"second {name}", WallClockMs + killAfterMs);
        command.Say("begins");
        _running.Add(command);
        try
        {
            command.Try("Failed:", () => work(command));
        }
        catch (OperationCanceledException)
        {
            if (killAfterMs == EndlessMs) throw new InvariantViolation("a command ends", $"{command}");
            command.IsSuccess = false;
        }

        _running.Remove(command);
        Tell($"{name} ends with {(command.IsSuccess ? 0 : 1)}");
        return command;
    }

    /// <summary>When to kill a command that ends by itself.</summary>
    public int DrawKill(int msMax) => HasFaults && Has(CopyFeatures.Kills) && Random.Chance(500) ? Random.Next(msMax) : EndlessMs;

    /// <summary>Lets time pass while no command runs.</summary>
    public void Wait(long ms)
    {
        const int Turns = 30;
        for (int turn = 0; turn < Turns; turn++) Turn(ms / Turns);
        if (HasFaults && Has(CopyFeatures.Erasure) && Random.Chance(500)) Applications.Table.EraseAtOnce();
    }

    public void Turn(long ms, bool admitsOthers = true)
    {
        WallClockMs += ms;
        if (_running is [.., var current] && WallClockMs >= current.KillAtMs) throw new OperationCanceledException();
        if (WallClockMs >= Source.DownUntilMs) Applications.Step();
        if (HasFaults && Random.Chance(40)) _nemesis.Act();
        if (HasFaults && Has(CopyFeatures.Erasure) && Random.Chance(10)) Applications.Table.EraseAtOnce();
        foreach (ModelCommand command in _running) command.Copiers.ForEach(static copier => copier.Step());
        if (!IsMirror && Random.Chance(20)) UploadSegments();
        if (admitsOthers) AdmitSecondCommand(20);
    }

    public void AdmitSecondCommand(int perMille)
    {
        if (_running.Count != 1 || SecondCommand is not { } second || !Random.Chance(perMille)) return;
        SecondCommand = null;
        second();
    }

    private void UploadSegments()
    {
        foreach (ModelTopic topic in Destination.Topics.Values.Where(static topic => topic.Properties.ContainsKey("remote.storage.enable")))
        {
            topic.Logs.ForEach(static log => log.LocalStart = log.End);
        }
    }
}
