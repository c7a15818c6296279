using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Listeners;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>What a node has whatever its roles are.</summary>
/// <param name="Fail">Says that the node can serve no longer.</param>
internal sealed record NodeSite(
    BrokerConfig Config, TimeProvider Time, TimerQueue Timers, ILoggerFactory Loggers, ILogger Logger, NodeProtection Protection,
    NodeObservation Observation, StopOrder Stops, Action<Exception> Fail);
