namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>The consumer, share or streams groups of a shard, and the state that they share. None of it is persisted.</summary>
internal abstract class GroupsOfKind<TGroup, TMember, TTarget>
    where TGroup : ServerAssignedGroup<TMember, TTarget>
    where TMember : GroupMember
    where TTarget : class
{
    protected GroupsOfKind(GroupTable table)
    {
        Table = table;
        Timers = new MemberTimers(table.Deadlines, Fence, (groupId, memberId, epoch) => Find(groupId)?.Member(memberId)?.Epoch == epoch);
    }

    public GroupTable Table { get; }

    public MemberTimers Timers { get; }

    public TopicHashes Hashes { get; } = new();

    /// <summary>The group, or null when there is none of that name and this kind.</summary>
    public TGroup? Find(string groupId) => Table.TryFind(groupId, out Group? group) ? group as TGroup : null;

    /// <summary>The group of a record that is applied; it takes the place of an empty group of another kind.</summary>
    public TGroup FindOrMake(string groupId)
    {
        if (Table.TryFind(groupId, out Group? found) && found is TGroup group) return group;
        TGroup made = Make(groupId);
        if (found is { IsEmpty: false })
        {
            throw new InvalidOperationException($"The log has records of a {made.Kind} group for {groupId}, which is a {found.Kind} group");
        }

        Table.Put(made);
        return made;
    }

    /// <summary>Applies a record's value or tombstone. A tombstone does not create the group.</summary>
    public void Change<TValue>(string groupId, TValue? value, Action<TGroup, TValue> put, Action<TGroup> remove)
        where TValue : class
    {
        if (value is not null) put(FindOrMake(groupId), value);
        else if (Find(groupId) is { } group) remove(group);
    }

    protected abstract TGroup Make(string groupId);

    /// <summary>Removes a member that has missed a deadline.</summary>
    protected abstract void RemoveFailed(ShardStep step, TGroup group, TMember member);

    private void Fence(ShardStep step, string groupId, string memberId)
    {
        if (Find(groupId) is { } group && group.Member(memberId) is { } member) RemoveFailed(step, group, member);
        else Timers.Cancel(groupId, memberId);
    }
}
