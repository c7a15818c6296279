using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Streams.Assignors;

/// <summary>
/// Keeps tasks on their members, or where their state is, as long as the assignment stays balanced. The remaining tasks go to the least
/// loaded members. Standby tasks go to other processes, preferably those with different rack-aware tags.
/// </summary>
internal sealed class StickyTaskAssignor : IStreamsAssignor
{
    /// <inheritdoc/>
    public string Name => "sticky";

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, StreamsTasks> Assign(StreamsAssignorGroup group)
    {
        AssignorProcess[] processes = group.Members.GroupBy(static member => member.ProcessId, StringComparer.Ordinal)
            .OrderBy(static process => process.Key, StringComparer.Ordinal).ToArray(static process => new AssignorProcess(process));
        AssignorWorker[] workers = [.. processes.SelectMany(static process => process.Workers)];

        // The stateful tasks are spread on their own, and the others fill up what is left.
        AssignedTask[] stateful = Tasks(group, isStateful: true), stateless = Tasks(group, isStateful: false);
        new ActiveTasks(workers, stateful, stateful.Length).Assign();
        new ActiveTasks(workers, stateless, stateful.Length + stateless.Length).Assign();
        new StandbyTasks(processes, group, stateful).Assign();
        return workers.ToDictionary(
            static worker => worker.Member.MemberId,
            static worker => new StreamsTasks(TaskSet.Of(worker.Active), TaskSet.Of(worker.Standby), TaskSet.None));
    }

    /// <summary>Subtopologies alternate, so that a member with too many tasks gives up its share of each.</summary>
    private static AssignedTask[] Tasks(StreamsAssignorGroup group, bool isStateful) =>
        [.. group.Parts.Where(part => part.Value.IsStateful == isStateful)
            .SelectMany(static part => Enumerable.Range(0, part.Value.TaskCount)
                .Select(partition => new AssignedTask(part.Key, partition)))
            .OrderBy(task => (task.Partition + 0.5) / group.Parts[task.Subtopology].TaskCount)
            .ThenBy(static task => task.Subtopology, StringComparer.Ordinal)];
}
