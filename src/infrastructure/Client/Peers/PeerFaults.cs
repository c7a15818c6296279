using System.Net;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>
/// Why this node cannot reach or use other nodes. Connections are retried many times a second, so each cause is logged once a minute.
/// Thread-safe.
/// </summary>
public sealed partial class PeerFaults(TimeProvider time, ILogger logger)
{
    // The nodes of a cluster do not start and stop at the same moment.
    private const long GraceMs = 3_000;

    // Longer than the timeout of a request, so that it does not pass between two attempts.
    private const long ForgottenAfterMs = 40_000;

    private readonly Lock _lock = new();
    private readonly RepeatedFailures _logged = new(time);

    // Those whose recovery is worth a line.
    private readonly HashSet<DnsEndPoint> _loggedPeers = [];

    // The API is null for a fault of the connection.
    private readonly Dictionary<(DnsEndPoint Address, ApiKey? Api), Entry> _entries = [];
    private volatile bool _hasEntries;

    /// <summary>The faults that last, each with the id of its node and a text that names peer, cause and remedy.</summary>
    public List<(int NodeId, string Text)> FindCurrent()
    {
        long nowMs = time.MonotonicMs();
        lock (_lock)
        {
            return
            [
                .. _entries.Values.Where(entry => entry.Counts && nowMs < entry.CurrentUntilMs)
                    .OrderByDescending(static entry => entry.Peer.NodeId).DistinctBy(static entry => (entry.Peer.Address, entry.Fault))
                    .Select(static entry => (entry.Peer.NodeId, $"{entry.Peer}: {entry.Fault.Cause}. {entry.Fault.Remedy}")),
            ];
        }
    }

    /// <summary>Notes the outcome of a connection or of a request; <paramref name="fault"/> is null for a success.</summary>
    internal void Note(WatchedPeer peer, ApiKey? api, PeerFault? fault)
    {
        if (fault is null)
        {
            if (_hasEntries && Clear(peer.Address, api)) Recovered(logger, peer);
        }
        else if (Add(peer, api, fault))
        {
            Failed(logger, peer, fault.Cause, fault.Remedy);
        }
    }

    internal void NoteTimeout(WatchedPeer peer, ApiKey api, TimeSpan timeout) => TimedOut(logger, peer, api, timeout.TotalMilliseconds);

    /// <returns>Whether the last fault of the peer that was logged has ended.</returns>
    private bool Clear(DnsEndPoint address, ApiKey? api)
    {
        lock (_lock)
        {
            _entries.Remove((address, api));
            _hasEntries = _entries.Count > 0;
            return !_entries.Keys.Any(key => key.Address.Equals(address)) && _loggedPeers.Remove(address);
        }
    }

    /// <returns>Whether the fault is to be logged now.</returns>
    private bool Add(WatchedPeer peer, ApiKey? api, PeerFault fault)
    {
        long nowMs = time.MonotonicMs();
        lock (_lock)
        {
            foreach (var (key, other) in _entries)
            {
                if (nowMs - other.LastMs >= ForgottenAfterMs) _entries.Remove(key);
            }

            Entry? earlier = _entries.GetValueOrDefault((peer.Address, api));
            Entry entry = _entries[(peer.Address, api)] = new(peer, fault, earlier?.SinceMs ?? nowMs, nowMs)
            {
                // Attempts may end without a success, when this node no longer needs the peer.
                CurrentUntilMs = nowMs + GraceMs + (2 * (nowMs - (earlier?.LastMs ?? nowMs))),
            };
            _hasEntries = true;

            // By remedy, because a cause may quote a peer's text that changes with each attempt.
            if (!entry.Counts || !_logged.ShouldLog($"{peer.Address}", fault.Remedy)) return false;
            _loggedPeers.Add(peer.Address);
            return true;
        }
    }

    [LoggerMessage(7320, LogLevel.Warning, "Cannot use {Peer}: {Cause}. {Remedy}")]
    private static partial void Failed(ILogger logger, WatchedPeer peer, string cause, string remedy);

    [LoggerMessage(7321, LogLevel.Information, "The connection to {Peer} works again")]
    private static partial void Recovered(ILogger logger, WatchedPeer peer);

    [LoggerMessage(7329, LogLevel.Information, "Disconnecting from {Peer} due to request timeout: no response to {Api} in {Ms:F0} ms")]
    private static partial void TimedOut(ILogger logger, WatchedPeer peer, ApiKey api, double ms);

    private sealed record Entry(WatchedPeer Peer, PeerFault Fault, long SinceMs, long LastMs)
    {
        public long CurrentUntilMs { get; init; }

        public bool Counts => !Fault.MayPass || LastMs - SinceMs >= GraceMs;
    }
}
