using System.Text;

namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>Groups whose members join, and get their assignments from their leader.</summary>
internal static class ClassicGroupScenarios
{
    private const string ProtocolType = "compatibility";
    private const string Protocol = "first";

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.ClassicGroups, Live, ApiKey.JoinGroup, ApiKey.SyncGroup, ApiKey.Heartbeat, ApiKey.LeaveGroup),
        .. Check.Versions(Feature.ClassicGroups, Describe, ApiKey.DescribeGroups),
        .. Check.Versions(Feature.ClassicGroups, List, ApiKey.ListGroups),
        .. Check.Versions(Feature.ClassicGroups, Delete, ApiKey.DeleteGroups),
    ];

    private static void Live(Session session)
    {
        Member member = new(session);
        member.Heartbeat(member.Generation);
        session.Refused(ErrorCode.IllegalGeneration, () => member.Heartbeat(member.Generation + 1));
        session.Refused(ErrorCode.IllegalGeneration, () => member.Sync(member.Generation + 1));
        session.Refused(ErrorCode.InconsistentGroupProtocol, () => session.Call(
            Member.JoinRequest(member.Group, "", "second"), member.Coordinator));
        member.Leave();
        session.Refused(ErrorCode.UnknownMemberId, () => member.Heartbeat(member.Generation));
        session.Refused(ErrorCode.UnknownMemberId, member.Leave);
    }

    private static void Describe(Session session)
    {
        Member member = new(session);
        var group = Described(member.Group);
        session.Equal(("Stable", ProtocolType, Protocol), (group.GroupState, group.ProtocolType, group.ProtocolData));
        var described = group.Members.Single();
        session.Equal((member.Id, session.Target.Prefix + "client"), (described.MemberId, described.ClientId));
        session.Equal(("subscription", "assignment"), (Text(described.MemberMetadata), Text(described.MemberAssignment)));
        member.Leave();
        session.Equal("Empty", Described(member.Group).GroupState);
        string absent = session.Target.NewName();
        if (session.Version(ApiKey.DescribeGroups) >= 6) session.Refused(ErrorCode.GroupIdNotFound, () => Described(absent));
        else session.Equal("Dead", Described(absent).GroupState);

        DescribeGroupsResponse.DescribedGroup Described(string id) =>
            session.Call(new DescribeGroupsRequest { Groups = [id] }, session.Coordinator(id)).Groups.Single();
    }

    private static void List(Session session)
    {
        short version = session.Version(ApiKey.ListGroups);
        Member member = new(session);
        session.Same([(ProtocolType, version >= 4 ? "Stable" : "", version >= 5 ? "classic" : "")], Listed(new()));
        if (version >= 4) session.Same([], Listed(new() { StatesFilter = ["Empty"] }));
        if (version >= 5) session.Same([], Listed(new() { TypesFilter = ["consumer"] }));
        if (version >= 5) session.Equal(1, Listed(new() { StatesFilter = ["stable"], TypesFilter = ["Classic"] }).Count());

        IEnumerable<(string, string, string)> Listed(ListGroupsRequest request) => session.Groups(request)
            .Where(group => group.GroupId == member.Group).Select(group => (group.ProtocolType, group.GroupState, group.GroupType));
    }

    private static void Delete(Session session)
    {
        Member member = new(session);
        session.Refused(ErrorCode.NonEmptyGroup, () => Deleted());
        member.Leave();
        session.Equal(member.Group, Deleted());
        session.Refused(ErrorCode.GroupIdNotFound, () => Deleted());

        string Deleted() => session.Call(
            new DeleteGroupsRequest { GroupsNames = [member.Group] }, member.Coordinator).Results.Single().GroupId;
    }

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    /// <summary>The only member of a new group, which is stable.</summary>
    private sealed class Member
    {
        private readonly Session _session;

        public Member(Session session)
        {
            _session = session;
            Group = session.Target.NewName();
            if (session.Version(ApiKey.JoinGroup) >= 4)
            {
                var first = session.Send(JoinRequest(Group, ""), Coordinator);
                session.Equal(ErrorCode.MemberIdRequired, first.ErrorCode);
                Id = first.MemberId;
            }

            var joined = session.Call(JoinRequest(Group, Id), Coordinator);
            (Id, Generation) = (joined.MemberId, joined.GenerationId);
            session.Finally(Leave);
            session.Equal((1, Protocol, Id), (Generation, joined.ProtocolName, joined.Leader));
            session.Same([(Id, "subscription")], joined.Members.Select(member => (member.MemberId, Text(member.Metadata))));
            if (session.Version(ApiKey.JoinGroup) >= 7) session.Equal(ProtocolType, joined.ProtocolType);
            var synced = Sync(Generation);
            session.Equal("assignment", Text(synced.Assignment));
            if (session.Version(ApiKey.SyncGroup) >= 5) session.Equal((ProtocolType, Protocol), (synced.ProtocolType, synced.ProtocolName));
        }

        public string Group { get; }

        public string Id { get; } = "";

        public int Generation { get; }

        public Route Coordinator => _session.Coordinator(Group);

        public static JoinGroupRequest JoinRequest(string group, string memberId, string protocol = Protocol) => new()
        {
            GroupId = group,
            MemberId = memberId,
            SessionTimeoutMs = 45_000,
            RebalanceTimeoutMs = 45_000,
            ProtocolType = ProtocolType,
            Protocols = [new() { Name = protocol, Metadata = "subscription"u8.ToArray() }],
        };

        public SyncGroupResponse Sync(int generation) => _session.Call(
            new SyncGroupRequest
            {
                GroupId = Group,
                GenerationId = generation,
                MemberId = Id,
                ProtocolType = ProtocolType,
                ProtocolName = Protocol,
                Assignments = [new() { MemberId = Id, Assignment = "assignment"u8.ToArray() }],
            },
            Coordinator);

        public void Heartbeat(int generation) =>
            _session.Call(new HeartbeatRequest { GroupId = Group, GenerationId = generation, MemberId = Id }, Coordinator);

        public void Leave() => _session.Call(
            _session.Version(ApiKey.LeaveGroup) < 3
                ? new LeaveGroupRequest { GroupId = Group, MemberId = Id }
                : new() { GroupId = Group, Members = [new() { MemberId = Id }] },
            Coordinator);
    }
}
