namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>Groups whose coordinator assigns the partitions (KIP-848).</summary>
internal static class ConsumerGroupScenarios
{
    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.ConsumerGroups, Live, ApiKey.ConsumerGroupHeartbeat, ApiKey.ConsumerGroupDescribe),
        new(Feature.ConsumerGroups, "a partition moves to a new member only after its owner gives it up", HandOver),
        new(Feature.ConsumerGroups, "the coordinator resolves a regular expression", Pattern),
    ];

    private static void Live(Session session)
    {
        Topic topic = Topic.Create(session, 2);
        Member member = new(session, session.Target.NewName(), topic);
        member.AwaitPartitions(2);
        var group = Described();
        session.Equal(("Stable", member.Epoch), (group.GroupState, group.AssignmentEpoch));
        var described = group.Members.Single();
        session.Equal((member.Id, member.Epoch), (described.MemberId, described.MemberEpoch));
        session.Same([topic.Name], described.SubscribedTopicNames);
        var assigned = described.Assignment.TopicPartitions.Single();
        session.Equal((topic.Name, topic.Id), (assigned.TopicName, assigned.TopicId));
        session.Same([0, 1], assigned.Partitions.Order());
        if (session.Version(ApiKey.ConsumerGroupDescribe) >= 1) session.Equal(1, described.MemberType);

        OffsetScenarios.Commit(session, member.Group, topic, 1, member.Id, member.Epoch);
        session.Refused(ErrorCode.FencedMemberEpoch, () => member.Heartbeat(member.Epoch + 9));
        session.Equal(-1, member.Heartbeat(-1).MemberEpoch);
        session.Equal("Empty", Described().GroupState);

        ConsumerGroupDescribeResponse.DescribedGroup Described() =>
            session.Call(
            new ConsumerGroupDescribeRequest { GroupIds = [member.Group] }, session.Coordinator(member.Group)).Groups.Single();
    }

    private static void HandOver(Session session)
    {
        Topic topic = Topic.Create(session, 2);
        Member first = new(session, session.Target.NewName(), topic);
        first.AwaitPartitions(2);
        Member second = new(session, first.Group, topic);
        second.Heartbeat(second.Epoch);
        session.Same([], second.Owned);
        first.AwaitPartitions(1);
        second.AwaitPartitions(1);
        session.Same([0, 1], first.Owned.Concat(second.Owned).Order());
    }

    private static void Pattern(Session session)
    {
        if (session.Version(ApiKey.ConsumerGroupHeartbeat) < 1) throw new CheckSkippedException("needs ConsumerGroupHeartbeat v1");
        Topic topic = Topic.Create(session, 2);
        new Member(session, session.Target.NewName(), topic, topic.Name.Replace(".", "[.]", StringComparison.Ordinal) + "(-x)?")
            .AwaitPartitions(2);
    }

    private sealed class Member
    {
        private readonly Session _session;
        private readonly Topic _topic;

        public Member(Session session, string group, Topic topic, string? pattern = null)
        {
            session.RequireFeature("group.version", 1);
            (_session, Group, _topic) = (session, group, topic);
            // Before version 1 the coordinator chooses the id.
            Id = session.Version(ApiKey.ConsumerGroupHeartbeat) < 1 ? "" : session.Target.NewName();
            Send(new()
            {
                RebalanceTimeoutMs = 60_000,
                SubscribedTopicNames = pattern is null ? [topic.Name] : null,
                SubscribedTopicRegex = pattern,
                TopicPartitions = [],
            });
            session.Finally(() => Heartbeat(-1));
            session.True(Id.Length > 0 && Epoch > 0);
        }

        public string Group { get; }

        public string Id { get; private set; }

        public int Epoch { get; private set; }

        public int[] Owned { get; private set; } = [];

        /// <summary>Sends heartbeats until the member has that many partitions, and has acknowledged them.</summary>
        public void AwaitPartitions(int count)
        {
            _session.Until(() =>
            {
                _session.True(Heartbeat(Epoch).HeartbeatIntervalMs > 0);
                _session.Equal(count, Owned.Length);
            });
            Heartbeat(Epoch);
        }

        public ConsumerGroupHeartbeatResponse Heartbeat(int epoch) =>
            Send(new() { MemberEpoch = epoch, TopicPartitions = [new() { TopicId = _topic.Id, Partitions = Owned }] });

        private ConsumerGroupHeartbeatResponse Send(ConsumerGroupHeartbeatRequest request)
        {
            (request.GroupId, request.MemberId) = (Group, Id);
            var response = _session.Call(request, _session.Coordinator(Group));
            (Id, Epoch) = (response.MemberId ?? Id, response.MemberEpoch);
            if (response.Assignment is { } assignment)
            {
                Owned = [.. assignment.TopicPartitions.Where(topic => topic.TopicId == _topic.Id).SelectMany(topic => topic.Partitions)];
            }

            return response;
        }
    }
}
