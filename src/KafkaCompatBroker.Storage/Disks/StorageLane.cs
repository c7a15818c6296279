using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// The background thread of one log directory. Posted work is small and bounded (one roll, one write-back, one extension of index files and
/// one epoch file at a time for each log), so the queue has no bound and posting never blocks. Posted work must not throw.
/// </summary>
internal sealed class StorageLane : IStorageLane, IDisposable
{
    private readonly Queue<Action> _queue = new();
    private readonly Thread _thread;
    private readonly DiskThreads _sideBySide;
    private readonly string _directory;
    private readonly ILogger _logger;
    private bool _stopping;

    public StorageLane(string directory, ILogger logger)
    {
        _directory = directory;
        _logger = logger;
        _sideBySide = new DiskThreads("disk " + Path.GetFileName(directory));
        _thread = new Thread(Work) { IsBackground = true, Name = "storage " + Path.GetFileName(directory) };
        _thread.Start();
    }

    public void Post(Action work)
    {
        lock (_queue)
        {
            if (!_stopping)
            {
                _queue.Enqueue(work);
                Monitor.Pulse(_queue);
            }
        }
    }

    public void Start(Action work) => _sideBySide.Start(work);

    /// <summary>Does what was started and posted, then ends.</summary>
    public void Dispose()
    {
        _sideBySide.Dispose();
        lock (_queue)
        {
            _stopping = true;
            Monitor.Pulse(_queue);
        }

        _thread.Join();
    }

    private void Work()
    {
        while (TryTake(out Action? work))
        {
            work();
        }
    }

    private bool TryTake([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Action? work)
    {
        lock (_queue)
        {
            while (!_queue.TryDequeue(out work))
            {
                if (_stopping)
                {
                    return false;
                }

                Monitor.Wait(_queue);
            }

            return true;
        }
    }
}
