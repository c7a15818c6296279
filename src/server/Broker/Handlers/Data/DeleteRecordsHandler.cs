using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// DeleteRecords (key 21), v0-v2: advances the log start offset (KIP-107). -1 means the high watermark; a higher or another negative offset
/// is OFFSET_OUT_OF_RANGE. Internal topics are rejected with INVALID_TOPIC_EXCEPTION, compact-only topics, those that a topic rule
/// protects and those that are being copied with POLICY_VIOLATION. Responds when every live replica has the new start on its disk, or
/// times out.
/// </summary>
public sealed class DeleteRecordsHandler(PartitionHost host, ClusterView cluster, TimerQueue timers)
    : IRequestHandler<DeleteRecordsRequest, DeleteRecordsResponse>
{
    public AuthorizationResult<DeleteRecordsResponse> Authorize(RequestContext context, DeleteRecordsRequest request)
    {
        (request.Topics, DeleteRecordsRequest.DeleteRecordsTopic[] refused) = Split(
            request.Topics, topic => context.MayTopic(AclOperation.Delete, topic.Name, topic.Partitions.Length));
        if (refused.Length == 0) return default;
        return new Action<DeleteRecordsResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.ToArray(static topic => new DeleteRecordsResponse.DeleteRecordsTopicResult
            {
                Name = topic.Name,
                Partitions = topic.Partitions.ToArray(static partition => new DeleteRecordsResponse.DeleteRecordsPartitionResult
                {
                    PartitionIndex = partition.PartitionIndex,
                    LowWatermark = -1,
                    ErrorCode = ErrorCode.TopicAuthorizationFailed,
                }),
            }),
        ]);
    }

    public async ValueTask<DeleteRecordsResponse> HandleAsync(RequestContext context, DeleteRecordsRequest request, CancellationToken token)
    {
        WaitingDeletion pending = new(timers);
        List<(Task<ErrorCode> Recorded, DeleteRecordsResponse.DeleteRecordsPartitionResult Result)> moved = [];
        DeleteRecordsResponse response = new() { Topics = new DeleteRecordsResponse.DeleteRecordsTopicResult[request.Topics.Length] };
        foreach ((int at, DeleteRecordsRequest.DeleteRecordsTopic topic) in request.Topics.Index())
        {
            List<DeleteRecordsResponse.DeleteRecordsPartitionResult> results = [];
            string? violation = cluster.TopicRules.CheckDeleteRecords(topic.Name, context.Principal)
                ?? cluster.Image.CopyRefusal(topic.Name);
            if (violation is not null)
            {
                context.Audit?.OnRefused(context, new($"{context.ApiKey}", $"topic:{topic.Name}", ("reason", violation)), isByRule: true);
            }

            foreach (DeleteRecordsRequest.DeleteRecordsPartition partition in topic.Partitions)
            {
                results.Add(violation is null
                    ? await DeleteAsync(topic.Name, partition, pending, moved).WithoutHostPool()
                    : new() { PartitionIndex = partition.PartitionIndex, ErrorCode = ErrorCode.PolicyViolation, LowWatermark = -1 });
            }

            response.Topics[at] = new() { Name = topic.Name, Partitions = [.. results] };
        }

        await pending.WaitAsync(request.TimeoutMs).WithoutHostPool();
        foreach ((Task<ErrorCode> recorded, DeleteRecordsResponse.DeleteRecordsPartitionResult result) in moved)
        {
            if (result.ErrorCode == ErrorCode.None) result.ErrorCode = await recorded.WithoutHostPool();
        }

        return response;
    }

    private async ValueTask<DeleteRecordsResponse.DeleteRecordsPartitionResult> DeleteAsync(
        string topic, DeleteRecordsRequest.DeleteRecordsPartition requested, WaitingDeletion pending,
        List<(Task<ErrorCode> Recorded, DeleteRecordsResponse.DeleteRecordsPartitionResult Result)> moved)
    {
        DeleteRecordsResponse.DeleteRecordsPartitionResult response = new()
        {
            PartitionIndex = requested.PartitionIndex,
            ErrorCode = ErrorCode.InvalidTopicException,
            LowWatermark = -1,
        };
        if (TopicName.IsInternal(topic)) return response;

        response.ErrorCode = host.Find(topic, requested.PartitionIndex, out Partition? partition);
        if (partition is null) return response;

        await partition.Log.Disk.SwitchIfSlow();
        Delete(partition, requested.Offset, response, pending);
        moved.Add((partition.Log.RecordLogStartAsync(), response));
        return response;
    }

    private static void Delete(
        Partition partition, long offset, DeleteRecordsResponse.DeleteRecordsPartitionResult response, WaitingDeletion pending)
    {
        LogConfig config = partition.Log.Config;
        if (config.IsCompacted && !config.IsDeleted)
        {
            response.ErrorCode = ErrorCode.PolicyViolation;
            return;
        }

        response.ErrorCode = partition.DeleteRecordsBefore(offset, out long requiredOffset, out long lowWatermark);
        response.LowWatermark = lowWatermark;
        if (response.ErrorCode == ErrorCode.None && lowWatermark < requiredOffset) pending.Add(partition, requiredOffset, response);
    }
}
