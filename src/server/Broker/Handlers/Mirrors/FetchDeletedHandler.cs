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

/// <summary>FetchDeleted (20008): reads kept replicas of deleted topics and stray logs, on the read threads of their disks.</summary>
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
        ILookup<string, StrayLogReader> strays =
            logs.Directories.SelectMany(static directory => directory.Kept.StrayReaders).ToLookup(static log => log.Stray.Path);
        FetchDeletedResponse response = Respond(request, ErrorCode.UnknownTopicId);
        int bytesMax = Math.Clamp(request.MaxBytes, 0, ResponseBytesMax);
        int bytes = 0;
        foreach ((TopicData topic, TopicResult results) in request.Topics.Zip(response.Topics))
        {
            foreach ((int at, PartitionData wanted) in topic.Partitions.Index())
            {
                StrayLogReader? stray = wanted.StrayPath is null ? null : strays[wanted.StrayPath].FirstOrDefault();
                DeletedPart? part = wanted.StrayPath is null ? kept[new(topic.TopicId, wanted.PartitionIndex)].FirstOrDefault() : null;
                if ((stray?.Stray.Name.Topic ?? part?.Topic.Name) is not { } name) continue;
                ErrorCode refusal = results.Partitions[at].ErrorCode = context.TopicRefusal(AclOperation.Read, name);
                int limit = Math.Min(wanted.MaxBytes, bytesMax - bytes);
                bool isFirst = bytes == 0;
                if (refusal != ErrorCode.None || (limit <= 0 && !isFirst)) continue;
                PartitionResult result = results.Partitions[at] = await (stray is not null
                    ? disk.RunAsync(stray.LogDirectory, () => stray.Read(wanted.FetchOffset, limit))
                    : disk.RunAsync(part!.LogDirectory, () => Read(part, wanted.FetchOffset, limit, isFirst))).WithoutHostPool();
                result.PartitionIndex = wanted.PartitionIndex;
                bytes += result.Records?.Length ?? 0;
            }
        }

        context.Quota?.ChargeDelivered(bytes);
        return response;
    }

    private static PartitionResult Read(DeletedPart part, long offset, int bytesMax, bool isFirst)
    {
        (ErrorCode error, ReadOnlyMemory<byte> batches) = part.Read(offset, bytesMax, isFirst);
        return new() { ErrorCode = error, Records = batches };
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
