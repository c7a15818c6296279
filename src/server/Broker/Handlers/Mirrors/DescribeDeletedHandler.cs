using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.DescribeDeletedResponse;

namespace KafkaCompatBroker.Broker.Handlers.Mirrors;

/// <summary>DescribeDeleted (20007): lists what this broker keeps of deleted topics, or discards it.</summary>
public sealed class DescribeDeletedHandler(LogStore logs, IDiskReads disk)
    : IRequestHandler<DescribeDeletedRequest, DescribeDeletedResponse>
{
    /// <summary>The right on a topic is checked later, because only what is kept has its name.</summary>
    public AuthorizationResult<DescribeDeletedResponse> Authorize(RequestContext context, DescribeDeletedRequest request) =>
        context.RequireOnCluster(
            AclOperation.Alter, request, static (_, code, text) => new DescribeDeletedResponse { ErrorCode = code, ErrorMessage = text });

    public async ValueTask<DescribeDeletedResponse> HandleAsync(
        RequestContext context, DescribeDeletedRequest request, CancellationToken token)
    {
        if (request is { Discard: true, TopicIds: null })
        {
            return new() { ErrorCode = ErrorCode.InvalidRequest, ErrorMessage = "Discarding needs the ids of the topics." };
        }

        HashSet<Uuid>? ids = request.TopicIds is null ? null : [.. request.TopicIds];
        AclOperation needed = request.Discard ? AclOperation.Delete : AclOperation.Read;
        TopicData[] topics = logs.Directories.SelectMany(static directory => directory.Kept.DeletedParts)
            .Where(part => ids?.Contains(part.Topic.TopicId) != false)
            .GroupBy(static part => (part.Topic.TopicId, part.Topic.Name))
            .ToArray(parts => context.MayTopic(needed, parts.Key.Name) ? Merge([.. parts], request.IncludeOffsets) : new()
            {
                TopicId = parts.Key.TopicId,
                Name = parts.Key.Name,
                ErrorCode = ErrorCode.TopicAuthorizationFailed,
                ErrorMessage = $"It needs {AclNames.Of(needed)} on the name of the topic.",
            });
        foreach (TopicData topic in topics.Where(topic => request.Discard && topic.ErrorCode == ErrorCode.None))
        {
            await DiscardAsync(topic).WithoutHostPool();
        }

        return new() { Topics = topics };
    }

    private static TopicData Merge(DeletedPart[] parts, bool includesOffsets)
    {
        DeletedTopicFile.TopicData head = (Array.Find(parts, static part => part.Replica is not null) ?? parts[0]).Topic;
        var replicas = parts.SelectMany(static part => part.Topic.Replicas).OrderBy(static replica => replica.PartitionIndex);
        return new()
        {
            TopicId = head.TopicId,
            Name = head.Name,
            PartitionCount = head.PartitionCount,
            ReplicationFactor = head.ReplicationFactor,
            DeletedAtMs = head.DeletedAtMs,
            DeadlineMs = head.DeadlineMs,
            PausedMs = head.PausedMs,
            Configs = head.Configs.ToArray(static config => new ConfigData { Name = config.Name, Value = config.Value }),
            Replicas = replicas.ToArray(static replica => new ReplicaData
            {
                PartitionIndex = replica.PartitionIndex,
                LogStartOffset = replica.LogStartOffset,
                EndOffset = replica.EndOffset,
                HighWatermark = replica.HighWatermark,
                LastEpoch = replica.LastEpoch,
                SizeBytes = replica.SizeBytes,
                HadRemotePart = replica.HadRemotePart,
            }),
            Offsets = parts.SelectMany(part => includesOffsets ? part.Topic.Offsets : []).ToArray(static offset => new OffsetData
            {
                GroupId = offset.GroupId,
                PartitionIndex = offset.PartitionIndex,
                CommittedOffset = offset.CommittedOffset,
                Metadata = offset.Metadata,
            }),
        };
    }

    private async Task DiscardAsync(TopicData topic)
    {
        foreach (LogDirectory directory in logs.Directories)
        {
            if (!directory.Kept.DeletedParts.Any(part => part.Topic.TopicId == topic.TopicId)) continue;
            if (await disk.RunAsync(directory.Path, () => directory.DiscardDeleted(topic.TopicId)).WithoutHostPool()) continue;
            topic.ErrorCode = ErrorCode.KafkaStorageError;
            topic.ErrorMessage = $"The log directory {directory.Path} has failed. Discard the topic again when it is back.";
        }
    }
}
