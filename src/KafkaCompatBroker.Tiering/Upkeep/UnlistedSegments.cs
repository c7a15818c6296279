using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>
/// Searches the store for a leader whose log is empty and whose metadata lists no copied segment. Usually the partition has never had a
/// record. But one lost disk can take both the log and the metadata, and the log must not use the offsets of its remote records again.
/// </summary>
internal sealed class UnlistedSegments(TieringContext context, StoreMarker marker, Leadership leader, MetadataFeed? feed)
{
    // How long producers of a partition that is probably just empty wait for a store that does not respond.
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    private PartitionLog Log => leader.Log;

    /// <summary>The segment after which the log continues; null if there is none.</summary>
    public async Task<RemoteSegment?> FindLastAsync(CancellationToken cancellation)
    {
        // If another replica is in sync with the empty log, no disk was lost.
        PartitionImage? placement = context.Host.Image.Topic(Log.TopicId)?.Partition(Log.TopicPartition.Partition);
        if (placement is not { Isr.Length: 1 }) return null;

        // Only where a loss is likely do producers wait until the store works.
        bool isLossLikely = Log.WasCreated && placement.Replicas.Length == 1;
        List<StoredSegment> unlisted;
        try
        {
            await RequireResponseAsync(cancellation).WithoutHostPool();
            if (isLossLikely) await marker.RequireAsync(mayBeNew: true, cancellation).WithoutHostPool();
            unlisted = await ListAsync(cancellation).WithoutHostPool();
        }
        catch (Exception cause) when (FailureReports.IsExpected(cause))
        {
            if (isLossLikely) throw new IOException($"The log is new and offline until the store can be searched. {cause.Message}", cause);
            TieringLog.StartedUnchecked(context.Logger, Log.TopicPartition, Log.LogEndOffset, cause.Message);
            return null;
        }

        if (unlisted.Count == 0) return null;

        // After an unclean election, the segment with the highest offsets may be older than the one that was copied last.
        List<RemoteSegment> candidates = [];
        foreach (StoredSegment stored in
            new[] { unlisted.MaxBy(static segment => segment.Key.StartOffset), unlisted.MaxBy(static segment => segment.ModifiedMs) })
        {
            candidates.Add(RemoteSegment.Of(await context.Store.DescribeAsync(stored, cancellation).WithoutHostPool()));
        }

        return candidates.Where(segment => segment.LastEpoch < leader.Epoch)
            .MaxBy(static segment => (segment.LastEpoch, segment.NextOffset));
    }

    // The listing itself may take long, because it may be long.
    private async Task RequireResponseAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource deadline = new(ResponseTimeout, context.Time);
        using CancellationTokenRegistration linked = cancellation.UnsafeRegister(_ => deadline.Cancel(), null);
        try
        {
            await context.Store.Markers.ExistsAsync(context.Host.ClusterId, deadline.Token).WithoutHostPool();
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"{context.Store.Location} did not respond within {ResponseTimeout.TotalSeconds} s.");
        }
    }

    private async Task<List<StoredSegment>> ListAsync(CancellationToken cancellation)
    {
        List<StoredSegment> unlisted = [];
        await foreach (StoredSegment stored in context.Store.ListAsync(Log.TopicPartition.Topic, Log.Id(), cancellation)
            .ConfigureAwait(false))
        {
            RemoteSegmentState? state = feed?.Query(Log.Id(), segments => segments.Find(stored.Key.SegmentId)?.State);
            if (stored.IsComplete && state is null or RemoteSegmentState.CopyStarted) unlisted.Add(stored);
        }

        return unlisted;
    }
}
