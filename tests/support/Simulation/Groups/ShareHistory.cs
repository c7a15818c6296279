using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>
/// A share group on one partition: members that join, leave and acknowledge at random, failed writes, new leaders and old ones that keep
/// writing, crashes of both coordinators. A record has one holder and is delivered until it is settled but not afterwards, and acquisition
/// locks expire.
/// </summary>
internal sealed class ShareHistory : GroupHistory
{
    private static readonly string[] Members = ["a", "b", "c", "d"];

    private readonly SimulatedRandom _random;
    private readonly ConsumerRun _run = new(new GroupSettings { ShareAssignmentIntervalMs = 0 });
    private readonly Dictionary<string, (int Epoch, bool IsAssigned)> _members = [];
    private readonly List<DeliveryChange> _writing = [];
    private readonly SharePartitionKey _key;
    private readonly DeliveryLimits _limits;
    private readonly SharedRecords _records;
    private readonly ShareStateRun _states;
    private DeliveryWindow _window = new(0, []);
    private int _leaderEpoch;

    public ShareHistory(SimulatedRandom random, LogAge age)
    {
        _random = random;
        _key = new(ConsumerRun.GroupId, _run.SetTopic("t", 1), 0);
        _limits = new(random.Next(10, 60), random.Next(2, 7), LockMs: 15_000, AllowsRenewal: true) { HasDeadLetters = random.Chance(500) };
        _records = new(random, _limits, age);
        _states = new(Shell);
        _states.Ask((shard, step, reply) => shard.Initialize(step, _key, 0, 0, reply));
    }

    public override GroupRun Shell => _run.Shell;

    protected override int Disturbances => 150;

    protected override string Disturb()
    {
        string member = _random.Pick(Members);
        return _random.Next(40) switch
        {
            < 14 when _members.GetValueOrDefault(member).IsAssigned => Fetch(member),
            < 16 => Beat(member),
            < 26 => Acknowledge(member, () => _random.Chance(300) ? null : (AcknowledgeType)_random.Next(5)),
            < 31 => EndWrite(isWritten: _random.Chance(800)),
            < 34 => Advance(_random.Next(12_000)),
            < 36 => SendLetters(),
            36 => Leave(member),
            37 => ChangeLeader(),
            _ => CrashCoordinators(),
        };
    }

    protected override void Check()
    {
        Require(!(_records.FirstOpen < _window.StartOffset), "the start offset has passed a record that is not settled");
        int held = _records.HeldCount, most = _limits.RecordLocks + (2 * SharedRecords.BatchRecordsMax);
        Require(_window.HasLocks == (held > 0), "locks do not end when they should");
        Require(held <= most && _window.RangeCount <= 2 * most, "more records are on their way than may be");
    }

    protected override void Settle()
    {
        EndWrite(isWritten: true);
        Advance(_limits.LockMs);
        for (int round = 0; _records.FirstOpen is not null; round++)
        {
            Require(round < 500, "a record is never delivered");
            Acted();
            Fetch(Members[0]);
            Acknowledge(Members[0], static () => AcknowledgeType.Accept);
            EndWrite(isWritten: true);
            SendLetters();
            Check();
        }

        for (int round = 0; round < 4; round++)
        {
            Advance(20_000);
            foreach (string member in Members) Beat(member);
        }

        Require(_members.Values.All(static member => member.IsAssigned), "a member is left without a partition");
        Require(_states.LogLength == 1, "the log of a group at rest is more than one snapshot");
        CrashCoordinators();
        ChangeLeader();
        Fetch(Members[0]);
    }

    protected override string State() => $"from {_window.StartOffset} to {_window.EndOffset} in {_window.RangeCount} ranges";

    private static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new InvariantViolation("share group", otherwise);
    }

    private ShareGroupHeartbeatResponse Send(string member, int epoch) => _run.Call<ShareGroupHeartbeatResponse>((step, reply) =>
        _run.Shard.ShareGroupHeartbeat(
            step, new("client", "/127.0.0.1", 1),
            new() { GroupId = _key.GroupId, MemberId = member, MemberEpoch = epoch, SubscribedTopicNames = epoch == 0 ? ["t"] : null },
            reply))!;

    private string Beat(string member)
    {
        (int epoch, bool isAssigned) = _members.GetValueOrDefault(member);
        ShareGroupHeartbeatResponse response = Send(member, epoch);
        _members[member] = response.ErrorCode != ErrorCode.None ? default
            : (response.MemberEpoch, response.Assignment is { } given ? given.TopicPartitions.Length > 0 : isAssigned);
        return $"{member} says that it is alive: {response.ErrorCode}";
    }

    private string Leave(string member)
    {
        Send(member, -1);
        _members.Remove(member);
        Write(_window.Release(member, _limits));
        _records.Expire(0, member);
        return $"{member} leaves";
    }

    private string Fetch(string member)
    {
        if (_window.NextOffset(_limits) is not { } from) return $"{member} has to wait";
        RecordDemand demand = new(member, _random.Next(1, 30), _random.Next(1, 30), IsStrict: _random.Chance(500));
        ReadBatch[] read = [.. _records.Batches.Where(batch => batch.Last >= from).Take(_random.Next(1, 8))];
        IReadOnlyList<AcquiredRange> acquired = _window.Acquire(demand, from, read, _limits, Shell.NowMs);
        long count = acquired.Sum(static range => range.Last - range.First + 1);
        Require(!demand.IsStrict || count <= demand.RecordsMax, "a member got more than it may have");
        Require(acquired.All(range => range.Last <= read[^1].Last), "a member got what was not read");
        Require(
            count == 1 || _limits.Deliveries == 2 || acquired.All(range => range.DeliveryCount < _limits.Deliveries),
            "a last delivery is not alone");
        foreach (AcquiredRange range in acquired) _records.Delivered(member, range, Shell.NowMs);
        return $"{member} gets {count} records from {from} on";
    }

    private string Acknowledge(string member, Func<AcknowledgeType?> whim)
    {
        List<Acknowledgement> said = [];
        foreach (long offset in _records.HeldBy(member))
        {
            if (whim() is { } type) said.Add(new(offset, offset, [(sbyte)type]));
        }

        if (said.Count == 0) return $"{member} has nothing to say";
        Require(_window.Acknowledge("stranger", said, _limits, Shell.NowMs).Error == ErrorCode.InvalidRecordState, "a stranger is heard");
        AcknowledgeOutcome outcome = _window.Acknowledge(member, said, _limits, Shell.NowMs);
        Require(outcome.Error == ErrorCode.None, "a holder is not heard");
        foreach (Acknowledgement acknowledgement in said)
        {
            _records.Said(acknowledgement.First, (AcknowledgeType)acknowledgement.Types[0], Shell.NowMs);
        }

        _writing.Add(outcome.Change);
        return $"{member} acknowledges {said.Count} records";
    }

    private string EndWrite(bool isWritten)
    {
        if (isWritten) _writing.ForEach(Write);
        _writing.ForEach(isWritten ? _window.Complete : _window.RollBack);
        _writing.Clear();
        _records.WriteEnded(isWritten);
        return isWritten ? "acknowledgements are written" : "a write fails";
    }

    private string Advance(int byMs)
    {
        _run.Advance(byMs);
        _states.Tick();
        if (_window.NextLockEndMs <= Shell.NowMs) Write(_window.Expire(Shell.NowMs, _limits));
        _records.Expire(Shell.NowMs);
        return "time passes";
    }

    private string SendLetters()
    {
        List<DeadLetter> letters = _window.DeadLetters(_random.Next(1, 20), _limits);
        letters.ForEach(_records.Sent);
        Write(_window.Archive(letters));
        return $"{letters.Count} dead letters are sent";
    }

    private string ChangeLeader()
    {
        ShareStateResult read = _states.Ask((shard, step, reply) => shard.Read(step, _key, ++_leaderEpoch, reply));
        Require(read.Error == ErrorCode.None, "the state is lost");
        _window = new(read.State.StartOffset, read.State.Batches);
        _writing.Clear();
        _records.LeaderChanged();
        return "another broker leads";
    }

    private string CrashCoordinators()
    {
        _run.Reload(_random);
        _states.Reload();
        Require(Write(new(), _leaderEpoch - 1) != ErrorCode.None, "an old leader is heard");
        return "the coordinators crash";
    }

    private void Write(DeliveryChange change) =>
        Require(change.IsEmpty || Write(change, _leaderEpoch) == ErrorCode.None, "the leader is not heard");

    private ErrorCode Write(DeliveryChange change, int leaderEpoch) => _states.Ask((shard, step, reply) => shard.Write(step, _key, new()
    {
        LeaderEpoch = leaderEpoch,
        StartOffset = _window.StartOffset,
        DeliveryCompleteCount = _window.SettledCount,
        StateBatches = [.. change.Batches.Select(static batch => batch.ToWrite())],
    }, reply)).Error;
}
