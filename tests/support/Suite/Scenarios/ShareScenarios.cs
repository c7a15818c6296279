namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>Share groups as consumers and administrators see them (KIP-932).</summary>
internal static class ShareScenarios
{
    private const sbyte Accept = 1;
    private const sbyte Release = 2;
    private const sbyte Reject = 3;

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.ShareGroups, Live, ApiKey.ShareGroupHeartbeat, ApiKey.ShareGroupDescribe),
        .. Check.Versions(Feature.ShareGroups, Consume, ApiKey.ShareFetch, ApiKey.ShareAcknowledge),
        .. Check.Versions(
            Feature.ShareGroups, Offsets, ApiKey.DescribeShareGroupOffsets, ApiKey.AlterShareGroupOffsets, ApiKey.DeleteShareGroupOffsets),
    ];

    private static void Live(Session session)
    {
        Topic topic = Topic.Create(session);
        Member member = new(session, NewGroup(session), topic);
        var described = Described().Members.Single();
        session.Equal((member.Id, member.Epoch), (described.MemberId, described.MemberEpoch));
        session.Same([(topic.Name, 0)], described.Assignment.TopicPartitions.Select(owned => (owned.TopicName, owned.Partitions.Single())));
        session.Refused(ErrorCode.FencedMemberEpoch, () => member.Heartbeat(member.Epoch + 9));
        session.Equal(-1, member.Heartbeat(-1).MemberEpoch);
        session.Equal("Empty", Described().GroupState);

        ShareGroupDescribeResponse.DescribedGroup Described() => session.Call(
            new ShareGroupDescribeRequest { GroupIds = [member.Group] }, session.Coordinator(member.Group)).Groups.Single();
    }

    private static void Consume(Session session)
    {
        Topic topic = Topic.Filled(session);
        string group = NewGroup(session);
        MoveTo(session, group, topic, 0);
        Member member = new(session, group, topic);
        var first = member.Fetch();
        session.Same(["0:a", "1:b", "2:c"], FetchedRecord.Texts(first.Records));
        session.Same([(0L, 2L, 1)], Acquired(first));
        member.Acknowledge(0, Accept, Release, Reject);
        session.Same([(1L, 1L, 2)], Acquired(member.Fetch()));
        session.Refused(ErrorCode.InvalidRecordState, () => member.Acknowledge(2, Accept));
        member.Acknowledge(1, Accept);
        topic.Produce("d");
        session.Same([(3L, 3L, 1)], Acquired(member.Fetch()));

        static IEnumerable<(long, long, int)> Acquired(ShareFetchResponse.PartitionData partition) =>
            partition.AcquiredRecords.Select(range => (range.FirstOffset, range.LastOffset, (int)range.DeliveryCount));
    }

    private static void Offsets(Session session)
    {
        Topic topic = Topic.Filled(session);
        string group = NewGroup(session);
        MoveTo(session, group, topic, 1);
        session.Equal(1, Described().StartOffset);
        var deleted = session.Call(
            new DeleteShareGroupOffsetsRequest { GroupId = group, Topics = [new() { TopicName = topic.Name }] },
            session.Coordinator(group)).Responses.Single();
        session.Equal((topic.Name, topic.Id), (deleted.TopicName, deleted.TopicId));
        session.Equal((-1L, -1L), (Described().StartOffset, Described().Lag));

        DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition Described() =>
            session.Call(
                new DescribeShareGroupOffsetsRequest
                {
                    Groups = [new() { GroupId = group, Topics = [new() { TopicName = topic.Name, Partitions = [0] }] }],
                },
                session.Coordinator(group)).Groups.Single().Topics.Single().Partitions.Single();
    }

    private static string NewGroup(Session session)
    {
        session.RequireFeature("share.version", 1);
        return session.Target.NewName();
    }

    private static void MoveTo(Session session, string group, Topic topic, long offset) => session.Until(() => session.Equal(
        topic.Id,
        session.Call(
            new AlterShareGroupOffsetsRequest
            {
                GroupId = group,
                Topics = [new() { TopicName = topic.Name, Partitions = [new() { StartOffset = offset }] }],
            },
            session.Coordinator(group)).Responses.Single().TopicId,
        "the topic id"));

    /// <summary>A member that has been assigned the partition of a topic.</summary>
    private sealed class Member
    {
        private readonly Session _session;
        private readonly Topic _topic;
        private int _sessionEpoch;

        public Member(Session session, string group, Topic topic)
        {
            (_session, Group, _topic) = (session, group, topic);
            session.Finally(() => Heartbeat(-1));
            session.Until(() => session.Same(
                [topic.Id],
                    Heartbeat(Epoch).Assignment?.TopicPartitions.Select(assigned => assigned.TopicId) ?? [], "the assigned topics"));
        }

        public string Group { get; }

        // Brokers read the member id of a share session as a UUID.
        public string Id { get; } = Ids.Random().ToString();

        public int Epoch { get; private set; }

        public ShareGroupHeartbeatResponse Heartbeat(int epoch)
        {
            var response = _session.Call(
                new ShareGroupHeartbeatRequest
                {
                    GroupId = Group,
                    MemberId = Id,
                    MemberEpoch = epoch,
                    SubscribedTopicNames = epoch == 0 ? [_topic.Name] : null,
                },
                _session.Coordinator(Group));
            Epoch = response.MemberEpoch;
            return response;
        }

        /// <summary>Fetches until it acquires records.</summary>
        public ShareFetchResponse.PartitionData Fetch()
        {
            ShareFetchResponse.PartitionData? found = null;
            _session.Until(() =>
            {
                found = _session.Call(
                    new ShareFetchRequest
                    {
                        GroupId = Group,
                        MemberId = Id,
                        ShareSessionEpoch = _sessionEpoch++,
                        MaxWaitMs = 500,
                        MinBytes = 1,
                        MaxRecords = 100,
                        BatchSize = 100,
                        Topics = [new() { TopicId = _topic.Id, Partitions = [new()] }],
                    },
                    _topic.Leader).Responses.SingleOrDefault()?.Partitions.SingleOrDefault();
                _session.True(found?.AcquiredRecords.Length > 0);
            });
            return found!;
        }

        public void Acknowledge(long first, params sbyte[] types)
        {
            ShareAcknowledgeRequest.AcknowledgementBatch batch =
                new() { FirstOffset = first, LastOffset = first + types.Length - 1, AcknowledgeTypes = types };
            var response = _session.Call(
                new ShareAcknowledgeRequest
                {
                    GroupId = Group,
                    MemberId = Id,
                    ShareSessionEpoch = _sessionEpoch++,
                    Topics = [new() { TopicId = _topic.Id, Partitions = [new() { AcknowledgementBatches = [batch] }] }],
                },
                _topic.Leader);
            _session.Equal(_topic.Id, response.Responses.Single().TopicId);
        }
    }
}
