using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Remote;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>Copies local segments to the store, within the broker's limits of concurrency and rate. Thread-safe.</summary>
internal sealed class SegmentUploader(TieringContext context, StoreMarker marker)
{
    private readonly AsyncGate _copies = new(() => context.Host.Values.Get(RemoteStorageDefinitions.RemoteLogManagerCopierThreadPoolSize));
    private readonly BytePace _pace = new();

    private long BytesPerSecondMax => context.Host.Values.Get(RemoteStorageDefinitions.RemoteLogManagerCopyMaxBytesPerSecond);

    /// <summary>Copies one segment. When it returns, the metadata lists the segment as copied.</summary>
    public async Task CopyAsync(Leadership leader, MetadataFeed feed, LocalSegment local, CancellationToken cancellation)
    {
        using AsyncGate.Pass pass = await _copies.EnterAsync(cancellation).WithoutHostPool();
        PartitionLog log = leader.Log;
        context.Counts.Add(log.TopicPartition.Topic, RemoteOperation.Copy, requests: 1);
        leader.IsCopying = true;
        try
        {
            RemoteSegment segment = await UploadAsync(leader, feed, local, cancellation).WithoutHostPool();

            // A follower's segment may have been truncated and refilled during the upload.
            leader.ThrowIfEnded();

            // A quiet log uploads a segment only when its local retention is over, and that must not begin the retention anew.
            long acceptedMs = Math.Min(leader.Unfinished!.Files.AcceptedMs, segment.StartedMs);
            await feed.WriteAsync(log.TopicPartition.Topic, log.Id(), [segment], RemoteSegmentState.CopyFinished, cancellation, acceptedMs)
                .WithoutHostPool();
            leader.Unfinished = null;
            if (feed.Query(log.Id(), segments => segments.Find(segment.Id)) is not { IsCopied: true } listed)
            {
                await context.Store.DeleteAsync(log.KeyOf(segment), cancellation).WithoutHostPool();
                throw new IOException($"Another leader has deleted {log.KeyOf(segment)} during its copy.");
            }

            listed.Presence = Presence.Found;
            context.Counts.Add(log.TopicPartition.Topic, RemoteOperation.Copy, bytes: segment.SizeBytes);
            TieringLog.Copied(context.Logger, segment.StartOffset, segment.NextOffset - 1, log.TopicPartition, segment.Id);
        }
        catch (Exception cause) when (cause is not OperationCanceledException)
        {
            context.Counts.Add(log.TopicPartition.Topic, RemoteOperation.Copy, errors: 1);
            throw;
        }
        finally
        {
            leader.IsCopying = false;
        }
    }

    private async Task<RemoteSegment> UploadAsync(Leadership leader, MetadataFeed feed, LocalSegment local, CancellationToken cancellation)
    {
        PartitionLog log = leader.Log;
        await marker.RequireAsync(mayBeNew: true, cancellation).WithoutHostPool();

        // A retry keeps its segment id, so an outage of the store adds no records and does not read the segment again and again.
        if (leader.Unfinished?.Local != local)
        {
            UploadableSegment prepared = await log.OnDiskAsync(
                () => log.Tier.PrepareUpload(local, context.WallClockMs, BulkWork.Advance), cancellation).WithoutHostPool();
            leader.Unfinished = new UnfinishedUpload(local, prepared, Describe(log, local, prepared));
        }

        (_, UploadableSegment files, RemoteSegment segment) = leader.Unfinished;
        RemoteLogSegmentMetadataRecord record = segment.ToRecord(log.TopicPartition.Topic, log.Id());
        leader.ThrowIfEnded();
        if (feed.Query(log.Id(), segments => segments.Find(segment.Id)) is null)
        {
            await feed.WriteAsync([record], cancellation).WithoutHostPool();
        }

        SegmentContents contents = new(
            new LocalContent(this, leader, files), files.OffsetIndex, files.TimeIndex, files.ProducerSnapshot, files.LeaderEpochs,
            files.TransactionIndex);

        // The upload may be waiting for a local disk that hangs.
        await context.Store.CopyAsync(record, contents, cancellation).WaitAsync(cancellation).WithoutHostPool();

        // A store may confirm what it has received and then keep less. That must be noticed while the local segment still exists.
        return await context.IsStoredAsync(log.KeyOf(segment), segment, cancellation).WithoutHostPool()
            ? segment
            : throw new ObjectStoreException(ObjectStoreError.Corrupt, $"The store does not return all of the {log.KeyOf(segment)}.");
    }

    private RemoteSegment Describe(PartitionLog log, LocalSegment local, UploadableSegment files) => new()
    {
        Id = SegmentId.WithChecksum(context.Host.NewSegmentId(), Crc32C.Compute(files.TransactionIndex)),
        StartOffset = local.BaseOffset,
        NextOffset = local.NextOffset,
        MaxTimestampMs = files.MaxTimestampMs,

        // The date can only be lowered later, so a clock that is behind would make the records look older than they are.
        StartedMs = Math.Max(context.WallClockMs, files.AcceptedMs),
        SizeBytes = files.SizeBytes,
        BrokerId = context.Host.BrokerId,
        MayHaveAbortedTransactions = files.TransactionIndex.Length > 0,
        Epochs = log.Extent().Lineage.Between(local.BaseOffset, local.NextOffset) is { Length: > 0 } epochs
            ? epochs : throw new IOException($"leader-epoch-checkpoint has no epoch for the segment at offset {local.BaseOffset}."),
    };

    private async Task TakeQuotaAsync(int bytes, CancellationToken cancellation)
    {
        double position = _pace.Charge(bytes, BytesPerSecondMax, context.MonotonicMs);
        while (_pace.WaitMs(BytesPerSecondMax, context.MonotonicMs, position) is > 0 and var waitMs)
        {
            await context.DelayAsync(waitMs, cancellation).WithoutHostPool();
        }
    }

    private sealed class LocalContent(SegmentUploader uploader, Leadership leader, UploadableSegment files) : IObjectContent
    {
        public long Length => files.SizeBytes;

        public async ValueTask ReadAsync(long position, Memory<byte> destination, CancellationToken cancellation)
        {
            await uploader.TakeQuotaAsync(destination.Length, cancellation).WithoutHostPool();
            try
            {
                // Not cancellable, because the store may reuse the destination as soon as this returns.
                await leader.Log.OnDiskAsync(() => files.Read((int)position, destination.Span), CancellationToken.None).WithoutHostPool();
            }
            catch (IOException)
            {
                // A repair may have replaced the segment, so the retry starts anew.
                leader.Unfinished = null;
                throw;
            }
        }
    }
}
