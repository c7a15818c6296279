using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Simulation.Groups;

namespace KafkaCompatBroker.Coordinators.Tests.Groups.Offsets;

/// <summary>Compares where a group starts, and what is stored for it, with a model, over random histories.</summary>
public sealed class StartOffsetTests
{
    private const int MinuteMs = 60_000;
    private const int NeverMs = int.MaxValue;

    private static readonly GroupSettings Patient = new()
    {
        ConsumerAssignmentIntervalMs = 0,
        InitialRebalanceDelayMs = 0,
        ConsumerSessionTimeoutMs = NeverMs,
        ConsumerMaxSessionTimeoutMs = NeverMs,
        MaxSessionTimeoutMs = NeverMs,
    };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_group_misses_no_record_of_a_new_partition_and_gets_no_old_one(bool isClassic)
    {
        HashSet<string> reached = [];
        for (int seed = 0; seed < 150; seed++)
        {
            History history = new(new Random(seed), isClassic, reached);
            List<string> events = [];
            while (events.Count < 40)
            {
                events.Add(history.Next());
                (string expected, string actual) = history.Compare();
                if (expected != actual) Assert.Fail($"Seed {seed}: {string.Join(", ", events)}\nexpected {expected}\nactual   {actual}");
            }
        }

        Assert.Equal(
            ["expired", "found by a new coordinator", "remembered", "restarted since", "stored at a commit", "stored at once"],
            reached.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("changes hands", -1)]
    [InlineData("is in an unknown format", -1)]
    [InlineData("is new", 0)]
    public void A_new_coordinator_takes_no_old_partition_of_a_classic_group_for_a_new_one(string lastPartition, long start)
    {
        ConsumerRun run = new(Patient);
        run.SetTopic("a", 2);
        int[] owned = lastPartition == "changes hands" ? [0, 1] : [0];
        string leader = run.Join(ClassicJoin("", Subscription(["a"], owned)), version: 3)!.MemberId;
        Func<JoinGroupResponse?> joining = run.JoinLater(ClassicJoin(run.Join(ClassicJoin("", []))!.MemberId, Subscription(["a"], [])));
        int generation = run.Join(ClassicJoin(leader, Subscription(["a"], owned)))!.GenerationId;
        byte[] other = lastPartition == "is in an unknown format" ? [0, 0, 0, 0, 0, 9] : [];
        Assert.Equal(ErrorCode.None, run.Sync(new()
        {
            GroupId = "g",
            ProtocolType = "consumer",
            ProtocolName = "range",
            MemberId = leader,
            GenerationId = generation,
            Assignments =
            [
                new() { MemberId = leader, Assignment = Assignment(new() { ["a"] = 1 }) },
                new() { MemberId = joining()!.MemberId, Assignment = other },
            ],
        })!.ErrorCode);

        run.Reload();

        Assert.Equal(start, Fetch(run, "a", 1));
    }

    [Fact]
    public void A_new_coordinator_takes_no_old_topic_for_a_new_one_while_an_assignment_is_due()
    {
        ConsumerRun run = new(new GroupSettings { ConsumerAssignmentIntervalMs = 1_000 });
        run.SetTopic("a", 1);
        run.SetTopic("b", 1);
        run.Send(ConsumerRun.Join("first", "a"));
        run.Send(ConsumerRun.Join("second", "b"));

        run.Reload();

        Assert.Equal(("Assigning", -1), (run.Describe().GroupState, Fetch(run, "b", 0)));
    }

    [Theory]
    [InlineData(false, false, -1)]
    [InlineData(false, true, 0)]
    [InlineData(true, false, -1)]
    [InlineData(true, true, 0)]
    public void A_new_topic_starts_at_zero_only_if_an_older_member_subscribes_to_it(bool isClassic, bool olderSubscribes, long start)
    {
        ConsumerRun run = new(Patient);
        run.SetTopic("a", 1);
        string[] topics = olderSubscribes ? ["a", "new"] : ["a", "newer"];
        string older = isClassic ? run.Join(ClassicJoin("", Subscription(topics, [])), version: 3)!.MemberId : "older";
        if (!isClassic) run.Send(ConsumerRun.Join(older, topics));
        run.SetTopic("new", 1);

        // For a classic group, this is also an upgrade.
        run.Send(ConsumerRun.Join("younger", "a", "new", "last"));
        run.SetTopic("last", 1);

        Assert.Equal((start, 0), (Fetch(run, "new", 0), Fetch(run, "last", 0)));
        run.LeaveClassic(older);
        Assert.Equal((-1, 0), (Fetch(run, "new", 0), Fetch(run, "last", 0)));
    }

    [Fact]
    public void A_redeployed_classic_group_does_not_replay_a_topic_that_it_adds()
    {
        ConsumerRun run = new(Patient);
        string older = run.Join(ClassicJoin("", Subscription(["a", "ne", "old"], [])), version: 3)!.MemberId;
        run.SetTopic("new", 1);
        run.SetTopic("old", 1);

        run.Join(ClassicJoin("", Subscription(["a", "new"], [])), version: 3);
        run.Join(ClassicJoin(older, Subscription(["a", "ne", "old"], [])));

        Assert.Equal(("CompletingRebalance", -1, 0), (run.DescribeClassic().GroupState, Fetch(run, "new", 0), Fetch(run, "old", 0)));
    }

    private static long Fetch(ConsumerRun run, string topic, int index) =>
        run.Shell.Fetch("g", [new() { Name = topic, PartitionIndexes = [index] }]).Topics[0].Partitions[0].CommittedOffset;

    private static JoinGroupRequest ClassicJoin(string memberId, byte[] subscription, string? instanceId = null) => new()
    {
        GroupId = "g",
        MemberId = memberId,
        GroupInstanceId = instanceId,
        SessionTimeoutMs = NeverMs,
        RebalanceTimeoutMs = 10_000,
        ProtocolType = "consumer",
        Protocols = [new() { Name = "range", Metadata = subscription }],
    };

    /// <param name="owned">The member's partitions of the first topic.</param>
    private static byte[] Subscription(string[] topics, int[] owned) =>
        Embedded(new ConsumerProtocolSubscription { Topics = topics, OwnedPartitions = [new() { Topic = topics[0], Partitions = owned }] });

    private static byte[] Assignment(Dictionary<string, int> widths) => Embedded(new ConsumerProtocolAssignment
    {
        AssignedPartitions = [.. widths.Select(static each =>
            new ConsumerProtocolAssignment.TopicPartition { Topic = each.Key, Partitions = [.. Enumerable.Range(0, each.Value)] })],
    });

    private static byte[] Embedded(IMessage message)
    {
        const short Version = 1;
        using WireBuffer buffer = new();
        buffer.WriteInt16(Version);
        message.Write(buffer, Version);
        return buffer.ToArray();
    }

    private sealed class Partition(long noticedMs, int? run)
    {
        public long NoticedMs { get; set; } = noticedMs;

        /// <summary>The run of the group during which a coordinator noticed it.</summary>
        public int? Run { get; set; } = run;

        /// <summary>If it came with its topic, how often the member had been restarted by then. Null for an added partition.</summary>
        public int? Restarts { get; set; }

        public long? Stored { get; set; }
    }

    private sealed class History(Random random, bool isClassic, HashSet<string> reached)
    {
        private const string Instance = "static";

        private static readonly string[] Names = ["a", "b"];

        private readonly ConsumerRun _run = new(Patient);
        private readonly Dictionary<string, int> _assigned = new(StringComparer.Ordinal);
        private readonly HashSet<string> _restored = new(StringComparer.Ordinal);
        private readonly SortedDictionary<string, List<Partition>> _topics = new(StringComparer.Ordinal);
        private string[] _subscribed = [];
        private (string Id, int Epoch)? _member;
        private ulong _created;
        private int _restarts;

        // A run ends when the group becomes empty or gets another coordinator.
        private int _runs;

        private int? CurrentRun => _member is null ? null : _runs;

        public string Next()
        {
            string topic = Names[random.Next(Names.Length)];
            switch (random.Next(16))
            {
                case < 3:
                    Join([.. Names.Where(name => name == topic || random.Next(2) == 0)]);
                    return $"subscribe {string.Join('+', _subscribed)}";
                case 3 when _member is { } member:
                    if (isClassic) _run.LeaveClassic(member.Id);
                    else _run.Send(ConsumerRun.Leave(member.Id));
                    (_member, _subscribed) = (null, []);
                    _runs++;
                    return "leave";
                case 4 when random.Next(2) == 0:
                    Reload();
                    return "reload";
                case 5 or 6:
                    _run.DeleteTopic(topic);
                    _topics.Remove(topic);
                    _restored.Remove(topic);

                    // A classic assignment names its topics, and the other kind has their IDs.
                    if (!isClassic) _assigned.Remove(topic);
                    return $"delete {topic}";
                case 7 or 8 or 9:
                    return Grow(topic);
                case 10 or 11 when _subscribed.Contains(topic) && _topics.ContainsKey(topic):
                    return Commit(topic);
                case 12 when _member is { } member:
                    _restarts++;
                    if (isClassic) _member = (_run.Join(ClassicJoin("", Subscription(_subscribed, []), Instance))!.MemberId, member.Epoch);
                    else _run.Send(ConsumerRun.Leave(member.Id, Instance, epoch: -2));
                    Join([.. _subscribed.Union([topic])]);
                    return $"restart with {string.Join('+', _subscribed)}";
                default:
                    int minutes = random.Next(1, 11);
                    _run.Advance(minutes * MinuteMs);
                    return $"{minutes} min";
            }
        }

        public (string Expected, string Actual) Compare()
        {
            var all = _topics.SelectMany(static topic => topic.Value.Select((partition, index) => (topic.Key, index, partition))).ToArray();
            var stored = _run.Shell.Fetch("g").Topics.SelectMany(static topic => topic.Partitions.Select(each => (topic.Name, each)))
                .ToDictionary(static found => (found.Name, found.each.PartitionIndex), static found => (long?)found.each.CommittedOffset);
            return (
                string.Join(' ', all.Select(each =>
                    Text(each.Key, each.index, each.partition.Stored ?? (IsRemembered(each.Key, each.partition) ? 0 : -1),
                        each.partition.Stored))),
                string.Join(' ', all.Select(each =>
                    Text(each.Key, each.index, Fetch(_run, each.Key, each.index), stored.GetValueOrDefault((each.Key, each.index))))));

            static string Text(string topic, int index, long start, long? stored) => $"{topic}-{index}={start}({stored})";
        }

        private bool IsRemembered(string topic, Partition partition)
        {
            if (!_subscribed.Contains(topic) || partition.Run != CurrentRun || partition.Stored is not null) return false;
            bool isRecent = _run.Shell.NowMs - partition.NoticedMs < 15 * MinuteMs;
            bool isRestarted = partition.Restarts < _restarts;
            reached.Add(isRestarted ? "restarted since" : isRecent ? "remembered" : "expired");
            return isRecent && !isRestarted;
        }

        private void Reload()
        {
            _run.Reload();
            _runs++;
            foreach (string topic in _subscribed.Where(_topics.ContainsKey))
            {
                int assigned = _assigned.GetValueOrDefault(topic);
                if (assigned == 0 && (isClassic || _restored.Contains(topic))) continue;
                foreach (Partition partition in _topics[topic].Skip(assigned))
                {
                    (partition.Run, partition.NoticedMs) = (CurrentRun, _run.Shell.NowMs);
                    partition.Restarts = assigned == 0 ? _restarts : null;
                    reached.Add("found by a new coordinator");
                }
            }
        }

        private string Grow(string topic)
        {
            // Until the coordinator has checked that an earlier start is stored, that start also covers further partitions.
            _run.Advance(1_000);
            bool isNew = _topics.TryAdd(topic, []), isRestored = isNew && random.Next(4) == 0;
            if (isNew) _created++;
            if (isRestored)
            {
                _restored.Add(topic);
                MirrorNote note = new(new(MirrorSourceKind.Backup, "cluster", Uuid.One, topic), 1, 1, IsStopped: true, "");
                var notes = OwnNotes.Of(_run.Image).Add(MirrorNotes.NameOf(new Uuid(0, _created)), note.ToString());
                _run.Shell.Image = _run.Image with { Configs = _run.Image.Configs.SetItem(OwnNotes.Resource, notes) };
            }

            List<Partition> partitions = _topics[topic];
            bool isStored = partitions.Exists(static each => each.Stored is not null) && (_member is null || _subscribed.Contains(topic));
            if (isStored) reached.Add("stored at once");
            for (int added = random.Next(1, 3); added > 0; added--)
            {
                partitions.Add(new(_run.Shell.NowMs, isRestored ? null : CurrentRun)
                {
                    Stored = isStored ? 0 : null,
                    Restarts = isNew ? _restarts : null,
                });
            }

            _run.SetTopic(topic, partitions.Count);
            return $"{(isRestored ? "restore" : isNew ? "create" : "grow")} {topic} to {partitions.Count}";
        }

        private string Commit(string topic)
        {
            List<Partition> partitions = _topics[topic];
            int index = random.Next(partitions.Count);
            bool isFirst = partitions.TrueForAll(static each => each.Stored is null), isTransactional = random.Next(2) == 0;
            if (isTransactional)
            {
                _run.Shell.CommitInTransaction(new()
                {
                    GroupId = "g",
                    ProducerId = 1,
                    GenerationIdOrMemberEpoch = -1,
                    Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = index, CommittedOffset = 1 }] }],
                });
                _run.Settle();
                _run.Shell.Marker(1, isCommit: true);
            }
            else
            {
                Assert.Equal(ErrorCode.None, _run.Commit(_member!.Value.Id, _member.Value.Epoch, topic, index));
            }

            partitions[index].Stored = 1;
            foreach (Partition partition in partitions.Where(each => isFirst && IsRemembered(topic, each)))
            {
                partition.Stored = 0;
                reached.Add("stored at a commit");
            }

            return $"commit {topic}-{index}{(isTransactional ? " in a transaction" : "")}";
        }

        private void Join(string[] topics)
        {
            _subscribed = topics;
            _assigned.Clear();
            foreach (string topic in topics.Where(_topics.ContainsKey)) _assigned[topic] = _topics[topic].Count;
            if (!isClassic)
            {
                ConsumerGroupHeartbeatRequest join = ConsumerRun.Join($"m{_restarts}", topics);
                (join.RebalanceTimeoutMs, join.InstanceId) = (NeverMs, Instance);
                _member = (join.MemberId, _run.Send(join).MemberEpoch);
                return;
            }

            JoinGroupResponse joined = _run.Join(ClassicJoin(_member?.Id ?? "", Subscription(topics, []), Instance))!;
            _run.Shell.Sync(new()
            {
                GroupId = "g",
                MemberId = joined.MemberId,
                GenerationId = joined.GenerationId,
                Assignments = [new() { MemberId = joined.MemberId, Assignment = Assignment(_assigned) }],
            });
            _member = (joined.MemberId, joined.GenerationId);
        }
    }
}
