using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>
/// Alters and deletes the start offsets of an empty share group. The share coordinator stores the offsets, so each change is recorded here
/// before it is made there, and again when it is done.
/// </summary>
internal static class ShareOffsets
{
    /// <summary>
    /// Prepares a change of start offsets, creating the group if it does not exist. <see cref="ShareInitialization.End"/> follows.
    /// </summary>
    public static SharePartitions BeginAlteration(
        ShareGroups context, ShardStep step, string groupId, IReadOnlyList<(Uuid Topic, int Partition)> partitions)
    {
        bool isNew = !context.Table.TryFind(groupId, out _);
        if (!isNew && Check(context, groupId) is { } refusal) return refusal;
        if (isNew && partitions.Count == 0) return new SharePartitions(ErrorCode.None, partitions);
        ShareGroup group = context.Find(groupId) ?? new ShareGroup(context, groupId);
        int epoch = isNew ? group.Epoch : group.Epoch + 1;
        step.Write(ShareRecords.Epoch(groupId, epoch, group.MetadataHash));
        ShareInitialization.Expect(context, step, group, partitions);
        return new SharePartitions(ErrorCode.None, partitions) { StateEpoch = epoch };
    }

    /// <summary>
    /// Prepares the deletion of the group's offsets for some topics, and returns the partitions whose state must be deleted.
    /// </summary>
    public static SharePartitions BeginDeletion(ShareGroups context, ShardStep step, string groupId, IReadOnlySet<Uuid> topics) =>
        Check(context, groupId) ?? context.Find(groupId)!.BeginDeletion(step, topics);

    /// <summary>The number of codes that are NONE.</summary>
    public static void EndDeletion(ShareGroups context, ShardStep step, string groupId, IReadOnlySet<Uuid> topics)
    {
        if (context.Find(groupId) is not { } group || !group.State.DeletingTopics.Any(topic => topics.Contains(topic.TopicId))) return;
        step.Write(ShareRecords.State(groupId, new()
        {
            InitializedTopics = group.State.InitializedTopics,
            InitializingTopics = group.State.InitializingTopics,
            DeletingTopics = [.. group.State.DeletingTopics.Where(topic => !topics.Contains(topic.TopicId))],
        }));
    }

    private static SharePartitions? Check(ShareGroups context, string groupId)
    {
        if (context.Find(groupId) is { } group) return group.IsEmpty ? null : SharePartitions.Refused(ErrorCode.NonEmptyGroup);
        GroupError error = GroupError.NotFound(context.Table, groupId, "share");
        return SharePartitions.Refused(error.Code, error.Message);
    }
}
