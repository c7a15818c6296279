using KafkaCompatBroker.Coordinators.Groups;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupDescribeResponse;

namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>
/// A streams group: threads of several processes that join, crash, reconcile slowly and lose responses, deleted internal topics, changes to
/// the number of standby tasks, crashes of the coordinator, failed appends. No task has two active owners or two threads in one process,
/// and in the end all tasks are assigned evenly.
/// </summary>
internal sealed class StreamsHistory : GroupHistory
{
    private readonly SimulatedRandom _random;
    private readonly ConsumerRun _run;
    private readonly List<StreamsThread> _threads = [];
    private readonly int _partitions;
    private DescribedGroup _group = new();
    private int _describedAt;
    private int _standbys;
    private int _ids;

    public StreamsHistory(SimulatedRandom random)
    {
        (_random, _partitions, _standbys) = (random, random.Next(1, 6), random.Next(3));
        _run = new(new GroupSettings
        {
            StreamsAssignmentIntervalMs = random.Next(2) * 1_000,
            StreamsInitialRebalanceDelayMs = random.Next(2) * 3_000,
            StreamsStandbyReplicas = _standbys,
        });
        _run.SetTopic("in", _partitions);
    }

    public override GroupRun Shell => _run.Shell;

    protected override int Disturbances => 80;

    protected override string Disturb()
    {
        int what = _random.Next(50);
        switch (what)
        {
            case < 4 when _threads.Count < 6:
            case var _ when _threads.Count == 0:
                _threads.Add(new(_run, $"m{++_ids}", $"p{_random.Next(4)}") { InstanceId = _random.Chance(300) ? $"i{_ids}" : null });
                return "a thread starts";
            case 4:
                Reload();
                return "the coordinator crashes";
            case 5:
                _standbys = _random.Next(3);
                _run.SetGroupConfig("streams.num.standby.replicas", $"{_standbys}");
                return $"{_standbys} standby tasks are wanted";
            case 6 when _random.Chance(300):
                _run.DeleteTopic("log");
                return "the changelog is deleted";
            case 7 or 8:
                _run.FailsToAppend = !_run.FailsToAppend && _random.Chance(200);
                return "appends fail, or no longer";
            case < 14:
                _run.Advance(_random.Next(8_000));
                return "time passes";
            default:
                StreamsThread thread = _random.Pick(_threads);
                return $"{thread.MemberId} {Disturb(thread, what)}";
        }
    }

    protected override void Check()
    {
        if (_describedAt != _run.LogLength) (_describedAt, _group) = (_run.LogLength, Describe());

        // A member that was removed and does not know it yet cannot commit.
        StreamsThread[] members = [.. _threads.Where(thread => _group.Members.Any(member => member.MemberId == thread.MemberId))];
        Require(AreDistinct(members.SelectMany(static thread => thread.Active)), "a task has two active owners");
        Require(
            AreDistinct(members.SelectMany(thread => thread.Active.Concat(thread.Standby), (thread, task) => (thread.ProcessId, task))),
            "a process has a task twice");
    }

    protected override void Settle()
    {
        // Runs until no record was written for longer than the session timeout.
        for (int round = 0, calm = 0; calm < 5; round++)
        {
            Require(round < 60, "the group does not come to rest");
            int lengthBefore = _run.LogLength;
            foreach (StreamsThread thread in _threads)
            {
                Acted();
                thread.Beat();
                thread.Reconcile();
                Check();
            }

            _run.Advance(10_000);
            calm = _run.LogLength == lengthBefore ? calm + 1 : 0;
        }

        Reload();
        Require(Describe().Members.Length == _threads.Count, "the members are not the threads that live");
        if (_threads.Count == 0) return;
        int[] counts = [.. _threads.Select(static thread => thread.Active.Length)];
        int copies = Math.Min(_standbys, _threads.DistinctBy(static thread => thread.ProcessId).Count() - 1);
        Require(_group.GroupState == "Stable" && counts.Sum() == 2 * _partitions, "a task is not done");
        Require(counts.Max() - counts.Min() <= 1, "tasks are not spread evenly");
        Require(_threads.Sum(static thread => thread.Standby.Length) == copies * _partitions, "standby tasks are missing");
    }

    protected override string State()
    {
        DescribedGroup group = Describe();
        return $"{group.GroupState} {group.GroupEpoch} {group.AssignmentEpoch}" + string.Concat(group.Members.Select(static member =>
            $"\n{member.MemberId}/{member.InstanceId}/{member.ProcessId} epoch {member.MemberEpoch} has {Text(member.Assignment)} should "
            + Text(member.TargetAssignment)).Order(StringComparer.Ordinal));
    }

    private static string Text(AssignmentData tasks) => $"{Text(tasks.ActiveTasks)}({Text(tasks.StandbyTasks)})";

    private static string Text(TaskIds[] tasks) =>
        string.Concat(tasks.Select(static part => $"{part.SubtopologyId}[{string.Join(',', part.Partitions)}]"));

    private static bool AreDistinct<T>(IEnumerable<T> all) => all.All(new HashSet<T>().Add);

    private void Require(bool holds, string otherwise)
    {
        if (!holds) throw new InvariantViolation("streams group", $"{otherwise}\n{State()}");
    }

    private string Disturb(StreamsThread thread, int what)
    {
        switch (what)
        {
            case 14:
                _threads.Remove(thread);
                return "dies";
            case 15 or 16:
                _threads.Remove(thread);
                thread.Leave();
                if (thread.InstanceId is not null)
                {
                    _threads.Add(new(_run, $"m{++_ids}", thread.ProcessId) { InstanceId = thread.InstanceId });
                }

                return "leaves, and starts again if it is static";
            case < 30:
                thread.Reconcile();
                return "does what it was told";
            default:
                bool loses = _random.Chance(100);
                return $"says that it is alive: {thread.Beat(loses).ErrorCode}{(loses ? ", which it does not hear" : "")}";
        }
    }

    private void Reload()
    {
        string before = State();
        _run.Reload(_random);
        Require(State() == before, $"the log does not hold everything of\n{before}");
    }

    private DescribedGroup Describe() =>
        Shell.Call<DescribedGroup>((step, reply) => _run.Shard.StreamsGroupDescribe(step, ConsumerRun.GroupId, reply)).RequiredResponse;
}
