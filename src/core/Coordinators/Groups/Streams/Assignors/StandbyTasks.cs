namespace KafkaCompatBroker.Coordinators.Groups.Streams.Assignors;

/// <summary>
/// Assigns standby tasks to other processes. It prefers those with different rack-aware tags, then those that already have the state.
/// </summary>
internal sealed class StandbyTasks(AssignorProcess[] processes, StreamsAssignorGroup group, AssignedTask[] tasks)
{
    // A process that already has the state is preferred only while its load is below an even share.
    private readonly double _evenLoad = Math.Ceiling(
        (group.Parts.Values.Sum(static part => (long)part.TaskCount)
            + ((double)tasks.Length * Math.Min(group.StandbyCount, processes.Length - 1))) / group.Members.Count);

    public void Assign()
    {
        for (int copy = 0; copy < group.StandbyCount; copy++)
        {
            foreach (AssignedTask task in tasks)
            {
                if (Choose(task) is not { } process) continue;
                process.Add(task);
                AssignorWorker worker =
                    Array.Find(process.Workers, worker => worker.Count < _evenLoad && worker.Member.Present.Standby.Has(task))
                    ?? process.Workers.MinBy(static worker => worker.Count)!;
                worker.Standby.Add(task);
            }
        }
    }

    private AssignorProcess? Choose(AssignedTask task)
    {
        AssignorProcess[] keepers = group.RackTags.Count == 0 ? [] : [.. processes.Where(process => process.Has(task))];
        return processes.Where(process => !process.Has(task)).MinBy(process => (
            group.RackTags.Count(tag => keepers.Any(keeper => keeper.Tags[tag] == process.Tags[tag])),
            process.Load < _evenLoad && process.Restored(task) is { } reached ? -reached - 1 : 0,
            process.Load));
    }
}
