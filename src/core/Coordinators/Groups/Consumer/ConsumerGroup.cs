using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// A group whose partitions the coordinator assigns (KIP-848). All state except the two metadata refresh fields is in the log and changes
/// only when records are applied. The members' deadlines are in <see cref="MemberTimers"/>.
/// </summary>
internal sealed class ConsumerGroup(ConsumerGroupContext context, string groupId)
    : ServerAssignedGroup<ConsumerMember, PartitionsByTopic>(groupId, context.Timers)
{
    private readonly Dictionary<(Uuid Topic, int Partition), string> _owners = [];
    private readonly Dictionary<string, ResolvedRegex> _resolved = new(StringComparer.Ordinal);
    private long _metadataRefreshDueMs;
    private int _metadataRefreshEpoch;

    /// <inheritdoc/>
    public override GroupKind Kind => GroupKind.Consumer;

    /// <inheritdoc/>
    public override string ProtocolType => ConsumerProtocol.Type;

    /// <inheritdoc/>
    public override string StateName => this switch
    {
        { IsEmpty: true } => "Empty",
        _ when Epoch > TargetEpoch => "Assigning",
        _ when Members.All(member => member.IsReconciledTo(TargetEpoch)) => "Stable",
        _ => "Reconciling",
    };

    /// <summary>True while the log has the record in which old versions kept topics' partition counts.</summary>
    public bool HasPartitionMetadata { get; set; }

    public IReadOnlyDictionary<string, ResolvedRegex> Resolved => _resolved;

    public SubscriptionCounts Counts { get; } = new();

    public PartitionsByTopic TargetOf(string memberId, string? instanceId = null) =>
        Target(memberId, instanceId) ?? PartitionsByTopic.Empty;

    /// <summary>True when no member owns the partition or has it pending revocation.</summary>
    public bool IsFree(Uuid topic, int partition) => !_owners.ContainsKey((topic, partition));

    /// <summary>
    /// The assignor that most members prefer, with one member replaced by its updated version; null when no member has a preference.
    /// </summary>
    public string? PreferredAssignor(ConsumerMember? before = null, ConsumerMember? after = null)
    {
        string? best = null;
        int votes = 0;
        foreach (string name in context.AssignorNames)
        {
            int count = Counts.Assignors.GetValueOrDefault(name) - (before?.Assignor == name ? 1 : 0) + (after?.Assignor == name ? 1 : 0);
            if (count > votes)
            {
                best = name;
                votes = count;
            }
        }

        return best;
    }

    /// <summary>The group's subscribed topics, with one member replaced by its updated version.</summary>
    public HashSet<string> SubscribedTopics(ConsumerMember? before = null, ConsumerMember? after = null)
    {
        HashSet<string> topics = new(Counts.Names.Keys, StringComparer.Ordinal);
        foreach (string name in before?.TopicNames ?? [])
        {
            if (Counts.Names.GetValueOrDefault(name) <= 1) topics.Remove(name);
        }

        topics.UnionWith(after?.TopicNames ?? []);
        foreach ((string regex, ResolvedRegex resolved) in _resolved)
        {
            if (Counts.Regexes.GetValueOrDefault(regex) - (before?.TopicRegex == regex ? 1 : 0) + (after?.TopicRegex == regex ? 1 : 0) > 0)
            {
                topics.UnionWith(resolved.Topics);
            }
        }

        return topics;
    }

    /// <summary>Topics to which the group subscribes without some of its members.</summary>
    public HashSet<string> SubscribedTopicsWithout(IReadOnlyCollection<ConsumerMember> gone)
    {
        HashSet<string> topics = new(Counts.Names.Keys, StringComparer.Ordinal);
        foreach ((string name, int count) in gone.SelectMany(static member => member.TopicNames).CountBy(static name => name))
        {
            if (Counts.Names.GetValueOrDefault(name) <= count) topics.Remove(name);
        }

        Dictionary<string, int> regexes = gone.CountBy(static member => member.TopicRegex).ToDictionary(StringComparer.Ordinal);
        foreach ((string regex, ResolvedRegex resolved) in _resolved)
        {
            if (Counts.Regexes.GetValueOrDefault(regex) > regexes.GetValueOrDefault(regex)) topics.UnionWith(resolved.Topics);
        }

        return topics;
    }
    /// <summary>True when the topic metadata must be refreshed before the next response.</summary>
    public bool IsMetadataStale(long nowMs) => nowMs >= _metadataRefreshDueMs || Epoch < _metadataRefreshEpoch;

    /// <summary>Records a metadata refresh for an epoch. It counts only once the group has reached that epoch.</summary>
    public void MetadataSeen(long dueMs, int epoch)
    {
        _metadataRefreshDueMs = dueMs;
        _metadataRefreshEpoch = epoch;
    }

    /// <summary>A topic of the group has changed.</summary>
    public void TopicChanged() => _metadataRefreshDueMs = 0;
    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) =>
        Counts.Names.ContainsKey(topic)
            || _resolved.Any(resolved => Counts.Regexes.ContainsKey(resolved.Key) && resolved.Value.Topics.Contains(topic));

    /// <inheritdoc/>
    public override bool Subscribes(ConsumerMember member, string topic) =>
        Array.BinarySearch(member.TopicNames, topic, StringComparer.Ordinal) >= 0
        || (member.HasRegex && _resolved.TryGetValue(member.TopicRegex, out ResolvedRegex? resolved) && resolved.Topics.Contains(topic));

    /// <inheritdoc/>
    public override void WriteTombstones(ShardStep step)
    {
        foreach (CoordinatorRecord record in Tombstones(null)) step.Write(record);
    }

    /// <summary>The tombstones that delete the group, taking into account a static member that earlier records have replaced.</summary>
    public IEnumerable<CoordinatorRecord> Tombstones((string Old, string New)? replaced)
    {
        string[] ids = Members.ToArray(member => member.MemberId == replaced?.Old ? replaced.Value.New : member.MemberId);
        return
        [
            .. ids.Select(id => ConsumerGroupRecords.AssignmentTombstone(GroupId, id)),
            .. ids.Select(id => ConsumerGroupRecords.TargetTombstone(GroupId, id)),
            ConsumerGroupRecords.TargetEpochTombstone(GroupId),
            .. ids.Select(id => ConsumerGroupRecords.MemberTombstone(GroupId, id)),
            .. _resolved.Keys.Select(regex => ConsumerGroupRecords.RegexTombstone(GroupId, regex)),
            ConsumerGroupRecords.PartitionMetadataTombstone(GroupId),
            ConsumerGroupRecords.EpochTombstone(GroupId),
        ];
    }

    /// <inheritdoc/>
    public override void Loaded(ShardStep step)
    {
        foreach (ConsumerMember member in Members)
        {
            context.Timers.RenewSession(GroupId, member.MemberId, step.NowMs + context.SessionTimeoutMs(GroupId, member));
            if (member.State == MemberState.UnrevokedPartitions && !member.IsClassic)
            {
                context.Timers.AwaitRevocation(GroupId, member.MemberId, member.Epoch, step.NowMs + member.RebalanceTimeoutMs);
            }
        }
    }

    /// <inheritdoc/>
    public override void Unload(ShardStep step, ErrorCode error)
    {
        base.Unload(step, error);
        context.CancelResolution(GroupId);
    }

    /// <inheritdoc/>
    public override void SyncGroup(ShardStep step, GroupClient client, SyncGroupRequest request, Reply<SyncGroupResponse> reply) =>
        ClassicMemberRequests.Sync(context, step, this, request, reply);

    /// <inheritdoc/>
    public override void Heartbeat(ShardStep step, GroupClient client, HeartbeatRequest request, Reply<HeartbeatResponse> reply) =>
        ClassicMemberRequests.Heartbeat(context, step, this, request, reply);

    /// <inheritdoc/>
    public override void LeaveGroup(ShardStep step, GroupClient client, LeaveGroupRequest request, Reply<LeaveGroupResponse> reply) =>
        ClassicMemberRequests.Leave(context, step, this, request, reply);

    public void SetResolved(string regex, ResolvedRegex resolved)
    {
        AddBytes(GroupBytes.Of(resolved) - GroupBytes.Of(_resolved.GetValueOrDefault(regex)));
        _resolved[regex] = resolved;
        context.Subscribers.SetPatterns(GroupId, hasSome: true);
    }
    public void RemoveResolved(string regex)
    {
        if (_resolved.Remove(regex, out ResolvedRegex? removed)) AddBytes(-GroupBytes.Of(removed));
        context.Subscribers.SetPatterns(GroupId, _resolved.Count > 0);
    }

    protected override int? OwnedSinceEpoch(ConsumerMember member, Uuid topicId, TopicPartition partition)
    {
        if (topicId == Uuid.Zero) topicId = context.Table.Image.Topic(partition.Topic)?.Id ?? topicId;
        return member.Assigned.EpochOf(topicId, partition.Partition) ?? member.PendingRevocation.EpochOf(topicId, partition.Partition);
    }

    protected override void MemberChanged(ConsumerMember? before, ConsumerMember? after)
    {
        base.MemberChanged(before, after);
        if (before is not null)
        {
            Counts.Remove(before);
            Disown(before.MemberId, before.Assigned);
            Disown(before.MemberId, before.PendingRevocation);
        }

        if (after is not null)
        {
            Counts.Add(after);
            Own(after.MemberId, after.Assigned);
            Own(after.MemberId, after.PendingRevocation);
            if (before?.SameNamesAs(after) == true) return;
            context.Subscribers.Add(GroupId, after.TopicNames);
        }

        foreach (string name in before?.TopicNames ?? [])
        {
            if (!Counts.Names.ContainsKey(name)) context.Subscribers.Remove(GroupId, name);
        }
    }

    private void Own(string memberId, OwnedPartitions partitions)
    {
        foreach (AssignedPartition partition in partitions.All) _owners[(partition.Topic, partition.Partition)] = memberId;
    }

    // While a compacted log is read, another member may have got the partition already.
    private void Disown(string memberId, OwnedPartitions partitions)
    {
        foreach (AssignedPartition partition in partitions.All)
        {
            if (_owners.GetValueOrDefault((partition.Topic, partition.Partition)) == memberId)
            {
                _owners.Remove((partition.Topic, partition.Partition));
            }
        }
    }
}
