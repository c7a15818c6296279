using System.Diagnostics;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// Finds out, on a thread of the log directory, whether its file system takes changes: for a thread that serves all directories and is
/// about to create or delete files in one. The probe counts as a write, so one that hangs stalls the directory. Any thread.
/// </summary>
public sealed class DiskProbe(IFileStore store, DiskActivity disk)
{
    private const string FileName = ".kafka_probe";

    // Thousands of logs may be created at once.
    private static readonly TimeSpan ValidFor = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(1_750);

    // A pause of the whole process, as at a breakpoint, uses up the timeout while the probe cannot run either.
    private static readonly TimeSpan SecondWait = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private Task _probe = Task.CompletedTask;
    private long _startedTicks;
    private long _endedTicks;

    /// <summary>Waits for the device as long as a small durable write does. It does not throw.</summary>
    public static void Sync(IFileStore store)
    {
        try
        {
            string path = Path.Combine(store.Root, FileName);

            // A wait for a file descriptor says nothing about the disk.
            FileShortage.WithoutWaiting(() =>
            {
                store.Write(path, "\n"u8, durable: true);
                store.Delete(path);
                return true;
            });
        }
        catch (IOException)
        {
            // Only the time matters. A write that something depends on reports the error.
        }
    }

    /// <summary>False when the directory is stalled or a probe hangs. Waits for two seconds at most, and only once for each hang.</summary>
    public bool IsResponsive()
    {
        if (!disk.IsWatched) return true;
        if (disk.IsStalled) return false;
        (Task probe, TimeSpan left) = Begin();
        return probe.IsCompleted || (left > TimeSpan.Zero && (probe.Wait(left) || probe.Wait(SecondWait)));
    }

    /// <summary>Gives the watcher a write to judge, without waiting for it.</summary>
    public void Start()
    {
        if (disk.IsWatched) Begin();
    }

    private (Task Probe, TimeSpan Left) Begin()
    {
        lock (_lock)
        {
            if (_probe.IsCompleted && Stopwatch.GetElapsedTime(_endedTicks) > ValidFor)
            {
                TaskCompletionSource done = new();
                _probe = done.Task;
                _startedTicks = Stopwatch.GetTimestamp();
                disk.Start(() => Run(done));
            }

            return (_probe, Timeout - Stopwatch.GetElapsedTime(_startedTicks));
        }
    }

    private void Run(TaskCompletionSource done)
    {
        try
        {
            using PendingCall call = disk.BeginWrite();
            string path = Path.Combine(store.Root, FileName);
            store.WriteFrom(path, 0, []);
            store.Delete(path);
        }
        catch (IOException)
        {
            // An error also shows that the disk responds; the work that follows will hit the error and handle it.
        }

        _endedTicks = Stopwatch.GetTimestamp();
        done.SetResult();
    }
}
