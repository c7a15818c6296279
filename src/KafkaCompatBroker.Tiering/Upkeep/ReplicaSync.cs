using KafkaCompatBroker.Coordination.Tiering;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>Tells a local log what the remote log metadata and the store know of it. Thread-safe.</summary>
internal sealed class ReplicaSync(TieringContext context)
{
    // After a start, every replica looks for the copies of all its local segments.
    private const int LookupsMax = 8;

    private readonly AsyncGate _lookups = new(static () => LookupsMax);

    /// <summary>Corrects the epochs of the remote part, without which its segments would not count as the log's.</summary>
    public async Task RestoreEpochsAsync(PartitionLog log, MetadataFeed feed, CancellationToken cancellation)
    {
        int truncations = log.Truncations;
        ReplicaExtent replica = log.Extent();
        if (feed.Query(log.Id(), segments => RemoteEpochs.Find(segments, replica)) is not { } found) return;
        IEnumerable<EpochStart> epochs = found.Select(static entry => new EpochStart(entry.Epoch, entry.StartOffset));
        bool hasChanged = await log
            .OnDiskAsync(() => log.Tier.ReplaceEpochsBefore(replica.LocalStartOffset, epochs, truncations), cancellation)
            .ConfigureAwait(false);
        if (hasChanged) TieringLog.EpochsRestored(context.Logger, log.TopicPartition);
    }

    /// <summary>
    /// Lets the log delete the local segments whose copies this broker finds in its store. The metadata alone is no proof: the broker that
    /// copied them may have another store.
    /// </summary>
    /// <returns>A listed copy that the store lacks, if it holds the next local segment back.</returns>
    public async Task<RemoteSegment?> PublishCopiedEndAsync(PartitionLog log, MetadataFeed feed, CancellationToken cancellation)
    {
        int truncations = log.Truncations;
        ReplicaExtent replica = log.Extent();
        RemoteSegment[] listed = feed.Query(log.Id(), replica.CopiesToFind);
        foreach (RemoteSegment segment in listed)
        {
            using AsyncGate.Pass pass = await _lookups.EnterAsync(cancellation).ConfigureAwait(false);
            await context.IsStoredAsync(log.KeyOf(segment), segment, cancellation).ConfigureAwait(false);
        }

        long end = feed.Query(log.Id(), replica.FoundEndOffset);
        if (end != log.Tier.CopiedEndOffset)
        {
            // On a single node, a power loss must not take the record of a copy whose local segment is gone.
            await feed.FlushAsync(cancellation).ConfigureAwait(false);
            await log.OnDiskAsync(() => log.Tier.NoteCopied(end, truncations), cancellation).ConfigureAwait(false);
        }

        long next = Math.Max(end, replica.LocalStartOffset);
        if (Array.Find(listed, segment => segment.StartOffset <= next && segment.NextOffset > next) is not { } missing) return null;

        // It may just have expired.
        await feed.CatchUpAsync(cancellation).ConfigureAwait(false);
        return missing.IsCopied ? missing : null;
    }
}
