using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;
using KafkaCompatBroker.Tiering.Reading;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>Tells a local log what the remote log metadata and the store know of it. Thread-safe.</summary>
internal sealed class ReplicaSync(TieringContext context, CatalogCheck check)
{
    // After a start, every replica looks for the copies of all its local segments.
    private const int LookupsMax = 8;

    private readonly AsyncGate _lookups = new(static () => LookupsMax);

    /// <summary>Corrects the epochs of the remote part, without which its segments would not count as the log's.</summary>
    public async Task RestoreEpochsAsync(PartitionLog log, MetadataFeed feed, CancellationToken cancellation)
    {
        int truncations = log.Truncations;
        ReplicaExtent replica = log.Extent();
        (EpochStart[]? found, ListedSegments? listed) = feed.Query(log.Id(), segments =>
        {
            EpochStart[]? derived = RemoteEpochs.Find(segments, replica);
            return (derived, derived is null || !RemoteEpochs.Contradict(derived, replica) ? null
                : new ListedSegments(segments, replica.LogStartOffset, replica.LocalStartOffset, copy => !replica.Needs(segments, copy)));
        });
        if (found is null) return;

        // The log's own epochs may be right, and the metadata may list only a divergent segment in place of the log's.
        if (listed is not null && await check.FindUnlistedAsync(log, feed, listed, cancellation).WithoutHostPool() is not null) return;
        bool hasChanged = await log
            .OnDiskAsync(() => log.Tier.ReplaceEpochsBefore(replica.LocalStartOffset, found, truncations), cancellation).WithoutHostPool();
        if (hasChanged) TieringLog.EpochsRestored(context.Logger, log.TopicPartition);
    }

    /// <summary>
    /// Tells the log which copies this broker finds in its store, and lets it delete the due segments whose copies pass a check now. The
    /// metadata alone is no proof: the broker that copied them may have another store, and objects may have been lost since.
    /// </summary>
    /// <returns>A listed copy that the store lacks, if it holds the next local segment back.</returns>
    public async Task<RemoteSegment?> PublishCopiedEndAsync(PartitionLog log, MetadataFeed feed, CancellationToken cancellation)
    {
        int truncations = log.Truncations;
        ReplicaExtent replica = log.Extent();
        RemoteSegment[] listed = feed.Query(log.Id(), replica.CopiesToFind);
        foreach (RemoteSegment segment in listed)
        {
            using AsyncGate.Pass pass = await _lookups.EnterAsync(cancellation).WithoutHostPool();
            RemoteSegmentKey key = log.KeyOf(segment);
            await (segment.IsSuspect ? CheckAsync(key, segment, cancellation) : context.IsStoredAsync(key, segment, cancellation))
                .WithoutHostPool();
        }

        long dueEnd = await log.OnDiskAsync(() => log.Tier.DueLocalEnd(context.WallClockMs), cancellation).WithoutHostPool();
        long proved = Math.Max(replica.LocalStartOffset, log.Tier.ProvedEndOffset);
        while (proved < dueEnd && feed.Query(log.Id(), segments => replica.FoundCopyOf(segments, proved)) is { } copy)
        {
            using AsyncGate.Pass pass = await _lookups.EnterAsync(cancellation).WithoutHostPool();
            if (await CheckAsync(log.KeyOf(copy), copy, cancellation).WithoutHostPool()) proved = copy.NextOffset;
            else listed = [.. listed, copy];
        }

        long end = feed.Query(log.Id(), replica.FoundEndOffset);
        proved = Math.Min(end, Math.Min(proved, dueEnd));
        if (end != log.Tier.CopiedEndOffset || proved != log.Tier.ProvedEndOffset)
        {
            // On a single node, a power loss must not take the record of a copy whose local segment is gone.
            await feed.FlushAsync(cancellation).WithoutHostPool();
            await log.OnDiskAsync(() => log.Tier.NoteCopied(end, proved, truncations), cancellation).WithoutHostPool();
        }

        long next = Math.Max(end, replica.LocalStartOffset);
        if (Array.Find(listed, segment => segment.StartOffset <= next && segment.NextOffset > next) is not { } missing) return null;

        // It may just have expired.
        await feed.CatchUpAsync(cancellation).WithoutHostPool();
        return missing.IsCopied ? missing : null;
    }

    // Reads all indexes. The batches are read too if Apache Kafka or release 0.2.0 wrote them, which did not verify their uploads.
    private async Task<bool> CheckAsync(RemoteSegmentKey key, RemoteSegment segment, CancellationToken cancellation)
    {
        uint? checksum = SegmentId.ChecksumIn(segment.Id);
        bool isIntact;
        try
        {
            foreach (SegmentIndexKind kind in Enum.GetValues<SegmentIndexKind>())
            {
                if (kind == SegmentIndexKind.Transaction && checksum is null or 0) continue;
                await context.Store.ReadIndexAsync(key, kind, cancellation).WithoutHostPool();
            }

            BatchCheck batches = new(segment, segment.StartOffset);
            int from = checksum is null || segment.IsSuspect ? 0 : segment.SizeBytes;
            isIntact = await context.Store
                .ScanAsync(key, (from, segment.SizeBytes), context.Options.BlockBytes, batches.Accept, cancellation)
                .WithoutHostPool() && await context.IsStoredAsync(key, segment, cancellation).WithoutHostPool();
        }
        catch (ObjectStoreException failure) when (failure.Error is ObjectStoreError.NotFound or ObjectStoreError.Corrupt)
        {
            isIntact = false;
        }

        segment.IsSuspect = !isIntact;
        if (!isIntact) segment.Presence = Presence.Missing;
        return isIntact;
    }
}
