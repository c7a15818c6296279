using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>Where a follower starts again: after a remote segment, or without <paramref name="Head"/> at the leader's log start.</summary>
public sealed record FollowerStart(long LogStartOffset, LogHead? Head);

/// <summary>Lets a replica continue after remote segments that it never had, with their epochs and producers. Thread-safe.</summary>
public sealed class LogRestore
{
    private const string Work = "restore a follower from remote segments";

    private readonly TieringContext _context;
    private readonly RemoteMetadata _metadata;
    private readonly StoreMarker _marker;
    private readonly CancellationToken _stopping;

    internal LogRestore(TieringContext context, RemoteMetadata metadata, StoreMarker marker, CancellationToken stopping)
    {
        _context = context;
        _metadata = metadata;
        _marker = marker;
        _stopping = stopping;
    }

    /// <summary>For a follower whose next offset the leader no longer has locally. Null after a failure, which is logged.</summary>
    public async Task<FollowerStart?> FindFollowerStartAsync(PartitionLog log, int leaderId, int leaderEpoch)
    {
        Task<FollowerStart?> finding = FindAsync(log, leaderId, leaderEpoch);
        await finding.SuppressThrowing();
        Exception? cause = finding.Exception?.InnerException;
        _context.Counts.Add(log.TopicPartition.Topic, RemoteOperation.Restore, requests: 1, errors: cause is null ? 0 : 1);
        if (cause is not null) _context.Failed(Work, log.TopicPartition, cause, FailureTraits.Lapsing);
        if (finding is not { IsCompletedSuccessfully: true, Result: { } start }) return null;
        _context.Succeeded(Work, log.TopicPartition);
        return start;
    }

    /// <summary>Lets a leader serve whose log may end too early: after the remote segments if they reach further.</summary>
    internal async Task ResumeLeaderAsync(Leadership leader, CancellationToken cancellation)
    {
        PartitionLog log = leader.Log;
        (LogHead? head, long deletedEnd) = await FindRemoteEndAsync(leader, cancellation).WithoutHostPool();
        await log.OnDiskAsync(() => leader.Replica.Resume(leader.Epoch, Restore), cancellation).WithoutHostPool();

        void Restore(PartitionLog current)
        {
            if (head is not null) current.RestartAfter(head, _context.WallClockMs);
            else if (deletedEnd > current.LogEndOffset) current.TruncateFullyAndStartAt(deletedEnd, _context.WallClockMs);
            else return;
            current.BeginEpoch(leader.Epoch);
            int aborted = AbortOpenTransactions(current, leader.Epoch);

            // Not after the wait: resuming changes the replica's role, which cancels this run.
            if (head is not null) TieringLog.ResumedAfterRemote(_context.Logger, log.TopicPartition, head.NextOffset, aborted);
        }
    }

    // Where the log continues, and for a log without records the end of the segments that have expired.
    private async Task<(LogHead? Head, long DeletedEnd)> FindRemoteEndAsync(Leadership leader, CancellationToken cancellation)
    {
        PartitionLog log = leader.Log;
        ReplicaExtent replica = log.Extent();
        long end = replica.Lineage.LogEndOffset;

        // Another replica in sync with this end has not lost anything, and producers need not wait for the metadata.
        PartitionImage? placement = _context.Host.Image.Topic(log.TopicId)?.Partition(log.TopicPartition.Partition);
        if (end > 0 && placement is { Isr.Length: > 1 }) return default;
        MetadataFeed? feed = _metadata.Find(log.Id());
        if (feed is not null && log.Tier.MayEndTooEarly) await feed.CatchUpAsync(cancellation).WithoutHostPool();

        // The store may have another history with the same counted epoch, which only the metadata keeps apart.
        bool mayUseUnlisted = replica.LastEpoch < 0 || ClockEpochs.IsUnique(replica.LastEpoch, _context.WallClockMs);
        UnlistedSegments search = new(_context, _marker, leader, feed);
        if (mayUseUnlisted && end > 0 && placement is { Replicas.Length: 1 }
            && await search.FindContinuationAsync(cancellation).WithoutHostPool() is [_, ..] unlisted)
        {
            feed = await ListAgainAsync(log, unlisted, cancellation).WithoutHostPool();
        }

        (RemoteSegment? last, long deletedEnd, ListedSegments listed) = feed?.Query(log.Id(), Snapshot) ?? Snapshot(new(""));
        if (replica.LocalStartOffset < end)
        {
            // The local records are replaced, so the store must have them all.
            bool? isStored = feed?.Query(log.Id(), segments => segments.HaveRecords(replica.LocalStartOffset, end, replica.Lineage));
            if (isStored != true) return default;
        }
        else if (mayUseUnlisted && (log.Tier.HasLostItsEnd || (last is null ? deletedEnd == 0 || deletedEnd > end : last.NextOffset > end)))
        {
            // An idle partition whose records have expired must not wait for the store, so this search needs a sign of a loss.
            RemoteSegment? found = await search.FindLastAsync(listed, cancellation).WithoutHostPool();
            if (found is not null && (last is null ? found.NextOffset > deletedEnd : Follows(found, last)))
            {
                last = found;
                await ListAgainAsync(log, [found], cancellation).WithoutHostPool();
            }
        }

        if (last is null) return (null, replica.LastEpoch < 0 ? deletedEnd : 0);

        // Only a log that has lost its records waits for the store.
        LogHead? head = replica.LastEpoch < 0 || log.Tier.HasLostItsEnd
            ? await ReadHeadAsync(cancellation).WithoutHostPool()
            : await search.TryBrieflyAsync(ReadHeadAsync, cancellation).WithoutHostPool();
        return (head, 0);

        Task<LogHead?> ReadHeadAsync(CancellationToken token) => _context.Store.ReadHeadIfContinuesAsync(log, last, token);

        // An unfinished upload may be corrupt, so a log continues after one only if it has nothing else.
        (RemoteSegment?, long, ListedSegments) Snapshot(RemoteSegments segments) => (
            segments.All.Where(each => each.IsCopied && each.LastEpoch < leader.Epoch)
                .MaxBy(static each => (each.LastEpoch, each.NextOffset, each.Presence != Presence.Missing)),
            segments.DeletedEndOffset,
            new(segments, replica.LogStartOffset, long.MaxValue, _ => segments.CopiedCount + segments.DeletedEndOffset > 0));
    }

    // With a counted epoch, an unlisted segment that overlaps a listed one could replace its records.
    private bool Follows(RemoteSegment unlisted, RemoteSegment listed) =>
        (unlisted.LastEpoch, unlisted.NextOffset).CompareTo((listed.LastEpoch, listed.NextOffset)) > 0
        && (unlisted.StartOffset >= listed.NextOffset || ClockEpochs.IsUnique(unlisted.Epochs[0].Epoch, _context.WallClockMs));

    // Consumers and followers use only listed segments. Without followers, a partition may take no writes.
    private async Task<MetadataFeed> ListAgainAsync(PartitionLog log, RemoteSegment[] unlisted, CancellationToken cancellation)
    {
        if (_metadata.Find(log.Id()) is null) await _metadata.CreateTopicAsync().WaitAsync(cancellation).WithoutHostPool();
        MetadataFeed feed = _metadata.Require(log.Id());
        await feed.CatchUpAsync(cancellation).WithoutHostPool();
        string topic = log.TopicPartition.Topic;
        foreach (RemoteSegment segment in unlisted)
        {
            segment.State = RemoteSegmentState.CopyStarted;
            if (feed.Query(log.Id(), segments => segments.Find(segment.Id)) is null)
            {
                await feed.WriteAsync([segment.ToRecord(topic, log.Id())], cancellation).WithoutHostPool();
            }

            await feed.WriteAsync(topic, log.Id(), [segment], RemoteSegmentState.CopyFinished, cancellation).WithoutHostPool();
        }

        return feed;
    }

    // Their markers were in the lost part of the log, and no coordinator will send them again.
    private int AbortOpenTransactions(PartitionLog log, int leaderEpoch)
    {
        ProducerRecord[] open = [.. log.Producers.Active().Where(static producer => producer.TransactionFirstOffset >= 0)];
        foreach (ProducerRecord producer in open)
        {
            byte[] marker = ControlRecords.EndTransactionMarker(
                commit: false, producer.ProducerId, producer.ProducerEpoch, Math.Max(0, producer.CoordinatorEpoch), _context.WallClockMs);
            ErrorCode error = log.Append(marker, new AppendContext(leaderEpoch, AppendOrigin.Coordinator, _context.WallClockMs)).Error;
            if (error != ErrorCode.None)
            {
                throw new IOException($"The transaction of producer {producer.ProducerId} was not aborted: {error}");
            }
        }

        return open.Length;
    }

    private async Task<FollowerStart?> FindAsync(PartitionLog log, int leaderId, int leaderEpoch)
    {
        long pending = log.LogEndOffset == 0 && _context.Host.Values.Get(RemoteStorageDefinitions.FollowerFetchLastTieredOffsetEnable)
            ? await ListAsync(log, leaderId, leaderEpoch, OffsetListing.EarliestPendingUpload).WithoutHostPool() ?? -1 : -1;
        if (await ListAsync(log, leaderId, leaderEpoch, OffsetListing.EarliestLocal).WithoutHostPool() is not { } localStart
            || await ListAsync(log, leaderId, leaderEpoch, OffsetListing.Earliest).WithoutHostPool() is not { } logStart)
        {
            return null;
        }

        long target = Math.Max(localStart, pending);
        if (target <= logStart) return new FollowerStart(logStart, Head: null);
        MetadataFeed feed = _metadata.Require(log.Id());
        await feed.CatchUpAsync(_stopping).WithoutHostPool();
        foreach (RemoteSegment segment in feed.Query(
            log.Id(), segments => segments.Covering(target - 1)
                .OrderBy(static next => (next.Presence == Presence.Missing, next.NextOffset)).ToArray()))
        {
            if (await IsOfLeaderAsync(log, leaderId, leaderEpoch, segment).WithoutHostPool())
            {
                return new(logStart, await _context.Store.ReadHeadAsync(log, segment, logStart, _stopping).WithoutHostPool());
            }
        }

        throw new MetadataUnavailableException($"{RemoteLogRecords.Topic} lists no segment of the leader's log with offset {target - 1}.");
    }

    // Null if the leader has changed or is not ready; the next fetch shows which.
    private async Task<long?> ListAsync(PartitionLog log, int leaderId, int leaderEpoch, long timestamp)
    {
        LedPartition partition = new(log.TopicPartition.Topic, log.TopicId, log.TopicPartition.Partition, leaderId, leaderEpoch);
        ListedOffset listed = await _context.Host.Peers.ListOffsetAsync(partition, timestamp, new() { ReplicaId = _context.Host.BrokerId })
            .WaitAsync(_stopping).WithoutHostPool();
        return listed.Error == ErrorCode.None ? listed.Offset : null;
    }

    // The whole segment belongs to the leader's log if its last record does.
    private async Task<bool> IsOfLeaderAsync(PartitionLog log, int leaderId, int leaderEpoch, RemoteSegment segment)
    {
        OffsetForLeaderEpochRequest.OffsetForLeaderPartition wanted =
            new() { Partition = log.TopicPartition.Partition, CurrentLeaderEpoch = leaderEpoch, LeaderEpoch = segment.LastEpoch };
        OffsetForLeaderEpochRequest request = new()
        {
            ReplicaId = _context.Host.BrokerId,
            Topics = [new() { Topic = log.TopicPartition.Topic, Partitions = [wanted] }],
        };
        OffsetForLeaderEpochResponse response = await _context.Host.Peers
            .CallAsync(leaderId, request).WaitAsync(_stopping).WithoutHostPool();
        return response.Topics is [{ Partitions: [{ ErrorCode: ErrorCode.None } end] }]
            ? end.LeaderEpoch == segment.LastEpoch && end.EndOffset >= segment.NextOffset
            : throw new OperationCanceledException("The leader has changed.");
    }
}
