using KafkaCompatBroker.Broker.Handlers.Data;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;
using static KafkaCompatBroker.Broker.Handlers.Security.Rights.Asking;

namespace KafkaCompatBroker.Broker.Handlers.Security.Rights;

/// <summary>The rights to records. Whether a topic exists is not told to who has no right to it.</summary>
internal sealed class DataGuards(ClusterView cluster)
{
    private const short ProducesByIdVersion = 13;

    /// <summary>WRITE on the transactional id for transactional records, then on each topic.</summary>
    public Passage<ProduceResponse?> Produce(RequestContext context, ProduceRequest request)
    {
        if (HasTransactional(request) && (request.TransactionalId is not { } id || !context.MayTransact(AclOperation.Write, id)))
        {
            return Answer(request, new ProduceResponse
            {
                Responses = [.. request.TopicData.Select(static topic => Refuse(topic, ErrorCode.TransactionalIdAuthorizationFailed))],
            });
        }

        bool isById = context.ApiVersion >= ProducesByIdVersion;
        (request.TopicData, ProduceResponse.TopicProduceResponse[] refusals) = Part(
            request.TopicData,
            topic => context.TopicRefusal(AclOperation.Write, NameOf(isById, topic.TopicId, topic.Name), topic.PartitionData.Length),
            Refuse);
        if (refusals.Length == 0) return default;
        if (request.TopicData.Length == 0) return Answer(request, new ProduceResponse { Responses = refusals });
        return new Passage<ProduceResponse?>(null, response =>
        {
            if (Answer(request, response) is { } answer) answer.Responses = [.. answer.Responses, .. refusals];
        });
    }

    public static Passage<ListOffsetsResponse> ListOffsets(RequestContext context, ListOffsetsRequest request)
    {
        (request.Topics, ListOffsetsRequest.ListOffsetsTopic[] refused) = Part(
            request.Topics, topic => context.MayTopic(AclOperation.Describe, topic.Name, topic.Partitions.Length));
        if (refused.Length == 0) return default;
        return new Action<ListOffsetsResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.Select(static topic => new ListOffsetsResponse.ListOffsetsTopicResponse
            {
                Name = topic.Name,
                Partitions =
                [
                    .. topic.Partitions.Select(static partition => new ListOffsetsResponse.ListOffsetsPartitionResponse
                    {
                        PartitionIndex = partition.PartitionIndex, ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    }),
                ],
            }),
        ]);
    }

    public static Passage<DeleteRecordsResponse> DeleteRecords(RequestContext context, DeleteRecordsRequest request)
    {
        (request.Topics, DeleteRecordsRequest.DeleteRecordsTopic[] refused) = Part(
            request.Topics, topic => context.MayTopic(AclOperation.Delete, topic.Name, topic.Partitions.Length));
        if (refused.Length == 0) return default;
        return new Action<DeleteRecordsResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.Select(static topic => new DeleteRecordsResponse.DeleteRecordsTopicResult
            {
                Name = topic.Name,
                Partitions =
                [
                    .. topic.Partitions.Select(static partition => new DeleteRecordsResponse.DeleteRecordsPartitionResult
                    {
                        PartitionIndex = partition.PartitionIndex,
                        LowWatermark = -1,
                        ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    }),
                ],
            }),
        ]);
    }

    /// <summary>Followers ask with CLUSTER_ACTION, clients need DESCRIBE.</summary>
    public static Passage<OffsetForLeaderEpochResponse> OffsetForLeaderEpoch(RequestContext context, OffsetForLeaderEpochRequest request)
    {
        if (context.MayQuietly(AclOperation.ClusterAction, AclResourceType.Cluster)) return default;
        (request.Topics, OffsetForLeaderEpochRequest.OffsetForLeaderTopic[] refused) = Part(
            request.Topics, topic => context.MayTopic(AclOperation.Describe, topic.Topic, topic.Partitions.Length));
        if (refused.Length == 0) return default;
        return new Action<OffsetForLeaderEpochResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.Select(static topic => new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult
            {
                Topic = topic.Topic,
                Partitions =
                [
                    .. topic.Partitions.Select(static partition => new OffsetForLeaderEpochResponse.EpochEndOffset
                    {
                        Partition = partition.Partition, ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    }),
                ],
            }),
        ]);
    }

    public static Passage<DescribeProducersResponse> DescribeProducers(RequestContext context, DescribeProducersRequest request)
    {
        (request.Topics, DescribeProducersRequest.TopicRequest[] refused) = Part(
            request.Topics, topic => !TopicName.IsValid(topic.Name) || context.MayTopic(AclOperation.Read, topic.Name));
        if (refused.Length == 0) return default;
        return new Action<DescribeProducersResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.Select(static topic => new DescribeProducersResponse.TopicResponse
            {
                Name = topic.Name,
                Partitions =
                [
                    .. topic.PartitionIndexes.Select(static index => new DescribeProducersResponse.PartitionResponse
                    {
                        PartitionIndex = index,
                        ErrorCode = ErrorCode.TopicAuthorizationFailed,
                        ErrorMessage = ErrorCode.TopicAuthorizationFailed.Text(),
                    }),
                ],
            }),
        ]);
    }

    public static AlterReplicaLogDirsResponse Refuse(AlterReplicaLogDirsRequest request, ErrorCode code, string text) => new()
    {
        Results =
        [
            .. request.Dirs.SelectMany(static directory => directory.Topics).GroupBy(static topic => topic.Name, StringComparer.Ordinal)
            .Select(topic => new AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult
            {
                TopicName = topic.Key,
                Partitions =
                [
                    .. topic.SelectMany(static one => one.Partitions)
                        .Select(index => new AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult
                        {
                            PartitionIndex = index, ErrorCode = code,
                        }),
                ],
            }),
        ],
    };

    private string? NameOf(bool isById, Uuid id, string name) => isById ? cluster.Image.Topic(id)?.Name : name;

    private static bool HasTransactional(ProduceRequest request) => request.TopicData.Any(static topic =>
        topic.PartitionData.Any(static partition => ProduceChecks.IsTransactional(partition.Records)));

    // Who wants no answer learns of an error by the end of the connection.
    private static ProduceResponse? Answer(ProduceRequest request, ProduceResponse? response) => request.Acks == 0
        ? throw new CloseConnectionException("produce with acks=0 is not allowed") : response;

    private static ProduceResponse.TopicProduceResponse Refuse(ProduceRequest.TopicProduceData topic, ErrorCode code) => new()
    {
        Name = topic.Name,
        TopicId = topic.TopicId,
        PartitionResponses =
        [
            .. topic.PartitionData.Select(partition => new ProduceResponse.PartitionProduceResponse
            {
                Index = partition.Index, ErrorCode = code, BaseOffset = -1,
            }),
        ],
    };
}
