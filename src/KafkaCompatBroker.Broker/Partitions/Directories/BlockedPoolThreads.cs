namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Followers append on threads of .NET's pool, and so do requests that had to wait. The pool does not know when a system call blocks one,
/// and would take seconds to add another, in which heartbeats and elections wait. So its minimum is raised while writes hang. Other
/// brokers in the process may do the same, so only what was added here is taken away again. One thread only.
/// </summary>
internal sealed class BlockedPoolThreads
{
    // Most writes that hang are on the threads of their directory.
    private const int AddedMax = 128;

    private static readonly Lock PoolLock = new();

    private int _added;

    /// <summary>Keeps as many threads of the pool free as there were before so many writes began to hang.</summary>
    public void Compensate(int blockedWrites)
    {
        // Background work, such as checkpoints, hangs too and is not counted.
        int wanted = blockedWrites == 0 ? 0 : Math.Min(blockedWrites + 2, AddedMax);
        if (wanted == _added) return;
        lock (PoolLock)
        {
            ThreadPool.GetMinThreads(out int workers, out int completionPorts);
            if (ThreadPool.SetMinThreads(workers + wanted - _added, completionPorts)) _added = wanted;
        }
    }
}
