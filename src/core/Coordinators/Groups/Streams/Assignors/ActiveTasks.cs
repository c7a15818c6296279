namespace KafkaCompatBroker.Coordinators.Groups.Streams.Assignors;

/// <summary>Assigns each active task to one member, so that the members' task counts differ by at most one.</summary>
internal sealed class ActiveTasks
{
    private readonly AssignorWorker[] _workers;
    private readonly AssignedTask[] _tasks;
    private readonly int _least;
    private int _oneMore;

    /// <param name="workers">All members, with what they were given before.</param>
    /// <param name="tasks">What is to be given now.</param>
    /// <param name="total">Number of these tasks and of those given before.</param>
    public ActiveTasks(AssignorWorker[] workers, AssignedTask[] tasks, int total)
    {
        _workers = workers;
        _tasks = tasks;
        _least = total / workers.Length;
        _oneMore = (total % workers.Length) - workers.Count(worker => worker.Active.Count > _least);
    }

    public void Assign()
    {
        Dictionary<AssignedTask, AssignorWorker> owners = [];
        foreach (AssignorWorker worker in _workers)
        {
            foreach (AssignedTask task in worker.Member.Present.Active.All) owners[task] = worker;
        }

        AssignedTask[] open = [.. _tasks.Where(task => !owners.TryGetValue(task, out AssignorWorker? owner) || !TryGive(owner, task))];
        if (open.Length > 0) GiveToLeastBusy(GiveToWhereStateIs(open));
    }

    private bool TryGive(AssignorWorker worker, AssignedTask task)
    {
        if (worker.Active.Count > _least || (worker.Active.Count == _least && _oneMore <= 0)) return false;
        if (worker.Active.Count == _least) _oneMore--;
        worker.Active.Add(task);
        worker.Process.Add(task);
        return true;
    }

    /// <returns>The tasks whose state no process has, or only processes that have no capacity left.</returns>
    private List<AssignedTask> GiveToWhereStateIs(AssignedTask[] open)
    {
        Dictionary<AssignedTask, HashSet<AssignorProcess>> keepers = [];
        foreach (AssignorWorker worker in _workers)
        {
            StreamsTasks present = worker.Member.Present;
            foreach (AssignedTask task in present.Active.All.Concat(present.Standby.All).Concat(present.Warmup.All)
                .Concat(worker.Member.Restored.Reached.Keys.Select(static task => new AssignedTask(task.Subtopology, task.Partition))))
            {
                if (!keepers.TryGetValue(task, out HashSet<AssignorProcess>? processes)) keepers.Add(task, processes = []);
                processes.Add(worker.Process);
            }
        }

        return [.. open.Where(task => !keepers.TryGetValue(task, out HashSet<AssignorProcess>? processes)
            || !processes.OrderByDescending(process => process.Restored(task))
                .SelectMany(static process => process.Workers.OrderBy(static worker => worker.Active.Count))
                .Any(worker => TryGive(worker, task)))];
    }

    private void GiveToLeastBusy(List<AssignedTask> open)
    {
        PriorityQueue<AssignorWorker, (int, double, int)> queue = new();
        for (int i = 0; i < _workers.Length; i++) queue.Enqueue(_workers[i], Busyness(i));

        // Subtopologies differ in their load, so each is spread over the members before the next.
        foreach (AssignedTask task in open.OrderBy(static task => task.Subtopology, StringComparer.Ordinal))
        {
            while (true)
            {
                // Loads only grow, so the head of the queue is the least loaded member unless its entry is stale.
                queue.TryPeek(out AssignorWorker? worker, out (int, double, int) said);
                (int, double, int) now = Busyness(said.Item3);
                queue.DequeueEnqueue(worker!, now);
                if (now == said)
                {
                    TryGive(worker!, task);
                    break;
                }
            }
        }
    }

    private (int Tasks, double Load, int Index) Busyness(int index) =>
        (_workers[index].Active.Count, _workers[index].Process.Load, index);
}
