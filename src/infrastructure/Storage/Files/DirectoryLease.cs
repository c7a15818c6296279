using System.Text;
using KafkaCompatBroker.Threading;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Keeps other machines out of a directory whose locks they cannot see. The holder keeps changing the lock file, and empties it when it
/// stops. Whoever finds the file not empty watches whether it still changes, so the clocks of the machines need not agree.
/// </summary>
internal sealed class DirectoryLease : IDisposable
{
    public static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(1);

    private const int SilentIntervalsMax = 15;

    private readonly string _holder = $"{Guid.NewGuid():N}";
    private readonly TaskCompletionSource _released = new();
    private readonly Lock _lock = new();
    private readonly string _path;
    private long _renewals;

    private DirectoryLease(string path) => _path = path;

    /// <summary>Null when another machine holds the lease.</summary>
    /// <param name="path">The lock file, which exists.</param>
    /// <param name="interval">The time between two renewals.</param>
    /// <param name="onLost">Called if another machine has taken the lease while this one could not renew it.</param>
    public static DirectoryLease? TryTake(string path, TimeSpan interval, Action<Exception> onLost)
    {
        DirectoryLease lease = new(path);
        string first = lease.Read(), latest = first;
        for (int waits = 0; latest.Length > 0 && latest == first && waits < SilentIntervalsMax; waits++)
        {
            Thread.Sleep(interval);
            latest = lease.Read();
        }

        if (latest.Length > 0 && latest != first) return null;

        // Of two machines that start together, the one that writes last wins.
        lease.Write();
        Thread.Sleep(interval);
        if (!lease.IsHeld()) return null;
        Supervisor.Current.NewThread("directory lease", () => lease.Renew(interval, onLost)).StartDetached();
        return lease;
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_released.TrySetResult()) TryChangeWhileHeld(Empty);
        }
    }

    private void Renew(TimeSpan interval, Action<Exception> onLost)
    {
        do
        {
            lock (_lock)
            {
                if (_released.Task.IsCompleted) return;
                if (TryChangeWhileHeld(Write)) continue;
            }

            onLost(new IOException(
                $"Another broker has taken {_path} while this one could not reach it. Give each node a directory of its own."));
            return;
        }
        while (!_released.Task.Wait(interval));
    }

    // False only if the file shows that the lease is lost. The logs report a server that cannot be reached.
    private bool TryChangeWhileHeld(Action change)
    {
        try
        {
            if (!IsHeld()) return false;
            change();
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // The next renewal tries again, and a lease that was not released only delays the next start.
        }

        return true;
    }

    private bool IsHeld() => Read().StartsWith(_holder, StringComparison.Ordinal);

    // A network file system shows the writes of others only to a file that is opened after them.
    private string Read() => Encoding.ASCII.GetString(SharedFile.ReadAllBytes(_path));

    private void Write()
    {
        using SafeFileHandle file = Open();
        RandomAccess.Write(file, Encoding.ASCII.GetBytes($"{_holder} {_renewals++:x16}\n"), 0);
    }

    private void Empty()
    {
        using SafeFileHandle file = Open();
        RandomAccess.SetLength(file, 0);
    }

    // Closing the file sends the change to the server.
    private SafeFileHandle Open() => File.OpenHandle(_path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
}
