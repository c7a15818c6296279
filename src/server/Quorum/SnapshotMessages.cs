using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Quorum;

/// <summary>Converts FetchSnapshot between the wire format and the Raft core (KIP-630).</summary>
internal static class SnapshotMessages
{
    public static FetchSnapshotRequest ToWire(RaftFetchSnapshotRequest request, string clusterId, int bytesMax)
    {
        FetchSnapshotRequest.PartitionSnapshot partition = new()
        {
            CurrentLeaderEpoch = request.Epoch,
            SnapshotId = new() { EndOffset = request.Snapshot.Offset, Epoch = request.Snapshot.Epoch },
            Position = request.Position,
            ReplicaDirectoryId = VoterRecords.ToUuid(request.Replica.DirectoryId),
        };
        return new()
        {
            ClusterId = clusterId,
            ReplicaId = request.Replica.Id,
            MaxBytes = bytesMax,
            Topics = [new() { Name = TopicName.ClusterMetadata, Partitions = [partition] }],
        };
    }

    /// <summary>Null if the request is for anything but the metadata log.</summary>
    public static RaftFetchSnapshotRequest? FromWire(FetchSnapshotRequest request, long correlationId, int localId) =>
        request.Topics is [{ Name: TopicName.ClusterMetadata, Partitions: [{ Partition: 0 } partition] }]
            ? new RaftFetchSnapshotRequest(
                correlationId,
                request.ReplicaId,
                localId,
                new ReplicaKey(request.ReplicaId, VoterRecords.ToDirectoryId(partition.ReplicaDirectoryId)),
                partition.CurrentLeaderEpoch,
                new LogPosition(partition.SnapshotId.EndOffset, partition.SnapshotId.Epoch),
                partition.Position)
            : null;

    public static FetchSnapshotResponse ToWire(RaftFetchSnapshotResponse response)
    {
        FetchSnapshotResponse.PartitionSnapshot partition = new()
        {
            ErrorCode = RaftErrors.ToWire(response.Error),
            SnapshotId = new() { EndOffset = response.Snapshot.Offset, Epoch = response.Snapshot.Epoch },
            CurrentLeader = new() { LeaderId = response.LeaderId, LeaderEpoch = response.Epoch },
            Size = response.Size,
            Position = response.Position,
            UnalignedRecords = response.Bytes,
        };
        return new() { Topics = [new() { Name = TopicName.ClusterMetadata, Partitions = [partition] }] };
    }

    /// <summary>Null if the response is for another cluster or another partition.</summary>
    public static RaftFetchSnapshotResponse? FromWire(FetchSnapshotResponse response, RaftFetchSnapshotRequest request) =>
        response is { ErrorCode: ErrorCode.None, Topics: [{ Partitions: [var partition] }] }
            ? new RaftFetchSnapshotResponse(
                request.CorrelationId, request.Destination, request.Source, RaftErrors.FromWire(partition.ErrorCode),
                partition.CurrentLeader.LeaderEpoch, partition.CurrentLeader.LeaderId)
            {
                Snapshot = new LogPosition(partition.SnapshotId.EndOffset, partition.SnapshotId.Epoch),
                Position = partition.Position,
                Size = partition.Size,
                Bytes = partition.UnalignedRecords.ToArray(),
            }
            : null;
}
