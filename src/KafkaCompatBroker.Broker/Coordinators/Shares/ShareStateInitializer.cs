using KafkaCompatBroker.Coordination.Groups;
using KafkaCompatBroker.Coordination.Groups.Share;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>
/// Has share coordinators begin to keep the state of partitions that a group shares, and tells the group. What does not come about in some
/// seconds the group asks for again.
/// </summary>
public sealed class ShareStateInitializer(ShareStates states, CoordinatorRuntime<GroupShard> groups)
{
    private const long NoOffset = -1;

    /// <summary>Works on one wish of a shard.</summary>
    public async Task RunAsync(int shardPartition, InitializeShareState asked)
    {
        ErrorCode[] answers = await Task.WhenAll(asked.Partitions.Select(partition => states.InitializeAsync(
            new(asked.GroupId, partition.Topic, partition.Partition), asked.StateEpoch, NoOffset))).ConfigureAwait(false);
        (Uuid Topic, int Partition)[] done = [.. asked.Partitions.Where((_, index) => answers[index] == ErrorCode.None)];
        await groups.AskAsync<InitializeShareState>(
            shardPartition, (shard, step, reply) => shard.ShareStateInitialized(step, asked, done, reply)).ConfigureAwait(false);
    }
}
