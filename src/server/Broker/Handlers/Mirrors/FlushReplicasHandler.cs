using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.FlushReplicasResponse;

namespace KafkaCompatBroker.Broker.Handlers.Mirrors;

/// <summary>FlushReplicas (20011): syncs this broker's replicas of a topic, on the read threads of their log directories.</summary>
public sealed class FlushReplicasHandler(LogStore logs, IDiskReads disk) : IRequestHandler<FlushReplicasRequest, FlushReplicasResponse>
{
    public AuthorizationResult<FlushReplicasResponse> Authorize(RequestContext context, FlushReplicasRequest request) =>
        context.RequireOnCluster(
            AclOperation.Alter, request, static (_, code, text) => new FlushReplicasResponse { ErrorCode = code, ErrorMessage = text });

    public async ValueTask<FlushReplicasResponse> HandleAsync(RequestContext context, FlushReplicasRequest request, CancellationToken token)
    {
        List<PartitionData> flushed = [];
        foreach (PartitionLog log in logs.Logs.Where(log => log.TopicId == request.TopicId))
        {
            LogDirectory directory = logs.DirectoryOf(log);
            if (directory.Disk.IsStalled || !await disk.RunAsync(directory.Path, () => directory.Flush(log)).WithoutHostPool()) continue;
            flushed.Add(new() { PartitionIndex = log.TopicPartition.Partition, FlushedEndOffset = log.RecoveryPoint });
        }

        return new() { Partitions = [.. flushed] };
    }
}
