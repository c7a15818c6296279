using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Quorum;

/// <summary>Converts fetches of the metadata log between the wire format and the Raft core (KIP-595).</summary>
internal static class FetchMessages
{
    /// <summary>The first version that uses topic ids instead of names.</summary>
    private const short FirstVersionWithTopicIds = 13;

    private const short FirstVersionWithReplicaState = 15;

    public static FetchRequest ToWire(RaftFetchRequest request, short version, string clusterId, int bytesMax) => new()
    {
        ClusterId = clusterId,
        ReplicaId = version < FirstVersionWithReplicaState ? request.Replica.Id : -1,
        ReplicaState = version < FirstVersionWithReplicaState
            ? new() : new FetchRequest.ReplicaStateData { ReplicaId = request.Replica.Id },
        MaxWaitMs = request.WaitMs,
        MaxBytes = bytesMax,
        Topics =
        [
            new FetchRequest.FetchTopic
            {
                Topic = TopicName.ClusterMetadata,
                TopicId = Uuid.One,
                Partitions =
                [
                    new FetchRequest.FetchPartition
                    {
                        CurrentLeaderEpoch = request.Epoch,
                        FetchOffset = request.Position.Offset,
                        LastFetchedEpoch = request.Position.Epoch,
                        PartitionMaxBytes = bytesMax,
                        ReplicaDirectoryId = VoterRecords.ToUuid(request.Replica.DirectoryId),
                        HighWatermark = request.HighWatermark,
                    },
                ],
            },
        ],
    };

    /// <summary>Converts a fetch of the metadata log; null if the request is for anything else.</summary>
    public static RaftFetchRequest? FromWire(FetchRequest request, short version, long correlationId, int localId)
    {
        if (request.Topics is not [{ Partitions: [{ Partition: 0 } partition] } topic]) return null;
        if (version >= FirstVersionWithTopicIds ? topic.TopicId != Uuid.One : topic.Topic != TopicName.ClusterMetadata) return null;
        var replicaId = version >= FirstVersionWithReplicaState ? request.ReplicaState.ReplicaId : request.ReplicaId;
        return new RaftFetchRequest(
            correlationId,
            replicaId,
            localId,
            new ReplicaKey(replicaId, VoterRecords.ToDirectoryId(partition.ReplicaDirectoryId)),
            partition.CurrentLeaderEpoch,
            new LogPosition(partition.FetchOffset, partition.LastFetchedEpoch),
            partition.HighWatermark,
            request.MaxWaitMs);
    }

    public static FetchResponse ToWire(RaftFetchResponse response, long logStartOffset)
    {
        var partition = new FetchResponse.PartitionData
        {
            ErrorCode = RaftErrors.ToWire(response.Error),
            HighWatermark = response.HighWatermark,
            LogStartOffset = logStartOffset,
            CurrentLeader = new FetchResponse.LeaderIdAndEpoch { LeaderId = response.LeaderId, LeaderEpoch = response.Epoch },
            Records = Join(response.Entries),
        };
        if (response.Diverging is { } diverging)
        {
            partition.DivergingEpoch = new FetchResponse.EpochEndOffset { Epoch = diverging.Epoch, EndOffset = diverging.Offset };
        }

        if (response.Snapshot is { } snapshot)
        {
            partition.SnapshotId = new FetchResponse.SnapshotIdData { EndOffset = snapshot.Offset, Epoch = snapshot.Epoch };
        }

        return new FetchResponse
        {
            Responses =
                [new FetchResponse.FetchableTopicResponse
                {
                    Topic = TopicName.ClusterMetadata, TopicId = Uuid.One, Partitions = [partition],
                }],
        };
    }

    /// <summary>Null if the response is for another cluster or another partition.</summary>
    public static RaftFetchResponse? FromWire(FetchResponse response, RaftFetchRequest request)
    {
        if (response.ErrorCode != ErrorCode.None || response.Responses is not [{ Partitions: [var partition] }]) return null;
        return new RaftFetchResponse(
            request.CorrelationId,
            request.Destination,
            request.Source,
            RaftErrors.FromWire(partition.ErrorCode),
            partition.CurrentLeader.LeaderEpoch,
            partition.CurrentLeader.LeaderId)
        {
            HighWatermark = partition.HighWatermark,
            Diverging = partition.DivergingEpoch is { EndOffset: >= 0 } diverging
                ? new LogPosition(diverging.EndOffset, diverging.Epoch) : null,
            Snapshot = partition.SnapshotId is { EndOffset: >= 0 } snapshot ? new LogPosition(snapshot.EndOffset, snapshot.Epoch) : null,
            Entries = partition.Records is { } records ? RaftLogAdapter.Entries(records.Span) : [],
        };
    }

    private static byte[] Join(IReadOnlyList<RaftEntry> entries)
    {
        var bytes = new byte[entries.Sum(static entry => entry.Bytes.Length)];
        var position = 0;
        foreach (var entry in entries)
        {
            entry.Bytes.CopyTo(bytes.AsMemory(position));
            position += entry.Bytes.Length;
        }
        return bytes;
    }
}
