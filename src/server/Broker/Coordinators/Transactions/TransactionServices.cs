using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>Builds and owns a broker's transaction coordinator: its shards, marker writers and connections to other brokers.</summary>
public sealed class TransactionServices : CoordinatorServices<TransactionShard>
{
    private readonly ClusterView _cluster;

    /// <param name="context">The dependencies that this broker's coordinators share.</param>
    /// <param name="producerIds">Allocates producer ids.</param>
    /// <param name="peerListener">The inter-broker listener.</param>
    /// <param name="groupMarkers">Writes a marker to one partition of the offsets topic.</param>
    public TransactionServices(
        CoordinatorContext context, ProducerIds producerIds, PeerListener peerListener,
        Func<int, TransactionMarker, Task<ErrorCode>> groupMarkers)
        : base(context, peerListener)
    {
        _cluster = context.Cluster;
        Time = context.Time;
        ConfigValues values = _cluster.BrokerValues();
        CoordinatorOptions options = new()
        {
            BrokerId = _cluster.NodeId,
            Log = CoordinatorLog.Transaction,
            Topic = TopicName.TransactionState,
            Bound = context.Partitions.Bounds.TransactionalIds,
            LoadBufferBytes = values.Get(TransactionDefinitions.TransactionStateLogLoadBufferSize),
            LoadsAtOnce = MemoryPlan.OfProcess.Processors,
            Effects = (partition, _, effect) => RunEffect(partition, effect, context.Logger),
        };
        Coordinator = new(Run(options, (_, epoch) => new TransactionShard(epoch, Settings)), producerIds, options.Bound, new(context.Time));
        Markers = new MarkerWriter(context.Partitions, context.Timers, context.Time, groupMarkers, (int)RequestTimeout.TotalMilliseconds);

        // Two connections to each other broker: markers must not queue behind verifications, which an earlier release
        // holds until markers are written.
        Delivery = new MarkerDelivery(context.Partitions, Coordinator, Markers, Connect("markers"), context.Time, context.Logger);
        Verifier = new TransactionVerifier(_cluster, Coordinator, Connect("verification"), RequestTimeout, context.Time);
    }

    /// <summary>Coordinates the transactions in the partitions of the transaction log that this broker leads.</summary>
    public TransactionCoordinator Coordinator { get; }

    /// <summary>Writes markers to partitions that this broker leads.</summary>
    public MarkerWriter Markers { get; }

    /// <summary>Sends the markers of prepared transactions to their partitions.</summary>
    public MarkerDelivery Delivery { get; }

    /// <summary>Verifies transactions with their coordinators before transactional records are written.</summary>
    public TransactionVerifier Verifier { get; }

    public TimeProvider Time { get; }

    protected override void StopRetries() => Delivery.Stop();

    private void RunEffect(int partition, ShardEffect effect, ILogger logger)
    {
        if (effect is WriteMarkers markers)
        {
            if (markers.IsCommit) Coordinator.Gate.CountCommit();
            Delivery.Deliver(partition, markers);
        }
        else if (effect is TransactionTimedOut aborted)
        {
            BrokerLog.TransactionTimedOut(logger, aborted.TransactionalId);
        }
        else
        {
            Coordinator.AbortOverdueAsync(partition, (AbortWithNewId)effect).LogFailure("abort of an overdue transaction");
        }
    }

    private TransactionSettings Settings()
    {
        ConfigValues values = _cluster.BrokerValues();
        return new TransactionSettings
        {
            MaxTimeoutMs = values.Get(TransactionDefinitions.TransactionMaxTimeoutMs),
            AbortIntervalMs = values.Get(TransactionDefinitions.TransactionAbortTimedOutTransactionCleanupIntervalMs),
            IdExpirationMs = values.Get(TransactionDefinitions.TransactionalIdExpirationMs),
            AllowsTwoPhaseCommit = values.Get(TransactionDefinitions.TransactionTwoPhaseCommitEnable),
            IdExpirationCheckMs = values.Get(TransactionDefinitions.TransactionRemoveExpiredTransactionCleanupIntervalMs),
        };
    }
}
