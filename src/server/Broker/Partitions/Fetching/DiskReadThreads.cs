using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Storage.Disks;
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
        private const int IdleMsMax = 5_000;

        private readonly DiskThreads _threads = new("disk-reads", ThreadsMax, IdleMsMax);
        private long _lastProgressMs;

        public bool IsStalled => _threads.AreAllBusy && clock.NowMs - Volatile.Read(ref _lastProgressMs) >= StalledMs;

        public void Add(Task read)
        {
            if (!_threads.AreAllBusy) NoteProgress();
            _threads.Start(() =>
            {
                NoteProgress();
                read.RunSynchronously(TaskScheduler.Default);
                NoteProgress();
            });
        }

        private void NoteProgress() => Volatile.Write(ref _lastProgressMs, clock.NowMs);
    }
}
