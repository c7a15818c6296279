using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Faults;

/// <summary>Serves an intercepted request, with the error of its fault in the field where clients of that API expect it.</summary>
internal static class ErrorResponses
{
    private const short FindsManyCoordinatorsVersion = 4;
    private const short FetchesManyGroupsVersion = 8;

    public static bool NamesTopics(KafkaApi api) => api is KafkaApi.Produce or KafkaApi.Fetch or KafkaApi.ListOffsets or KafkaApi.Metadata
        or KafkaApi.OffsetCommit or KafkaApi.TxnOffsetCommit or KafkaApi.AddPartitionsToTxn or KafkaApi.CreateTopics;

    public static ValueTask<IMessage?> ServeAsync(InterceptedRequest request) => request.Api switch
    {
        KafkaApi.Fetch => ReadErrors.FetchAsync(request),
        KafkaApi.ListOffsets => ReadErrors.ListOffsetsAsync(request),
        KafkaApi.Metadata => ReadErrors.MetadataAsync(request),
        KafkaApi.Produce => WriteErrors.ProduceAsync(request),
        KafkaApi.OffsetCommit => WriteErrors.OffsetCommitAsync(request),
        KafkaApi.TxnOffsetCommit => WriteErrors.TxnOffsetCommitAsync(request),
        KafkaApi.AddPartitionsToTxn => WriteErrors.AddPartitionsToTxnAsync(request),
        KafkaApi.CreateTopics => WriteErrors.CreateTopicsAsync(request),
        _ => request.TakeError() ? new(ForWholeRequest(request, request.Error)) : request.HandleAsync(),
    };

    private static IMessage ForWholeRequest(InterceptedRequest request, ErrorCode error) => request.Api switch
    {
        KafkaApi.OffsetFetch => ForOffsetFetch(request.Read<OffsetFetchRequest>(), request.Context.ApiVersion, error),
        KafkaApi.FindCoordinator => ForFindCoordinator(request.Read<FindCoordinatorRequest>(), request.Context.ApiVersion, error),
        KafkaApi.JoinGroup => new JoinGroupResponse { ErrorCode = error, MemberId = request.Read<JoinGroupRequest>().MemberId },
        KafkaApi.Heartbeat => new HeartbeatResponse { ErrorCode = error },
        KafkaApi.LeaveGroup => new LeaveGroupResponse { ErrorCode = error },
        KafkaApi.SyncGroup => new SyncGroupResponse { ErrorCode = error },
        KafkaApi.InitProducerId => new InitProducerIdResponse { ErrorCode = error, ProducerEpoch = -1 },
        KafkaApi.AddOffsetsToTxn => new AddOffsetsToTxnResponse { ErrorCode = error },
        KafkaApi.EndTxn => new EndTxnResponse { ErrorCode = error },
        KafkaApi.ConsumerGroupHeartbeat => new ConsumerGroupHeartbeatResponse { ErrorCode = error },
        KafkaApi.ShareGroupHeartbeat => new ShareGroupHeartbeatResponse { ErrorCode = error },
        KafkaApi.ShareFetch => new ShareFetchResponse { ErrorCode = error },
        KafkaApi.ShareAcknowledge => new ShareAcknowledgeResponse { ErrorCode = error },
        KafkaApi.StreamsGroupHeartbeat => new StreamsGroupHeartbeatResponse { ErrorCode = error },
        _ => throw new ArgumentOutOfRangeException(nameof(request), request.Api, "The API has no error response."),
    };

    // Version 1 has no error code for the whole group, so the partitions carry it too.
    private static OffsetFetchResponse ForOffsetFetch(OffsetFetchRequest request, short version, ErrorCode error) =>
        version >= FetchesManyGroupsVersion
            ? new() { Groups = Array.ConvertAll(request.Groups, group => GroupError(group.GroupId, error)) }
            : new()
            {
                ErrorCode = error,
                Topics = Array.ConvertAll(request.Topics ?? [], topic => new OffsetFetchResponse.OffsetFetchResponseTopic
                {
                    Name = topic.Name,
                    Partitions = Array.ConvertAll(topic.PartitionIndexes, index => new OffsetFetchResponse.OffsetFetchResponsePartition
                    {
                        PartitionIndex = index,
                        CommittedOffset = -1,
                        ErrorCode = error,
                    }),
                }),
            };

    private static OffsetFetchResponse.OffsetFetchResponseGroup GroupError(string group, ErrorCode error) =>
        new() { GroupId = group, ErrorCode = error };

    private static FindCoordinatorResponse ForFindCoordinator(FindCoordinatorRequest request, short version, ErrorCode error) =>
        version < FindsManyCoordinatorsVersion
            ? new() { ErrorCode = error, ErrorMessage = error.Text(), NodeId = -1, Port = -1 }
            : new()
            {
                Coordinators = Array.ConvertAll(request.CoordinatorKeys, key => new FindCoordinatorResponse.Coordinator
                {
                    Key = key,
                    ErrorCode = error,
                    ErrorMessage = error.Text(),
                    NodeId = -1,
                    Port = -1,
                }),
            };
}
