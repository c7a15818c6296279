using System.Net;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Tls;

/// <summary>
/// Limits how many unauthenticated connections of one listener have state in the TLS library, which costs a signature and tens of
/// kilobytes each. The others wait with nothing but their socket. Addresses take turns, and a peer that stalls gives way to one that waits.
/// Thread-safe; connections are closed outside the lock.
/// </summary>
internal sealed class TlsHandshakes(UnauthenticatedLimits limits)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, AddressState> _addresses = [];
    private readonly HashSet<AddressState> _withWaiting = [];
    private readonly HashSet<Handshake> _admitted = [];
    private int _incomplete;
    private long _lastSequence;

    public int WaitingCount
    {
        get
        {
            lock (_gate) return _withWaiting.Sum(static address => address.Waiting.Count);
        }
    }

    /// <summary>Queues a connection whose first bytes have arrived. <see cref="Advance"/> admits it.</summary>
    public Handshake Add(Connection connection)
    {
        IPAddress remote = connection.Origin.Remote.Address;
        lock (_gate)
        {
            if (!_addresses.TryGetValue(remote, out AddressState? address)) _addresses[remote] = address = new(remote);
            Handshake handshake = new(connection, address, ++_lastSequence);
            handshake.Position = address.Waiting.AddLast(handshake);
            _withWaiting.Add(address);
            return handshake;
        }
    }

    /// <summary>The node has processed all that the peer has sent; the peer's grace period begins with the first such call.</summary>
    public void OnWaitingForPeer(Handshake handshake, long nowMs)
    {
        lock (_gate)
        {
            handshake.IsWaitingForPeer = true;
            handshake.EvictableAtMs ??= nowMs + limits.HandshakeGraceMs;
        }

        Advance(nowMs);
    }

    public void OnPeerSent(Handshake handshake)
    {
        lock (_gate) handshake.IsWaitingForPeer = false;
    }

    /// <summary>The TLS handshake is complete. The connection still counts until <see cref="Remove"/>, since SASL may follow.</summary>
    public void OnCompleted(Handshake handshake, long nowMs)
    {
        lock (_gate)
        {
            if (!_admitted.Contains(handshake) || handshake.Connection is null) return;
            _incomplete--;
            handshake.IsComplete = true;
            handshake.IsWaitingForPeer = true;
            handshake.EvictableAtMs = nowMs + limits.GraceMs;
        }

        Advance(nowMs, isHealthy: true);
    }

    /// <summary>The connection has authenticated or closed.</summary>
    public void Remove(Handshake handshake, long nowMs)
    {
        lock (_gate)
        {
            // An abandoned handshake counts until its grace period ends. This bounds the signatures per second that lead to nothing.
            if (handshake is { IsComplete: false, EvictableAtMs: not null }) handshake.IsWaitingForPeer = true;
            else RemoveLocked(handshake);
            handshake.Connection = null;
        }

        handshake.Admission.TrySetResult(false);
        Advance(nowMs, handshake.IsComplete);
    }

    /// <summary>Admits waiting connections as far as there is room, or stalled peers that can be evicted.</summary>
    /// <param name="nowMs">The monotonic time.</param>
    /// <param name="isHealthy">
    /// Whether a successful handshake made the room. The oldest connection of an address is then next. Otherwise it is the newest, because
    /// those that arrived together with a failing peer are likely to fail too.
    /// </param>
    public void Advance(long nowMs, bool isHealthy = false)
    {
        while (TryAdmit(nowMs, isHealthy, out Connection? evicted) is { } next)
        {
            evicted?.Close(CloseReason.UnauthenticatedLimit, "its handshake stalled while others were waiting");
            next.Admission.TrySetResult(true);
        }
    }

    private Handshake? TryAdmit(long nowMs, bool isHealthy, out Connection? evicted)
    {
        evicted = null;
        lock (_gate)
        {
            if (_withWaiting.Count == 0) return null;
            if (_admitted.Count(static other => !other.IsWaitingForPeer && !other.IsComplete) >= limits.BusyHandshakesMax) return null;
            bool needsIncomplete = _incomplete >= limits.HandshakesMax;
            if (needsIncomplete || _admitted.Count >= limits.TlsSessionsMax)
            {
                Handshake? victim = _admitted
                    .Where(other => other.IsWaitingForPeer && other.EvictableAtMs <= nowMs && !(needsIncomplete && other.IsComplete))
                    .MinBy(static other => (other.Connection is not null, -other.Address.Admitted, other.EvictableAtMs));
                if (victim is null) return null;
                evicted = victim.Connection;
                isHealthy = false;
                RemoveLocked(victim);
            }

            Handshake next = _withWaiting.Select(address => (isHealthy ? address.Waiting.First : address.Waiting.Last)!.Value)
                .MinBy(first => (first.Address.Admitted, isHealthy ? first.Sequence : -first.Sequence))!;
            StopWaiting(next);
            _admitted.Add(next);
            next.Address.Admitted++;
            _incomplete++;
            return next;
        }
    }

    private void RemoveLocked(Handshake handshake)
    {
        AddressState address = handshake.Address;
        if (handshake.Position is not null)
        {
            StopWaiting(handshake);
        }
        else
        {
            if (!_admitted.Remove(handshake)) return;
            address.Admitted--;
            if (!handshake.IsComplete) _incomplete--;
        }

        if (address is { Admitted: 0, Waiting.Count: 0 }) _addresses.Remove(address.Remote);
    }

    private void StopWaiting(Handshake handshake)
    {
        handshake.Address.Waiting.Remove(handshake.Position!);
        handshake.Position = null;
        if (handshake.Address.Waiting.Count == 0) _withWaiting.Remove(handshake.Address);
    }

    internal sealed class AddressState(IPAddress remote)
    {
        public IPAddress Remote => remote;

        public LinkedList<Handshake> Waiting { get; } = [];

        public int Admitted { get; set; }
    }

    internal sealed class Handshake(Connection connection, AddressState address, long sequence)
    {
        /// <summary>True when the handshake may begin; false when the connection closed first.</summary>
        public Completion<bool> Admission { get; } = new();

        /// <summary>Null once it has authenticated or closed.</summary>
        public Connection? Connection { get; set; } = connection;

        public AddressState Address => address;

        public long Sequence => sequence;

        public LinkedListNode<Handshake>? Position { get; set; }

        public bool IsWaitingForPeer { get; set; }

        public bool IsComplete { get; set; }

        public long? EvictableAtMs { get; set; }
    }
}
