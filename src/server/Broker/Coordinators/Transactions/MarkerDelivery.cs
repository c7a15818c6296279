using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;
using static KafkaCompatBroker.Protocol.Messages.WriteTxnMarkersRequest;
using static KafkaCompatBroker.Protocol.Messages.WriteTxnMarkersResponse;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// Writes transaction markers to a transaction's partitions: directly on this broker, and with WriteTxnMarkers on others. Retries until
/// every partition has its marker, is deleted, or has seen a newer coordinator epoch. Keeps no durable state: the coordinator's log records
/// which markers remain to be written.
/// </summary>
public sealed class MarkerDelivery(
    PartitionHost host, TransactionCoordinator coordinator, MarkerWriter writer, PeerConnections peers, TimeProvider time, ILogger logger)
{
    private const string Work = "transaction markers";
    private const int NoLeader = -1;
    private const int Deleted = -2;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(ProducerClaim Producer, int CoordinatorEpoch, long DecidedMs), bool> _active = new();
    private readonly ConcurrentDictionary<int, PeerBatches<long, WritableTxnMarker, WritableTxnMarkerResult>> _batches = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly FailingWork _failing = FailingWork.OfNode;
    private Completion? _released;

    /// <summary>Starts writing the markers of a transaction, unless that is already in progress.</summary>
    public void Deliver(int shardPartition, WriteMarkers markers)
    {
        if (_active.TryAdd(KeyOf(markers), true)) DeliverAsync(shardPartition, markers).StopNodeOnFailure();
    }

    /// <summary>Delays all deliveries until <see cref="Release"/>. Call it before the coordinator starts.</summary>
    public void Hold() => _released = new();

    public void Release() => _released?.TrySetResult();

    /// <summary>Cancels all deliveries at shutdown.</summary>
    public void Stop() => _stopped.Cancel();

    private static (ProducerClaim Producer, int CoordinatorEpoch, long DecidedMs) KeyOf(WriteMarkers markers) =>
        (markers.Producer, markers.CoordinatorEpoch, markers.DecidedMs);

    private async Task DeliverAsync(int shardPartition, WriteMarkers markers)
    {
        try
        {
            if (_released is { } released) await released.Task.WaitAsync(_stopped.Token).WithoutHostPool();
            if (await WriteAllAsync(markers).WithoutHostPool())
            {
                await CompleteAsync(shardPartition, markers).WithoutHostPool();
            }

            _failing.Forget(Work);
        }
        catch (OperationCanceledException)
        {
            // The next coordinator writes the remaining markers.
        }
        catch (Exception cause)
        {
            // Top-level loop: an unexpected failure loses one delivery, which the shard requests again.
            bool isDue = _failing.Note(Work, "", cause.GetType().Name, FailureTraits.Unexpected | FailureTraits.Lapsing);
            if (isDue) BrokerLog.MarkersFailed(logger, cause, markers.Producer.TransactionalId);
        }
        finally
        {
            _active.TryRemove(KeyOf(markers), out _);
        }
    }

    /// <summary>False when a newer coordinator has taken over.</summary>
    private async Task<bool> WriteAllAsync(WriteMarkers markers)
    {
        TopicPartition[] left = [.. markers.Partitions];
        RetryPause pause = new(FirstPause, LongestPause);
        while (true)
        {
            (TopicPartition Partition, ErrorCode Error)[] outcomes = await WriteOnceAsync(left, markers).WithoutHostPool();
            if (outcomes.Any(static outcome => outcome.Error == ErrorCode.TransactionCoordinatorFenced)) return false;

            (TopicPartition Partition, ErrorCode Error)[] failures = Array.FindAll(outcomes, static outcome => !IsSettled(outcome.Error));
            Report(left, failures);
            left = failures.ToArray(static failure => failure.Partition);
            if (left.Length == 0) return true;
            await Task.Delay(pause.Next(), time, _stopped.Token).OnWorker().WithoutHostPool();
        }
    }

    private void Report(TopicPartition[] tried, (TopicPartition Partition, ErrorCode Error)[] failures)
    {
        foreach ((TopicPartition partition, ErrorCode error) in failures)
        {
            bool isDue = _failing.Note(Work, $"{partition}", $"{error}", FailureTraits.Routine | FailureTraits.Lapsing);
            if (isDue) BrokerLog.MarkersDelayed(logger, partition, error);
        }

        if (!_failing.Has(Work)) return;
        IEnumerable<TopicPartition> done = tried.Except(failures.Select(static failure => failure.Partition));
        foreach (TopicPartition partition in done) _failing.Forget(Work, $"{partition}");
    }

    private async Task CompleteAsync(int shardPartition, WriteMarkers markers)
    {
        RetryPause pause = new(FirstPause, LongestPause);
        while (true)
        {
            ErrorCode error = await coordinator.MarkersWrittenAsync(shardPartition, markers).WithoutHostPool();
            if (error is ErrorCode.None or ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress) return;
            await Task.Delay(pause.Next(), time, _stopped.Token).OnWorker().WithoutHostPool();
        }
    }

    // If the producer's epoch is above the marker's, there is no open transaction that the marker could end.
    internal static bool IsSettled(ErrorCode error) => error is ErrorCode.None or ErrorCode.InvalidProducerEpoch;

    private async Task<(TopicPartition Partition, ErrorCode Error)[]> WriteOnceAsync(TopicPartition[] partitions, WriteMarkers markers)
    {
        List<Task<(TopicPartition, ErrorCode)[]>> works = [];
        foreach (IGrouping<int, TopicPartition> group in partitions.GroupBy(LeaderOf))
        {
            if (group.Key == NoLeader)
            {
                works.Add(Task.FromResult(group.ToArray(static partition => (partition, ErrorCode.LeaderNotAvailable))));
            }
            else if (group.Key == host.BrokerId)
            {
                works.AddRange(group.Select(partition => WriteLocalAsync(partition, markers)));
            }
            else if (group.Key != Deleted)
            {
                works.Add(WriteRemoteAsync(group.Key, [.. group], markers));
            }
        }

        return [.. (await Task.WhenAll(works).WithoutHostPool()).SelectMany(static outcomes => outcomes)];
    }

    private int LeaderOf(TopicPartition name)
    {
        PartitionImage? partition = host.Image.Topic(name.Topic)?.Partition(name.Partition);
        return partition is null ? Deleted : partition.Leader < 0 ? NoLeader : partition.Leader;
    }

    private async Task<(TopicPartition Partition, ErrorCode Error)[]> WriteLocalAsync(TopicPartition partition, WriteMarkers markers)
    {
        TransactionMarker marker = new(
            markers.Producer.ProducerId, markers.Producer.ProducerEpoch, markers.CoordinatorEpoch, markers.IsCommit,
            markers.TransactionVersion);
        return [(partition, await writer.WriteAsync(partition, marker).WithoutHostPool())];
    }

    private async Task<(TopicPartition Partition, ErrorCode Error)[]> WriteRemoteAsync(
        int brokerId, TopicPartition[] partitions, WriteMarkers markers)
    {
        WritableTxnMarker marker = new()
        {
            ProducerId = markers.Producer.ProducerId,
            ProducerEpoch = markers.Producer.ProducerEpoch,
            TransactionResult = markers.IsCommit,
            CoordinatorEpoch = markers.CoordinatorEpoch,
            TransactionVersion = (sbyte)markers.TransactionVersion,
            Topics = partitions.GroupBy(static partition => partition.Topic, StringComparer.Ordinal).ToArray(static topic =>
                new WritableTxnMarkerTopic
                {
                    Name = topic.Key,
                    PartitionIndexes = topic.ToArray(static partition => partition.Partition),
                }),
        };
        var batches = _batches.GetOrAdd(
            brokerId, id => new(batch => SendAsync(id, batch), static send => Workers.Run(send).StopNodeOnFailure()));
        try
        {
            WritableTxnMarkerResult? result =
                await batches.SendAsync(marker.ProducerId, marker).WaitAsync(_stopped.Token).WithoutHostPool();
            Dictionary<TopicPartition, ErrorCode> errors = (result?.Topics ?? [])
                .SelectMany(static topic =>
                    topic.Partitions.Select(partition => (new TopicPartition(topic.Name, partition.PartitionIndex), partition.ErrorCode)))
                .ToDictionary(static response => response.Item1, static response => response.ErrorCode);
            return [.. partitions.Select(partition => (partition, errors.GetValueOrDefault(partition, ErrorCode.UnknownServerError)))];
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return [.. partitions.Select(static partition => (partition, ErrorCode.NetworkException))];
        }
    }

    private async Task<ILookup<long, WritableTxnMarkerResult>> SendAsync(int brokerId, WritableTxnMarker[] markers) =>
        (await peers.CallAsync(brokerId, new WriteTxnMarkersRequest { Markers = markers }, CallTimeout).WithoutHostPool())
            .Markers.ToLookup(static result => result.ProducerId);
}
