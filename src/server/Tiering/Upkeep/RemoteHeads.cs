using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>Reads the epochs and producers with which a log can continue after a remote segment.</summary>
internal static class RemoteHeads
{
    /// <summary>
    /// Null unless the segment ends after the log, and its history gives the log's last record the log's own epoch. A log without records
    /// has no history, so any segment continues it.
    /// </summary>
    public static async Task<LogHead?> ReadHeadIfContinuesAsync(
        this IRemoteSegmentStore store, PartitionLog log, RemoteSegment segment, CancellationToken cancellation)
    {
        ReplicaExtent replica = log.Extent();
        long end = replica.Lineage.LogEndOffset;
        if (segment.NextOffset <= end || segment.LastEpoch < replica.LastEpoch) return null;

        // Remote segments that have expired since this one was copied are found by the correction of the log start offset.
        LogHead head = await store.ReadHeadAsync(log, segment, replica.LogStartOffset, cancellation).WithoutHostPool();
        return replica.LastEpoch < 0 || head.Lineage().EpochOf(end - 1) == replica.LastEpoch ? head : null;
    }

    public static async Task<LogHead> ReadHeadAsync(
        this IRemoteSegmentStore store, PartitionLog log, RemoteSegment segment, long logStartOffset, CancellationToken cancellation)
    {
        RemoteSegmentKey key = log.KeyOf(segment);
        byte[] snapshot;
        byte[] checkpoint;
        try
        {
            snapshot = await store.ReadIndexAsync(key, SegmentIndexKind.ProducerSnapshot, cancellation).WithoutHostPool();
            checkpoint = await store.ReadIndexAsync(key, SegmentIndexKind.LeaderEpochs, cancellation).WithoutHostPool();
        }
        catch (ObjectStoreException failure) when (failure.Error == ObjectStoreError.NotFound)
        {
            segment.Presence = Presence.Missing;
            throw;
        }

        // Apache Kafka does not flush its snapshots, and copies one that a power loss has left empty.
        if (snapshot.Length == 0) snapshot = ProducerSnapshot.ToBytes([]);
        if (ProducerSnapshot.Parse(snapshot)?.All(producer => producer.LastOffset < segment.NextOffset) != true || segment.Epochs.IsEmpty)
        {
            throw new ObjectStoreException(ObjectStoreError.Corrupt, $"The epochs or the producer snapshot of {key} are malformed.");
        }

        // The checkpoint has no checksum. It only supplies the epochs before the segment, which ReplicaSync compares with the metadata.
        EpochHistory epochs = new();
        EpochStart first = segment.Epochs[0];
        epochs.Load(EpochCheckpoint.Parse(checkpoint).Where(entry => entry.StartOffset < first.StartOffset && entry.Epoch <= first.Epoch));
        foreach (EpochStart entry in segment.Epochs) epochs.Assign(entry.Epoch, entry.StartOffset);
        epochs.TruncateFromEnd(segment.NextOffset);
        return new LogHead(logStartOffset, segment.NextOffset, epochs.Entries, snapshot);
    }

    public static EpochLineage Lineage(this LogHead head) => new(head.Epochs, head.NextOffset);
}
