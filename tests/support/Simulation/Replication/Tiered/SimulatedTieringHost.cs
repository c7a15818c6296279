using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Tiering;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>Connects the product's tiered storage to a simulated broker. An error that it did not expect ends the history.</summary>
internal sealed class SimulatedTieringHost(BrokerProcess broker) : ITieringHost, ILogger
{
    private static readonly TieringOptions Options = new()
    {
        IntervalMs = 150,
        MetadataPartitions = 1,
        BlockBytes = 256,
        ReadMemoryBytes = 1_024,
        CheckpointRecords = 3,
        Garbage = GarbagePolicy.Delete,
        GarbageIntervalMs = 500,
    };

    public int BrokerId => broker.Id;

    public string ClusterId => "first";

    public MetadataImage Image => broker.Host.Image;

    public ConfigValues Values => broker.History.Swarm.Settings.OfBroker(broker.Id).Values;

    public IEnumerable<IHostedReplica> TieredReplicas => HostedReplica.TieredIn(broker.Host, broker.Timers);

    public TieredStorage Create()
    {
        LocalTieredLayout store = new(new FaultyObjectStore(broker, broker.History.Objects));

        // The product's least memory holds a whole read, so a fetch that has timed out finds its bytes again. Only copied topics have
        // segments here that take longer than a fetch.
        TieringOptions options = broker.History.Swarm.IsMirrored ? Options with { ReadMemoryBytes = 32_768 } : Options;
        TieringContext context = new(this, store, options, new ProcessClock(broker), broker.Logs.Failing, this) { Run = RunLater };
        return new TieredStorage(context, broker.Logs.Directories[0]);

        Task RunLater(Func<Task> work)
        {
            broker.After(0, () => broker.Spawn(work));
            return Task.CompletedTask;
        }
    }

    public IHostedReplica? Find(TopicPartition name) =>
        broker.Find(name) is { } partition ? new HostedReplica(partition, broker.Timers) : null;

    // The administrator creates the topic before any other.
    public Task CreateTopicAsync(CreateTopicsRequest.CreatableTopic topic) => Task.CompletedTask;

    public PartitionClient Peers => new(new BrokerConnections(broker), Timeout.InfiniteTimeSpan);

    public Uuid NewSegmentId() => new(7, (ulong)broker.History.NextNumber() << 32);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error || broker.History.Tell is not null;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        broker.Tell($"{formatter(state, exception)}");
        if (exception is not null) broker.Fail(exception);
    }
}
