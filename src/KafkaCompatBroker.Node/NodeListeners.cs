using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving.LogIn;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Listeners;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// The listeners of a node: those of its properties file from the start on, and those of brokers as the dynamic property <c>listeners</c>
/// has them now (KIP-226). Ports open and close one by one; connections to listeners that stay are not touched.
/// </summary>
/// <param name="config">The node's properties.</param>
/// <param name="network">Where listeners are bound.</param>
/// <param name="serve">Makes what answers on a listener, and how it is encrypted.</param>
/// <param name="logger">For listeners that cannot be changed.</param>
internal sealed class NodeListeners(
    BrokerConfig config, NetworkServer network, Func<ListenerConfig, ListenerService> serve, ILogger logger)
{
    private const string EarlyListeners = "early.start.listeners";

    private readonly Lock _changing = new();
    private ImmutableDictionary<string, (ListenerConfig Config, TcpListenerLoop Loop)> _open =
        ImmutableDictionary<string, (ListenerConfig, TcpListenerLoop)>.Empty;
    private volatile MetadataImage _newest = MetadataImage.Empty;
    private bool _isStopped;

    /// <summary>Bound addresses by listener name, with the ports that the kernel chose for port 0.</summary>
    public IReadOnlyDictionary<string, IPEndPoint> Endpoints =>
        Volatile.Read(ref _open).ToDictionary(static one => one.Key, static one => one.Value.Loop.LocalEndPoint);

    /// <summary>Binds all listeners of the properties file; they accept nothing yet.</summary>
    /// <exception cref="BrokerStartException">An address cannot be bound.</exception>
    public void Bind()
    {
        foreach (ListenerConfig listener in config.Listeners)
        {
            try
            {
                _open = _open.Add(listener.Name, (listener, Bind(listener)));
            }
            catch (SocketException cause)
            {
                throw new BrokerStartException(
                    $"listeners: {listener.Name} cannot be bound to {listener.Host}:{listener.Port}: {cause.Message}", cause);
            }
        }
    }

    /// <summary>Lets the listeners of controllers or brokers accept, but for those of <see cref="StartWithAcls"/>.</summary>
    public void Start(bool isController) => Start(listener => listener.IsController == isController && !WaitsForAcls(listener));

    /// <summary>
    /// Lets those listeners of a controller accept that early.start.listeners leaves out, once it has read the log up to its own start.
    /// </summary>
    public void StartWithAcls(MetadataPublisher publisher, Uuid incarnationId)
    {
        if (config.Listeners.Any(WaitsForAcls)) _ = StartAsync();

        async Task StartAsync()
        {
            while (publisher.Image is var image && !IsCurrent(image)) await publisher.AppliedAsync(image.Offset + 1).ConfigureAwait(false);
            lock (_changing)
            {
                if (!_isStopped) Start(WaitsForAcls);
            }
        }

        bool IsCurrent(MetadataImage image) => (image.MetadataVersion > 0 && !RecordVersions.KeepsControllers(image.MetadataVersion))
            || image.Controllers.GetValueOrDefault(config.NodeId)?.IncarnationId == incarnationId;
    }

    /// <summary>Opens and closes the listeners of brokers from now on as the dynamic properties of this node say.</summary>
    public void Follow(MetadataPublisher publisher) => publisher.Follow(TakeOver, (before, after, _) =>
    {
        if (!ReferenceEquals(before.Configs, after.Configs))
            TakeOver(after);
    });

    /// <summary>Changes nothing any more.</summary>
    public void Stop()
    {
        lock (_changing) _isStopped = true;
    }

    // The ACLs come through the listener of the quorum, so that one cannot wait for them.
    private bool WaitsForAcls(ListenerConfig listener) => listener.IsController && listener.Name != config.ControllerListener
        && !string.IsNullOrWhiteSpace(config.Values.Text("authorizer.class.name"))
        && config.Resolver.StaticConfigs.ContainsKey(EarlyListeners)
        && !config.Values.List(EarlyListeners).Contains(listener.Name, StringComparer.OrdinalIgnoreCase);

    private void Start(Func<ListenerConfig, bool> which)
    {
        foreach ((ListenerConfig listener, TcpListenerLoop loop) in _open.Values)
            if (which(listener)) loop.Start();
    }

    // Names of hosts are looked up: not on the thread that publishes. Always the newest image counts.
    private void TakeOver(MetadataImage image)
    {
        _newest = image;
        ThreadPool.UnsafeQueueUserWorkItem(static listeners => listeners.Change(), this, preferLocal: false);
    }

    private void Change()
    {
        lock (_changing)
        {
            if (_isStopped)
                return;

            DynamicBrokerConfigs dynamic = _newest.DynamicConfigsOf(config.NodeId);
            try
            {
                Change([.. config.With(dynamic).Listeners.Where(static listener => !listener.IsController)]);
            }
            catch (BrokerConfigException cause)
            {
                NodeLog.ListenersKept(logger, cause.Message);
            }
        }
    }

    private void Change(ListenerConfig[] wanted)
    {
        foreach ((ListenerConfig listener, TcpListenerLoop loop) in _open.Values)
        {
            if (!listener.IsController && !wanted.Any(one => IsSame(one, listener)))
            {
                _open = _open.Remove(listener.Name);
                network.Close(loop);
            }
        }

        foreach (ListenerConfig listener in wanted)
        {
            if (_open.ContainsKey(listener.Name))
                continue;

            try
            {
                TcpListenerLoop loop = Bind(listener);
                _open = _open.Add(listener.Name, (listener, loop));
                loop.Start();
            }
            catch (SocketException cause)
            {
                NodeLog.ListenerNotOpened(logger, listener.Name, $"{listener.Host}:{listener.Port}", cause.Message);
            }
        }
    }

    private static bool IsSame(ListenerConfig one, ListenerConfig other) =>
        (one.Name, one.Host, one.Port, one.SecurityProtocol) == (other.Name, other.Host, other.Port, other.SecurityProtocol);

    private TcpListenerLoop Bind(ListenerConfig listener)
    {
        ListenerService service = serve(listener);
        ListenerOptions options = new()
        {
            Name = listener.Name,
            Host = listener.Host,
            Port = listener.Port,
            IsOfController = listener.IsController,
            IsProtected = !listener.IsController && listener.Name == config.InterBrokerListener
                && config.Listeners.Count(static one => !one.IsController) > 1,
            Transports = service.Transports,
            Unauthenticated = AuthenticationLimits.Of(service.Identity),
        };
        return network.Bind(options, service.Handler);
    }
}

/// <summary>What answers on a listener, and what puts its connections behind TLS; null for plain text.</summary>
internal sealed record ListenerService(ListenerIdentity Identity, IConnectionHandler Handler, ITransportFactory? Transports);
