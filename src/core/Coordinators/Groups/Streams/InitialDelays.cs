namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// The initial rebalance delays of groups that have just got their first member. They are keyed by group id, because a group exists only
/// once its records are applied.
/// </summary>
/// <param name="deadlines">Deadlines of the shard.</param>
/// <param name="end">Assigns the tasks of a group that has waited long enough.</param>
internal sealed class InitialDelays(DeadlineQueue deadlines, Action<ShardStep, string> end)
{
    private readonly Dictionary<string, Deadline> _waiting = new(StringComparer.Ordinal);

    public bool Contains(string groupId) => _waiting.ContainsKey(groupId);

    /// <summary>Starts a group's delay, unless it is already running.</summary>
    public void Begin(string groupId, long untilMs)
    {
        if (Contains(groupId)) return;
        Deadline deadline = deadlines.Make(step =>
        {
            _waiting.Remove(groupId);
            end(step, groupId);
        });
        _waiting.Add(groupId, deadline);
        deadline.Set(untilMs);
    }

    public void Cancel(string groupId)
    {
        if (_waiting.Remove(groupId, out Deadline? deadline)) deadline.Cancel();
    }
}
