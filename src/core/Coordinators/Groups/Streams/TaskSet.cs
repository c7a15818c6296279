using System.Diagnostics.CodeAnalysis;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>Tasks in the order of subtopology and partition, each once. Immutable.</summary>
internal sealed class TaskSet : IEquatable<TaskSet>
{
    private readonly AssignedTask[] _tasks;

    private TaskSet(AssignedTask[] tasks) => _tasks = tasks;

    public static TaskSet None { get; } = new([]);

    public bool IsEmpty => _tasks.Length == 0;

    public IReadOnlyList<AssignedTask> All => _tasks;

    /// <summary>Sorts the tasks; among duplicates the first one wins.</summary>
    public static TaskSet Of(IEnumerable<AssignedTask> tasks)
    {
        AssignedTask[] all = [.. tasks.DistinctBy(static task => (task.Subtopology, task.Partition)).Order()];
        return all.Length == 0 ? None : new TaskSet(all);
    }

    /// <summary>The epoch in which the task was assigned; null when it is not among these.</summary>
    public int? EpochOf(string subtopology, int partition)
    {
        int index = Array.BinarySearch(_tasks, new AssignedTask(subtopology, partition));
        return index >= 0 ? _tasks[index].Epoch : null;
    }

    /// <summary>True when the task is among these, in whatever epoch.</summary>
    public bool Has(AssignedTask task) => Array.BinarySearch(_tasks, task) >= 0;

    public bool HasAnyOf(TaskSet others) => Array.Exists(_tasks, others.Has);

    public bool HasAllOf(TaskSet others) => Array.TrueForAll(others._tasks, Has);

    public TaskSet Where(Func<AssignedTask, bool> isKept) => Of(_tasks.Where(isKept));

    public TaskSet And(IEnumerable<AssignedTask> others) => Of(_tasks.Concat(others));

    /// <summary>The same tasks as if all had been assigned in one epoch.</summary>
    public TaskSet At(int epoch) => IsEmpty ? this : new TaskSet(_tasks.ToArray(task => task with { Epoch = epoch }));

    /// <summary>The tasks by subtopology.</summary>
    public IEnumerable<(string Subtopology, AssignedTask[] Tasks)> BySubtopology()
    {
        for (int start = 0, end; start < _tasks.Length; start = end)
        {
            for (end = start + 1; end < _tasks.Length && _tasks[end].Subtopology == _tasks[start].Subtopology; end++) ;
            yield return (_tasks[start].Subtopology, _tasks[start..end]);
        }
    }

    public bool Equals([NotNullWhen(true)] TaskSet? other) =>
        ReferenceEquals(this, other) || (other is not null && _tasks.AsSpan().SequenceEqual(other._tasks));

    public override bool Equals(object? obj) => Equals(obj as TaskSet);

    public override int GetHashCode() => _tasks.Length == 0 ? 0 : HashCode.Combine(_tasks.Length, _tasks[0]);

    public override string ToString() => string.Join(' ', _tasks.Select(static task => $"{task.Subtopology}_{task.Partition}"));
}
