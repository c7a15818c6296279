using KafkaCompatBroker.Broker.Timing;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>
/// Counts the records that were loaded from the disk for responses that are not sent yet. They wait in the page cache, where further loads
/// would evict them, and a network thread would then read them again. Nothing waits for room: beyond the bound a response gets smaller.
/// Records count for one to two periods at most, so that clients which have stopped reading do not keep it spent. Thread-safe.
/// </summary>
internal sealed class LoadedRecords(TimerQueue clock, long bytesMax)
{
    public const int PeriodMs = 1_000;

    private readonly Lock _lock = new();
    private uint _turn;
    private long _period;
    private long _currentBytes;
    private long _previousBytes;

    /// <summary>Not positive when the bound is reached.</summary>
    public long RoomBytes
    {
        get
        {
            lock (_lock)
            {
                Age();
                return bytesMax - _currentBytes - _previousBytes;
            }
        }
    }

    /// <summary>
    /// Which of a fetch's partitions is loaded even without room. All fetches share the counter, so it steps by the golden ratio: with
    /// steps of one, a client whose fetches alternate with another's could miss some partitions every time.
    /// </summary>
    public int NextTurn(int count) => (int)((Interlocked.Add(ref _turn, 0x9E3779B9) * (long)count) >> 32);

    /// <summary>Counts records until the result is disposed, which also disposes their lease.</summary>
    public IDisposable Add(int bytes, IDisposable lease)
    {
        lock (_lock)
        {
            Age();
            _currentBytes += bytes;
            return new Counted(this, bytes, _period, lease);
        }
    }

    private void Age()
    {
        long period = clock.NowMs / PeriodMs;
        if (period == _period) return;

        (_previousBytes, _currentBytes) = (period == _period + 1 ? _currentBytes : 0, 0);
        _period = period;
    }

    private void Remove(int bytes, long period)
    {
        lock (_lock)
        {
            if (period == _period) _currentBytes -= bytes;
            else if (period == _period - 1) _previousBytes -= bytes;
        }
    }

    private sealed class Counted(LoadedRecords owner, int bytes, long period, IDisposable lease) : IDisposable
    {
        public void Dispose()
        {
            owner.Remove(bytes, period);
            lease.Dispose();
        }
    }
}
