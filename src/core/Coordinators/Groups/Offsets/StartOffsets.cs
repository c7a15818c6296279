using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>
/// Where a group starts in a partition in which it has no offset. Producers find new partitions before consumers do, and
/// auto.offset.reset=latest would skip what was written in between. So a group that reads a topic starts at offset 0:
/// <list type="bullet">
/// <item>in added partitions, if it has committed in the topic. That start is stored.</item>
/// <item>in <see cref="RecentPartitions"/>: in added ones if it has had members ever since they appeared, and in a new topic if a member
/// that is older than the topic subscribes to it. That start is stored only with the group's first commit in the topic: a group that never
/// commits would otherwise reread them at every restart.</item>
/// </list>
/// </summary>
internal sealed class StartOffsets(GroupTable table, OffsetTable offsets, GroupAdmission admission)
{
    // After this time, a write is checked, and repeated if it was refused, lacked memory, or had to wait for a transaction.
    private const int RetryMs = 1_000;

    private readonly RecentPartitions _recent = new(table);
    private readonly Dictionary<(string GroupId, string Topic), Growth> _unwritten = [];

    /// <summary>Called after loading. Partitions that a running group's assignment lacks have appeared while it ran.</summary>
    public void Loaded(ShardStep step)
    {
        foreach (Group group in table.Groups.Where(static group => group.MemberCount > 0))
        {
            _recent.AddUnassigned(step, group, GroupAssignments.PartitionCountsOf(group, table.Image).Where(HasNewPartitions));
        }
    }

    /// <summary>Called once the table has the new image. Each group gets a step of its own, which is due at once.</summary>
    public void MetadataChanged(ShardStep step, MetadataImage before, MetadataChanges changes)
    {
        List<(TopicImage Topic, int First)> grown = [];
        foreach (Uuid id in changes.ChangedTopics)
        {
            int first = before.Topic(id)?.Partitions.Length ?? 0;
            if (table.Image.Topic(id) is not { } topic || !HasNewPartitions((topic, first))) continue;
            grown.Add((topic, first));
            if (first == 0) continue;
            foreach (Group group in table.Groups)
            {
                // A group without a protocol chooses its own partitions. But the groups of a copied topic have none until a member joins.
                bool follows = group.ProtocolType.Length == 0 ? IsCopied(topic) : group.Follows(topic.Name, hasOffsets: true);
                if (follows && HasCommitted(group.GroupId, topic)) Schedule(step, group.GroupId, topic, first);
            }
        }

        if (grown.Count > 0) _recent.Add(step, grown);
    }

    /// <inheritdoc cref="RecentPartitions.MemberMayJoin"/>
    public void MemberMayJoin(string groupId) => _recent.MemberMayJoin(groupId);

    /// <summary>Called when an offset has been accepted, before its record is applied.</summary>
    public void Committing(ShardStep step, string groupId, string name)
    {
        if (!_recent.MayHaveAny(groupId) || table.Image.Topic(name) is not { } topic) return;
        if (FirstUnwritten(groupId, topic) is not null || HasCommitted(groupId, topic)) return;
        if (FirstRecent(step, groupId, name) is { } first) Schedule(step, groupId, topic, first);
    }

    /// <summary>Whether the group starts at offset 0 in this partition, although the log does not say so.</summary>
    public bool StartsAtZero(ShardStep step, string groupId, TopicPartition partition, Uuid topicId) =>
        table.Image.Topic(topicId) is { } topic && topic.Partition(partition.Partition) is not null
        && (partition.Partition >= FirstUnwritten(groupId, topic) || partition.Partition >= FirstRecent(step, groupId, topic.Name));

    /// <summary>Called when an offset is deleted, which must not be mistaken for a write that was refused.</summary>
    public void OffsetDeleted(string groupId, TopicPartition partition)
    {
        if (partition.Partition >= _unwritten.GetValueOrDefault((groupId, partition.Topic))?.First) Forget(groupId, partition.Topic);
    }

    // A restored or mirrored topic begins with old records.
    private bool HasNewPartitions((TopicImage Topic, int First) from) =>
        from.Topic.Partitions.Length > from.First && (from.First > 0 || !IsCopied(from.Topic));

    private bool IsCopied(TopicImage topic) => table.Image.MirrorNoteOf(topic.Id) is not null;

    private int? FirstRecent(ShardStep step, string groupId, string topic) =>
        _recent.MayHaveAny(groupId) && table.TryFind(groupId, out Group? group) && group.Follows(topic, hasOffsets: false)
            ? _recent.FirstFor(step, group, topic) : null;

    private int? FirstUnwritten(string groupId, TopicImage topic) =>
        _unwritten.TryGetValue((groupId, topic.Name), out Growth? growth) && growth.TopicId == topic.Id ? growth.First : null;

    // Offsets in an open transaction count, since nothing else may follow its marker.
    private bool HasCommitted(string groupId, TopicImage topic) =>
        offsets.Of(groupId)?.HasAny(topic.Name, topic.Id) == true || offsets.HasPending(groupId, topic.Name);

    private void Schedule(ShardStep step, string groupId, TopicImage topic, int first)
    {
        if (Forget(groupId, topic.Name) is { } earlier && earlier.TopicId == topic.Id) first = Math.Min(first, earlier.First);
        string name = topic.Name;
        Growth growth = new(topic.Id, first, table.Deadlines.Make(later => Write(later, groupId, name)));
        _unwritten.Add((groupId, name), growth);
        growth.Due.Set(step.NowMs);
    }

    private void Write(ShardStep step, string groupId, string topic)
    {
        Growth growth = _unwritten[(groupId, topic)];
        int end = table.Image.Topic(growth.TopicId) is { } known && HasCommitted(groupId, known) ? known.Partitions.Length : 0;
        TopicPartition[] missing =
        [
            .. Enumerable.Range(0, end).Skip(growth.First).Select(index => new TopicPartition(topic, index))
                .Where(partition => offsets.Find(groupId, partition)?.IsOf(growth.TopicId) != true),
        ];
        if (missing.Length == 0 || !table.TryFind(groupId, out Group? group))
        {
            Forget(groupId, topic);
            return;
        }

        growth.Due.Set(step.NowMs + RetryMs);
        if (!admission.HasRoomForOffsets(group)) return;

        // The later record would win over the offset of an open transaction.
        foreach (TopicPartition partition in missing.Where(partition => !offsets.IsPending(groupId, partition)))
        {
            OffsetCommitValue start = new() { Offset = 0, Metadata = "", CommitTimestamp = step.WallClockMs, TopicId = growth.TopicId };
            step.Write(OffsetRecords.Commit(groupId, partition, start));
        }
    }

    private Growth? Forget(string groupId, string topic)
    {
        if (_unwritten.Remove((groupId, topic), out Growth? growth)) growth.Due.Cancel();
        return growth;
    }

    /// <param name="First">The first of the new partitions.</param>
    private sealed record Growth(Uuid TopicId, int First, Deadline Due);
}
