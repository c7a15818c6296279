namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>Groups whose coordinator assigns the tasks of Kafka Streams (KIP-1071).</summary>
internal static class StreamsScenarios
{
    private const string Subtopology = "0";
    private const sbyte SourceNode = 1;

    public static IEnumerable<Check> Checks => Check.Versions(
        Feature.Streams, Live, ApiKey.StreamsGroupHeartbeat, ApiKey.StreamsGroupDescribe, ApiKey.StreamsGroupTopologyDescriptionUpdate);

    private static void Live(Session session)
    {
        session.RequireFeature("streams.version", 1);
        Topic topic = Topic.Create(session, 2);
        (string group, string member, int epoch) = (session.Target.NewName(), session.Target.NewName(), 0);
        session.Finally(() => Heartbeat(-1));
        session.Until(() =>
        {
            StreamsGroupHeartbeatResponse response = Heartbeat(epoch);
            epoch = response.MemberEpoch;
            session.Same([0, 1], response.ActiveTasks?.SelectMany(tasks => tasks.Partitions).Order().ToArray() ?? [], "the active tasks");
        });

        var described = Describe(session, group, withDescription: false);
        session.Same([topic.Name], described.Topology!.Subtopologies!.Single().SourceTopics);
        session.Equal((member, epoch), (described.Members.Single().MemberId, described.Members[0].MemberEpoch));
        session.Same([0, 1], described.Members[0].Assignment.ActiveTasks.Single().Partitions.Order());
        if (session.Tests(ApiKey.StreamsGroupTopologyDescriptionUpdate)) DescribeProcessors(session, group, member, topic);
        session.Refused(ErrorCode.FencedMemberEpoch, () => Heartbeat(epoch + 9));
        session.Equal(-1, Heartbeat(-1).MemberEpoch);
        session.Equal("Empty", Describe(session, group, withDescription: false).GroupState);

        StreamsGroupHeartbeatResponse Heartbeat(int memberEpoch)
        {
            StreamsGroupHeartbeatRequest request = new() { GroupId = group, MemberId = member, MemberEpoch = memberEpoch };
            if (memberEpoch == 0)
            {
                (request.ProcessId, request.RebalanceTimeoutMs) = (member, 60_000);
                (request.ActiveTasks, request.StandbyTasks, request.WarmupTasks) = ([], [], []);
                request.Topology = new() { Subtopologies = [new() { SubtopologyId = Subtopology, SourceTopics = [topic.Name] }] };
            }

            return session.Call(request, session.Coordinator(group));
        }
    }

    private static void DescribeProcessors(Session session, string group, string member, Topic topic)
    {
        StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionSubtopology subtopology =
            new() { SubtopologyId = Subtopology, Nodes = [new() { Name = "source", NodeType = SourceNode, SourceTopics = [topic.Name] }] };
        session.Call(
            new StreamsGroupTopologyDescriptionUpdateRequest
            {
                GroupId = group,
                MemberId = member,
                TopologyDescription = new() { Subtopologies = [subtopology] },
            },
            session.Coordinator(group));
        session.Until(() => session.Equal(
            "source", Describe(session, group, withDescription: true).TopologyDescription?.Subtopologies.Single().Nodes.Single().Name));
    }

    private static StreamsGroupDescribeResponse.DescribedGroup Describe(Session session, string group, bool withDescription) =>
        session.Call(
            new StreamsGroupDescribeRequest { GroupIds = [group], IncludeTopologyDescription = withDescription },
            session.Coordinator(group)).Groups.Single();
}
