using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>Gives each log directory its own read threads, which exist only while there are reads. Thread-safe.</summary>
internal sealed class DiskReadThreads(TimerQueue clock) : IDiskReads
{
    private readonly ConcurrentDictionary<string, DirectoryThreads> _directories = new();

    public Task<T> RunAsync<T>(string logDirectory, Func<T> read)
    {
        Task<T> task = new(read);
        _directories.GetOrAdd(logDirectory, static (_, clock) => new DirectoryThreads(clock), clock).Add(task);
        return task;
    }

    public WorkerSwitch SwitchThread() => Workers.Switch();

    public bool IsStalled(string logDirectory) => _directories.GetValueOrDefault(logDirectory)?.IsStalled == true;

    private sealed class DirectoryThreads(TimerQueue clock)
    {
        // As many concurrent reads as Apache Kafka's request threads make by default.
        private const int ThreadsMax = 8;
        private const int StalledMs = 1_000;
        private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(5);

        private readonly Queue<Task> _reads = new();
        private int _threads;
        private int _idleThreads;
        private long _lastStartMs;

        public bool IsStalled
        {
            get
            {
                lock (_reads) return _threads == ThreadsMax && _idleThreads == 0 && clock.NowMs - _lastStartMs >= StalledMs;
            }
        }

        public void Add(Task read)
        {
            lock (_reads)
            {
                _reads.Enqueue(read);
                Monitor.Pulse(_reads);
                if (_reads.Count > _idleThreads && _threads < ThreadsMax)
                {
                    new Thread(Work) { IsBackground = true, Name = "disk-reads" }.StartDetached();
                    _threads++;
                    _lastStartMs = clock.NowMs;
                }
            }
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
                _lastStartMs = clock.NowMs;
                return read;
            }
        }
    }
}
