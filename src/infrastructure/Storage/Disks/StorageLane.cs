using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// The threads of one log directory. A log posts each kind of background work once at a time, so the queue has no bound, and a sync that
/// hangs keeps only one thread. Work must not throw.
/// </summary>
internal sealed class StorageLane(string directory) : IStorageLane, IDisposable
{
    // As many as Kafka's background threads.
    private readonly DiskThreads _background = new("storage " + Path.GetFileName(directory), threadsMax: 10);
    private readonly DiskThreads _awaited = new("disk " + Path.GetFileName(directory));
    private readonly Lock _lock = new();
    private bool _isStopping;

    public bool IsIdle => _awaited.IsIdle && _background.IsIdle;

    public void Post(Action work)
    {
        lock (_lock)
        {
            if (!_isStopping) _background.Start(work);
        }
    }

    public void Start(Action work) => _awaited.Start(work);

    /// <summary>Does what was started and posted, then ends.</summary>
    public void Dispose()
    {
        _awaited.Dispose();

        // A flush posts its next step, so the lane takes work until it has been idle once.
        _background.Dispose();
        lock (_lock) _isStopping = true;
        _background.Dispose();
    }
}
