using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordination.Coordinators;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>A client of the share coordinator that owns a share partition, on this broker or another. Thread-safe.</summary>
public sealed class ShareStates(
    ClusterView cluster, CoordinatorRuntime<ShareStateShard> runtime, PeerConnections peers, TopicCreation creation, Attempts attempts)
{
    private static readonly ShareStateAnswer NoCoordinator = ShareStateAnswer.Refused(ErrorCode.CoordinatorNotAvailable);

    // Without a persister, a group's delivery state lasts only while it has members that read.
    private readonly bool _keepsNothing = cluster.BrokerValues().Text("group.share.persister.class.name")
        is "" or "org.apache.kafka.server.share.persister.NoOpStatePersister";

    /// <summary>Reads the summary of a share partition's state.</summary>
    public Task<ShareStateAnswer> ReadAsync(SharePartitionKey key) =>
        AskAsync(key, (shard, step, reply) => shard.ReadSummary(step, key, reply), leader => ReadThereAsync(leader, key));

    /// <summary>Reads the full state of a share partition, for the partition's leader.</summary>
    public Task<ShareStateAnswer> LoadAsync(SharePartitionKey key, int leaderEpoch) => AskAsync(
        key, (shard, step, reply) => shard.Read(step, key, leaderEpoch, reply), leader => LoadThereAsync(leader, key, leaderEpoch));

    /// <summary>Persists changes of the delivery state.</summary>
    public Task<ShareStateAnswer> WriteAsync(SharePartitionKey key, WriteShareGroupStateRequest.PartitionData data) =>
        AskAsync(key, (shard, step, reply) => shard.Write(step, key, data, reply), leader => WriteThereAsync(leader, key, data));

    /// <summary>Initializes the state of a share partition with a start offset (-1: wherever the first member begins).</summary>
    public async Task<ErrorCode> InitializeAsync(SharePartitionKey key, int stateEpoch, long startOffset) => (await AskAsync(
        key, (shard, step, reply) => shard.Initialize(step, key, stateEpoch, startOffset, reply),
        leader => InitializeThereAsync(leader, key, stateEpoch, startOffset)).ConfigureAwait(false)).Error;

    /// <summary>Deletes the state of a partition.</summary>
    public Task<ShareStateAnswer> DeleteAsync(SharePartitionKey key) =>
        AskAsync(key, (shard, step, reply) => shard.Delete(step, key, reply), leader => DeleteThereAsync(leader, key));

    /// <summary>Runs a command only if this broker is the coordinator; NOT_COORDINATOR otherwise.</summary>
    public async ValueTask<ShareStateAnswer> AskHereAsync(
        SharePartitionKey key, Action<ShareStateShard, ShardStep, Reply<ShareStateAnswer>> command)
    {
        ShardAnswer<ShareStateAnswer> answer = await runtime.AskAsync(key.CoordinatorKey, command).ConfigureAwait(false);
        return answer.Response ?? ShareStateAnswer.Refused(answer.Error);
    }

    private async Task<ShareStateAnswer> AskAsync(
        SharePartitionKey key, Action<ShareStateShard, ShardStep, Reply<ShareStateAnswer>> command,
        Func<int, Task<ShareStateAnswer>> askThere)
    {
        return _keepsNothing ? ShareStateAnswer.Done
            : await attempts.RunAsync(AskOnceAsync, static answer => answer.Error, NoCoordinator).ConfigureAwait(false);

        async ValueTask<ShareStateAnswer> AskOnceAsync()
        {
            if (cluster.Image.Topic(TopicName.ShareGroupState) is not { } topic)
            {
                await creation.CreateAsync([TopicName.ShareGroupState], CancellationToken.None).ConfigureAwait(false);
                return NoCoordinator;
            }

            int leader = topic.Partitions[JavaHash.CoordinatorPartition(key.CoordinatorKey, topic.Partitions.Length)].Leader;
            ShareStateAnswer answer = leader < 0 ? NoCoordinator
                : leader == cluster.NodeId ? await AskHereAsync(key, command).ConfigureAwait(false)
                : await askThere(leader).ConfigureAwait(false);

            // The coordinator may learn of a new topic later than this broker.
            return answer.Error == ErrorCode.UnknownTopicOrPartition
                && cluster.Image.Topic(key.TopicId)?.Partition(key.Partition) is not null ? NoCoordinator : answer;
        }
    }

    private async Task<ShareStateAnswer> InitializeThereAsync(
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
        InitializeShareGroupStateResponse response =
            await peers.CallAsync<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>(leader, request, Attempts.Timeout)
                .ConfigureAwait(false);
        return ShareStateAnswer.Refused(
            response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault()?.ErrorCode ?? ErrorCode.UnknownServerError);
    }

    private async Task<ShareStateAnswer> LoadThereAsync(int leader, SharePartitionKey key, int leaderEpoch)
    {
        ReadShareGroupStateRequest request = new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, LeaderEpoch = leaderEpoch }] }],
        };
        ReadShareGroupStateResponse response =
            await peers.CallAsync<ReadShareGroupStateRequest, ReadShareGroupStateResponse>(leader, request, Attempts.Timeout)
                .ConfigureAwait(false);
        return response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault() is { } result
            ? new(result.ErrorCode, new ShareState(result.StateEpoch, leaderEpoch, result.StartOffset, 0)
            {
                Batches = [.. result.StateBatches.Select(static batch =>
                    new ShareStateBatch(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount))],
            })
            : ShareStateAnswer.Refused(ErrorCode.UnknownServerError);
    }

    private async Task<ShareStateAnswer> WriteThereAsync(
        int leader, SharePartitionKey key, WriteShareGroupStateRequest.PartitionData data)
    {
        WriteShareGroupStateRequest request = new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [data] }],
        };
        WriteShareGroupStateResponse response =
            await peers.CallAsync<WriteShareGroupStateRequest, WriteShareGroupStateResponse>(leader, request, Attempts.Timeout)
                .ConfigureAwait(false);
        return ShareStateAnswer.Refused(
            response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault()?.ErrorCode ?? ErrorCode.UnknownServerError);
    }

    private async Task<ShareStateAnswer> ReadThereAsync(int leader, SharePartitionKey key)
    {
        ReadShareGroupStateSummaryRequest request = new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, LeaderEpoch = -1 }] }],
        };
        ReadShareGroupStateSummaryResponse response =
            await peers.CallAsync<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>(leader, request, Attempts.Timeout)
                .ConfigureAwait(false);
        return response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault() is { } result
            ? new(result.ErrorCode, new ShareState(result.StateEpoch, result.LeaderEpoch, result.StartOffset, result.DeliveryCompleteCount))
            : ShareStateAnswer.Refused(ErrorCode.UnknownServerError);
    }

    private async Task<ShareStateAnswer> DeleteThereAsync(int leader, SharePartitionKey key)
    {
        DeleteShareGroupStateRequest request = new()
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition }] }],
        };
        DeleteShareGroupStateResponse response =
            await peers.CallAsync<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>(leader, request, Attempts.Timeout)
                .ConfigureAwait(false);
        return ShareStateAnswer.Refused(
            response.Results.SelectMany(static topic => topic.Partitions).FirstOrDefault()?.ErrorCode ?? ErrorCode.UnknownServerError);
    }
}
