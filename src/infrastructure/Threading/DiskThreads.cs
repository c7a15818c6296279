namespace KafkaCompatBroker.Threading;

/// <summary>
/// Threads for work that waits for one disk side by side, such as syncs of several logs. They start when work finds none idle and end when
/// they have been idle for a while, so a disk that hangs costs no thread of anything else. The queue has no bound: each piece of work
/// belongs to a log or to a request, and those are bounded. Work that throws stops the node.
/// </summary>
/// <param name="name">The name of the threads.</param>
/// <param name="threadsMax">By default about as many commands as a device takes at once; a journal commits waiting syncs together.</param>
/// <param name="idleMsMax">How long a thread waits for more work.</param>
public sealed class DiskThreads(string name, int threadsMax = 64, int idleMsMax = 10_000) : IDisposable
{
    private const int RetryMs = 20;

    private readonly Supervisor _supervisor = Supervisor.Current;
    private readonly Queue<Action> _queue = new();
    private int _threads;
    private int _idleThreads;
    private bool _isWaking;
    private bool _isStopping;

    /// <summary>Whether new work would have to wait for a thread.</summary>
    public bool AreAllBusy
    {
        get
        {
            lock (_queue) return _threads == threadsMax && _idleThreads == 0;
        }
    }

    public bool IsIdle
    {
        get
        {
            lock (_queue) return _queue.Count == 0 && _idleThreads == _threads;
        }
    }

    /// <summary>Runs work on one of the threads. Blocks only while there is none and the system refuses one.</summary>
    public void Start(Action work)
    {
        lock (_queue)
        {
            _queue.Enqueue(work);
            WakeOne();
            if (_queue.Count <= _idleThreads || _threads == threadsMax) return;
            _threads++;
        }

        while (!_supervisor.NewThread(name, Run).TryStartDetached())
        {
            lock (_queue)
            {
                // Another thread will get to the work.
                if (_threads > 1)
                {
                    _threads--;
                    return;
                }
            }

            Thread.Sleep(RetryMs);
        }
    }

    /// <summary>Waits until all work is done. Work that comes later still runs, since a request may wait for it.</summary>
    public void Dispose()
    {
        lock (_queue)
        {
            _isStopping = true;
            Monitor.PulseAll(_queue);
            while (_threads > 0) Monitor.Wait(_queue);
        }
    }

    // Each thread that takes work wakes the next. While the cores are busy, work thus waits here in order, and a thread that has just
    // finished takes it without a context switch.
    private void WakeOne()
    {
        if (_isWaking || _idleThreads == 0 || _queue.Count == 0) return;
        _isWaking = true;
        Monitor.Pulse(_queue);
    }

    private void Run()
    {
        while (Take() is { } work) _supervisor.Run(work);
    }

    private Action? Take()
    {
        lock (_queue)
        {
            for (bool mayWait = !_isStopping; _queue.Count == 0 && mayWait; mayWait &= !_isStopping)
            {
                _idleThreads++;
                mayWait = Monitor.Wait(_queue, idleMsMax);
                _idleThreads--;
                _isWaking = false;
            }

            if (_queue.TryDequeue(out Action? work))
            {
                WakeOne();
                return work;
            }

            _threads--;
            if (_isStopping) Monitor.PulseAll(_queue);
            return null;
        }
    }
}
