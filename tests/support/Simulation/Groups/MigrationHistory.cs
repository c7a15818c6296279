using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>
/// A classic group of eager and cooperative, static and dynamic members with different lists of assignors, which is upgraded in any phase
/// of a rebalance. No two members read one partition, none gets a fatal error, and in the end every partition is read. In half of the
/// histories it is downgraded in any phase too. The others forbid that, so the consumer group may be left with only classic members.
/// </summary>
internal sealed class MigrationHistory : GroupHistory
{
    private const string Topic = "a";
    private const int MembersMax = 4, PartitionsMax = 8;

    private readonly ConsumerRun _run;
    private readonly SimulatedRandom _random;
    private readonly ConsumerGroupChecks _checks;
    private readonly List<SimulatedMember> _members = [];
    private readonly List<SimulatedClassicMember> _classic = [];
    private readonly int _migrationStart;
    private int _ids;
    private int _partitions = 4;
    private bool _wasConsumerGroup;

    // What it had when it last was a consumer group. The epoch is 0 if that group was empty.
    private (int Epoch, int Partitions) _lastConsumerGroup;

    public MigrationHistory(SimulatedRandom random)
    {
        _random = random;
        _run = new(new GroupSettings
        {
            ConsumerMigrationPolicy = random.Next(2) == 0 ? GroupMigrationPolicy.Upgrade : GroupMigrationPolicy.Bidirectional,
            ConsumerAssignmentIntervalMs = random.Next(2) * 1_000,
            InitialRebalanceDelayMs = random.Next(4) == 0 ? 1_000 : 0,
        });
        _checks = new ConsumerGroupChecks(_run, random);
        _migrationStart = random.Next(Disturbances - 10);
        _run.SetTopic(Topic, _partitions);
        _classic.Add(NewClassic(NewInstanceId()));
    }

    public override GroupRun Shell => _run.Shell;

    protected override int Disturbances => 150;

    private bool IsConsumerGroup => _run.Look().ErrorCode == ErrorCode.None;

    protected override string Disturb()
    {
        bool hasRoom = _members.Count + _classic.Count < MembersMax, isMigrating = Acts > _migrationStart;
        switch (_random.Next(80))
        {
            case < 3 when hasRoom:
                _classic.Add(NewClassic(NewInstanceId()));
                return "a classic member comes";
            case 3 when _classic.Count > 1:
                if (StopClassic() is { InstanceId: { } instanceId }) _classic.Add(NewClassic(instanceId));
                return "a classic member stops, and returns if it is static";
            case 4 or 5 or 6 when isMigrating && _classic.Count > 0:
                Start(StopClassic().InstanceId);
                return "a classic member is restarted with the consumer protocol";
            case 7 or 8 when isMigrating && hasRoom:
                Start(NewInstanceId());
                return "a member comes";
            case 9 or 10 when _members.Count > 0 && _classic.Count > 0:
                _run.Send(ConsumerRun.Leave(_members[0].MemberId, _members[0].InstanceId));
                _members.RemoveAt(0);
                return "a member goes";
            case 11 when _random.Next(3) == 0:
                _checks.Reload();
                return "the coordinator crashes";
            case 12 when _partitions < PartitionsMax:
                _run.SetTopic(Topic, ++_partitions);
                return "a partition is added";
            case 13 or 14:
                _run.Advance(_random.Next(1, 3_000));
                return "time passes";
            case 15 or 16 when _members.Count > 0:
                SimulatedMember stopped = _members[0];
                _members.RemoveAt(0);
                _run.Send(ConsumerRun.Leave(stopped.MemberId, stopped.InstanceId, stopped.InstanceId is null ? -1 : -2));
                _classic.Add(NewClassic(stopped.InstanceId));
                return "a member is restarted with the classic protocol";
            default:
                if (_members.Count + _classic.Count > 0) Act(_random.Next(_members.Count + _classic.Count));
                return "a member acts";
        }
    }

    protected override void Check()
    {
        _run.Settle();
        if (_wasConsumerGroup && !IsConsumerGroup) Downgrades++;
        _wasConsumerGroup = IsConsumerGroup;
        if (IsConsumerGroup) _lastConsumerGroup = (_run.Look().Members.Length > 0 ? _run.Look().GroupEpoch : 0, _partitions);
        _classic.RemoveAll(static member => member.IsRefused);
        HashSet<string> known = IsConsumerGroup
            ? [.. _run.Look().Members.Select(static member => member.MemberId)]
            : [.. _run.DescribeClassic().Members.Select(static member => member.MemberId)];
        foreach (SimulatedClassicMember expired in _classic.Where(member => !known.Contains(member.MemberId))) expired.LosePartitions();
        foreach (SimulatedMember expired in _members.Where(member => !known.Contains(member.MemberId))) expired.Restart();

        _checks.Check(_members);
        int[] read =
        [
            .. _classic.SelectMany(static member => member.Owned),
            .. _members.SelectMany(static member => member.Owned).Select(static each => each.Partition),
        ];
        if (read.Distinct().Count() < read.Length) throw new InvariantViolation("OneOwner", $"a partition has two readers:\n{State()}");
    }

    protected override void Settle()
    {
        RunUntilStable();
        _run.SetTopic(Topic, ++_partitions);
        RunUntilStable();
    }

    protected override string State() => string.Join('\n',
    [
        IsConsumerGroup ? _run.Dump() : $"classic {_run.DescribeClassic().GroupState}",
        .. _classic.Select(static member => $"{member.MemberId} in generation {member.Generation} reads {string.Join(',', member.Owned)}"),
        .. _members.Select(static member =>
            $"{member.MemberId} in epoch {member.Epoch} reads {string.Join(',', member.Owned.Select(static each => each.Partition))}"),
    ]);

    private void RunUntilStable()
    {
        // Long enough for the sessions of stopped members to expire.
        for (int round = 0, calm = 0; round < 90 && calm < 5; round++)
        {
            int lengthBefore = _run.LogLength;
            for (int index = 0; index < _members.Count + _classic.Count; index++)
            {
                Acted();
                Act(index);
                Check();
            }

            _run.Advance(1_000);
            Check();
            int known = IsConsumerGroup ? _run.Look().Members.Length : _run.DescribeClassic().Members.Length;
            bool hasStopped = known != _members.Count + _classic.Count;
            calm = _run.LogLength == lengthBefore && !hasStopped && _classic.TrueForAll(static member => member.IsStable) ? calm + 1 : 0;
        }

        if (!_classic.TrueForAll(static member => member.IsStable)) throw new InvariantViolation("ComesToRest", State());
        if (_members.Count + _classic.Count == 0) return;
        int readByClassic = _classic.Sum(static member => member.Owned.Length);
        if (IsConsumerGroup)
        {
            _checks.IsWholeAt(_members, [_run.Image.Topic(Topic)!], _classic.Count, readByClassic);
        }
        else if (readByClassic < _lastConsumerGroup.Partitions && _classic.TrueForAll(each => each.Generation <= _lastConsumerGroup.Epoch))
        {
            // Later generations are assigned by a client, which must also notice added partitions.
            throw new InvariantViolation("EverythingAssigned", $"the downgrade has left partitions unread:\n{State()}");
        }
    }

    private string? NewInstanceId() => _random.Next(2) == 0 ? $"i{++_ids}" : null;

    // As in the Java consumer, whose default is the longer list, one eager assignor makes the member eager.
    private SimulatedClassicMember NewClassic(string? instanceId) => _random.Next(3) == 0
        ? new(_run) { InstanceId = instanceId, Assignors = ["range", "cooperative-sticky"], IsEager = true }
        : new(_run) { InstanceId = instanceId, Assignors = ["cooperative-sticky"] };

    private SimulatedClassicMember StopClassic()
    {
        SimulatedClassicMember stopped = _classic[_random.Next(_classic.Count)];
        _classic.Remove(stopped);
        if (stopped.InstanceId is null && _random.Next(3) > 0) stopped.Leave();
        return stopped;
    }

    private void Start(string? instanceId)
    {
        SimulatedMember member = new($"m{++_ids}", instanceId, _random);
        member.Subscribe([Topic], null);
        _members.Add(member);
        Beat(member);
    }

    private void Act(int index)
    {
        if (index < _members.Count) Beat(_members[index]);
        else _classic[index - _members.Count].Act();
    }

    private void Beat(SimulatedMember member)
    {
        bool isJoining = member.Epoch == 0, wasClassic = !IsConsumerGroup;
        ConsumerGroupHeartbeatResponse response = _run.Send(member.Beat());
        if (isJoining && (response.ErrorCode != ErrorCode.None || response.MemberEpoch == 0))
        {
            throw new InvariantViolation("NoFatalError", $"{member.MemberId} cannot join: {response.ErrorCode} {response.ErrorMessage}");
        }

        if (isJoining && wasClassic) Upgrades++;
        member.OnResponse(response);
        member.Reconcile();
    }
}
