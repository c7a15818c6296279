using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>Gives a share group the positions that other groups commit, so that its lag can be measured. Thread-safe.</summary>
internal sealed class ShareProgress(CoordinatorRuntime<GroupShard> groups, ShareStates states, ShareStarts starts)
{
    /// <summary>Covers the assigned partitions, except those in which the first fetch will decide where the group begins.</summary>
    public async Task<GroupProgress> CompleteAsync(GroupProgress group)
    {
        string id = group.GroupId;
        var described = await groups.ExecuteAsync<ShareGroupDescribeResponse.DescribedGroup>(
            id, (shard, step, reply) => shard.ShareGroupDescribe(step, id, reply)).WithoutHostPool();
        var assigned =
            from member in described.Response?.Members ?? []
            from topic in member.Assignment.TopicPartitions
            from partition in topic.Partitions
            select (topic.TopicName, Index: partition, Key: new SharePartitionKey(id, topic.TopicId, partition));
        CommittedPosition[] positions = await Task.WhenAll(assigned.Distinct().Select(async each =>
            new CommittedPosition(each.TopicName, each.Index, await FindAsync(each.Key).WithoutHostPool()))).WithoutHostPool();
        return group with { Offsets = Array.FindAll(positions, static position => position.Offset >= 0) };
    }

    // The stored start offset stays behind the records that were acknowledged last, so those are added.
    private async Task<long> FindAsync(SharePartitionKey key)
    {
        if (await states.ReadAsync(key).WithoutHostPool() is { Error: ErrorCode.None, State: { StartOffset: >= 0 } state })
        {
            return state.StartOffset + Math.Max(0, state.DeliveryCompleteCount);
        }

        long start = await starts.FindAsync(key).WithoutHostPool();
        return start == ShareGroupSettings.Start ? 0 : start;
    }
}
