using KafkaCompatBroker.Coordinators;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>
/// Decides how far each kind of state may grow. Every kind is open until the pool is full. What it holds then is its share, and it
/// gets a reserve on top, which no other kind can take. As that fills, it is closed to newcomers, and then frozen. What it gives back while
/// the pool is full stays available to existing clients, such as consumers that restart, but not to newcomers.
/// </summary>
internal sealed class StateLevels(long poolBytes, long ceilingBytes)
{
    // Null while the pool has room.
    private long[]? _shares;
    private long[]? _lowest;

    public long PoolBytes => poolBytes;

    public long CeilingBytes => ceilingBytes;

    public bool WasFull => _shares is not null;

    /// <summary>Notes whether the pool is full, and returns the size of a kind from which on a need is refused.</summary>
    /// <remarks>
    /// A pool of 1,000 bytes with a ceiling of 1,200 fills while a kind holds 300, which becomes its share. It may grow to 380, with the
    /// reserve of 8 % for growth. If the others come to hold 870, the ceiling leaves it only 330. Whatever they hold, it may have 310.
    /// </remarks>
    /// <param name="held">The bytes of every kind.</param>
    /// <param name="mayBeIdle">Whether much of the kind may turn out to be unused, so that it does not count as the largest.</param>
    /// <param name="droppableBytes">What another kind gives up when the room is needed. It does not count against the ceiling.</param>
    public long UpdateLimitOf(StateNeed need, int kind, long[] held, bool mayBeIdle = false, long droppableBytes = 0)
    {
        NoteSizes(kind, held);
        long heldByOthers = held.Sum() - held[kind];
        long share = ShareOf(need, kind, heldByOthers);
        long largestOther = mayBeIdle ? long.MaxValue : held.Where((_, other) => other != kind).Max();
        long percent = poolBytes / 100;
        (long reserve, long least) = need switch
        {
            StateNeed.Newcomer => (Math.Clamp(largestOther - share, 0, 4 * percent), 0),
            StateNeed.Growth => (8 * percent, percent),
            _ => (10 * percent, 2 * percent),
        };

        // Each start takes the shares anew. The ceiling keeps the reserves from adding up, and leaves existing clients a little.
        long mostBelowCeiling = ceilingBytes - heldByOthers + droppableBytes;
        long roomAboveShare = mostBelowCeiling - share;
        return share + Math.Clamp(roomAboveShare, least, reserve);
    }

    /// <summary>Notes state that has moved to or from this broker, and so does not count against the reserve.</summary>
    public void Move(int kind, long bytes)
    {
        _shares?[kind] += bytes;
        _lowest?[kind] += bytes;
    }

    private void NoteSizes(int kind, long[] held)
    {
        if (held.Sum() < poolBytes)
        {
            _shares = _lowest = null;
            return;
        }

        _shares ??= [.. held];
        _lowest ??= [.. held];
        _lowest[kind] = Math.Min(_lowest[kind], held[kind]);
    }

    private long ShareOf(StateNeed need, int kind, long heldByOthers)
    {
        if (_shares is null || _lowest is null) return poolBytes - heldByOthers;

        // Only existing clients may take again what the kind has given back, as far as the ceiling allows.
        return need == StateNeed.Newcomer ? _lowest[kind] : Math.Clamp(ceilingBytes - heldByOthers, _lowest[kind], _shares[kind]);
    }
}
