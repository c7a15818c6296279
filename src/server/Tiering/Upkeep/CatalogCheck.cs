using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>
/// Asks the store before anything is concluded from what the metadata lacks. Metadata that lists some segments is not therefore complete:
/// it may have lost its end, or be partly rebuilt. Thread-safe.
/// </summary>
internal sealed class CatalogCheck(TieringContext context, StoreMarker marker)
{
    /// <summary>A segment in the store that the snapshot lacks; null if there is none.</summary>
    public async Task<RemoteSegmentKey?> FindUnlistedAsync(
        PartitionLog log, MetadataFeed feed, ListedSegments listed, CancellationToken cancellation)
    {
        await marker.RequireAsync(mayBeNew: true, cancellation).WithoutHostPool();
        return await ListUnlistedAsync(log, feed, listed, cancellation).WithoutHostPool() is [var first, ..] ? first.Key : null;
    }

    /// <summary>The segments in the store that the snapshot lacks, also incomplete ones. It does not ask whose store this is.</summary>
    public async Task<List<StoredSegment>> ListUnlistedAsync(
        PartitionLog log, MetadataFeed? feed, ListedSegments listed, CancellationToken cancellation)
    {
        List<StoredSegment> unlisted = [];
        await foreach (StoredSegment stored in context.Store.ListAsync(log.TopicPartition.Topic, log.Id(), cancellation)
            .ConfigureAwait(false))
        {
            if (listed.Lack(stored.Key.SegmentId, stored.Key.StartOffset, stored.IsComplete)) unlisted.Add(stored);
        }

        // The objects of a deleted segment can outlive it, for example in a copy of the store. They show no loss of metadata. A later
        // segment does, and that result must not depend on a search of the metadata, which may be long or fail.
        List<StoredSegment> later = unlisted.FindAll(stored => stored.Key.StartOffset >= listed.DeletedEndOffset);
        if (feed is null || later.Count == unlisted.Count || later.Exists(static stored => stored.IsComplete)) return later;
        HashSet<Uuid> old = [.. unlisted.Except(later).Select(static stored => stored.Key.SegmentId)];
        HashSet<Uuid> deleted = await feed.FindDeletedAsync(old, cancellation).WithoutHostPool();
        unlisted.RemoveAll(stored => deleted.Contains(stored.Key.SegmentId));
        return unlisted;
    }
}
