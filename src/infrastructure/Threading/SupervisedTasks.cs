namespace KafkaCompatBroker.Threading;

/// <summary>
/// Says what the failure of a task means that nobody awaits. The build refuses a task that is dropped in any other way. A cancellation is
/// no failure.
/// </summary>
public static class SupervisedTasks
{
    /// <summary>For a loop that the node needs, and for work that changes its state.</summary>
    public static void StopNodeOnFailure(this Task task)
    {
        if (!task.IsCompletedSuccessfully && Supervisor.Current != Supervisor.None) _ = WatchAsync(task, handle: null);
    }

    /// <summary>For work that leaves nothing half done, and that is requested again if it is still needed.</summary>
    public static void LogFailure(this Task task, string work)
    {
        if (Supervisor.Current != Supervisor.None) task.OnFailure(cause => Supervisor.Current.Log(work, cause));
    }

    /// <summary>For work whose state can be discarded, such as a connection. If the handler fails too, the node stops.</summary>
    public static void OnFailure(this Task task, Action<Exception> handle)
    {
        if (!task.IsCompletedSuccessfully) _ = WatchAsync(task, handle);
    }

    /// <summary>For a task whose failure is handled where it runs, or by others who wait for the same work.</summary>
    public static void IgnoreFailure(this Task task) => task.Observed();

    private static async Task WatchAsync(Task task, Action<Exception>? handle)
    {
        try
        {
            try
            {
                await task.WithoutHostPool();
            }
            catch (Exception cause) when (handle is not null)
            {
                if (cause is not OperationCanceledException) handle(cause);
            }
        }
        catch (Exception cause)
        {
            if (cause is not OperationCanceledException && !Supervisor.Current.IsStopping) Supervisor.Current.Fail(cause);
        }
    }
}
