namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>The groups of one kind among those of a shard.</summary>
internal abstract class GroupsOfKind<TGroup>(GroupTable table)
    where TGroup : Group
{
    public GroupTable Table => table;

    /// <summary>The group, or null when there is none of that name and this kind.</summary>
    public TGroup? Find(string groupId) => table.TryFind(groupId, out Group? group) ? group as TGroup : null;

    /// <summary>The group of a record that is applied; it takes the place of an empty group of another kind.</summary>
    public TGroup FindOrMake(string groupId)
    {
        if (table.TryFind(groupId, out Group? found) && found is TGroup group) return group;
        TGroup made = Make(groupId);
        if (found is { IsEmpty: false })
        {
            throw new InvalidOperationException($"The log has records of a {made.Kind} group for {groupId}, which is a {found.Kind} group");
        }

        table.Put(made);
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
}
