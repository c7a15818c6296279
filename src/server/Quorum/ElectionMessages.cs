using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Converts Vote, BeginQuorumEpoch and EndQuorumEpoch between the wire format and the Raft core (KIP-595, 853, 996). A request for anything
/// but the metadata log converts to null.
/// </summary>
internal static class ElectionMessages
{
    private const int AnyVoter = -1;

    public static VoteRequest ToWire(RaftVoteRequest request, string clusterId)
    {
        VoteRequest.PartitionData partition = new()
        {
            ReplicaEpoch = request.Epoch,
            ReplicaId = request.Candidate.Id,
            ReplicaDirectoryId = VoterRecords.ToUuid(request.Candidate.DirectoryId),
            VoterDirectoryId = VoterRecords.ToUuid(request.Voter?.DirectoryId ?? DirectoryId.Zero),
            LastOffsetEpoch = request.LastLog.Epoch,
            LastOffset = request.LastLog.Offset,
            PreVote = request.PreVote,
        };
        return new()
        {
            ClusterId = clusterId,
            VoterId = request.Voter?.Id ?? AnyVoter,
            Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [partition] }],
        };
    }

    public static RaftVoteRequest? FromWire(VoteRequest request, long correlationId, int localId) =>
        request.Topics is [{ TopicName: TopicName.ClusterMetadata, Partitions: [{ PartitionIndex: 0 } partition] }]
            ? new RaftVoteRequest(
                correlationId,
                partition.ReplicaId,
                localId,
                partition.ReplicaEpoch,
                new ReplicaKey(partition.ReplicaId, VoterRecords.ToDirectoryId(partition.ReplicaDirectoryId)),
                TargetVoter(request.VoterId, partition.VoterDirectoryId),
                new LogPosition(partition.LastOffset, partition.LastOffsetEpoch),
                partition.PreVote)
            : null;

    public static VoteResponse ToWire(RaftVoteResponse response)
    {
        VoteResponse.PartitionData partition = new()
        {
            ErrorCode = RaftErrors.ToWire(response.Error),
            LeaderId = response.LeaderId,
            LeaderEpoch = response.Epoch,
            VoteGranted = response.Granted,
        };
        return new() { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [partition] }] };
    }

    public static RaftVoteResponse? FromWire(VoteResponse response, RaftVoteRequest request) =>
        response is { ErrorCode: ErrorCode.None, Topics: [{ Partitions: [var partition] }] }
            ? new RaftVoteResponse(
                request.CorrelationId, request.Destination, request.Source, RaftErrors.FromWire(partition.ErrorCode),
                partition.LeaderEpoch, partition.LeaderId, partition.VoteGranted)
            : null;

    public static BeginQuorumEpochRequest ToWire(
        RaftBeginQuorumEpochRequest request, string clusterId, IReadOnlyList<VoterEndpoint> leader)
    {
        BeginQuorumEpochRequest.PartitionData partition = new()
        {
            VoterDirectoryId = VoterRecords.ToUuid(request.Voter?.DirectoryId ?? DirectoryId.Zero),
            LeaderId = request.Source,
            LeaderEpoch = request.Epoch,
        };
        return new()
        {
            ClusterId = clusterId,
            VoterId = request.Voter?.Id ?? AnyVoter,
            Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [partition] }],
            LeaderEndpoints = leader.ToArray(static endpoint =>
                new BeginQuorumEpochRequest.LeaderEndpoint
                {
                    Name = endpoint.Listener,
                    Host = endpoint.Host,
                    Port = (ushort)endpoint.Port,
                }),
        };
    }

    public static RaftBeginQuorumEpochRequest? FromWire(BeginQuorumEpochRequest request, long correlationId, int localId) =>
        request.Topics is [{ TopicName: TopicName.ClusterMetadata, Partitions: [{ PartitionIndex: 0 } partition] }]
            ? new RaftBeginQuorumEpochRequest(
                correlationId, partition.LeaderId, localId, partition.LeaderEpoch, TargetVoter(request.VoterId, partition.VoterDirectoryId))
            : null;

    public static BeginQuorumEpochResponse ToWire(RaftBeginQuorumEpochResponse response)
    {
        BeginQuorumEpochResponse.PartitionData partition = new()
        {
            ErrorCode = RaftErrors.ToWire(response.Error),
            LeaderId = response.LeaderId,
            LeaderEpoch = response.Epoch,
        };
        return new() { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [partition] }] };
    }

    public static RaftBeginQuorumEpochResponse? FromWire(BeginQuorumEpochResponse response, RaftBeginQuorumEpochRequest request) =>
        response is { ErrorCode: ErrorCode.None, Topics: [{ Partitions: [var partition] }] }
            ? new RaftBeginQuorumEpochResponse(
                request.CorrelationId, request.Destination, request.Source, RaftErrors.FromWire(partition.ErrorCode),
                partition.LeaderEpoch, partition.LeaderId)
            : null;

    public static EndQuorumEpochRequest ToWire(
        RaftEndQuorumEpochRequest request, string clusterId, IReadOnlyList<VoterEndpoint> leader)
    {
        EndQuorumEpochRequest.PartitionData partition = new()
        {
            LeaderId = request.Source,
            LeaderEpoch = request.Epoch,
            PreferredSuccessors = request.PreferredSuccessors.ToArray(static key => key.Id),
            PreferredCandidates = request.PreferredSuccessors.ToArray(static key => new EndQuorumEpochRequest.ReplicaInfo
            {
                CandidateId = key.Id,
                CandidateDirectoryId = VoterRecords.ToUuid(key.DirectoryId),
            }),
        };
        return new()
        {
            ClusterId = clusterId,
            Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [partition] }],
            LeaderEndpoints = leader.ToArray(static endpoint =>
                new EndQuorumEpochRequest.LeaderEndpoint { Name = endpoint.Listener, Host = endpoint.Host, Port = (ushort)endpoint.Port }),
        };
    }

    public static RaftEndQuorumEpochRequest? FromWire(EndQuorumEpochRequest request, long correlationId, int localId) =>
        request.Topics is [{ TopicName: TopicName.ClusterMetadata, Partitions: [{ PartitionIndex: 0 } partition] }]
            ? new RaftEndQuorumEpochRequest(correlationId, partition.LeaderId, localId, partition.LeaderEpoch, Successors(partition))
            : null;

    public static EndQuorumEpochResponse ToWire(RaftEndQuorumEpochResponse response)
    {
        EndQuorumEpochResponse.PartitionData partition = new()
        {
            ErrorCode = RaftErrors.ToWire(response.Error),
            LeaderId = response.LeaderId,
            LeaderEpoch = response.Epoch,
        };
        return new() { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [partition] }] };
    }

    public static RaftEndQuorumEpochResponse? FromWire(EndQuorumEpochResponse response, RaftEndQuorumEpochRequest request) =>
        response is { ErrorCode: ErrorCode.None, Topics: [{ Partitions: [var partition] }] }
            ? new RaftEndQuorumEpochResponse(
                request.CorrelationId, request.Destination, request.Source, RaftErrors.FromWire(partition.ErrorCode),
                partition.LeaderEpoch, partition.LeaderId)
            : null;

    private static ReplicaKey[] Successors(EndQuorumEpochRequest.PartitionData partition) => partition.PreferredCandidates.Length > 0
        ? partition.PreferredCandidates.ToArray(static replica =>
            new ReplicaKey(replica.CandidateId, VoterRecords.ToDirectoryId(replica.CandidateDirectoryId)))
        : partition.PreferredSuccessors.ToArray(static id => new ReplicaKey(id, DirectoryId.Zero));

    private static ReplicaKey? TargetVoter(int voterId, Uuid directoryId) => voterId == AnyVoter
        ? null : new ReplicaKey(voterId, VoterRecords.ToDirectoryId(directoryId));
}
