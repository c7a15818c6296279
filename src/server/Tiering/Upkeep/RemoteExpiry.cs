using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>Moves the log start offset of a tiered leader, and finds the remote segments that it no longer needs.</summary>
internal sealed class RemoteExpiry(TieringContext context, CatalogCheck check)
{
    /// <summary>Applies the retention. The new log start offset is durable when the segments to delete are returned.</summary>
    public async Task<RemoteSegment[]> ExpireAsync(Leadership leader, MetadataFeed feed, CancellationToken cancellation)
    {
        PartitionLog log = leader.Log;
        await FindLostSegmentsAsync(log, feed, cancellation).WithoutHostPool();
        await CorrectLogStartAsync(leader, feed, cancellation).WithoutHostPool();
        LogConfig config = log.Config;
        AgeLimit age = AgeLimit.Of(config, log.ReadClock(context.WallClockMs));
        RemoteRetention retention = new(age, config.RetentionBytes);
        if (feed.Query(log.Id(), retention.NoteFutureDates) is > 0 and var count)
        {
            TieringLog.FutureDates(context.Logger, count, log.TopicPartition);
        }

        if (config.IsDeleted)
        {
            ReplicaExtent before = log.Extent();
            long start = feed.Query(log.Id(), segments => retention.LogStartOffset(
                segments, before, log.Tier.SegmentsFrom(before.CopiedEndOffset(segments)).Sum(static local => (long)local.SizeBytes)));
            await MoveLogStartAsync(leader, start, cancellation).WithoutHostPool();
        }

        ReplicaExtent replica = log.Extent();
        leader.ThrowIfEnded();
        NoteFutureSegment(
            leader, RetentionPolicy.UsesTime(config) ? feed.Query(log.Id(), all => retention.FindFutureSegment(all, replica)) : null);
        RemoteGarbage rules = new(context.Host.BrokerId, leader.Epoch, age);
        RemoteSegment[] garbage = feed.Query(log.Id(), segments => rules.In(segments, replica));
        if (garbage.Any(static segment => segment.State == RemoteSegmentState.CopyStarted))
        {
            var lost = await log.OnDiskAsync(() => log.Damage.Lost, cancellation).WithoutHostPool();
            rules = rules with { Lost = [.. lost.Select(static range => (range.FirstOffset, range.LastOffset))] };
            garbage = [.. garbage.Intersect(feed.Query(log.Id(), segments => rules.In(segments, replica)))];
        }

        if (garbage.Length > 0) await log.OnDiskAsync(log.Tier.PersistLogStart, cancellation).WithoutHostPool();
        RemoteSegment[] divergent = feed.Query(log.Id(), segments => segments.All
            .Where(segment => segment.LastEpoch < leader.Epoch && replica.DivergesFrom(segment)).Except(garbage).ToArray());
        if (divergent.Length > leader.DivergentSegments)
        {
            TieringLog.SegmentsDiverge(context.Logger, divergent.Length, log.TopicPartition, divergent[0].StartOffset);
        }

        leader.DivergentSegments = divergent.Length;
        return garbage;
    }

    /// <summary>
    /// Has local segments repaired that were lost before they were copied. Call it before anything is copied or the start is corrected,
    /// which would both take the gap for granted.
    /// </summary>
    public async Task FindLostSegmentsAsync(PartitionLog log, MetadataFeed feed, CancellationToken cancellation)
    {
        if (!log.Tier.MayLackLocalSegments) return;
        long localStart = log.Tier.LocalStartOffset;
        (long remoteEnd, ListedSegments listed) = feed.Query(log.Id(), segments => (
            segments.All.Where(static segment => segment.State != RemoteSegmentState.CopyStarted)
                .Select(static segment => segment.NextOffset).Append(Math.Max(log.LogStartOffset, segments.DeletedEndOffset)).Max(),
            new ListedSegments(segments, log.LogStartOffset, localStart)));

        // The metadata may have been lost, and not the segments.
        if (remoteEnd < localStart && await check.FindUnlistedAsync(log, feed, listed, cancellation).WithoutHostPool() is not null)
        {
            remoteEnd = localStart;
        }

        await log.OnDiskAsync(() => log.Tier.NoteRemoteEnd(remoteEnd), cancellation).WithoutHostPool();
    }

    private void NoteFutureSegment(Leadership leader, FutureSegment? found)
    {
        if (found is not null && found != leader.FutureSegment)
        {
            TieringLog.FutureTimestamp(context.Logger, leader.Log.TopicPartition, found.BaseOffset, found.TimestampMs, found.NextOffset);
        }

        leader.FutureSegment = found;
    }

    private async Task CorrectLogStartAsync(Leadership leader, MetadataFeed feed, CancellationToken cancellation)
    {
        PartitionLog log = leader.Log;
        ReplicaExtent replica = log.Extent();
        ListedSegments? passed = feed.Query(log.Id(), segments =>
            replica.CorrectedStartOffset(segments) is var start && start != replica.LogStartOffset
                ? new ListedSegments(segments, replica.LogStartOffset, start) : null);
        if (passed is null) return;

        // If the metadata was lost rather than the records deleted, a higher log start offset would later delete them.
        if (await check.FindUnlistedAsync(log, feed, passed, cancellation).WithoutHostPool() is { } unlisted)
        {
            throw new IOException(
                $"The store has {unlisted}, which {RemoteLogRecords.Topic} does not list as copied. "
                + "Restore the metadata with kafka-broker tier rebuild. If that finds the segment incomplete, move it out of the store.");
        }

        await MoveLogStartAsync(leader, passed.EndOffset, cancellation).WithoutHostPool();
        TieringLog.LogStartCorrected(context.Logger, log.TopicPartition, log.LogStartOffset);
    }

    private static async Task MoveLogStartAsync(Leadership leader, long offset, CancellationToken cancellation)
    {
        PartitionLog log = leader.Log;
        if (offset <= log.LogStartOffset) return;
        await log.OnDiskAsync(
            () =>
            {
                leader.ThrowIfEnded();
                leader.Replica.DeleteRecordsBefore(Math.Min(offset, log.HighWatermark));
            },
            cancellation).WithoutHostPool();
    }
}
