using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Clients;

/// <summary>
/// Shared by all clients: finds leaders through any broker's metadata, never goes back to an older leader epoch, and retries.
/// </summary>
internal abstract class ClusterClient(ClusterHistory history) : Actor(history, Outside)
{
    private const int BackoffMs = 80;

    private readonly Dictionary<TopicPartition, PartitionImage> _placements = [];

    public static GroupClient Speaking(short version) => new("client", "/127.0.0.1", version);

    protected PartitionImage? PlacementOf(TopicPartition name) => _placements.GetValueOrDefault(name);

    protected BrokerProcess? LeaderOf(TopicPartition name) => History.Serving(PlacementOf(name)?.Leader ?? -1);

    /// <summary>Backs off and refreshes the metadata.</summary>
    protected async Task RefreshAsync()
    {
        await SleepAsync(_placements.Count == 0 ? 5 : BackoffMs);
        if (History.Serving(Random.Next(History.Swarm.Brokers)) is not { } broker) return;
        foreach (TopicPartition name in History.Partitions)
        {
            if (broker.Host.Placement(name.Topic, name.Partition) is { } told && told.LeaderEpoch >= (PlacementOf(name)?.LeaderEpoch ?? 0))
            {
                _placements[name] = told;
            }
        }
    }

    /// <summary>Sends a request to a partition's leader until it gets a response without a retriable error.</summary>
    protected async Task<TResult> CallWithRetriesAsync<TResult>(
        TopicPartition name, Func<BrokerProcess, Task<TResult?>> ask, Func<TResult, ErrorCode> errorOf)
        where TResult : class
    {
        while (true)
        {
            if (await CallAsync(LeaderOf(name), ask) is { } response && !IsPassing(errorOf(response))) return response;
            await RefreshAsync();
        }
    }

    protected Task<TResult> AskGroupsAsync<TResult>(Action<GroupShard, ShardStep, Reply<TResult>> command, Func<TResult, ErrorCode> errorOf)
        where TResult : class =>
            CallWithRetriesAsync(ClusterHistory.OffsetsPartition, broker => broker.Coordinators.Groups.CallAsync(command), errorOf);

    /// <summary>The stable offset of a group in a partition.</summary>
    protected async Task<OffsetFetchResponse.OffsetFetchResponsePartitions> FetchOffsetAsync(string group, int partition)
    {
        OffsetFetchRequest.OffsetFetchRequestGroup request =
            new() { GroupId = group, Topics = [new() { Name = ClusterHistory.Topic, PartitionIndexes = [partition] }] };
        var response = await AskGroupsAsync<OffsetFetchResponse.OffsetFetchResponseGroup>(
            (shard, step, reply) => shard.OffsetFetch(step, Speaking(9), request, requireStable: true, reply),
            response => response.ErrorCode);
        return response.Topics[0].Partitions[0];
    }

    /// <summary>A batch whose records all hold one number.</summary>
    protected byte[] BatchOf(long value, int count, RecordBatchOptions options)
    {
        RecordBatchBuilder builder = new(options);
        for (; count > 0; count--) builder.Append(NodeClock.StartMs + History.Timeline.NowMs, null, BitConverter.GetBytes(value));
        return builder.Build();
    }

    protected static bool IsPassing(ErrorCode error) => TransactionSupports.IsRetriable(error) || error is ErrorCode.NotLeaderOrFollower
        or ErrorCode.UnknownTopicOrPartition or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
        or ErrorCode.RequestTimedOut or ErrorCode.KafkaStorageError;
}
