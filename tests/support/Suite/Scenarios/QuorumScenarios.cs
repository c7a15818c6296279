using System.Globalization;
using System.Net;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Suite.Targets;

namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>
/// The requests between controllers. The suite is no voter, so it can only check that the leader refuses elections and changes of voters.
/// </summary>
internal static class QuorumScenarios
{
    private const string Log = "__cluster_metadata";
    private const int Stranger = 2_000;
    private const sbyte Controllers = 2;

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.Controller, Describe, ApiKey.DescribeQuorum),
        .. Check.Versions(Feature.Controller, Vote, ApiKey.Vote),
        .. Check.Versions(Feature.Controller, BeginEpoch, ApiKey.BeginQuorumEpoch),
        .. Check.Versions(Feature.Controller, EndEpoch, ApiKey.EndQuorumEpoch),
        .. Check.Versions(Feature.Controller, FetchSnapshot, ApiKey.FetchSnapshot),
        .. Check.Versions(Feature.Controller, AddVoter, ApiKey.AddRaftVoter),
        .. Check.Versions(Feature.Controller, RemoveVoter, ApiKey.RemoveRaftVoter),
        .. Check.Versions(Feature.Controller, UpdateVoter, ApiKey.UpdateRaftVoter),
        .. Check.Versions(Feature.Controller, Forward, ApiKey.Envelope),
        .. Check.Versions(Feature.Controller, Register, ApiKey.ControllerRegistration, ApiKey.UnregisterController)
            .Select(check => check with { RunsAlone = true }),
    ];

    public static DescribeQuorumResponse.PartitionData Quorum(Session session) =>
        DescribeQuorum(session).Topics.Single().Partitions.Single();

    private static DescribeQuorumResponse DescribeQuorum(Session session) =>
        session.Call(new DescribeQuorumRequest { Topics = [new() { TopicName = Log, Partitions = [new()] }] });

    private static void Describe(Session session)
    {
        long before = Quorum(session).HighWatermark;
        Topic.Create(session);
        var quorum = Quorum(session);
        session.True(quorum.HighWatermark > before && quorum.LeaderEpoch > 0);
        var leader = quorum.CurrentVoters.Single(voter => voter.ReplicaId == quorum.LeaderId);
        session.True(leader.LogEndOffset >= quorum.HighWatermark);
        if (session.Version(ApiKey.DescribeQuorum) >= 1) session.True(leader.LastCaughtUpTimestamp > 0);
        if (session.Version(ApiKey.DescribeQuorum) >= 2)
        {
            session.True(DescribeQuorum(session).Nodes.Any(node => node.NodeId == quorum.LeaderId));
        }
    }

    private static void Vote(Session session)
    {
        int epoch = Quorum(session).LeaderEpoch;
        VoteRequest request = new()
        {
            ClusterId = FolderBroker.ClusterId,
            Topics = [new() { TopicName = Log, Partitions = [new() { ReplicaId = Stranger, ReplicaEpoch = epoch }] }],
        };
        var vote = session.Call(request, session.Controller).Topics.Single().Partitions.Single();
        session.Equal((false, FolderBroker.NodeId, epoch), (vote.VoteGranted, vote.LeaderId, vote.LeaderEpoch));
        request.ClusterId = Ids.Random().ToString();
        session.Refused(ErrorCode.InconsistentClusterId, () => session.Call(request, session.Controller));
    }

    private static void BeginEpoch(Session session)
    {
        var refusal = session.Send(
            new BeginQuorumEpochRequest { Topics = [new() { TopicName = Log, Partitions = [new() { LeaderId = Stranger }] }] },
            session.Controller)
            .Topics.Single().Partitions.Single();
        session.Equal(Fenced(session), (refusal.ErrorCode, refusal.LeaderId, refusal.LeaderEpoch));
    }

    private static void EndEpoch(Session session)
    {
        var refusal = session.Send(
            new EndQuorumEpochRequest { Topics = [new() { TopicName = Log, Partitions = [new() { LeaderId = Stranger }] }] },
            session.Controller)
            .Topics.Single().Partitions.Single();
        session.Equal(Fenced(session), (refusal.ErrorCode, refusal.LeaderId, refusal.LeaderEpoch));
    }

    private static (ErrorCode, int, int) Fenced(Session session) =>
        (ErrorCode.FencedLeaderEpoch, FolderBroker.NodeId, Quorum(session).LeaderEpoch);

    private static void FetchSnapshot(Session session)
    {
        string directory = Path.Combine(session.Own.DataDirectory, $"{Log}-0");
        // Offset 0 is the snapshot that formatting has written, which is never sent.
        session.Until(() => session.True(Directory.GetFiles(directory, "*.checkpoint").Length > 1));
        string file = Directory.GetFiles(directory, "*.checkpoint").Max(StringComparer.Ordinal)!;
        int[] id = [.. Path.GetFileNameWithoutExtension(file).Split('-').Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
        byte[] stored = File.ReadAllBytes(file);
        var part = Fetch(id[0]).Topics.Single().Partitions.Single();
        session.Equal((ErrorCode.None, stored.Length, 10), (part.ErrorCode, part.Size, part.Position));
        session.Same(stored[10..60], part.UnalignedRecords.ToArray());
        FetchSnapshotResponse absent = Fetch(int.MaxValue);
        session.Observed[$"{session.LastRequest} of an absent snapshot"] =
            $"{(absent.ErrorCode == ErrorCode.None ? absent.Topics.Single().Partitions.Single().ErrorCode : absent.ErrorCode)}";

        FetchSnapshotResponse Fetch(long endOffset)
        {
            FetchSnapshotRequest.PartitionSnapshot wanted = new()
            {
                CurrentLeaderEpoch = Quorum(session).LeaderEpoch,
                SnapshotId = new() { EndOffset = endOffset, Epoch = id[1] },
                Position = 10,
            };
            return session.Send(
                new FetchSnapshotRequest { ReplicaId = Stranger, MaxBytes = 50, Topics = [new() { Name = Log, Partitions = [wanted] }] },
                session.Controller);
        }
    }

    private static void AddVoter(Session session) => session.Refused(
        ErrorCode.DuplicateVoter,
        () => session.Call(
            new AddRaftVoterRequest
            {
                ClusterId = FolderBroker.ClusterId,
                TimeoutMs = Topic.TimeoutMs,
                VoterId = FolderBroker.NodeId,
                VoterDirectoryId = Ids.Random(),
                Listeners = [new() { Name = "CONTROLLER", Host = "localhost", Port = ControllerPort(session) }],
            },
            session.Controller));

    private static void RemoveVoter(Session session) => session.Refused(
        ErrorCode.VoterNotFound,
        () => session.Call(
            new RemoveRaftVoterRequest { ClusterId = FolderBroker.ClusterId, VoterId = Stranger, VoterDirectoryId = Ids.Random() },
            session.Controller));

    private static void UpdateVoter(Session session) => session.Refused(
        ErrorCode.VoterNotFound,
        () => session.Call(
            new UpdateRaftVoterRequest
            {
                ClusterId = FolderBroker.ClusterId,
                CurrentLeaderEpoch = Quorum(session).LeaderEpoch,
                VoterId = Stranger,
                VoterDirectoryId = Ids.Random(),
                Listeners = [new() { Name = "CONTROLLER", Host = "localhost", Port = ControllerPort(session) }],
                KRaftVersionFeature = new() { MaxSupportedVersion = 1 },
            },
            session.Controller));

    private static void Forward(Session session)
    {
        const short Version = 7;
        Topic topic = new(session, session.Target.NewName());
        session.Equal(ErrorCode.TopicAuthorizationFailed, CreateAs("stranger"));
        session.Equal(ErrorCode.None, CreateAs(FolderBroker.Administrator));
        topic.Await(2);

        ErrorCode CreateAs(string user)
        {
            using WireBuffer request = new(), principal = new();
            new RequestHeader { RequestApiKey = (short)ApiKey.CreateTopics, RequestApiVersion = Version }
                .Write(request, ApiTable.RequestHeaderVersion(ApiKey.CreateTopics, Version));
            topic.Creation(2).Write(request, Version);
            principal.WriteInt16(0);
            new DefaultPrincipalData { Type = "User", Name = user }.Write(principal, 0);
            WireReader response = new(session.Call(
                new EnvelopeRequest
                {
                    RequestData = request.ToArray(),
                    RequestPrincipal = principal.ToArray(),
                    ClientHostAddress = IPAddress.Loopback.GetAddressBytes(),
                },
                session.Controller).ResponseData!.Value);
            ResponseHeader.Read(ref response, ApiTable.ResponseHeaderVersion(ApiKey.CreateTopics, Version));
            return CreateTopicsResponse.Read(ref response, Version).Topics.Single().ErrorCode;
        }
    }

    private static void Register(Session session)
    {
        session.Call(
            new ControllerRegistrationRequest
            {
                ControllerId = Stranger,
                IncarnationId = Ids.Random(),
                Listeners = [new() { Name = "CONTROLLER", Host = "localhost", Port = ControllerPort(session) }],
                Features =
                [
                    .. ClusterScenarios.ApiVersions(session).SupportedFeatures.Select(feature => new ControllerRegistrationRequest.Feature
                    {
                        Name = feature.Name,
                        MinSupportedVersion = feature.MinVersion,
                        MaxSupportedVersion = feature.MaxVersion,
                    }),
                ],
            },
            session.Controller);
        session.Until(() => session.Same([FolderBroker.NodeId, Stranger], Registered()));
        if (!session.Target.Offered.ContainsKey(ApiKey.UnregisterController)) return;
        session.Call(new UnregisterControllerRequest { ControllerId = Stranger });
        session.Until(() => session.Same([FolderBroker.NodeId], Registered()));

        IEnumerable<int> Registered() =>
            session.Call(new DescribeClusterRequest { EndpointType = Controllers }, session.Controller)
                .Brokers.Select(controller => controller.BrokerId).Order();
    }

    private static ushort ControllerPort(Session session) => (ushort)session.Own.Controller.Servers[0].Port;
}
