using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>
/// Makes sure that the store is this cluster's before anything is copied to it, deleted from it, or concluded from what it lacks. An
/// empty mount point, or a mistyped bucket or prefix, looks like a store without segments. Thread-safe.
/// </summary>
internal sealed class StoreMarker(TieringContext context, RemoteMetadata metadata)
{
    private const int TriedSegmentsMax = 32;

    private readonly AsyncGate _searching = new(static () => 1);
    private long _nextSearchMs = long.MinValue;
    private volatile bool _wasConfirmed;

    private enum Evidence
    {
        /// <summary>The cluster has no remote segments, and is not known to have marked a store.</summary>
        None,
        SegmentFound,
        SegmentsMissing,
    }

    private ClusterMarkers Markers => context.Store.Markers;

    /// <summary>Checks the marker. A store without one gets it if it has a segment of this cluster.</summary>
    /// <param name="mayBeNew">It also gets one if the cluster has no remote segments yet.</param>
    /// <exception cref="IOException">The store is not this cluster's, or has failed.</exception>
    public async Task RequireAsync(bool mayBeNew, CancellationToken cancellation)
    {
        if (await TryConfirmAsync(mayBeNew, cancellation).WithoutHostPool()) return;
        throw new ForeignStoreException(
            $"{context.Store.Location} has neither this cluster's marker nor its segments, so nothing is copied or deleted. Mount the "
            + "volume, or correct the bucket and key.prefix. If this is the right store, create an empty object there named "
            + Markers.KeyOf(context.Host.ClusterId));
    }

    /// <summary>Marks a store that has segments of this cluster, unless that was seen to be done.</summary>
    public async Task MarkOnceAsync(CancellationToken cancellation)
    {
        if (!_wasConfirmed) _wasConfirmed = await TryConfirmAsync(mayBeNew: false, cancellation).WithoutHostPool();
    }

    /// <summary>Like <see cref="RequireAsync"/>, with false for a store that is not this cluster's.</summary>
    public async Task<bool> TryConfirmAsync(bool mayBeNew, CancellationToken cancellation)
    {
        string clusterId = context.Host.ClusterId;
        if (await Markers.ExistsAsync(clusterId, cancellation).WithoutHostPool()) return true;
        using AsyncGate.Pass pass = await _searching.EnterAsync(cancellation).WithoutHostPool();
        if (await Markers.ExistsAsync(clusterId, cancellation).WithoutHostPool()) return true;
        if (context.MonotonicMs < _nextSearchMs) return false;
        Evidence evidence = await SearchAsync(cancellation).WithoutHostPool();

        // Every partition retries, and one search reads all of the metadata.
        if (evidence == Evidence.SegmentsMissing) _nextSearchMs = context.MonotonicMs + Math.Min(context.Options.IntervalMs, int.MaxValue);
        if (evidence == Evidence.SegmentsMissing || (evidence == Evidence.None && !mayBeNew)) return false;
        await Markers.WriteAsync(clusterId, cancellation).WithoutHostPool();
        TieringLog.Marked(context.Logger, context.Store.Location, Markers.KeyOf(clusterId));
        return true;
    }

    private async Task<Evidence> SearchAsync(CancellationToken cancellation)
    {
        Evidence evidence = await SearchListedAsync(cancellation).WithoutHostPool();
        if (evidence == Evidence.SegmentFound) return evidence;

        // A partition of the metadata that is offline must not stop the first copies of all others.
        await Task.WhenAll(metadata.All().Select(feed => feed.CatchUpAsync(cancellation))).SuppressThrowing();
        cancellation.ThrowIfCancellationRequested();
        evidence = await SearchListedAsync(cancellation).WithoutHostPool();
        if (evidence == Evidence.SegmentFound) return evidence;

        // All segments have expired, but the store to which they were copied has a marker.
        if (metadata.All().Any(static feed => feed.HasCopyAfterMarker)) evidence = Evidence.SegmentsMissing;

        // The metadata may be lost.
        foreach (PartitionLog log in context.Host.TieredReplicas.Select(static replica => replica.Log).Where(HasRemotePart)
            .Take(TriedSegmentsMax).ToArray())
        {
            IAsyncEnumerable<StoredSegment> stored = context.Store.ListAsync(log.TopicPartition.Topic, log.Id(), cancellation);
            if (await stored.AnyAsync(cancellation).WithoutHostPool()) return Evidence.SegmentFound;
            evidence = Evidence.SegmentsMissing;
        }

        return evidence;
    }

    private async Task<Evidence> SearchListedAsync(CancellationToken cancellation)
    {
        Evidence evidence = Evidence.None;
        foreach ((RemoteSegmentKey key, RemoteSegment segment) in metadata.All().SelectMany(static feed => feed.LastSegments())
            .OrderByDescending(static last => last.Segment.IsCopied).Take(TriedSegmentsMax))
        {
            // Of an empty segment nothing would be read.
            if (segment.SizeBytes == 0) continue;
            if (await context.IsStoredAsync(key, segment, cancellation).WithoutHostPool()) return Evidence.SegmentFound;
            if (segment.IsCopied) evidence = Evidence.SegmentsMissing;
        }

        return evidence;
    }

    private bool HasRemotePart(PartitionLog log)
    {
        ReplicaExtent replica = log.Extent();
        long deletedEnd = metadata.Find(log.Id())?.Query(log.Id(), static segments => segments.DeletedEndOffset) ?? 0;
        return Math.Max(replica.LogStartOffset, deletedEnd) < replica.LocalStartOffset
            && replica.Lineage.Reaches(replica.LocalStartOffset - 1);
    }
}
