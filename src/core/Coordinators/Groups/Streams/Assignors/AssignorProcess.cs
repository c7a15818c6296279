using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Streams.Assignors;

/// <summary>An application process during assignment; it may have each task only once.</summary>
internal sealed class AssignorProcess
{
    private readonly HashSet<AssignedTask> _tasks = [];

    public AssignorProcess(IEnumerable<StreamsAssignorMember> members) =>
        Workers = members.OrderBy(static member => member.MemberId, StringComparer.Ordinal)
            .ToArray(member => new AssignorWorker(this, member));

    public AssignorWorker[] Workers { get; }

    /// <summary>All members of a process have the same client tags.</summary>
    public ClientTags Tags => Workers[0].Member.Tags;

    /// <summary>Tasks per member.</summary>
    public double Load => (double)_tasks.Count / Workers.Length;

    public bool Has(AssignedTask task) => _tasks.Contains(task);

    public void Add(AssignedTask task) => _tasks.Add(task);

    /// <summary>Up to where the process has the state of a task on its disk; null when it has none of it.</summary>
    public long? Restored(AssignedTask task)
    {
        long? most = null;
        foreach (AssignorWorker worker in Workers)
        {
            StreamsAssignorMember member = worker.Member;
            bool isKnown = member.Restored.Reached.TryGetValue((task.Subtopology, task.Partition), out long reached);
            if (isKnown || member.Present.Has(task)) most = long.Max(most ?? 0, reached);
        }

        return most;
    }
}

/// <summary>A member while tasks are assigned.</summary>
internal sealed class AssignorWorker(AssignorProcess process, StreamsAssignorMember member)
{
    public AssignorProcess Process => process;

    public StreamsAssignorMember Member => member;

    public List<AssignedTask> Active { get; } = [];

    public List<AssignedTask> Standby { get; } = [];

    public int Count => Active.Count + Standby.Count;
}
