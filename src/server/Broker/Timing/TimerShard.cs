using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Timing;

/// <summary>
/// Deadlines behind one lock, and the thread that runs them, which exists only while there are some. It is a binary heap whose entries know
/// their position, so the usual case, a deadline cancelled long before it is due, leaves nothing behind.
/// </summary>
/// <param name="wakeIn">Replaces the thread, if it is given: receives the milliseconds after which to call <see cref="RunDue"/>.</param>
internal sealed class TimerShard(TimeProvider time, Action<long>? wakeIn) : IDisposable
{
    private const int IdleMsMax = 5_000;

    private readonly Lock _lock = new();

    // Not a SemaphoreSlim, which spins before each wait and so takes the processor from the network threads.
    private readonly AutoResetEvent _earlier = new(initialState: false);
    private Thread? _thread;
    private TimerEntry[] _heap = new TimerEntry[16];
    private int _count;
    private long _wakeMs = long.MaxValue;
    private volatile bool _isStopped;

    public long NowMs => time.MonotonicMs();

    /// <summary>Number of pending deadlines.</summary>
    public int Count
    {
        get
        {
            lock (_lock) return _count;
        }
    }

    /// <summary>Number of pending deadlines of one type. It scans the heap, so that adding and removing need no counters.</summary>
    internal int CountOf<TEntry>()
    {
        lock (_lock) return _heap.Take(_count).Count(static entry => entry is TEntry);
    }

    /// <summary>Queues a deadline <paramref name="delayMs"/> milliseconds from now.</summary>
    public void Add(TimerEntry entry, long delayMs)
    {
        bool mustWake;
        long dueMs = Deadlines.After(NowMs, Math.Max(delayMs, 0));
        lock (_lock)
        {
            if (entry.Position != TimerEntry.NotQueued) throw new InvalidOperationException("The entry has a deadline already.");

            entry.DueMs = dueMs;
            if (_count == _heap.Length) Array.Resize(ref _heap, _count * 2);
            Place(entry, _count++);
            SiftUp(entry.Position);
            mustWake = dueMs < _wakeMs;
            if (mustWake) _wakeMs = dueMs;
            if (_isStopped) return;
            if (_thread is null && wakeIn is null)
            {
                Thread thread = Supervisor.Current.NewThread("timers", Run);
                thread.StartDetached();
                _thread = thread;
                return;
            }
        }

        if (!mustWake) return;
        if (wakeIn is null)
        {
            _earlier.Set();
        }
        else
        {
            wakeIn(delayMs);
        }
    }

    /// <summary>Removes a deadline. Returns false if it was not queued: it has run, is running, or was never added.</summary>
    public bool Cancel(TimerEntry entry)
    {
        lock (_lock)
        {
            if (entry.Position == TimerEntry.NotQueued) return false;

            RemoveAt(entry.Position);
            return true;
        }
    }

    /// <summary>Stops the thread; pending deadlines never run. The event is left to the finalizer: an add may still signal it.</summary>
    public void Dispose()
    {
        Thread? thread;
        lock (_lock)
        {
            if (_isStopped) return;
            _isStopped = true;
            thread = _thread;
        }

        _earlier.Set();
        if (Thread.CurrentThread != thread) thread?.Join();
    }

    /// <summary>
    /// Runs the entries that are due. Returns the milliseconds until the next deadline, or <see cref="Timeout.Infinite"/> if there is none.
    /// </summary>
    internal int RunDue()
    {
        int waitMs = 0;
        while (!_isStopped && TakeDue(out waitMs) is { } due) due.OnDue();
        return waitMs;
    }

    private void Run()
    {
        for (int waitMs = RunDue(); !_isStopped; waitMs = RunDue())
        {
            if (waitMs != Timeout.Infinite) _earlier.WaitOne(waitMs);
            else if (!_earlier.WaitOne(IdleMsMax) && TryRetire()) return;
        }
    }

    private bool TryRetire()
    {
        lock (_lock)
        {
            if (_count == 0) _thread = null;
            return _thread is null;
        }
    }

    private TimerEntry? TakeDue(out int waitMs)
    {
        lock (_lock)
        {
            waitMs = Timeout.Infinite;
            long nowMs = NowMs;

            // The thread keeps a near wake-up whose deadline was cancelled. Otherwise each of many short waits would have to signal it.
            if (wakeIn is not null || _wakeMs <= nowMs || _wakeMs > nowMs + IdleMsMax) _wakeMs = long.MaxValue;
            if (_count > 0)
            {
                TimerEntry first = _heap[0];
                if (first.DueMs <= nowMs)
                {
                    RemoveAt(0);
                    return first;
                }

                _wakeMs = Math.Min(_wakeMs, first.DueMs);
            }

            if (_wakeMs != long.MaxValue) waitMs = (int)Math.Min(_wakeMs - nowMs, int.MaxValue);
            return null;
        }
    }

    private void RemoveAt(int position)
    {
        TimerEntry removed = _heap[position];
        TimerEntry last = _heap[--_count];
        _heap[_count] = null!;
        removed.Position = TimerEntry.NotQueued;
        if (ReferenceEquals(removed, last)) return;

        Place(last, position);
        SiftDown(position);
        SiftUp(last.Position);
    }

    private void SiftUp(int position)
    {
        TimerEntry entry = _heap[position];
        while (position > 0)
        {
            int parent = (position - 1) / 2;
            if (_heap[parent].DueMs <= entry.DueMs) break;

            Place(_heap[parent], position);
            position = parent;
        }

        Place(entry, position);
    }

    private void SiftDown(int position)
    {
        TimerEntry entry = _heap[position];
        while (true)
        {
            int child = (position * 2) + 1;
            if (child >= _count) break;
            if (child + 1 < _count && _heap[child + 1].DueMs < _heap[child].DueMs) child++;
            if (_heap[child].DueMs >= entry.DueMs) break;

            Place(_heap[child], position);
            position = child;
        }

        Place(entry, position);
    }

    private void Place(TimerEntry entry, int position)
    {
        _heap[position] = entry;
        entry.Position = position;
    }
}
