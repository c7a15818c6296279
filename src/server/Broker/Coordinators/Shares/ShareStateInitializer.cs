using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>
/// Initializes the state of a group's partitions on the share coordinators, and reports the result to the group. The group requests any
/// that are still missing again after a few seconds.
/// </summary>
public sealed class ShareStateInitializer(ShareStates states, CoordinatorRuntime<GroupShard> groups)
{
    /// <summary>Handles one initialization request of a shard.</summary>
    public async Task RunAsync(int shardPartition, InitializeShareState request)
    {
        ErrorCode[] errors = await Task.WhenAll(request.Partitions.ToArray(partition => states.InitializeAsync(
            new(request.GroupId, partition.Topic, partition.Partition), request.StateEpoch, request.StartOffsetOf(partition.Topic))))
            .WithoutHostPool();
        (Uuid Topic, int Partition)[] done = [.. request.Partitions.Where((_, index) => errors[index] == ErrorCode.None)];
        await groups.ExecuteAsync<InitializeShareState>(
            shardPartition, (shard, step, reply) => shard.ShareStateInitialized(step, request, done, reply)).WithoutHostPool();
    }
}
