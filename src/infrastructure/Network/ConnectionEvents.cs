using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Network;

/// <summary>Tracks connections as they open and close: the table of open ones, limits, counters and log lines.</summary>
internal sealed class ConnectionEvents(ConnectionLimits limits, NetworkMetrics metrics, ILogger logger, Func<long> nowMs)
{
    private const int LinesPerSecondMax = 10;

    // A shortage of descriptors is logged once. It has ended when no connection was refused for this long.
    private const int ShortageEndMs = 60_000;
    private readonly ConcurrentDictionary<Connection, Connection> _open = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<string, ListenerCounts> _byListener = new(StringComparer.Ordinal);
    private readonly LogBudget _rejections = new(LinesPerSecondMax, LinesPerSecondMax);
    private readonly LogBudget _refusals = new(LinesPerSecondMax, LinesPerSecondMax);
    private readonly LogBudget _acceptFailures = new(1, 1);
    private readonly LogBudget _pauses = new(LinesPerSecondMax, LinesPerSecondMax);
    private long _shortageEndsMs = long.MinValue;

    public ConnectionLimits Limits => limits;

    public int OpenCount => _open.Count;

    /// <summary>The open connections; may include some that close meanwhile.</summary>
    public IEnumerable<Connection> Open => _open.Select(pair => pair.Value);

    /// <summary>How many connections each listener has had.</summary>
    public IEnumerable<(string Listener, long Opened, long Closed)> Counts =>
        _byListener.Select(static entry => entry.Value.Read(entry.Key));

    public void OnOpened(Connection connection)
    {
        _byListener.GetOrAdd(connection.ListenerName, static _ => new()).Open();
        _open[connection] = connection;
        // A close that ran before the insert did not find the connection in the table.
        if (connection.IsClosed) _open.TryRemove(connection, out _);
        var listener = new KeyValuePair<string, object?>("listener", connection.ListenerName);
        metrics.ConnectionsAccepted.Add(1, listener);
        metrics.ConnectionsActive.Add(1, listener);
        NetworkLog.ConnectionOpened(logger, connection.Id, connection.RemoteAddress, connection.ListenerName);
    }

    public void OnClosed(Connection connection, CloseReason reason, string? detail)
    {
        _open.TryRemove(connection, out _);
        _byListener.GetOrAdd(connection.ListenerName, static _ => new()).Close();
        limits.Release(connection.Origin);
        var listener = new KeyValuePair<string, object?>("listener", connection.ListenerName);
        metrics.ConnectionsActive.Add(-1, listener);
        metrics.ConnectionsClosed.Add(1, listener, new KeyValuePair<string, object?>("reason", reason));
        if (!IsRemarkable(reason))
        {
            NetworkLog.ConnectionClosed(logger, connection.Id, connection.RemoteAddress, connection.ListenerName, reason);
        }
        else if (reason == CloseReason.AuthenticationFailed)
        {
            if (_rejections.TryPass(nowMs(), out long leftOut))
            {
                NetworkLog.AuthenticationFailed(logger, connection.RemoteAddress, connection.ListenerName, detail, leftOut);
            }
        }
        else if (_rejections.TryPass(nowMs(), out long suppressed))
        {
            NetworkLog.ConnectionRejected(
                logger, connection.Id, connection.RemoteAddress, connection.ListenerName, reason, detail, suppressed);
        }
    }

    public void OnHandlerFailed(Connection connection, Exception exception) =>
        NetworkLog.HandlerFailed(logger, exception, connection.Id, connection.RemoteAddress);

    public void OnAddressRefused(IPAddress address, string listener, int limit)
    {
        metrics.ConnectionsRefused.Add(1, new KeyValuePair<string, object?>("listener", listener));
        if (_refusals.TryPass(nowMs(), out long suppressed)) NetworkLog.AddressLimitReached(logger, address, listener, limit, suppressed);
    }

    public void OnAddressTooFast(IPAddress address, string listener, int limit)
    {
        metrics.ConnectionsRefused.Add(1, new KeyValuePair<string, object?>("listener", listener));
        if (_refusals.TryPass(nowMs(), out long suppressed)) NetworkLog.AddressRateReached(logger, address, listener, limit, suppressed);
    }

    public void OnDescriptorsShort(string listener, long limit)
    {
        metrics.ConnectionsRefused.Add(1, new KeyValuePair<string, object?>("listener", listener));
        long now = nowMs();
        if (Interlocked.Exchange(ref _shortageEndsMs, now + ShortageEndMs) < now) NetworkLog.DescriptorsShort(logger, listener, limit);
    }

    public void OnAcceptFailed(string listener, SocketError error)
    {
        metrics.AcceptFailures.Add(1, new KeyValuePair<string, object?>("listener", listener));
        if (_acceptFailures.TryPass(nowMs(), out long suppressed)) NetworkLog.AcceptFailed(logger, listener, error, suppressed);
    }

    public void OnAcceptingPaused(string listener, AdmissionStatus reason)
    {
        if (_pauses.TryPass(nowMs(), out _)) NetworkLog.AcceptingPaused(logger, listener, reason);
    }

    private static bool IsRemarkable(CloseReason reason) => reason is CloseReason.FrameSizeInvalid or CloseReason.FrameTooLarge
        or CloseReason.FrameTooSlow or CloseReason.WriteStalled or CloseReason.RequestMemoryExhausted or CloseReason.ProtocolViolation
        or CloseReason.AnswerUnreadable or CloseReason.RequestBlocked
        or CloseReason.AuthenticationFailed or CloseReason.AuthenticationTimeout or CloseReason.UnauthenticatedLimit;

    private sealed class ListenerCounts
    {
        private long _opened;
        private long _closed;

        public void Open() => Interlocked.Increment(ref _opened);

        public void Close() => Interlocked.Increment(ref _closed);

        public (string, long, long) Read(string listener) => (listener, Interlocked.Read(ref _opened), Interlocked.Read(ref _closed));
    }
}
