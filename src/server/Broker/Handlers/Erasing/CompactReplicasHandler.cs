using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.CompactReplicasResponse;

namespace KafkaCompatBroker.Broker.Handlers.Erasing;

/// <summary>CompactReplicas (20020): gives the cleaner work that is not due, and says how far it is.</summary>
public sealed class CompactReplicasHandler(LogStore logs, ClusterView cluster, IDiskReads disk)
    : IRequestHandler<CompactReplicasRequest, CompactReplicasResponse>
{
    /// <summary>With this right, the user could cause the same by changing the topic's properties.</summary>
    public AuthorizationResult<CompactReplicasResponse> Authorize(RequestContext context, CompactReplicasRequest request) =>
        context.MayTopic(AclOperation.AlterConfigs, request.Topic) ? null
        : new CompactReplicasResponse { ErrorCode = ErrorCode.TopicAuthorizationFailed };

    public async ValueTask<CompactReplicasResponse> HandleAsync(
        RequestContext context, CompactReplicasRequest request, CancellationToken token)
    {
        var values = cluster.BrokerValues();
        bool hasCleaner = CleanerSettings.Of(values) is { IsEnabled: true, Threads: > 0 };

        // No transaction that is open now outlasts this.
        long abortWallClockMs = context.WallClockMs + values.Get(TransactionDefinitions.TransactionMaxTimeoutMs);
        List<PartitionResult> results = [];
        foreach (CompactReplicasRequest.PartitionData partition in request.Partitions)
        {
            CompactionRequest state = logs.Find(new(request.Topic, partition.PartitionIndex)) is not { } log ? new(IsDone: true)
                : !hasCleaner ? new(false, "is not compacted, because log.cleaner.enable or log.cleaner.threads turns the cleaner off")
                : !disk.CanRead(logs.DirectoryOf(log)) ? new(false, "is in a log directory that has failed or is stalled")
                : await disk.RunAsync(log.LogDirectory, () => Ask(log, partition.EndOffset)).WithoutHostPool();
            results.Add(new()
            {
                PartitionIndex = partition.PartitionIndex,
                IsNew = state.IsNew,
                IsDone = state.IsDone,
                Obstacle = state.Obstacle,
                RetryAtMs = state.HasOpenTransaction ? abortWallClockMs : state.RetryAtMs ?? -1,
            });
        }

        return new() { Partitions = [.. results] };
    }

    private CompactionRequest Ask(PartitionLog log, long endOffset)
    {
        try
        {
            return logs.CompactSoon(log, endOffset);
        }
        catch (Exception cause) when (cause is IOException or ObjectDisposedException)
        {
            // A round or retention has taken the segment away, and the next request will see that.
            return new(false, $"cannot be looked at: {cause.Message.TrimEnd('.')}");
        }
    }
}
