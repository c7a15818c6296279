using System.Collections.Concurrent;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Controller;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>The properties of all nodes. Timeouts are short, so that a few seconds hold many elections.</summary>
/// <param name="MinInSync">min.insync.replicas.</param>
/// <param name="Rolls">Segments fill up, and are flushed then.</param>
/// <param name="Flushes">Every append is flushed: all brokers may lose power at once.</param>
/// <param name="ElectsUnclean">Records may be lost; replicas must still become equal.</param>
internal sealed record ClusterSettings(int MinInSync, bool Rolls, bool Flushes, bool ElectsUnclean)
{
    public const string ClusterId = "c2ltdWxhdGVkLWNsdXN0ZXI";
    public const string Directory = "/disk";
    public const int HeartbeatMs = 200;

    // Reading properties costs more than a history.
    private static readonly ConcurrentDictionary<(ClusterSettings, int), BrokerConfig> Brokers = new();
    private static readonly ConcurrentDictionary<(ClusterSettings, int), ControllerSettings> Controllers = new();

    public bool IsTiered { get; init; }

    /// <summary>follower.fetch.last.tiered.offset.enable.</summary>
    public bool SkipsCopied { get; init; }

    public BrokerConfig OfBroker(int id) => Brokers.GetOrAdd((this, id), _ => BrokerConfig.From(new Dictionary<string, string>
    {
        ["node.id"] = $"{id}",
        ["process.roles"] = "broker",
        ["listeners"] = "PLAINTEXT://localhost:9092",
        ["controller.listener.names"] = "CONTROLLER",
        ["controller.quorum.bootstrap.servers"] = "localhost:9093",
        ["log.dirs"] = Directory,
        ["min.insync.replicas"] = $"{MinInSync}",
        ["unclean.leader.election.enable"] = $"{ElectsUnclean}",
        ["log.roll.ms"] = $"{(Rolls ? 700 : int.MaxValue)}",
        ["log.flush.interval.messages"] = $"{(Flushes ? 1 : long.MaxValue)}",
        ["log.index.interval.bytes"] = "300",
        ["broker.heartbeat.interval.ms"] = $"{HeartbeatMs}",
        ["broker.session.timeout.ms"] = "500",
        ["replica.fetch.wait.max.ms"] = "250",
        ["replica.lag.time.max.ms"] = "400",
        ["remote.log.storage.system.enable"] = $"{IsTiered}",
        ["follower.fetch.last.tiered.offset.enable"] = $"{SkipsCopied}",
        ["remote.fetch.max.wait.ms"] = "100",
    }));

    public ControllerSettings OfController(int id) =>
        Controllers.GetOrAdd((this, id), _ => new ControllerSettings(id, ClusterId, OfBroker(0).Resolver));
}
