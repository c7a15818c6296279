using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>
/// The background work of one replica. Every replica learns which of its segments are copied. A leader also copies and expires, each at
/// its own pace, so that a store that refuses one does not stop the other. <see cref="Tick"/> is called by one thread at a time.
/// </summary>
internal sealed class TieredPartition
{
    private const string CopyWork = "copy segments";

    private readonly UpkeepServices _services;
    private readonly IHostedReplica _replica;
    private readonly TieringTask _copying;
    private readonly TieringTask _expiring;
    private (PartitionLog? Log, ReplicaRole Role, bool IsTiered, bool IsCopyDisabled) _seen;
    private int _seenTruncations;
    private bool _inheritsCompaction;
    private volatile Leadership? _leader;

    public TieredPartition(UpkeepServices services, IHostedReplica replica)
    {
        _services = services;
        _replica = replica;
        _copying = new TieringTask(services.Context, CopyWork, Name, CopyAsync);
        _expiring = new TieringTask(services.Context, SegmentDeleter.Work, Name, ExpireAsync);
    }

    public TopicPartition Name => _replica.Log.TopicPartition;

    /// <inheritdoc cref="Leadership.FutureSegment"/>
    public FutureSegment? FutureSegment => _leader?.FutureSegment;

    public void Tick()
    {
        PartitionLog log = _replica.Log;
        ReplicaRole role = _replica.Role with { IsHighWatermarkKnown = false };
        TieredLogConfig? config = log.Config.Tiering;
        if (_seen != (log, role, config is not null, config?.IsCopyDisabled == true))
        {
            _seen = (log, role, config is not null, config?.IsCopyDisabled == true);
            _leader = role.IsLeader ? new Leadership(_replica, log, role.LeaderEpoch) : null;
            StopAsync().IgnoreFailure();
            _copying.Request();
            _expiring.Request();
        }

        // A follower that was restored may lack epochs of its remote part.
        if (_seenTruncations != log.Truncations) _copying.Request();
        _seenTruncations = log.Truncations;
        bool inheritsCompaction = role.IsLeader && config?.InheritsCompaction == true;
        if (inheritsCompaction && !_inheritsCompaction) TieringLog.CompactionIgnored(_services.Context.Logger, Name);
        _inheritsCompaction = inheritsCompaction;
        _copying.StartIfDue();
        _expiring.StartIfDue();
    }

    /// <summary>Cancels the current runs and completes when they have ended.</summary>
    public Task StopAsync()
    {
        _copying.Cancel();
        _expiring.Cancel();
        _services.Context.Failing.ForgetSubject($"{Name}");
        return Task.WhenAll(_copying.Running, _expiring.Running);
    }

    /// <summary>Null if the topic is not tiered.</summary>
    public TieredPartitionReport? Report()
    {
        PartitionLog log = _replica.Log;
        if (log.Config.Tiering is not { } config) return null;
        bool isLeader = _leader is not null;
        IEnumerable<LocalSegment> uncopied = isLeader && !config.IsCopyDisabled ? log.Tier.SegmentsFrom(NextToCopy(log)).SkipLast(1) : [];
        (SegmentTotal remote, SegmentTotal deleting) = FindFeed(log)?.Query(log.Id(), segments => (
            new SegmentTotal(segments.CopiedCount, segments.CopiedBytes),
            SegmentTotal.Of(segments.All
                .Where(segment =>
                isLeader && (segment.State == RemoteSegmentState.DeleteStarted || segment.NextOffset <= log.LogStartOffset))
                .Select(static segment => segment.SizeBytes)))) ?? default;
        SegmentTotal lag = SegmentTotal.Of(uncopied.Select(static segment => segment.SizeBytes));
        return new TieredPartitionReport(Name, isLeader, remote, lag, deleting, _copying.LastError ?? _expiring.LastError)
        {
            DivergentSegments = _leader?.DivergentSegments ?? 0,
        };
    }

    private static long NextToCopy(PartitionLog log) => Math.Max(log.Tier.CopiedEndOffset, log.Tier.LocalStartOffset);

    private MetadataFeed? FindFeed(PartitionLog log)
    {
        try
        {
            return _services.Metadata.Find(log.Id());
        }
        catch (MetadataUnavailableException)
        {
            // The runs report this error.
            return null;
        }
    }

    private async Task CopyAsync(CancellationToken cancellation)
    {
        Leadership? leader = _leader;
        PartitionLog log = _replica.Log;
        if (log.Config.Tiering is null || log.IsOffline) return;
        if (leader is not null && _replica.Role.AwaitsRemoteEnd)
        {
            await _services.Restore.ResumeLeaderAsync(leader, cancellation).WithoutHostPool();
        }

        MetadataFeed? feed = _services.Metadata.Find(log.Id());
        if (feed is null && leader is null) return;
        if (feed is null) await _services.Metadata.CreateTopicAsync().WaitAsync(cancellation).WithoutHostPool();
        feed ??= _services.Metadata.Require(log.Id());
        await feed.CatchUpAsync(cancellation).WithoutHostPool();
        await _services.Sync.RestoreEpochsAsync(log, feed, cancellation).WithoutHostPool();
        await _services.Expiry.FindLostSegmentsAsync(log, feed, cancellation).WithoutHostPool();
        if (await _services.Sync.PublishCopiedEndAsync(log, feed, cancellation).WithoutHostPool() is { } missing)
        {
            await ReportMissingAsync(leader, log, missing, cancellation).WithoutHostPool();
        }

        // Another cluster's tier.garbage=delete must see the marker, also if this one copies nothing.
        if (feed.Query(log.Id(), static segments => segments.CopiedCount > 0))
        {
            await _services.Marker.MarkOnceAsync(cancellation).WithoutHostPool();
        }

        while (leader is not null && await FindDueAsync(log, cancellation).WithoutHostPool() is { } due)
        {
            await _services.Uploader.CopyAsync(leader, feed, due, cancellation).WithoutHostPool();
            await _services.Sync.PublishCopiedEndAsync(log, feed, cancellation).WithoutHostPool();
            if (log.Tier.CopiedEndOffset < due.NextOffset) return;

            // A run that works off a backlog may take hours.
            _services.Context.Succeeded(CopyWork, Name);
        }
    }

    private async Task ReportMissingAsync(Leadership? leader, PartitionLog log, RemoteSegment missing, CancellationToken cancellation)
    {
        await _services.Marker.RequireAsync(mayBeNew: false, cancellation).WithoutHostPool();
        string store = _services.Context.Store.Location;
        if (leader is null || log.Config.Tiering is not { IsCopyDisabled: false })
        {
            throw new IOException(
                $"{store} lacks the {log.KeyOf(missing)}, which broker {missing.BrokerId} has copied, so the local segments stay. All "
                + "brokers must have the same store. If the objects are lost or damaged, let this broker lead the partition: it copies "
                + "them again.");
        }

        if (leader.ReportedMissing != missing) TieringLog.CopyMissing(_services.Context.Logger, store, log.KeyOf(missing));
        leader.ReportedMissing = missing;
    }

    private async Task<LocalSegment?> FindDueAsync(PartitionLog log, CancellationToken cancellation)
    {
        if (log.Config.Tiering is not { IsCopyDisabled: false } config) return null;
        List<LocalSegment> uncopied = log.Tier.SegmentsFrom(NextToCopy(log));
        LocalSegment oldest = uncopied[0];
        if (oldest.IsActive || !UploadPlan.IsStable(oldest.NextOffset, log.LastStableOffset)) return null;
        long timestampMs = config.CopyLagMs > 0
            ? await log.OnDiskAsync(() => log.Tier.TimestampOf(oldest), cancellation).WithoutHostPool() : 0;
        long newerBytes = uncopied.Skip(1).Sum(static segment => (long)segment.SizeBytes);
        UploadPlan plan = new(config.CopyLagMs, config.CopyLagBytes);
        return plan.IsDue(timestampMs, newerBytes, _services.Context.WallClockMs) ? oldest : null;
    }

    private async Task ExpireAsync(CancellationToken cancellation)
    {
        if (_leader is not { HasDeletedAll: false } leader || _replica.Role.AwaitsRemoteEnd) return;
        PartitionLog log = leader.Log;
        if (_services.Metadata.Find(log.Id()) is not { } feed) return;
        await feed.CatchUpAsync(cancellation).WithoutHostPool();
        await _services.Sync.RestoreEpochsAsync(log, feed, cancellation).WithoutHostPool();
        LogConfig config = log.Config;
        bool deletesAll = config is { Tiering: null, DeletesRemoteOnDisable: true };
        RemoteSegment[] garbage = config.Tiering is not null
            ? await _services.Expiry.ExpireAsync(leader, feed, cancellation).WithoutHostPool()
            : feed.Query(log.Id(), segments => segments.All.Where(segment => deletesAll && segment.LastEpoch <= leader.Epoch).ToArray());

        // What a running upload writes after the deletion of its segment would stay in the store for ever.
        if (!deletesAll && leader.IsCopying) garbage = Array.FindAll(garbage, segment => segment.Id != leader.Unfinished?.Segment.Id);
        if (deletesAll) await log.OnDiskAsync(log.Tier.PersistLogStart, cancellation).WithoutHostPool();
        await _services.Deleter.DeleteAsync(feed, Name.Topic, log.Id(), garbage, cancellation).WithoutHostPool();
        leader.HasDeletedAll = deletesAll;
    }
}
