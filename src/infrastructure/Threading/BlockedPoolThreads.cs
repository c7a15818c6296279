namespace KafkaCompatBroker.Threading;

/// <summary>
/// Raises the thread pool's minimum while writes are blocked. Followers may append on pool threads, as do requests that had to wait. The
/// pool does not notice when a system call blocks a thread and would take seconds to add another, which delays heartbeats and elections.
/// The pool of a host is left alone: a <see cref="WorkerPool"/> needs no help. Not thread-safe.
/// </summary>
public sealed class BlockedPoolThreads
{
    // Most writes that hang are on the threads of their directory.
    private const int AddedMax = 128;

    private static readonly Lock PoolLock = new();

    private int _added;

    /// <summary>Keeps as many pool threads free as there were before the given number of writes blocked.</summary>
    public void Compensate(int blockedWrites)
    {
        // Background work, such as checkpoints, hangs too and is not counted.
        int wanted = blockedWrites == 0 ? 0 : Math.Min(blockedWrites + 2, AddedMax);
        if (wanted == _added || !Workers.UsesRuntimePool) return;
        lock (PoolLock)
        {
            ThreadPool.GetMinThreads(out int workers, out int completionPorts);
            if (ThreadPool.SetMinThreads(workers + wanted - _added, completionPorts)) _added = wanted;
        }
    }
}
