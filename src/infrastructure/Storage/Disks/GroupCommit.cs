using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// Runs the syncs of one log or checkpoint, one at a time, on the threads of its log directory. All changes that arrive during a sync
/// share the next one. Thread-safe.
/// </summary>
/// <param name="sync">Makes the changes durable. If it throws, the node stops.</param>
public sealed class GroupCommit(Func<ErrorCode> sync)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource<ErrorCode>? _next;
    private volatile Task _latest = Task.CompletedTask;
    private bool _isRunning;

    /// <summary>Completes when every sync that was requested so far has ended.</summary>
    public Task Latest => _latest;

    /// <summary>The result of a sync that begins after this call. Its continuations run on the thread of the sync.</summary>
    public Task<ErrorCode> Request(DiskActivity disk)
    {
        Task<ErrorCode> result;
        lock (_lock)
        {
            _latest = result = (_next ??= new()).Task;
            if (_isRunning) return result;
            _isRunning = true;
        }

        Start(disk);
        return result;
    }

    private void Start(DiskActivity disk) => disk.Start(() => Run(disk));

    // The stop of the node waits for those who wait for this sync.
    private ErrorCode SyncOrStop()
    {
        try
        {
            return sync();
        }
        catch (Exception cause) when (Supervisor.Current != Supervisor.None)
        {
            Supervisor.Current.Fail(cause);
            return ErrorCode.KafkaStorageError;
        }
    }

    private void Run(DiskActivity disk)
    {
        TaskCompletionSource<ErrorCode> waiting;
        lock (_lock)
        {
            waiting = _next!;
            _next = null;
        }

        waiting.SetResult(SyncOrStop());
        lock (_lock)
        {
            _isRunning = _next is not null;
            if (!_isRunning) return;
        }

        // Queue behind the syncs of other partitions: there may be more busy partitions than threads.
        Start(disk);
    }
}
