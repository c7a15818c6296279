using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>
/// A group whose members share partitions record by record (KIP-932). All state except the metadata refresh bookkeeping is in the log and
/// changes only when records are applied.
/// </summary>
internal sealed class ShareGroup(ShareGroups context, string groupId)
    : ServerAssignedGroup<ShareMember, PartitionsByTopic>(groupId, context.Timers)
{
    /// <summary>Protocol type of every share group.</summary>
    public const string Type = "share";

    private long _seenOffset = -1;
    private int _seenEpoch;

    /// <inheritdoc/>
    public override GroupKind Kind => GroupKind.Share;

    /// <inheritdoc/>
    public override string ProtocolType => Type;

    /// <inheritdoc/>
    public override string StateName => IsEmpty ? "Empty" : "Stable";

    /// <summary>A share group exists until it is deleted: its start offsets do not expire.</summary>
    public override bool MayBeForgotten => false;

    /// <summary>The partitions whose state in the share coordinator is initializing, initialized or being deleted.</summary>
    public ShareGroupStatePartitionMetadataValue State { get; private set; } = new();

    /// <summary>True while the log has a record of <see cref="State"/>.</summary>
    public bool HasState { get; private set; }

    /// <summary>When pending state initializations are retried; monotonic time, not in the log.</summary>
    public long InitializingUntilMs { get; set; }

    public PartitionsByTopic TargetOf(string memberId) => Target(memberId) ?? PartitionsByTopic.Empty;

    /// <summary>True when the topic metadata or share-partition state must be refreshed before the next response.</summary>
    public bool IsMetadataStale => _seenOffset != context.Table.Image.Offset || Epoch < _seenEpoch;

    /// <summary>Records a refresh for an epoch. It counts only once the group has reached that epoch.</summary>
    public void MetadataSeen(int epoch)
    {
        _seenOffset = context.Table.Image.Offset;
        _seenEpoch = epoch;
    }

    public void SetState(ShareGroupStatePartitionMetadataValue? state)
    {
        AddBytes(-GroupBytes.Of(State));
        State = state ?? new();
        AddBytes(GroupBytes.Of(State));
        HasState = state is not null;
        _seenOffset = -1;
    }

    /// <summary>Partitions that have state.</summary>
    public SharePartitions Initialized() => new(ErrorCode.None, Partitions(State.InitializedTopics));

    /// <summary>Records that the state of the topics (all by default) is being deleted, and returns their partitions.</summary>
    public SharePartitions BeginDeletion(ShardStep step, IReadOnlySet<Uuid>? topics = null)
    {
        if (CheckDelete() is var error && error != ErrorCode.None) return SharePartitions.Refused(error);
        bool Goes(Uuid topic) => topics is null || topics.Contains(topic);
        ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo[] going =
            [.. State.InitializedTopics.Concat(State.InitializingTopics).Where(topic => Goes(topic.TopicId))];
        HashSet<Uuid> leaving = [.. State.DeletingTopics.Select(static topic => topic.TopicId)];
        // The record of an interrupted deletion has no partition numbers, so all partitions of the topic are taken.
        IEnumerable<(Uuid, int)> interrupted = leaving.Where(Goes).SelectMany(id =>
            Enumerable.Range(0, context.Table.Image.Topic(id)?.Partitions.Length ?? 0).Select(partition => (id, partition)));
        if (going.Length > 0)
        {
            step.Write(ShareRecords.State(GroupId, new()
            {
                InitializedTopics = [.. State.InitializedTopics.Where(topic => !Goes(topic.TopicId))],
                InitializingTopics = [.. State.InitializingTopics.Where(topic => !Goes(topic.TopicId))],
                DeletingTopics =
                [
                    .. State.DeletingTopics,
                    .. going.Where(topic => !leaving.Contains(topic.TopicId)).DistinctBy(static topic => topic.TopicId)
                        .ToArray(static topic => new ShareGroupStatePartitionMetadataValue.TopicInfo
                        {
                            TopicId = topic.TopicId, TopicName = topic.TopicName,
                        }),
                ],
            }));
        }

        return new(ErrorCode.None, [.. Partitions(going).Concat(interrupted).Distinct()]);
    }

    /// <summary>Drops the entries of deleted topics.</summary>
    public void TopicsDeleted(ShardStep step, MetadataChanges changes)
    {
        ShareGroupStatePartitionMetadataValue left = new()
        {
            InitializedTopics = [.. State.InitializedTopics.Where(topic => !changes.DeletedTopics.ContainsKey(topic.TopicId))],
            InitializingTopics = [.. State.InitializingTopics.Where(topic => !changes.DeletedTopics.ContainsKey(topic.TopicId))],
            DeletingTopics = [.. State.DeletingTopics.Where(topic => !changes.DeletedTopics.ContainsKey(topic.TopicId))],
        };
        if (TopicCount(left) < TopicCount(State))
        {
            step.Write(new CoordinatorRecord(new ShareGroupStatePartitionMetadataKey { GroupId = GroupId }, left));
        }
    }

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => Members.Any(member => member.IsSubscribedTo(topic));

    /// <summary>Its positions are in the share coordinator, so it needs no offsets.</summary>
    internal override bool Follows(string topic, bool hasOffsets) => false;

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetCommit(
        string memberId, string? instanceId, int generationOrEpoch, bool isTransactional, short apiVersion) =>
        ErrorCode.GroupIdNotFound;

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch) => ErrorCode.None;
    /// <inheritdoc/>
    public override ErrorCode CheckOffsetDelete() => ErrorCode.GroupIdNotFound;

    /// <inheritdoc/>
    public override long? OffsetAgesSinceMs(long commitTimestampMs) => null;

    /// <inheritdoc/>
    public override void WriteTombstones(ShardStep step)
    {
        foreach (ShareMember member in Members) ShareRecords.WriteMemberTombstones(step, GroupId, member.MemberId);
        step.Write(CoordinatorRecord.Tombstone(new ShareGroupTargetAssignmentMetadataKey { GroupId = GroupId }));
        if (HasState) step.Write(CoordinatorRecord.Tombstone(new ShareGroupStatePartitionMetadataKey { GroupId = GroupId }));
        step.Write(CoordinatorRecord.Tombstone(new ShareGroupMetadataKey { GroupId = GroupId }));
    }

    /// <inheritdoc/>
    public override void Loaded(ShardStep step)
    {
        foreach (ShareMember member in Members) context.RenewSession(step, GroupId, member.MemberId);
    }

    private static IReadOnlyList<(Uuid Topic, int Partition)> Partitions(
        IEnumerable<ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo> topics) =>
        [.. topics.SelectMany(static topic => topic.Partitions.Select(partition => (topic.TopicId, partition)))];

    private static int TopicCount(ShareGroupStatePartitionMetadataValue state) =>
        state.InitializedTopics.Length + state.InitializingTopics.Length + state.DeletingTopics.Length;
}
