using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>
/// Writes transaction markers to the partitions that this broker leads. Markers for the offsets topic go through the group coordinator.
/// </summary>
/// <param name="host">The replicas of this broker.</param>
/// <param name="timers">Bounds the wait for replicas.</param>
/// <param name="time">Timestamps of markers.</param>
/// <param name="groupMarkers">Writes the marker to one partition of the offsets topic.</param>
/// <param name="commitTimeoutMs">How long a marker may wait for the replicas, in milliseconds.</param>
public sealed class MarkerWriter(
    PartitionHost host, TimerQueue timers, TimeProvider time, Func<int, TransactionMarker, Task<ErrorCode>> groupMarkers,
    int commitTimeoutMs)
{
    /// <summary>Appends a marker and waits until it is committed.</summary>
    public async Task<ErrorCode> WriteAsync(TopicPartition name, TransactionMarker marker)
    {
        ErrorCode error = host.Find(name.Topic, name.Partition, out Partition? partition);
        if (partition is null) return error;
        if (name.Topic == TopicName.GroupMetadata)
        {
            return OfGroups(await groupMarkers(name.Partition, marker).WithoutHostPool());
        }

        await partition.Log.Disk.SwitchIfSlow();
        long wallClockMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        byte[] batch = ControlRecords.EndTransactionMarker(
            marker.IsCommit, marker.ProducerId, marker.ProducerEpoch, marker.CoordinatorEpoch, wallClockMs);
        AppendOutcome outcome = partition.AppendMarker(batch, marker.TransactionVersion, wallClockMs, out PartitionView after);

        // A topic that is being copied has refused the records of this cluster's producers, but their coordinator must get an end.
        if (outcome.Error == ErrorCode.PolicyViolation && marker.ProducerId < MirrorNote.ProducerIdBit) return ErrorCode.None;
        return await OwnAppends.CommittedAsync(partition, outcome, after, timers, commitTimeoutMs).WithoutHostPool();
    }

    // The sender of markers handles leader errors, not coordinator errors.
    private static ErrorCode OfGroups(ErrorCode error) => error switch
    {
        ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress => ErrorCode.NotLeaderOrFollower,
        ErrorCode.CoordinatorNotAvailable => ErrorCode.NotEnoughReplicas,
        _ => error,
    };
}
