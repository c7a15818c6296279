using KafkaCompatBroker.Coordination.Groups;
using KafkaCompatBroker.Coordination.Groups.Share;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>
/// Initializes the state of a group's partitions on the share coordinators, and reports the result to the group. The group requests any
/// that are still missing again after a few seconds.
/// </summary>
public sealed class ShareStateInitializer(ShareStates states, CoordinatorRuntime<GroupShard> groups)
{
    private const long NoOffset = -1;

    /// <summary>Handles one initialization request of a shard.</summary>
    public async Task RunAsync(int shardPartition, InitializeShareState asked)
    {
        ErrorCode[] answers = await Task.WhenAll(asked.Partitions.Select(partition => states.InitializeAsync(
            new(asked.GroupId, partition.Topic, partition.Partition), asked.StateEpoch, NoOffset))).ConfigureAwait(false);
        (Uuid Topic, int Partition)[] done = [.. asked.Partitions.Where((_, index) => answers[index] == ErrorCode.None)];
        await groups.AskAsync<InitializeShareState>(
            shardPartition, (shard, step, reply) => shard.ShareStateInitialized(step, asked, done, reply)).ConfigureAwait(false);
    }
}
