using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.DescribeQuorumResponse;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// DescribeQuorum (55): leader, voters and observers of the metadata log (KIP-595); any other partition is
/// UNKNOWN_TOPIC_OR_PARTITION. v1+: when each replica fetched last and was caught up last (KIP-836); the leader's own are the time
/// of the request. v2+: directory ids and the voters' listeners (KIP-853).
/// </summary>
public sealed class DescribeQuorumHandler(IQuorumView quorum, ClusterView cluster)
    : IRequestHandler<DescribeQuorumRequest, DescribeQuorumResponse>
{
    private const short FirstVersionWithNodes = 2;
    private const short FirstVersionWithDirectories = 2;

    public AuthorizationResult<DescribeQuorumResponse> Authorize(RequestContext context, DescribeQuorumRequest request) =>
        context.MayCluster(AclOperation.Describe) ? default
        : new DescribeQuorumResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed, ErrorMessage = RefusalText };

    public ValueTask<DescribeQuorumResponse> HandleAsync(RequestContext context, DescribeQuorumRequest request, CancellationToken token)
    {
        bool isNamed = false;
        QuorumDescription? described = quorum.Describe();
        TopicData[] topics = request.Topics.ToArray(topic => new TopicData
        {
            TopicName = topic.TopicName,
            Partitions = topic.Partitions.ToArray(partition =>
            {
                if (topic.TopicName != TopicName.ClusterMetadata || partition.PartitionIndex != 0)
                {
                    return new PartitionData
                    {
                        PartitionIndex = partition.PartitionIndex,
                        ErrorCode = ErrorCode.UnknownTopicOrPartition,
                        ErrorMessage = ErrorCode.UnknownTopicOrPartition.Text(),
                    };
                }
                isNamed = true;
                return Describe(described, context);
            }),
        });
        return ValueTask.FromResult(
            new DescribeQuorumResponse
            {
                ErrorMessage = "",
                Topics = topics,
                Nodes = isNamed && described is not null && context.ApiVersion >= FirstVersionWithNodes
                ? Nodes(described) : [],
            });
    }

    private static PartitionData Describe(QuorumDescription? described, RequestContext context) => described is null
        ? new PartitionData { ErrorCode = ErrorCode.NotLeaderOrFollower, ErrorMessage = "This node does not lead the quorum." }
        : new PartitionData
        {
            ErrorMessage = "",
            LeaderId = described.LeaderId,
            LeaderEpoch = described.Epoch,
            HighWatermark = described.HighWatermark,
            CurrentVoters =
                described.Voters.ToArray(voter => Replica(voter, KeyOf(voter, described.VoterSet), described, context)),
            Observers = described.Observers.ToArray(observer => Replica(observer, observer.Key, described, context)),
        };

    // Voters of a static quorum have no directory id.
    private static ReplicaKey KeyOf(ReplicaProgress voter, VoterSet voters) => voters.TryGet(voter.Key.Id, out Voter? known)
        ? known.Key : voter.Key;

    private static ReplicaState Replica(ReplicaProgress replica, ReplicaKey key, QuorumDescription quorum, RequestContext context) => new()
    {
        ReplicaId = key.Id,
        ReplicaDirectoryId = context.ApiVersion >= FirstVersionWithDirectories
            ? new Uuid(key.DirectoryId.High, key.DirectoryId.Low) : Uuid.Zero,
        LogEndOffset = replica.EndOffset,
        LastFetchTimestamp = WallClockMs(replica.LastFetchMs, quorum, context),
        LastCaughtUpTimestamp = WallClockMs(replica.LastCaughtUpMs, quorum, context),
    };

    // The quorum's clock does not follow a step of the wall clock. Its latest time is the leader's own, which is the present.
    private static long WallClockMs(long quorumMs, QuorumDescription described, RequestContext context) => quorumMs < 0
        ? quorumMs
        : context.WallClockMs - (described.Voters.Concat(described.Observers).Max(static replica => replica.LastFetchMs) - quorumMs);

    // In a dynamic quorum the recorded endpoints count, and a voter may have registered others. controller.quorum.voters has only one.
    private Node[] Nodes(QuorumDescription described) =>
    [
        .. described.VoterSet.Voters.Select(voter => new Node
        {
            NodeId = voter.Key.Id,
            Listeners = quorum.KRaftVersion == 0 && cluster.Image.Controllers.TryGetValue(voter.Key.Id, out var registered)
                ? [.. registered.Endpoints.Select(static endpoint =>
                    new Listener { Name = endpoint.Listener, Host = endpoint.Host, Port = endpoint.Port })]
                : [.. voter.Endpoints.Select(static endpoint =>
                    new Listener { Name = endpoint.Listener, Host = endpoint.Host, Port = (ushort)endpoint.Port })],
        }),
    ];
}
