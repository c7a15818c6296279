using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.FetchDeletedRequest;
using static KafkaCompatBroker.Protocol.Messages.FetchDeletedResponse;

namespace KafkaCompatBroker.Broker.Handlers.Mirrors;

/// <summary>FetchDeleted (20008): reads the kept replicas of deleted topics, on the read threads of their log directories.</summary>
public sealed class FetchDeletedHandler(LogStore logs, IDiskReads disk) : IRequestHandler<FetchDeletedRequest, FetchDeletedResponse>
{
    // The response is built in memory.
    private const int ResponseBytesMax = 16 * 1024 * 1024;

    /// <summary>The right on a topic is checked later, because only what is kept has its name.</summary>
    public AuthorizationResult<FetchDeletedResponse> Authorize(RequestContext context, FetchDeletedRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, static (refused, code, _) => Respond(refused, code));

    public async ValueTask<FetchDeletedResponse> HandleAsync(RequestContext context, FetchDeletedRequest request, CancellationToken token)
    {
        ILookup<TopicIdPartition, DeletedPart> kept = logs.Directories.SelectMany(static directory => directory.Kept.DeletedParts)
            .Where(static part => part.Replica is not null)
            .ToLookup(static part => new TopicIdPartition(part.Topic.TopicId, part.Replica!.PartitionIndex));
        FetchDeletedResponse response = Respond(request, ErrorCode.UnknownTopicId);
        int bytesMax = Math.Clamp(request.MaxBytes, 0, ResponseBytesMax);
        int bytes = 0;
        foreach ((TopicData topic, TopicResult results) in request.Topics.Zip(response.Topics))
        {
            foreach ((PartitionData wanted, PartitionResult result) in topic.Partitions.Zip(results.Partitions))
            {
                if (kept[new(topic.TopicId, wanted.PartitionIndex)].FirstOrDefault() is not { } part) continue;
                result.ErrorCode = context.TopicRefusal(AclOperation.Read, part.Topic.Name);
                int limit = Math.Min(wanted.MaxBytes, bytesMax - bytes);
                bool isFirst = bytes == 0;
                if (result.ErrorCode != ErrorCode.None || (limit <= 0 && !isFirst)) continue;
                (result.ErrorCode, ReadOnlyMemory<byte> batches) =
                    await disk.RunAsync(part.LogDirectory, () => part.Read(wanted.FetchOffset, limit, isFirst)).WithoutHostPool();
                result.Records = batches;
                bytes += batches.Length;
            }
        }

        context.Quota?.ChargeDelivered(bytes);
        return response;
    }

    private static FetchDeletedResponse Respond(FetchDeletedRequest request, ErrorCode error) => new()
    {
        Topics = request.Topics.ToArray(topic => new TopicResult
        {
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ToArray(data => new PartitionResult { PartitionIndex = data.PartitionIndex, ErrorCode = error }),
        }),
    };
}
