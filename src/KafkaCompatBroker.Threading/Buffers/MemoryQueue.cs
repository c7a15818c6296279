namespace KafkaCompatBroker.Threading.Buffers;

/// <summary>
/// Hands out the memory of a share, and lets users wait for it in turn. Any amount is granted while the share is not spent, or while only
/// small users hold it: fetches that wait for records may do that for ever. So a large user never starves, and one at most exceeds the
/// share. Thread-safe; it takes a lock only while somebody waits.
/// </summary>
/// <param name="headroomBytes">How far small users may exceed the share, so that they do not wait behind large ones.</param>
public sealed class MemoryQueue(MemoryShare share, long headroomBytes = 0)
{
    private const int SmallBytesMax = 256 * 1024;

    private readonly Lock _lock = new();
    private readonly LinkedList<Reservation> _small = new();
    private readonly LinkedList<Reservation> _large = new();
    private int _waiterCount;
    private int _largeUserCount;

    public long BytesMax => share.BytesMax;

    public long UsedBytes => share.UsedBytes;

    public bool HasWaiters => Volatile.Read(ref _waiterCount) > 0;

    /// <summary>Whether further large users have to wait for one that holds so much.</summary>
    public bool HoldsTurn(long heldBytes) => heldBytes > SmallBytesMax && share.IsSpent;

    /// <param name="heldBytes">What the same user has taken before.</param>
    public bool TryTake(long bytes, long heldBytes = 0)
    {
        long wanted = heldBytes + bytes;
        if (Count(heldBytes, wanted) - wanted < LimitFor(wanted)) return true;
        if (wanted > SmallBytesMax && Volatile.Read(ref _largeUserCount) == 1) return true;
        Resize(wanted, heldBytes);
        return false;
    }

    /// <summary>Gives memory back, or takes it for a user that can neither wait nor fail.</summary>
    public void Resize(long heldBytes, long bytes)
    {
        Count(heldBytes, bytes);
        if (HasWaiters) Grant();
    }

    /// <summary>Queues for memory. The caller must hold none, or users could wait for each other.</summary>
    public Reservation Reserve(long bytes)
    {
        Reservation reservation = new(this, bytes);
        lock (_lock)
        {
            (bytes <= SmallBytesMax ? _small : _large).AddLast(reservation.Place);
            Interlocked.Increment(ref _waiterCount);
        }

        Grant();
        return reservation;
    }

    private long LimitFor(long bytes) => bytes <= SmallBytesMax ? share.BytesMax + headroomBytes : share.LimitBytes;

    private long Count(long heldBytes, long bytes)
    {
        bool isLarge = bytes > SmallBytesMax;
        if (isLarge != heldBytes > SmallBytesMax) Interlocked.Add(ref _largeUserCount, isLarge ? 1 : -1);
        return share.Add(bytes - heldBytes);
    }

    private void Grant()
    {
        lock (_lock)
        {
            while ((Next(_large) ?? Next(_small)) is { } next)
            {
                Count(0, next.Bytes);
                Dequeue(next);
            }
        }

        Reservation? Next(LinkedList<Reservation> waiting) => waiting.First?.Value is { } first
            && (share.UsedBytes < LimitFor(first.Bytes) || (waiting == _large && Volatile.Read(ref _largeUserCount) == 0)) ? first : null;
    }

    private void Dequeue(Reservation reservation)
    {
        reservation.Place.List!.Remove(reservation.Place);
        Interlocked.Decrement(ref _waiterCount);
        reservation.TrySetResult();
    }

    /// <summary>Completes when the memory is granted, or when it is released before that.</summary>
    public sealed class Reservation : Completion
    {
        private readonly MemoryQueue _queue;

        internal Reservation(MemoryQueue queue, long bytes) => (_queue, Bytes, Place) = (queue, bytes, new(this));

        internal long Bytes { get; }

        internal LinkedListNode<Reservation> Place { get; }

        /// <summary>Leaves the queue, or gives the memory back. Call it once.</summary>
        public void Release()
        {
            lock (_queue._lock)
            {
                if (Place.List is null) _queue.Resize(Bytes, 0);
                else _queue.Dequeue(this);
            }
        }
    }
}
