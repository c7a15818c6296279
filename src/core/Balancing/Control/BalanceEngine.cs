using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>
/// The balancer of one active controller; each leader epoch gets a new one. A round has two parts: <see cref="Prepare"/> may plan, which
/// is slow, and runs outside the controller's turn; <see cref="Decide"/> runs inside it. Not thread-safe.
/// </summary>
public sealed class BalanceEngine
{
    private const long PlanIntervalMs = 10_000;
    private const long ReportWaitMs = 10_000;

    // Tools such as Cruise Control reassign in batches, so a gap between two reassignments does not mean that they are done.
    private const long OperatorPauseMs = 30 * 60 * 1000;

    private readonly LoadReader _reader;
    private BalanceView? _plannedFor;
    private BalanceGoal _plannedLastGoal;
    private (int Id, bool IsActive, bool IsLost)[] _plannedBrokers = [];
    private long _plannedAtMs;
    private bool _isPlanUsed;
    private bool _isEveningOut;
    private long? _reportsMissingSinceMs;
    private (string? Note, long AtMs) _reassigned;

    public BalanceEngine() => _reader = new LoadReader(Brokers, Moves);

    /// <summary>The multiple of balance.bytes.per.second that is in force, because moves did not catch up at a lower one.</summary>
    public int RateFactor => Moves.RateFactor;

    internal BrokerHistory Brokers { get; } = new();

    internal MoveHistory Moves { get; } = new();

    /// <summary>The steps that have not started.</summary>
    internal BalancePlan Plan { get; private set; } = BalancePlan.Empty;

    /// <summary>Why some goals are not being planned; null when all that apply are.</summary>
    internal string? Waiting { get; private set; }

    public BalanceRound Prepare(BalanceView view, DiskReports disks, IReadOnlyCollection<int> voters, long nowMs)
    {
        ClusterSurvey survey = new(view);
        Brokers.Observe(view, survey, nowMs);
        bool hasWaveEnded = Moves.Observe(view, disks, nowMs);
        string? note = view.Notes.Reassigned;
        if (note != _reassigned.Note || survey.ReassignedByOthers.Count > 0) _reassigned = (note, nowMs);
        bool hasAllReports = view.Image.Brokers.Values.All(broker => !broker.IsActive || !broker.IsOwn() || disks.Has(broker.Id));
        _reportsMissingSinceMs = hasAllReports ? null : _reportsMissingSinceMs ?? nowMs;
        BalanceGoal lastGoal = ChooseGoals(view, note is not null || survey.ReassignedByOthers.Count > 0, hasAllReports);

        (int, bool, bool)[] brokers = survey.Nodes.Keys.ToArray(id => (id, view.Image.IsActive(id), Brokers.Lost.Contains(id)));
        bool isDue = _plannedFor is null || hasWaveEnded || nowMs - _plannedAtMs >= PlanIntervalMs
            || _plannedLastGoal != lastGoal || !_plannedBrokers.SequenceEqual(brokers)
            || (_isPlanUsed && !view.Running.Any())
            || !ReferenceEquals(_plannedFor.Context.Dynamic.OfCluster, view.Context.Dynamic.OfCluster);
        bool plans = isDue && !(nowMs - _reportsMissingSinceMs < ReportWaitMs);
        List<Move> wave = [];
        if (plans)
        {
            Plan = BalancePlanner.Plan(_reader.Read(view, survey, disks), lastGoal, _isEveningOut || view.IsOnce);
            Move[] running = view.Running.ToArray(own => own.Move with { Bytes = MoveHistory.BytesLeft(own, disks) });
            if (lastGoal >= BalanceGoal.EvenReplicas) _isEveningOut = Plan.Moves.Concat(running).Any(IsEveningOut);
            if (!view.IsPaused) wave = Wave.Next(Plan, running);
            _plannedFor = view;
            _plannedLastGoal = lastGoal;
            _plannedBrokers = brokers;
            _plannedAtMs = nowMs;
            _isPlanUsed = wave.Count > 0;
        }

        return new BalanceRound(view, survey, disks, wave, voters, nowMs)
        {
            IsBalanced = plans && lastGoal == BalanceGoal.EvenLeaders && Plan.Moves.Count == 0 && !view.Running.Any(),
            HasOperatorPauseEnded = nowMs - _reassigned.AtMs >= OperatorPauseMs,
        };

        static bool IsEveningOut(Move move) => move.Goal == BalanceGoal.EvenReplicas;
    }

    /// <summary>The records of a round, to be written atomically, and one log line for each thing that they do.</summary>
    /// <param name="view">The controller's current state, which may be newer than the round's.</param>
    /// <param name="round">The result of <see cref="Prepare"/>.</param>
    public Decision<IReadOnlyList<string>> Decide(BalanceView view, BalanceRound round)
    {
        // An operator has reassigned partitions since the round was prepared.
        if (!ReferenceEquals(view.Notes.Source, round.View.Notes.Source))
        {
            _plannedFor = null;
            return Decision<IReadOnlyList<string>>.WithoutRecords([]);
        }

        RoundDecision decision = new(this, view, round);
        List<Move> started = decision.Decide();
        foreach (Move move in started) Moves.Started(move, round.NowMs);
        if (started.Count > 0) Plan = Plan with { Moves = [.. Plan.Moves.Except(started)] };
        return new Decision<IReadOnlyList<string>>(decision.Records, decision.Lines);
    }

    /// <summary>Plans all that a view asks for, as if nothing had to wait. The engine's state does not change.</summary>
    internal (ClusterLoad Load, BalancePlan Plan) Preview(BalanceView view, DiskReports disks, BalanceGoal lastGoal)
    {
        ClusterLoad load = new LoadReader(Brokers, new MoveHistory()).Read(view, new ClusterSurvey(view), disks);
        return (load, BalancePlanner.Plan(load, lastGoal, isEveningOut: true));
    }

    /// <summary>Makes the next round plan, because a command has changed the notes.</summary>
    internal void Accept(BalancePlan preview)
    {
        _plannedFor = null;
        Plan = preview;
    }

    internal long BytesPerSecond(BalanceView view) => RateFactor * view.Setting(BalanceDefinitions.BytesPerSecond);

    private BalanceGoal ChooseGoals(BalanceView view, bool isOperatorActive, bool hasAllReports)
    {
        string? reason = isOperatorActive ? "an operator has reassigned partitions in the last 30 minutes"
            : Brokers.Disturbance ?? (hasAllReports ? null : "a broker has not reported its disks");
        Waiting = view.Repairs && reason is not null ? $"Balancing waits: {reason}." : null;
        return !view.Repairs || isOperatorActive ? BalanceGoal.ReplicationFactor
            : reason is not null ? BalanceGoal.Racks
            : view.EvensOut ? BalanceGoal.EvenLeaders : BalanceGoal.DiskLimit;
    }
}
