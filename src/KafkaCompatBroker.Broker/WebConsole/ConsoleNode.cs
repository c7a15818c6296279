using System.Collections.Concurrent;
using System.Net;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Observability;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Security.Listeners;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.WebConsole;

/// <summary>What the console knows of the node that serves it. Everything else it asks the cluster, as its visitor.</summary>
/// <param name="Config">Its properties.</param>
/// <param name="Cluster">The newest image.</param>
/// <param name="Network">Has the connections of its clients.</param>
/// <param name="Endpoints">Where the listeners are bound that are open now.</param>
/// <param name="Authorizer">Its rules for ACLs.</param>
/// <param name="Health">Whether it serves.</param>
/// <param name="Warnings">The last of its log.</param>
/// <param name="Time">Its clock.</param>
/// <param name="Logger">Its log.</param>
internal sealed record ConsoleNode(
    BrokerConfig Config, ClusterView Cluster, NetworkServer Network, Func<IReadOnlyDictionary<string, IPEndPoint>> Endpoints,
    Authorizer Authorizer, NodeHealth Health, RecentWarnings Warnings, TimeProvider Time, ILogger Logger)
{
    /// <summary>Every listener for clients that was opened, by its name.</summary>
    public ConcurrentDictionary<string, ListenerIdentity> Listeners { get; } = new();

    /// <summary>Tells what clients have pushed.</summary>
    public Func<MetricsWriter, Task> WriteClientMetrics { get; init; } = static _ => Task.CompletedTask;

    /// <summary>How it reaches brokers in its own name; null until its endpoint opens.</summary>
    public Lazy<PeerListener>? OwnWay { get; init; }

    /// <summary>Its HTTP endpoint, where that has TLS.</summary>
    public ListenerIdentity? Https { get; init; }

    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();
}
