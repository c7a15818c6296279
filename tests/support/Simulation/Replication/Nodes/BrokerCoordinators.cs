using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Clients;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>The coordinators of a broker, and what goes between them and partitions: verification and markers.</summary>
internal sealed class BrokerCoordinators
{
    private static readonly TransactionSettings OfTransactions = new() { ConcurrentWaitMs = 200, AbortIntervalMs = 300 };
    private static readonly GroupSettings OfGroups = new()
    {
        InitialRebalanceDelayMs = 0,
        MinSessionTimeoutMs = 1,
        ConsumerMinSessionTimeoutMs = 1,
        ConsumerSessionTimeoutMs = GroupConsumer.SessionMs,
        ConsumerAssignmentIntervalMs = 0,
    };

    private readonly BrokerProcess _broker;
    private readonly MarkerWriter _markers;

    public BrokerCoordinators(BrokerProcess broker)
    {
        _broker = broker;
        CoordinatorOptions options = new()
        {
            BrokerId = broker.Id,
            Log = CoordinatorLog.Transaction,
            Topic = TopicName.TransactionState,
            CommitTimeoutMs = static () => BrokerRequests.CommitTimeoutMs,
            Effects = CarryOut,
        };
        Transactions = new(broker, options, static (_, epoch) => new TransactionShard(epoch, static () => OfTransactions));
        Groups = new(
            broker,
            options with { Log = CoordinatorLog.Group, Topic = TopicName.GroupMetadata, OutlivesEpochs = true },
            (_, _) => new GroupShard(static () => OfGroups, broker.History.NextId));
        _markers = new MarkerWriter(
            broker.Host, broker.Timers, broker.Machine.Clock,
            (_, marker) => Groups.WriteMarkerAsync(marker), BrokerRequests.CommitTimeoutMs);
    }

    public HostedShard<TransactionShard> Transactions { get; }

    public HostedShard<GroupShard> Groups { get; }

    private bool IsCoordinator => _broker.LeaderOf(ClusterHistory.TransactionsPartition) == _broker;

    public void MetadataChanged(MetadataChanges changes)
    {
        Transactions.MetadataChanged(changes);
        Groups.MetadataChanged(changes);
    }

    /// <summary>Verifies with the coordinator before a transaction begins in a partition (KIP-890).</summary>
    public async Task<(ErrorCode Error, VerificationGuard? Guard)> VerifyAsync(
        Partition partition, ProducerClaim claim, int sequence, bool addsPartition)
    {
        VerificationGuard? guard =
            partition.Log.Producers.BeginVerification(claim.ProducerId, claim.ProducerEpoch, sequence, addsPartition, _broker.WallMs);
        if (guard is null) return (ErrorCode.None, null);
        ProducerResult? response = await _broker.CallAsync(
            _broker.LeaderOf(ClusterHistory.TransactionsPartition),
            other => other.Coordinators.AdmitAsync(claim, partition.Name, addsPartition));
        return (response?.Error ?? ErrorCode.NotEnoughReplicas, guard);
    }

    public async Task<ProducerResult?> CommitInTransactionAsync(TxnOffsetCommitRequest request, bool addsPartition)
    {
        if (_broker.Find(ClusterHistory.OffsetsPartition) is not { } partition) return null;
        ProducerClaim claim = new(request.TransactionalId, request.ProducerId, request.ProducerEpoch);
        (ErrorCode error, VerificationGuard? guard) = await VerifyAsync(partition, claim, 0, addsPartition);
        if (error != ErrorCode.None) return new ProducerResult(error);
        if (!partition.Log.Producers.IsVerified(claim.ProducerId, claim.ProducerEpoch, guard)) return new(ErrorCode.InvalidTxnState);
        TxnOffsetCommitResponse? response = await Groups.CallAsync<TxnOffsetCommitResponse>(
            (shard, step, reply) => shard.TxnOffsetCommit(step, ClusterClient.Speaking(4), request, reply));
        return response is null ? null : new ProducerResult(response.Topics[0].Partitions[0].ErrorCode);
    }

    private async Task<ProducerResult?> AdmitAsync(ProducerClaim claim, TopicPartition name, bool addsPartition)
    {
        if (addsPartition)
        {
            return await Transactions.CallAsync<ProducerResult>((shard, step, reply) => shard.AddPartitions(step, claim, [name], 2, reply));
        }

        VerificationResult? response =
            await Transactions.CallAsync<VerificationResult>((shard, step, reply) => shard.Verify(step, claim, [name], reply));
        return response is null ? null : new ProducerResult(response.Missing.Count > 0 ? ErrorCode.TransactionAbortable : response.Error);
    }

    private void CarryOut(int partition, int leaderEpoch, ShardEffect effect)
    {
        if (effect is WriteMarkers markers) _broker.Spawn(() => DeliverAsync(markers));
    }

    private async Task DeliverAsync(WriteMarkers markers)
    {
        _broker.History.Promises.Decided(markers);
        ProducerClaim producer = markers.Producer;
        TransactionMarker marker = new(
            producer.ProducerId, producer.ProducerEpoch, markers.CoordinatorEpoch, markers.IsCommit, markers.TransactionVersion);
        foreach (TopicPartition name in markers.Partitions)
        {
            while (true)
            {
                ProducerResult? response = await _broker.CallAsync<BrokerProcess, ProducerResult>(
                    _broker.LeaderOf(name), async leader => new(await leader.Coordinators._markers.WriteAsync(name, marker)));
                _broker.Tell($"{marker} to {name}: {response?.Error}");
                if (response?.Error == ErrorCode.TransactionCoordinatorFenced) return;
                if (response is not null && MarkerDelivery.IsSettled(response.Error)) break;
                await _broker.SleepAsync(100);
            }
        }

        while (await Transactions.CallAsync<ProducerResult>(Complete) is null && IsCoordinator) await _broker.SleepAsync(100);

        void Complete(TransactionShard shard, ShardStep step, Reply<ProducerResult> reply) =>
            shard.MarkersWritten(step, producer, markers.DecidedMs, reply);
    }
}
