namespace KafkaCompatBroker.Broker.Timing;

/// <summary>
/// Runs all deadlines of a broker on one thread, so that requests, members and connections need no timer objects. It is a binary heap whose
/// entries know their position, so the usual case, a deadline cancelled long before it is due, leaves nothing behind.
/// </summary>
public sealed class TimerQueue : IDisposable
{
    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _earlier = new(0);
    private readonly TimeProvider _time;
    private readonly Thread? _thread;
    private readonly Action<long>? _wakeIn;
    private TimerEntry[] _heap = new TimerEntry[16];
    private int _count;
    private long _wakeMs = long.MaxValue;
    private volatile bool _isStopped;

    public TimerQueue(TimeProvider time)
    {
        _time = time;
        _thread = new Thread(Run) { IsBackground = true, Name = "timers" };
        _thread.Start();
    }

    /// <summary>The clock that the deadlines are measured by.</summary>
    public TimeProvider Time => _time;

    /// <summary>
    /// Creates a queue without a thread: <paramref name="wakeIn"/> receives the milliseconds after which to call <see cref="RunDue"/>.
    /// </summary>
    internal TimerQueue(TimeProvider time, Action<long> wakeIn) => (_time, _wakeIn) = (time, wakeIn);

    /// <summary>Monotonic time in milliseconds; deadlines are given in it.</summary>
    public long NowMs => _time.GetTimestamp() / (_time.TimestampFrequency / 1000);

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
        long dueMs = NowMs + Math.Max(delayMs, 0);
        lock (_lock)
        {
            if (entry.Position != TimerEntry.NotQueued) throw new InvalidOperationException("The entry has a deadline already.");

            entry.DueMs = dueMs;
            if (_count == _heap.Length) Array.Resize(ref _heap, _count * 2);
            Place(entry, _count++);
            SiftUp(entry.Position);
            mustWake = dueMs < _wakeMs;
            if (mustWake) _wakeMs = dueMs;
        }

        if (!mustWake) return;
        if (_wakeIn is null)
        {
            _earlier.Release();
        }
        else
        {
            _wakeIn(delayMs);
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

    /// <summary>Stops the thread; pending deadlines never run.</summary>
    public void Dispose()
    {
        if (_isStopped) return;

        _isStopped = true;
        _earlier.Release();
        if (Thread.CurrentThread != _thread) _thread?.Join();
        _earlier.Dispose();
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
        for (int waitMs = RunDue(); !_isStopped; waitMs = RunDue()) _earlier.Wait(waitMs);
    }

    private TimerEntry? TakeDue(out int waitMs)
    {
        lock (_lock)
        {
            waitMs = Timeout.Infinite;
            _wakeMs = long.MaxValue;
            if (_count == 0) return null;

            TimerEntry first = _heap[0];
            long leftMs = first.DueMs - NowMs;
            if (leftMs <= 0)
            {
                RemoveAt(0);
                return first;
            }

            _wakeMs = first.DueMs;
            waitMs = (int)Math.Min(leftMs, int.MaxValue);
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
