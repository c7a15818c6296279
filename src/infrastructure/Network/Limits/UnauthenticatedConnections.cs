using System.Net;
using KafkaCompatBroker.Network.Tls;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Network.Limits;

/// <summary>
/// Holds the unauthenticated connections of one listener within their <see cref="UnauthenticatedLimits"/>. The address that uses the most
/// loses a connection first. Thread-safe; connections are closed outside the lock.
/// </summary>
internal sealed class UnauthenticatedConnections(UnauthenticatedLimits limits)
{
    // A parked buffer for a few bytes. The limit on connections bounds these, and closing one would free next to nothing.
    private const int NegligibleBytes = 2 * 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<Connection, Usage> _usages = [];
    private readonly Dictionary<IPAddress, int> _countByAddress = [];
    private long _heldBytes;
    private long _lastActivity;

    public UnauthenticatedLimits Limits => limits;

    /// <summary>Lends their receive buffers. It never refuses: <see cref="Account"/> closes connections instead of pausing them.</summary>
    public MemoryQueue Memory { get; } = new(new(long.MaxValue));

    public AuthenticationQueue Queue { get; } = new();

    public TlsHandshakes Handshakes { get; } = new(limits);

    public bool IsFull
    {
        get
        {
            lock (_gate) return _usages.Count >= limits.ConnectionsMax;
        }
    }

    /// <summary>A connection has authenticated or ended: a waiting listener may try again.</summary>
    public event Action? Released;

    public void Add(Connection connection, long nowMs)
    {
        IPAddress address = connection.Origin.Remote.Address;
        lock (_gate)
        {
            // Checked under the lock, because a connection that has already been removed by its close would stay for ever.
            if (connection.IsClosed || !_usages.TryAdd(connection, new Usage(connection, nowMs) { Activity = ++_lastActivity })) return;
            _countByAddress[address] = _countByAddress.GetValueOrDefault(address) + 1;
        }
    }

    public void Remove(Connection connection)
    {
        lock (_gate) RemoveLocked(connection);
        Released?.Invoke();
    }

    /// <summary>Records what a connection holds now, and closes connections if all together hold too much.</summary>
    public void Account(Connection connection)
    {
        List<Connection> evicted;
        lock (_gate)
        {
            if (!_usages.TryGetValue(connection, out Usage? usage)) return;
            long bytes = connection.HeldRequestBytes;
            if (usage.HeldBytes == 0 && bytes > 0) usage.Activity = ++_lastActivity;
            _heldBytes += bytes - usage.HeldBytes;
            usage.HeldBytes = bytes;
            if (_heldBytes <= limits.MemoryBytesMax) return;
            evicted = EvictForMemory();
        }

        evicted.ForEach(static victim => victim.Close(CloseReason.UnauthenticatedLimit, "too many bytes of requests"));
    }

    /// <summary>Closes one connection whose grace period has expired, to admit a new one. Returns false when there is none.</summary>
    public bool TryEvict(long nowMs)
    {
        // With a backlog the oldest connections are closest to being served. Closing them would waste their work, and under load none would
        // finish.
        if (Queue.HasBacklog) return false;
        Usage? victim;
        lock (_gate)
        {
            victim = _usages.Values.Where(usage => nowMs - usage.SinceMs >= limits.GraceMs)
                .MinBy(usage => (-_countByAddress[usage.Address], usage.Activity));
            if (victim is null) return false;
            RemoveLocked(victim.Connection);
        }

        victim.Connection.Close(CloseReason.UnauthenticatedLimit, "too many connections");
        return true;
    }

    private List<Connection> EvictForMemory()
    {
        List<Connection> evicted = [];
        IEnumerable<Usage> candidates = _usages.Values.Where(static usage => usage.HeldBytes > NegligibleBytes)
            .GroupBy(static usage => usage.Address)
            .OrderByDescending(static ofAddress => ofAddress.Sum(static usage => usage.HeldBytes))
            .SelectMany(static ofAddress => ofAddress.OrderBy(static usage => usage.Activity));
        foreach (Usage usage in candidates.ToList())
        {
            // Well below the limit, so that not every further packet costs this search.
            if (_heldBytes <= limits.MemoryBytesMax / 4 * 3) break;
            RemoveLocked(usage.Connection);
            evicted.Add(usage.Connection);
        }

        return evicted;
    }

    private void RemoveLocked(Connection connection)
    {
        if (!_usages.Remove(connection, out Usage? usage)) return;
        _heldBytes -= usage.HeldBytes;
        if (--_countByAddress[usage.Address] == 0) _countByAddress.Remove(usage.Address);
    }

    private sealed class Usage(Connection connection, long sinceMs)
    {
        public Connection Connection => connection;

        public IPAddress Address => connection.Origin.Remote.Address;

        public long SinceMs => sinceMs;

        /// <summary>Orders connections by when their latest request began to arrive.</summary>
        public long Activity { get; set; }

        public long HeldBytes { get; set; }
    }
}
