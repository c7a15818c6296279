using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Remote;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// Finds aborted transactions in the indexes of remote segments. An index counts if it has the checksum in its <see cref="SegmentId"/>.
/// Any other is compared with the segment's batches once, or replaced by what they say. Thread-safe.
/// </summary>
internal sealed class AbortedSearch(TieringContext context, DownloadCache cache)
{
    /// <summary>Adds those that a reader of [from, to) needs and whose markers are below the local start offset.</summary>
    public async Task CollectAsync(
        PartitionLog log, MetadataFeed feed, ReplicaExtent replica, (long From, long To) offsets, List<AbortedTransaction> found,
        CancellationToken cancellation)
    {
        (long from, long to) = offsets;
        long end = Math.Min(replica.LocalStartOffset, feed.Query(log.Id(), segments => segments.FirstGap(from, replica.Lineage)));
        foreach (RemotePart part in feed.Query(log.Id(), segments => segments.WithAbortedTransactions(from, end, replica.Lineage)))
        {
            RemoteSegment segment = part.Segment;
            RemoteSegmentKey key = log.KeyOf(segment);
            byte[] index = segment.Transactions.IndexChecksum == 0 ? [] : await cache
                .ReadIndexAsync(key, SegmentIndexKind.Transaction, token => LoadAsync(log, feed, segment, token), cancellation)
                .WithoutHostPool();
            bool isComplete = RemoteIndexes
                .CollectAborted(index, (segment.StartOffset, segment.NextOffset, part.EndOffset), from, to, found)
                ?? throw new ObjectStoreException(ObjectStoreError.Corrupt, $"The transaction index of {key} is malformed.");
            if (isComplete) return;

            // Before version 4.0 Kafka did not record that a segment has no index, so the search would go through all later ones.
            if (index.Length == 0 && part.IsWhole && part.EndOffset >= to
                && await FindFirstOpenOffsetAsync(key, segment, cancellation).WithoutHostPool() >= to)
            {
                return;
            }
        }

        if (end == replica.LocalStartOffset) return;

        // The metadata lacks a segment, which may have the marker of a transaction that is open before it.
        if (feed.Query(log.Id(), segments => segments.Find(end - 1, replica.Lineage)) is not { IsWhole: true, Segment: var last }
            || await FindFirstOpenOffsetAsync(log.KeyOf(last), last, cancellation).WithoutHostPool() < to)
        {
            throw new MetadataUnavailableException(
                $"A transaction is open at offset {end}, for which __remote_log_metadata lists no segment. If it has lost records, "
                + "run kafka-broker tier rebuild.",
                isBrief: from < log.LogStartOffset);
        }
    }

    private async Task<long> FindFirstOpenOffsetAsync(RemoteSegmentKey key, RemoteSegment segment, CancellationToken cancellation)
    {
        if (segment.Transactions.FirstOpenOffset is { } known) return known;
        byte[] snapshot = await cache.ReadIndexOrNoneAsync(key, SegmentIndexKind.ProducerSnapshot, cancellation).WithoutHostPool();

        // Kafka writes snapshots without producers for old segments that have none.
        bool isOwn = SegmentId.ChecksumIn(segment.Id) is not null;
        long first = ProducerSnapshot.Parse(snapshot) is { } producers && (producers.Length > 0 || isOwn)
            ? producers.Select(static each => each.TransactionFirstOffset).Where(static each => each >= 0).Append(long.MaxValue).Min() : -1;
        segment.Transactions = segment.Transactions with { FirstOpenOffset = first };
        return first;
    }

    private async Task<byte[]> LoadAsync(PartitionLog log, MetadataFeed feed, RemoteSegment segment, CancellationToken cancellation)
    {
        RemoteSegmentKey key = log.KeyOf(segment);
        byte[]? found = await ReadStoredAsync(key, segment, cancellation).WithoutHostPool();
        byte[] stored = found ?? [];
        uint checksum = Crc32C.Compute(stored);
        uint? expected = segment.Transactions.IndexChecksum ?? SegmentId.ChecksumIn(segment.Id);

        // Kafka stores no empty index, so such a file may have lost its contents.
        if (expected is null ? found is not null : checksum != expected)
        {
            byte[] replayed = await ReplayAsync(log, feed, segment, stored, cancellation).WithoutHostPool();
            if (!replayed.AsSpan().SequenceEqual(stored))
            {
                // Without a checksum a difference may be right: compaction or an overlapping segment makes entries needless.
                if (expected is not null) TieringLog.TransactionIndexDamaged(context.Logger, key);
                return replayed;
            }
        }

        segment.Transactions = segment.Transactions with { IndexChecksum = checksum };
        return stored;
    }

    private async Task<byte[]?> ReadStoredAsync(RemoteSegmentKey key, RemoteSegment segment, CancellationToken cancellation)
    {
        try
        {
            return await context.Store.ReadIndexAsync(key, SegmentIndexKind.Transaction, cancellation).WithoutHostPool();
        }
        catch (ObjectStoreException cause) when (cause.Error == ObjectStoreError.NotFound)
        {
            if (!await context.IsStoredAsync(key, segment, cancellation).WithoutHostPool()) throw;
            return null;
        }
        catch (ObjectStoreException cause) when (cause.Error == ObjectStoreError.Corrupt)
        {
            // No index has this length, so the batches are read.
            return [1];
        }
    }

    private async Task<byte[]> ReplayAsync(
        PartitionLog log, MetadataFeed feed, RemoteSegment segment, byte[] stored, CancellationToken cancellation)
    {
        // Markers that the previous segment has too are in its index.
        ReplicaExtent replica = log.Extent();
        RemoteSegment? previous = feed.Query(log.Id(), segments => segments.Covering(segment.StartOffset - 1).Where(replica.IsWhole)
            .MinBy(static other => (other.Presence == Presence.Missing, other.NextOffset)));
        byte[] snapshot = previous is null ? [] : await context.Store
            .ReadIndexOrNoneAsync(log.KeyOf(previous), SegmentIndexKind.ProducerSnapshot, cancellation).WithoutHostPool();
        TransactionReplay replay = new(previous?.NextOffset ?? segment.StartOffset, ProducerSnapshot.Parse(snapshot) ?? [], stored);
        BatchCheck check = new(segment, segment.StartOffset);
        RemoteSegmentKey key = log.KeyOf(segment);
        bool isIntact = await context.Store.ScanAsync(key, (0, segment.SizeBytes), context.Options.BlockBytes, Apply, cancellation)
            .WithoutHostPool();
        return isIntact ? replay.ToBytes() : throw new ObjectStoreException(ObjectStoreError.Corrupt, $"The {key} has wrong bytes.");

        bool Apply(in RecordBatchView batch, ReadOnlySpan<byte> following)
        {
            if (!check.Accept(batch, following)) return false;
            replay.Apply(batch);
            return true;
        }
    }
}
