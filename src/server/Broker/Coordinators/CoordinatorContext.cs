using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Timing;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>The broker components that the coordinators depend on.</summary>
/// <param name="Cluster">The latest metadata image and the broker's configuration.</param>
/// <param name="Partitions">The replicas of this broker.</param>
/// <param name="Timers">Deadlines, and the monotonic clock.</param>
/// <param name="Time">The wall clock.</param>
public sealed record CoordinatorContext(
    ClusterView Cluster, PartitionHost Partitions, TimerQueue Timers, TimeProvider Time, ILogger Logger);
