namespace KafkaCompatBroker.Storage.Disks;

/// <summary>What a <see cref="PendingCalls.Sample"/> found.</summary>
/// <param name="Count">Calls in progress.</param>
/// <param name="HasOverrun">One of them was in progress at the sample before.</param>
/// <param name="HasProgress">The disk has completed something since the sample before.</param>
public readonly record struct CallSample(int Count, bool HasOverrun, bool HasProgress);

/// <summary>
/// Counts calls to a disk that are in progress, so that one other thread can see from samples when they hang. A call costs two
/// interlocked operations: it is counted in one of two counters, and a sample switches to the other one when that is zero.
/// </summary>
public sealed class PendingCalls
{
    private readonly int[] _counts = new int[2];
    private volatile int _current;
    private bool _hasProgress;

    /// <summary>Calls in progress.</summary>
    public int Count => Volatile.Read(ref _counts[0]) + Volatile.Read(ref _counts[1]);

    /// <summary>Takes a sample; one thread only.</summary>
    public CallSample Sample()
    {
        int previous = 1 - _current;
        bool hasOverrun = Volatile.Read(ref _counts[previous]) > 0;
        if (!hasOverrun) _current = previous;
        return new CallSample(Count, hasOverrun, Interlocked.Exchange(ref _hasProgress, false));
    }

    /// <summary>The disk has completed something. A call may also end without reaching the disk, which proves nothing.</summary>
    public void NoteProgress() => Volatile.Write(ref _hasProgress, true);

    /// <summary>A call begins; the result goes to <see cref="End"/>.</summary>
    internal int Begin()
    {
        int counter = _current;
        Interlocked.Increment(ref _counts[counter]);
        return counter;
    }

    internal void End(int counter) => Interlocked.Decrement(ref _counts[counter]);
}

/// <summary>A call that is counted until it is disposed.</summary>
public readonly ref struct PendingCall
{
    private readonly PendingCalls _calls;
    private readonly int _counter;

    internal PendingCall(PendingCalls calls)
    {
        _calls = calls;
        _counter = calls.Begin();
    }

    public void Dispose() => _calls.End(_counter);
}
