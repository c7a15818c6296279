using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>The dependencies that all roles of a node share.</summary>
internal sealed record NodeContext(
    BrokerConfig Config, TimerQueue Timers, ILoggerFactory Loggers, NodeProtection Protection, NodeObservation Observation,
    NodeServices Services)
{
    /// <summary>The category of the node's own log lines. Applications that embed a broker filter their logs by this name.</summary>
    public const string LogCategory = "KafkaCompatBroker.Broker.BrokerServer";

    /// <summary>Identifies this run of the node in its registrations.</summary>
    public Uuid IncarnationId { get; } = RandomId.Next();

    /// <summary>The log directories, including that of the metadata log.</summary>
    public required IReadOnlyList<LogDirectory> Directories { get; init; }

    /// <summary>Null when the audit log is off.</summary>
    public IAuditLog? Audit { get; init; }

    /// <summary>Opens a bucket or a container for tiered storage. Null in an embedded node, which has no client for them.</summary>
    public Func<BucketSettings, IObjectStore>? OpenBucket { get; init; }

    public TimeProvider Time => Timers.Time;

    public ILogger Logger { get; } = Loggers.CreateLogger(LogCategory);

    public StopOrder Stops => Services.Stops;
}
