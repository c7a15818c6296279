namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>
/// Threads that wait for the disk in the place of those that serve connections, the pool's among them. They are there only while somebody
/// reads old records. Any thread.
/// </summary>
internal sealed class ColdReads
{
    // As many reads at once as Apache Kafka's request threads make by default.
    private const int ThreadsMax = 8;
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(5);

    private readonly Queue<Task> _reads = new();
    private int _threads;
    private int _idleThreads;

    public Task RunAsync(Action read)
    {
        Task task = new(read);
        lock (_reads)
        {
            _reads.Enqueue(task);
            Monitor.Pulse(_reads);
            if (_reads.Count > _idleThreads && _threads < ThreadsMax)
            {
                new Thread(Work) { IsBackground = true, Name = "cold-reads" }.UnsafeStart();
                _threads++;
            }
        }

        return task;
    }

    private void Work()
    {
        while (Next() is { } read) read.RunSynchronously(TaskScheduler.Default);
    }

    private Task? Next()
    {
        lock (_reads)
        {
            _idleThreads++;
            while (_reads.Count == 0 && Monitor.Wait(_reads, IdleTime))
            {
            }

            _idleThreads--;
            if (!_reads.TryDequeue(out Task? read)) _threads--;
            return read;
        }
    }
}
