namespace KafkaCompatBroker.Threading.Buffers;

/// <summary>
/// Hands out the memory of a share, and lets users wait for it. Users take turns to exceed the share, the longest waiting first. So no
/// user starves, however large it is, and users that hold memory while they wait cannot block each other. The others do not count what
/// such a user holds, because it may be slow. Thread-safe; it takes a lock only while somebody waits.
/// </summary>
/// <param name="headroomBytes">How far small users may exceed the share, so that they do not wait behind large ones.</param>
public sealed class MemoryQueue(MemoryShare share, long headroomBytes = 0, int smallBytesMax = 256 * 1024)
{
    // Bounds the work of one release while many wait.
    private const int PassedWaitersMax = 16;

    private readonly Lock _lock = new();
    private readonly LinkedList<Waiter> _small = new();
    private readonly LinkedList<Waiter> _large = new();
    private int _waiterCount;
    private long _exceedingBytes;
    private User? _turn;
    private User? _turnAtLastCheck;

    public long BytesMax => share.BytesMax;

    public long LimitBytes => share.LimitBytes;

    public long UsedBytes => share.UsedBytes;

    public bool IsSpent => SharedBytes >= share.LimitBytes;

    public bool HasWaiters => Volatile.Read(ref _waiterCount) > 0;

    private long SharedBytes => share.UsedBytes - Volatile.Read(ref _exceedingBytes);

    /// <summary>
    /// Call it periodically. A slow sender or a parked request would keep its turn for as long as it likes, so it keeps only its memory.
    /// Those that waited behind it are likely to be slow too, so they follow at once. That ends when they hold what the share has lost to
    /// client state, or half of its full size if that is more. A size that the user has set is never stretched.
    /// </summary>
    public void EndLongTurn()
    {
        long bytesMax = share.Plan is null || _turn != _turnAtLastCheck ? 0 : Math.Max(BytesMax / 2, BytesMax - share.Shrink(BytesMax));
        while (HasWaiters && Volatile.Read(ref _exceedingBytes) < bytesMax && _turn is { } turn)
        {
            Interlocked.CompareExchange(ref _turn, null, turn);
            Grant();
        }

        _turnAtLastCheck = _turn;
    }

    private bool IsSmall(long bytes) => bytes <= smallBytesMax;

    private long LimitFor(long bytes) => share.LimitBytes + (IsSmall(bytes) ? share.Shrink(headroomBytes) : 0);

    private void Count(User user, long bytes)
    {
        share.Add(bytes - user.HeldBytes);
        if (user.IsExceeding) Interlocked.Add(ref _exceedingBytes, bytes - user.HeldBytes);
        user.HeldBytes = bytes;
    }

    private bool TryGrow(User user, long bytes, User? predecessor)
    {
        long heldBytes = user.HeldBytes;
        Count(user, bytes);
        if (!user.IsExceeding && SharedBytes <= LimitFor(bytes)) return true;
        if (TryTakeTurn(user, predecessor))
        {
            if (!user.IsExceeding) Interlocked.Add(ref _exceedingBytes, bytes);
            return user.IsExceeding = true;
        }

        Count(user, heldBytes);
        return false;
    }

    // A user that has lost its turn needs it again to grow. Otherwise many slow senders could all grow to their full size at once.
    private bool TryTakeTurn(User user, User? predecessor) => _turn == user
        || Interlocked.CompareExchange(ref _turn, user, null) is null
        || (predecessor is not null && Interlocked.CompareExchange(ref _turn, user, predecessor) == predecessor);

    private void Grant()
    {
        lock (_lock)
        {
            foreach (LinkedList<Waiter> waiting in (ReadOnlySpan<LinkedList<Waiter>>)[_large, _small])
            {
                int passed = 0;
                for (LinkedListNode<Waiter>? next = waiting.First; next?.Value is { } waiter && passed < PassedWaitersMax;)
                {
                    next = next.Next;
                    if (TryGrow(waiter.User, waiter.Bytes, predecessor: null)) waiter.User.StopWaiting();
                    else passed++;
                }
            }
        }
    }

    private sealed record Waiter(User User, long Bytes, Completion Granted);

    /// <summary>Holds memory of a queue. Used by one thread at a time. It can be a base class, which saves an allocation.</summary>
    public class User(MemoryQueue queue)
    {
        private volatile LinkedListNode<Waiter>? _place;

        public long HeldBytes { get; internal set; }

        internal bool IsExceeding { get; set; }

        public bool IsWaiting => _place is not null;

        /// <summary>Whether others may have to wait for this user, so that it should not idle.</summary>
        public bool HoldsTurn => IsExceeding || (!queue.IsSmall(HeldBytes) && (queue.HasWaiters || queue.IsSpent));

        public MemoryQueue Queue => queue;

        /// <param name="predecessor">A user that this one replaces, and whose turn to exceed the share it takes over.</param>
        public bool TryGrow(long bytes, User? predecessor = null) => queue.TryGrow(this, bytes, predecessor);

        /// <summary>Gives memory back, or takes it for a user that can neither wait nor fail. It ends a wait.</summary>
        public void Resize(long bytes)
        {
            if (IsWaiting)
            {
                lock (queue._lock) StopWaiting();
            }

            queue.Count(this, bytes);
            if (IsExceeding && (bytes == 0 || queue.SharedBytes + bytes <= queue.LimitFor(bytes)))
            {
                IsExceeding = false;
                Interlocked.Add(ref queue._exceedingBytes, -bytes);
                Interlocked.CompareExchange(ref queue._turn, null, this);
            }

            if (queue.HasWaiters) queue.Grant();
        }

        /// <summary>Completes when the user holds so much, or when <see cref="Resize"/> ends the wait.</summary>
        public Task WaitAsync(long bytes)
        {
            Completion granted = new();
            lock (queue._lock)
            {
                _place = (queue.IsSmall(bytes) ? queue._small : queue._large).AddLast(new Waiter(this, bytes, granted));
                Interlocked.Increment(ref queue._waiterCount);
                queue.Grant();
            }

            return granted.Task;
        }

        internal void StopWaiting()
        {
            if (_place is not { } place) return;
            place.List!.Remove(place);
            _place = null;
            Interlocked.Decrement(ref queue._waiterCount);
            place.Value.Granted.TrySetResult();
        }
    }
}
