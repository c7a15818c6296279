using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>
/// Searches the store for segments that the metadata does not list. Usually there are none. But one disk that is lost or rolled back can
/// take both the end of the log and the metadata, and the log must not use the offsets of its remote records again.
/// </summary>
internal sealed class UnlistedSegments(TieringContext context, StoreMarker marker, Leadership leader, MetadataFeed? feed)
{
    // How long producers of a partition that is probably just empty wait for a store that does not respond.
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    private PartitionLog Log => leader.Log;

    /// <summary>For an empty log: the last of the segments that a snapshot of the metadata lacks; null if there is none.</summary>
    public async Task<RemoteSegment?> FindLastAsync(ListedSegments listed, CancellationToken cancellation)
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
            unlisted = await ListAsync(listed, cancellation).WithoutHostPool();
        }
        catch (Exception cause) when (TieringContext.IsExpected(cause))
        {
            if (isLossLikely) throw new IOException($"The log is new and offline until the store can be searched. {cause.Message}", cause);
            TieringLog.StartedUnchecked(context.Logger, Log.TopicPartition, Log.LogEndOffset, cause.Message);
            return null;
        }

        return (await DescribeLastAsync(unlisted, cancellation).WithoutHostPool()).FirstOrDefault();
    }

    /// <summary>For the only replica, after its start: the unlisted segments of a history that continues its log.</summary>
    public async Task<RemoteSegment[]> FindContinuationAsync(CancellationToken cancellation)
    {
        List<StoredSegment> unlisted = [];
        if (await TryBrieflyAsync(SearchAsync, cancellation).WithoutHostPool() is not { } head) return [];
        EpochLineage history = head.Lineage();
        List<RemoteSegment> found = [];
        foreach (StoredSegment stored in unlisted.OrderBy(static stored => stored.Key.StartOffset))
        {
            try
            {
                RemoteSegment segment = await DescribeAsync(stored, cancellation).WithoutHostPool();
                if (IsUnique(segment) && history.CommonEnd(segment) == segment.NextOffset) found.Add(segment);
            }
            catch (ObjectStoreException failure) when (failure.Error == ObjectStoreError.Corrupt)
            {
                // It must not keep the partition offline. If the log needs it, a read asks for tier rebuild, which names the damage.
            }
        }

        return [.. found];

        async Task<LogHead?> SearchAsync(CancellationToken deadline)
        {
            if (feed is not null) await feed.CatchUpAsync(deadline).WithoutHostPool();
            unlisted = await ListAsync(feed?.Query(Log.Id(), Snapshot) ?? Snapshot(new("")), deadline).WithoutHostPool();
            List<StoredSegment> later = unlisted.FindAll(stored => stored.Key.StartOffset >= Log.ActiveSegmentBaseOffset);
            foreach (RemoteSegment last in (await DescribeLastAsync(later, deadline).WithoutHostPool()).Where(IsUnique))
            {
                if (await context.Store.ReadHeadIfContinuesAsync(Log, last, deadline).WithoutHostPool() is { } next) return next;
            }

            return null;
        }
    }

    /// <summary>Null also after a failure or a few seconds. Producers wait no longer, as nothing shows that the disk is older.</summary>
    public async Task<LogHead?> TryBrieflyAsync(Func<CancellationToken, Task<LogHead?>> find, CancellationToken cancellation)
    {
        try
        {
            return await WithTimeoutAsync(find, cancellation).WithoutHostPool();
        }
        catch (Exception cause) when (TieringContext.IsExpected(cause))
        {
            TieringLog.ContinuedUnchecked(context.Logger, Log.TopicPartition, Log.LogEndOffset, cause.Message);
            return null;
        }
    }

    private bool IsUnique(RemoteSegment segment) => ClockEpochs.IsUnique(segment.LastEpoch, context.WallClockMs);

    // After an unclean election or a restore, the segment with the highest offsets may be older than the one that was copied last.
    private async Task<RemoteSegment[]> DescribeLastAsync(List<StoredSegment> stored, CancellationToken cancellation)
    {
        if (stored.Count == 0) return [];
        RemoteSegment[] last =
        [
            await DescribeAsync(stored.MaxBy(static segment => segment.Key.StartOffset), cancellation).WithoutHostPool(),
            await DescribeAsync(stored.MaxBy(static segment => segment.ModifiedMs), cancellation).WithoutHostPool(),
        ];
        return [.. last.Where(each => each.LastEpoch < leader.Epoch).OrderByDescending(static each => (each.LastEpoch, each.NextOffset))];
    }

    private async Task<RemoteSegment> DescribeAsync(StoredSegment stored, CancellationToken cancellation) =>
        RemoteSegment.Of(await context.Store.DescribeAsync(stored, cancellation).WithoutHostPool());

    private ListedSegments Snapshot(RemoteSegments segments) => new(segments, Log.LogStartOffset, long.MaxValue);

    // The listing itself may take long, because it may be long.
    private Task<bool> RequireResponseAsync(CancellationToken cancellation) =>
        WithTimeoutAsync(deadline => context.Store.Markers.ExistsAsync(context.Host.ClusterId, deadline), cancellation);

    private async Task<T> WithTimeoutAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using CancellationTokenSource deadline = new(ResponseTimeout, context.Time);
        using CancellationTokenRegistration linked = cancellation.UnsafeRegister(_ => deadline.Cancel(), null);
        try
        {
            return await work(deadline.Token).WithoutHostPool();
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"{context.Store.Location} did not respond within {ResponseTimeout.TotalSeconds} s.");
        }
    }

    private async Task<List<StoredSegment>> ListAsync(ListedSegments listed, CancellationToken cancellation)
    {
        List<StoredSegment> unlisted =
            await new CatalogCheck(context, marker).ListUnlistedAsync(Log, feed, listed, cancellation).WithoutHostPool();
        return unlisted.FindAll(static stored => stored.IsComplete);
    }
}
