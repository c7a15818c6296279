using System.Runtime.ExceptionServices;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Flushing;

/// <summary>
/// Lets one thread at a time write, rename or delete the files of a log, other than by appending. Background work releases it for each of
/// its syncs, and ends there if the log was truncated or closed meanwhile. So nothing that needs the lock waits for such a sync.
/// </summary>
internal sealed class LogFilesLock(IFileStore store)
{
    private readonly Lock _lock = new();
    private int _changes;
    private int _rewrites;
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    public bool IsHeldByCurrentThread => _lock.IsHeldByCurrentThread;

    /// <summary>Runs a change that leaves the remaining records as they are, such as the deletion of old segments.</summary>
    public void Change(Action change)
    {
        lock (_lock)
        {
            _changes++;
            change();
        }
    }

    /// <summary>Runs a change after which nothing that background work has read of the log holds any more, such as a truncation.</summary>
    public void Rewrite(Action change) => Change(() =>
    {
        _rewrites++;
        change();
    });

    /// <summary>Runs the last change. Another log may have the same paths afterwards.</summary>
    public void Close(Action change) => Rewrite(() =>
    {
        _isClosed = true;
        change();
    });

    /// <summary>Runs work that may sync. False if the log is closed, or the work was abandoned after one of its syncs.</summary>
    /// <param name="work">Holds the lock, except while it syncs through its argument.</param>
    /// <param name="isStillWanted">Asked under the lock after each sync.</param>
    public bool TryRun(Action<SyncedWrites> work, Func<bool>? isStillWanted = null)
    {
        lock (_lock)
        {
            if (_isClosed) return false;
            int rewrites = _rewrites;
            try
            {
                work(new(store, sync => RunUnlocked(sync, () => _rewrites == rewrites && isStillWanted?.Invoke() != false)));
                return true;
            }
            catch (AbandonedWorkException)
            {
                return false;
            }
        }
    }

    private void RunUnlocked(Action sync, Func<bool> mayContinue)
    {
        int changes = _changes;
        ExceptionDispatchInfo? missing = null;
        _lock.Exit();
        try
        {
            sync();
        }
        catch (Exception cause) when (cause is ObjectDisposedException || FileErrors.IsMissing(cause))
        {
            missing = ExceptionDispatchInfo.Capture(cause);
        }
        finally
        {
            _lock.Enter();
        }

        // A missing file is a failure only if no change of ours can have removed it. An error of the device always is one.
        if (!mayContinue() || (missing is not null && _changes != changes)) throw new AbandonedWorkException();
        missing?.Throw();
    }
}
