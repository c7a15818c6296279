namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>A member's assigned or owned tasks, by role. Immutable.</summary>
/// <param name="Active">Tasks that it alone processes.</param>
/// <param name="Standby">Tasks for which it keeps a standby replica of the state.</param>
/// <param name="Warmup">Tasks whose state it restores before it takes them over.</param>
internal sealed record StreamsTasks(TaskSet Active, TaskSet Standby, TaskSet Warmup)
{
    public static StreamsTasks None { get; } = new(TaskSet.None, TaskSet.None, TaskSet.None);

    public bool IsEmpty => Active.IsEmpty && Standby.IsEmpty && Warmup.IsEmpty;

    /// <summary>True when the task is among these in whatever role.</summary>
    public bool Has(AssignedTask task) => Active.Has(task) || Standby.Has(task) || Warmup.Has(task);

    /// <summary>True when one of the others is among these in the same role.</summary>
    public bool HasAnyOf(StreamsTasks others) =>
        Active.HasAnyOf(others.Active) || Standby.HasAnyOf(others.Standby) || Warmup.HasAnyOf(others.Warmup);

    /// <summary>True when each of the others is among these in the same role.</summary>
    public bool HasAllOf(StreamsTasks others) =>
        Active.HasAllOf(others.Active) && Standby.HasAllOf(others.Standby) && Warmup.HasAllOf(others.Warmup);
}
