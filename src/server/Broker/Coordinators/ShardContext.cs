using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>The dependencies that all shards of one coordinator share.</summary>
/// <param name="Options">The settings of this kind of coordinator.</param>
/// <param name="Create">Creates an empty shard.</param>
/// <param name="Timers">Deadlines, and the monotonic clock.</param>
/// <param name="Time">The wall clock.</param>
/// <param name="Loads">Limits how many logs are loaded concurrently.</param>
internal sealed record ShardContext<TShard>(
    CoordinatorOptions Options, ShardFactory<TShard> Create, TimerQueue Timers, TimeProvider Time, SemaphoreSlim Loads, ILogger Logger,
    FailingWork Failing)
    where TShard : class, ICoordinatorShard;
