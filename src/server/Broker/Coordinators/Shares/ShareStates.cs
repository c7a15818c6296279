using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>A client of the share coordinator that owns a share partition, on this broker or another. Thread-safe.</summary>
public sealed class ShareStates(
    ClusterView cluster, CoordinatorRuntime<ShareStateShard> runtime, PeerConnections peers, TopicCreation creation,
    RequestRetries attempts)
{
    private static TimeSpan Timeout => ShareServices.WriteTimeout;

    private static readonly ShareStateResult NoCoordinator = ShareStateResult.Refused(ErrorCode.CoordinatorNotAvailable);

    // Without a persister, a group's delivery state lasts only while it has members that read.
    private readonly bool _keepsNothing = cluster.BrokerValues().Get(ShareAndStreamsDefinitions.GroupSharePersisterClassName)
        is "" or "org.apache.kafka.server.share.persister.NoOpStatePersister";

    /// <summary>Reads the summary of a share partition's state.</summary>
    public Task<ShareStateResult> ReadAsync(SharePartitionKey key) =>
        ExecuteAsync(key, (shard, step, reply) => shard.ReadSummary(step, key, reply), leader => ReadRemoteAsync(leader, key));

    /// <summary>Reads the full state of a share partition, for the partition's leader.</summary>
    public Task<ShareStateResult> LoadAsync(SharePartitionKey key, int leaderEpoch) => ExecuteAsync(
        key, (shard, step, reply) => shard.Read(step, key, leaderEpoch, reply), leader => LoadRemoteAsync(leader, key, leaderEpoch));

    /// <summary>Persists changes of the delivery state.</summary>
    public Task<ShareStateResult> WriteAsync(SharePartitionKey key, WriteShareGroupStateRequest.PartitionData data) =>
        ExecuteAsync(key, (shard, step, reply) => shard.Write(step, key, data, reply), leader => WriteRemoteAsync(leader, key, data));

    /// <summary>Initializes the state of a share partition with a start offset (-1: wherever the first member begins).</summary>
    public async Task<ErrorCode> InitializeAsync(SharePartitionKey key, int stateEpoch, long startOffset) => (await ExecuteAsync(
        key, (shard, step, reply) => shard.Initialize(step, key, stateEpoch, startOffset, reply),
        leader => InitializeRemoteAsync(leader, key, stateEpoch, startOffset)).WithoutHostPool()).Error;

    /// <summary>Deletes the state of a partition.</summary>
    public Task<ShareStateResult> DeleteAsync(SharePartitionKey key) =>
        ExecuteAsync(key, (shard, step, reply) => shard.Delete(step, key, reply), leader => DeleteRemoteAsync(leader, key));

    /// <summary>Runs a command only if this broker is the coordinator; NOT_COORDINATOR otherwise.</summary>
    public async ValueTask<ShareStateResult> ExecuteLocalAsync(
        SharePartitionKey key, Action<ShareStateShard, ShardStep, Reply<ShareStateResult>> command)
    {
        ShardResult<ShareStateResult> response = await runtime.ExecuteAsync(key.CoordinatorKey, command).WithoutHostPool();
        return response.Response ?? ShareStateResult.Refused(response.Error);
    }

    private async Task<ShareStateResult> ExecuteAsync(
        SharePartitionKey key, Action<ShareStateShard, ShardStep, Reply<ShareStateResult>> command,
        Func<int, Task<ShareStateResult>> sendRemote)
    {
        return _keepsNothing ? ShareStateResult.Done
            : await attempts.RunAsync(ExecuteOnceAsync, static response => response.Error, NoCoordinator).WithoutHostPool();

        async ValueTask<ShareStateResult> ExecuteOnceAsync()
        {
            if (cluster.Image.Topic(TopicName.ShareGroupState) is not { } topic)
            {
                await creation.CreateAsync([TopicName.ShareGroupState], CancellationToken.None).WithoutHostPool();
                return NoCoordinator;
            }

            int leader = topic.Partitions[JavaHash.CoordinatorPartition(key.CoordinatorKey, topic.Partitions.Length)].Leader;
            ShareStateResult response = leader < 0 ? NoCoordinator
                : leader == cluster.NodeId ? await ExecuteLocalAsync(key, command).WithoutHostPool()
                : await sendRemote(leader).WithoutHostPool();

            // The coordinator may learn of a new topic later than this broker.
            return response.Error == ErrorCode.UnknownTopicOrPartition
                && cluster.Image.Topic(key.TopicId)?.Partition(key.Partition) is not null ? NoCoordinator : response;
        }
    }

    private async Task<ShareStateResult> InitializeRemoteAsync(
        int leader, SharePartitionKey key, int stateEpoch, long startOffset)
    {
        InitializeShareGroupStateRequest request = new()
        {
            GroupId = key.GroupId,
            Topics =
            [
                new()
                {
                    TopicId = key.TopicId,
                    Partitions = [new() { Partition = key.Partition, StateEpoch = stateEpoch, StartOffset = startOffset }],
                },
            ],
        };
        InitializeShareGroupStateResponse response = await peers.CallAsync(leader, request, Timeout).WithoutHostPool();
        return ShareStateResult.Refused(
            response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault()?.ErrorCode ?? ErrorCode.UnknownServerError);
    }

    private async Task<ShareStateResult> LoadRemoteAsync(int leader, SharePartitionKey key, int leaderEpoch)
    {
        ReadShareGroupStateRequest request = new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, LeaderEpoch = leaderEpoch }] }],
        };
        ReadShareGroupStateResponse response = await peers.CallAsync(leader, request, Timeout).WithoutHostPool();
        return response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault() is { } result
            ? new(result.ErrorCode, new ShareState(result.StateEpoch, leaderEpoch, result.StartOffset, 0)
            {
                Batches = result.StateBatches.ToArray(static batch =>
                    new ShareStateBatch(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount)),
            })
            : ShareStateResult.Refused(ErrorCode.UnknownServerError);
    }

    private async Task<ShareStateResult> WriteRemoteAsync(
        int leader, SharePartitionKey key, WriteShareGroupStateRequest.PartitionData data)
    {
        WriteShareGroupStateRequest request = new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [data] }],
        };
        WriteShareGroupStateResponse response = await peers.CallAsync(leader, request, Timeout).WithoutHostPool();
        return ShareStateResult.Refused(
            response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault()?.ErrorCode ?? ErrorCode.UnknownServerError);
    }

    private async Task<ShareStateResult> ReadRemoteAsync(int leader, SharePartitionKey key)
    {
        ReadShareGroupStateSummaryRequest request = new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, LeaderEpoch = -1 }] }],
        };
        ReadShareGroupStateSummaryResponse response = await peers.CallAsync(leader, request, Timeout).WithoutHostPool();
        return response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault() is { } result
            ? new(result.ErrorCode, new ShareState(result.StateEpoch, result.LeaderEpoch, result.StartOffset, result.DeliveryCompleteCount))
            : ShareStateResult.Refused(ErrorCode.UnknownServerError);
    }

    private async Task<ShareStateResult> DeleteRemoteAsync(int leader, SharePartitionKey key)
    {
        DeleteShareGroupStateRequest request = new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition }] }],
        };
        DeleteShareGroupStateResponse response = await peers.CallAsync(leader, request, Timeout).WithoutHostPool();
        return ShareStateResult.Refused(
            response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault()?.ErrorCode ?? ErrorCode.UnknownServerError);
    }
}
