using System.Net;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// Fences a broker whose process has died, without waiting for its session to expire. A broker counts as dead when its heartbeat connection
/// is closed and its host refuses connections on all <see cref="DirectListeners"/> that accepted them earlier in the same broker epoch. A
/// probe that times out proves nothing, nor does a proxy or a listener that was never seen open: such brokers are fenced by the session
/// timeout. Thread-safe.
/// </summary>
public sealed class BrokerWatch(
    int nodeId, ControllerShell controller, MetadataPublisher publisher, QuorumEndpoints endpoints, TimeProvider time, ILogger logger)
{
    // An exiting process closes its sockets one by one, so probing goes on for about a second.
    private const int ProbesMax = 9;
    private const int FirstProbesMax = 3;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(4);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Watched> _watched = [];
    private volatile bool _isWatching;

    /// <summary>Enables early fencing; nothing is watched before this call.</summary>
    public void Start()
    {
        _isWatching = true;
        publisher.Subscribe(
            image => WatchVoters(image, image.Brokers.Keys), (_, after, changes) => WatchVoters(after, changes.ChangedBrokers));
        FollowLeadershipAsync().StopNodeOnFailure();
    }

    public void Stop() => _isWatching = false;

    /// <summary>Records that a heartbeat was accepted.</summary>
    /// <param name="brokerId">The broker that sent it.</param>
    /// <param name="from">The address it came from.</param>
    /// <param name="closed">Cancelled when its connection ends.</param>
    public void OnHeartbeat(int brokerId, IPAddress from, CancellationToken closed)
    {
        if (!_isWatching || publisher.Image.Brokers.GetValueOrDefault(brokerId) is not { IsFenced: false } broker) return;

        Watched watched = Watch(broker, (from.IsIPv4MappedToIPv6 ? from.MapToIPv4() : from).ToString());
        lock (_lock)
        {
            if (watched.Closed == closed) return;
            watched.Closed = closed;
        }

        closed.Register(() => SuspectAsync(watched).LogFailure("early fencing"));
    }

    // Watches voters without waiting for a heartbeat: a broker that dies with the active controller never sends one to the next.
    private void WatchVoters(MetadataImage image, IEnumerable<int> brokers)
    {
        foreach (int id in brokers)
        {
            if (image.Brokers.GetValueOrDefault(id) is not { IsFenced: false } broker)
            {
                lock (_lock) _watched.Remove(id);
            }
            else if (id != nodeId && endpoints.Find(id) is { } voter)
            {
                Watch(broker, voter.Host);
            }
        }
    }

    private Watched Watch(BrokerImage broker, string host)
    {
        lock (_lock)
        {
            return _watched.TryGetValue(broker.Id, out Watched? known) && known.Broker.Epoch >= broker.Epoch
                ? known
                : _watched[broker.Id] = new Watched(broker, Workers.Run(() => FindOpenAsync(broker, host)));
        }
    }

    // Finds the listeners that accept connections from here. The broker's address, such as localhost in a container, may mean another host
    // on this node.
    private static async Task<List<IPEndPoint>> FindOpenAsync(BrokerImage broker, string host)
    {
        IPEndPoint[] own = await TcpProbe.ResolveAsync(host, 0).WithoutHostPool();
        List<IPEndPoint> open = [];
        foreach (NodeEndpoint listener in DirectListeners.Of(broker))
        {
            foreach (IPEndPoint port in await TcpProbe.ResolveAsync(listener.Host, listener.Port).WithoutHostPool())
            {
                bool isOwn = own.Any(point => IsSameHost(point.Address, port.Address));
                if (isOwn && await IsOpenAsync(port).WithoutHostPool()) open.Add(port);
            }
        }

        return open;
    }

    // Retries, so that one lost packet does not leave the broker unwatched until it restarts.
    private static async Task<bool> IsOpenAsync(IPEndPoint port)
    {
        ProbeResult response = ProbeResult.Silent;
        for (int attempt = 0; attempt < FirstProbesMax && response == ProbeResult.Silent; attempt++)
        {
            response = await TcpProbe.ProbeAsync(port).WithoutHostPool();
        }

        return response == ProbeResult.Open;
    }

    private static bool IsSameHost(IPAddress one, IPAddress other) =>
        one.Equals(other) || (IPAddress.IsLoopback(one) && IPAddress.IsLoopback(other));

    private async Task FollowLeadershipAsync()
    {
        while (_isWatching)
        {
            Task change = endpoints.LeaderChange;
            Watched[] suspects;
            lock (_lock) suspects = endpoints.LeaderId == nodeId ? [.. _watched.Values] : [];
            foreach (Watched watched in suspects) SuspectAsync(watched).LogFailure("early fencing");
            await change.WithoutHostPool();
        }
    }

    private async Task SuspectAsync(Watched watched)
    {
        await Workers.Switch();
        List<IPEndPoint> ports = await watched.Ports.WithoutHostPool();

        // A new leader is active only when it has applied all of the log, however long that takes.
        while (!controller.IsActive && endpoints.LeaderId == nodeId && IsSuspect(watched))
        {
            await Task.Delay(FirstPause, time).WithoutHostPool();
        }

        RetryPause pause = new(FirstPause, LongestPause);
        for (int attempt = 0; attempt < ProbesMax && IsSuspect(watched); attempt++)
        {
            if (controller.IsActive && await TcpProbe.AllRefuseAsync(ports).WithoutHostPool()) await FenceAsync(watched).WithoutHostPool();
            await Task.Delay(pause.Next(), time).WithoutHostPool();
        }
    }

    private bool IsSuspect(Watched watched)
    {
        lock (_lock)
        {
            return _isWatching && watched.Closed.IsCancellationRequested && _watched.GetValueOrDefault(watched.Broker.Id) == watched;
        }
    }

    private async Task FenceAsync(Watched watched)
    {
        try
        {
            EarlyFencingOutcome outcome = await controller.ExecuteAsync(
                (active, nowMs) => IsSuspect(watched)
                    ? active.FenceEarly(watched.Broker.Id, watched.Broker.Epoch, nowMs)
                    : Decision<EarlyFencingOutcome>.WithoutRecords(EarlyFencingOutcome.None),
                CancellationToken.None).WithoutHostPool();
            if (outcome == EarlyFencingOutcome.Fenced) BrokerLog.BrokerGone(logger, watched.Broker.Id);
            if (outcome == EarlyFencingOutcome.PartitionsMoved) EarlyFencingLog.PartitionsMoved(logger, watched.Broker.Id);
        }
        catch (NotLeaderException)
        {
            // The next active controller watches the brokers itself.
        }
    }

    /// <summary>One incarnation of a broker.</summary>
    private sealed class Watched(BrokerImage broker, Task<List<IPEndPoint>> ports)
    {
        public BrokerImage Broker => broker;

        /// <summary>The addresses at which it has accepted a probe.</summary>
        public Task<List<IPEndPoint>> Ports => ports;

        /// <summary>Cancelled when the connection of its last heartbeat closes.</summary>
        public CancellationToken Closed { get; set; } = new(canceled: true);
    }
}
