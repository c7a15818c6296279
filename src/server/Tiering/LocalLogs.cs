using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tiering;

/// <summary>How tiered storage looks at a local log.</summary>
internal static class LocalLogs
{
    public static TopicIdPartition Id(this PartitionLog log) => new(log.TopicId, log.TopicPartition.Partition);

    public static RemoteSegmentKey KeyOf(this PartitionLog log, RemoteSegment segment) =>
        new(log.TopicPartition.Topic, log.TopicId, log.TopicPartition.Partition, segment.StartOffset, segment.Id);

    /// <summary>The log end offset is read before the epochs, so that no offset is attributed to an epoch that ended before it.</summary>
    public static ReplicaExtent Extent(this PartitionLog log)
    {
        long end = log.LogEndOffset;
        EpochLineage lineage = new(log.Epochs, end);
        long start = log.LogStartOffset;
        return new ReplicaExtent(start, Math.Max(start, log.Tier.LocalStartOffset), lineage);
    }

    /// <summary>Runs work that may wait for the disk on a thread of the log's directory.</summary>
    public static Task<T> OnDiskAsync<T>(this PartitionLog log, Func<T> work, CancellationToken cancellation)
    {
        Task<T> task = new(work);
        log.Disk.Start(() => task.RunSynchronously(TaskScheduler.Default));
        return task.WaitAsync(cancellation);
    }

    /// <inheritdoc cref="OnDiskAsync{T}"/>
    public static Task OnDiskAsync(this PartitionLog log, Action work, CancellationToken cancellation) => log.OnDiskAsync(
        () =>
        {
            work();
            return true;
        },
        cancellation);
}
