using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// A group whose partitions the coordinator assigns (KIP-848). All state except the two metadata refresh fields is in the log and changes
/// only when records are applied. The members' deadlines are in <see cref="MemberTimers"/>.
/// </summary>
internal sealed class ConsumerGroup(ConsumerGroupContext context, string groupId) : Group(groupId)
{
    /// <summary>The initial group epoch and assignment epoch: an existing group never has epoch 0.</summary>
    public const int FirstEpoch = 1;

    private readonly Dictionary<string, ConsumerMember> _members = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _staticMembers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PartitionsByTopic> _targets = new(StringComparer.Ordinal);
    private readonly Dictionary<(Uuid Topic, int Partition), string> _owners = [];
    private readonly Dictionary<string, ResolvedRegex> _resolved = new(StringComparer.Ordinal);
    private long _metadataRefreshDueMs;
    private int _metadataRefreshEpoch;

    /// <inheritdoc/>
    public override GroupKind Kind => GroupKind.Consumer;

    /// <inheritdoc/>
    public override string ProtocolType => ConsumerProtocol.Type;

    /// <inheritdoc/>
    public override int MemberCount => _members.Count;

    /// <inheritdoc/>
    public override bool IsEmpty => _members.Count == 0;

    /// <inheritdoc/>
    public override string StateName => this switch
    {
        { IsEmpty: true } => "Empty",
        _ when Epoch > TargetEpoch => "Assigning",
        _ when _members.Values.All(member => member.IsReconciledTo(TargetEpoch)) => "Stable",
        _ => "Reconciling",
    };

    /// <summary>The group epoch, bumped by every change of members, subscriptions or topics.</summary>
    public int Epoch { get; private set; } = FirstEpoch;

    /// <summary>The hash of the subscribed topics' metadata in <see cref="Epoch"/>.</summary>
    public long MetadataHash { get; private set; }

    /// <summary>Epoch for which the target assignment was computed.</summary>
    public int TargetEpoch { get; private set; } = FirstEpoch;

    /// <summary>Wall-clock time at which the target assignment was computed; 0 lets the next one be computed at once.</summary>
    public long TargetTimestampMs { get; private set; }

    /// <summary>True while the log has the record in which old versions kept topics' partition counts.</summary>
    public bool HasPartitionMetadata { get; set; }

    public IReadOnlyDictionary<string, ConsumerMember> Members => _members;

    public IReadOnlyDictionary<string, PartitionsByTopic> Targets => _targets;

    public IReadOnlyDictionary<string, ResolvedRegex> Resolved => _resolved;

    public SubscriptionCounts Counts { get; } = new();

    public ConsumerMember? Member(string memberId) => _members.GetValueOrDefault(memberId);

    public ConsumerMember? StaticMember(string? instanceId) =>
        instanceId is not null && _staticMembers.TryGetValue(instanceId, out string? memberId)
            ? _members.GetValueOrDefault(memberId) : null;

    internal override bool Knows(string memberId, string? instanceId) => (Member(memberId) ?? StaticMember(instanceId)) is not null;

    /// <summary>A member's target assignment. A new static member gets that of its predecessor.</summary>
    public PartitionsByTopic TargetOf(string memberId, string? instanceId = null)
    {
        if (instanceId is not null && _staticMembers.TryGetValue(instanceId, out string? current)) memberId = current;
        return _targets.GetValueOrDefault(memberId, PartitionsByTopic.Empty);
    }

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
    public override ErrorCode CheckOffsetCommit(
        string memberId, string? instanceId, int generationOrEpoch, bool isTransactional, short apiVersion) =>
        OffsetChecks.Commit(this, memberId, instanceId, generationOrEpoch, isTransactional, apiVersion);

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetCommitOf(string memberId, int generationOrEpoch, Uuid topicId, TopicPartition partition) =>
        OffsetChecks.CommitOf(
            this, memberId, generationOrEpoch, topicId == Uuid.Zero
            ? context.Table.Image.Topic(partition.Topic)?.Id ?? topicId : topicId, partition.Partition);

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetFetch(string? memberId, int memberEpoch) => OffsetChecks.Fetch(this, memberId, memberEpoch);

    /// <inheritdoc/>
    public override ErrorCode CheckOffsetDelete() => ErrorCode.None;

    /// <inheritdoc/>
    public override ErrorCode CheckDelete() => IsEmpty ? ErrorCode.None : ErrorCode.NonEmptyGroup;

    /// <inheritdoc/>
    public override long? OffsetAgesSinceMs(long commitTimestampMs) => commitTimestampMs;

    /// <inheritdoc/>
    public override void WriteTombstones(ShardStep step)
    {
        foreach (CoordinatorRecord record in Tombstones(null)) step.Write(record);
    }

    /// <summary>The tombstones that delete the group, taking into account a static member that earlier records have replaced.</summary>
    public IEnumerable<CoordinatorRecord> Tombstones((string Old, string New)? replaced)
    {
        string[] ids = _members.Keys.ToArray(id => id == replaced?.Old ? replaced.Value.New : id);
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
        foreach (ConsumerMember member in _members.Values)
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
        foreach (string memberId in _members.Keys) context.Timers.Cancel(GroupId, memberId);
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

    public void SetEpoch(int epoch, long metadataHash)
    {
        Epoch = epoch;
        MetadataHash = metadataHash;
    }

    public void SetTargetEpoch(int epoch, long timestampMs)
    {
        TargetEpoch = epoch;
        TargetTimestampMs = timestampMs;
    }

    public void SetTarget(string memberId, PartitionsByTopic target) => _targets[memberId] = target;

    public void RemoveTarget(string memberId) => _targets.Remove(memberId);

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
    /// <summary>Adds a member, or replaces the one with the same id.</summary>
    public void Put(ConsumerMember member)
    {
        if (_members.TryGetValue(member.MemberId, out ConsumerMember? old)) Forget(old);
        _members[member.MemberId] = member;
        AddBytes(GroupBytes.Of(member));
        Counts.Add(member);
        if (old is null || !old.SameNamesAs(member))
        {
            context.Subscribers.Add(GroupId, member.TopicNames);
            RemoveSubscriptions(old);
        }

        if (member.InstanceId is not null) _staticMembers[member.InstanceId] = member.MemberId;
        foreach (AssignedPartition partition in member.Assigned.All) _owners[(partition.Topic, partition.Partition)] = member.MemberId;
        foreach (AssignedPartition partition in member.PendingRevocation.All)
        {
            _owners[(partition.Topic, partition.Partition)] = member.MemberId;
        }
    }

    public void Remove(string memberId)
    {
        if (!_members.Remove(memberId, out ConsumerMember? member)) return;
        Forget(member);
        RemoveSubscriptions(member);
    }

    private void RemoveSubscriptions(ConsumerMember? member)
    {
        foreach (string name in member?.TopicNames ?? [])
        {
            if (!Counts.Names.ContainsKey(name)) context.Subscribers.Remove(GroupId, name);
        }
    }
    private void Forget(ConsumerMember member)
    {
        AddBytes(-GroupBytes.Of(member));
        Counts.Remove(member);
        if (member.InstanceId is not null && _staticMembers.GetValueOrDefault(member.InstanceId) == member.MemberId)
        {
            _staticMembers.Remove(member.InstanceId);
        }

        // While a compacted log is read, another member may have got the partition already.
        Disown(member.MemberId, member.Assigned);
        Disown(member.MemberId, member.PendingRevocation);
    }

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
