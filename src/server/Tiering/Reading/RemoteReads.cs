using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Storage.Remote;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>Reads the remote part of logs for clients. Failures are logged and returned as error codes. Thread-safe.</summary>
public sealed class RemoteReads
{
    /// <summary>The most that one read returns, apart from a larger first batch. Its bytes stay in memory until they are sent.</summary>
    public const int BytesMax = (2 * 1024 * 1024) - (16 * 1024);

    private const string Work = "read remote segments";
    private const string WorkOnLost = "read one remote segment";
    private const int SearchBytes = 256 * 1024;

    // Bounds what one produce request can make the broker download.
    private const long RetrySearchBytesMax = 256L << 20;

    private readonly TieringContext _context;
    private readonly RemoteMetadata _metadata;
    private readonly DownloadCache _cache;
    private readonly SegmentReader _reader;
    private readonly AbortedSearch _aborted;
    private readonly BytePace _pace = new();
    private int _pending;

    internal RemoteReads(TieringContext context, RemoteMetadata metadata, DownloadCache cache)
    {
        _context = context;
        _metadata = metadata;
        _cache = cache;
        _reader = new SegmentReader(cache, context);
        _aborted = new AbortedSearch(context, cache);
    }

    /// <summary>remote.fetch.max.wait.ms</summary>
    public int FetchWaitMsMax => _context.Host.Values.Get(RemoteStorageDefinitions.RemoteFetchMaxWaitMs);

    /// <summary>0 while the quota on remote reads admits one; otherwise how long to wait before asking again.</summary>
    public long QuotaWaitMs => _pace.WaitMs(BytesPerSecondMax, _context.MonotonicMs);

    private long BytesPerSecondMax => _context.Host.Values.Get(RemoteStorageDefinitions.RemoteLogManagerFetchMaxBytesPerSecond);

    /// <summary>Reads batches from an offset below the local start offset. After a cancellation the result is empty.</summary>
    /// <param name="log">The replica.</param>
    /// <param name="range">The offsets and the limit.</param>
    /// <param name="isCommitted">Whether the reader needs the aborted transactions.</param>
    /// <param name="cancellation">Ends the wait. Downloads continue, for the reader's next attempt.</param>
    public async Task<RemoteRead> ReadAsync(PartitionLog log, RemoteRange range, bool isCommitted, CancellationToken cancellation)
    {
        int truncations = log.Truncations;
        (ErrorCode error, RemoteRead? read) = await RunAsync(
            log, () => ReadWithinQuotaAsync(log, range with { BytesMax = Math.Min(range.BytesMax, BytesMax) }, isCommitted, cancellation))
            .WithoutHostPool();
        bool isDeleted = range.Offset < log.LogStartOffset;
        if (read is not null && !isDeleted && log.Truncations == truncations) return read;
        read?.Dispose();
        return new RemoteRead(isDeleted ? ErrorCode.OffsetOutOfRange : error == ErrorCode.RequestTimedOut ? ErrorCode.None : error);
    }

    /// <summary>Finds the first record from the log start offset on whose timestamp is not below the given one, remote or local.</summary>
    /// <remarks>After the timeout the error is REQUEST_TIMED_OUT.</remarks>
    public Task<(ErrorCode Error, TimestampedOffset? Found)> FindByTimestampAsync(
        PartitionLog log, long timestampMs, CancellationToken timeout) =>
        RunAsync(log, () => SearchAsync(log, timestampMs, timeout));

    /// <summary>Finds a retried batch below the local start offset. Null also after a failure or the timeout.</summary>
    public async Task<WrittenBatch?> FindBatchAsync(PartitionLog log, BatchIdentity batch, CancellationToken timeout) =>
        (await RunAsync(log, () => SearchAsync(log, batch, timeout)).WithoutHostPool()).Item2;

    /// <summary>Starts the timeout of searches: that of the request, or remote.list.offsets.request.timeout.ms if it has none.</summary>
    public CancellationTokenSource StartSearchTimeout(int requestedMs = 0)
    {
        long limitMs = requestedMs > 0 ? requestedMs : _context.Host.Values.Get(RemoteStorageDefinitions.RemoteListOffsetsRequestTimeoutMs);
        return new CancellationTokenSource(Deadlines.Wait(limitMs), _context.Time);
    }

    private async Task<(ErrorCode, T?)> RunAsync<T>(PartitionLog log, Func<Task<T>> read)
    {
        const string Overload = "More reads are waiting than remote.log.reader.max.pending.tasks allows.";
        bool isAdmitted = Interlocked.Increment(ref _pending) <= _context.Options.PendingReadsMax;
        Task<T> reading = isAdmitted ? read() : Task.FromException<T>(new IOException(Overload));
        await reading.SuppressThrowing();
        Interlocked.Decrement(ref _pending);
        Exception? cause = reading.Exception?.InnerException;
        _context.Counts.Add(log.TopicPartition.Topic, RemoteOperation.Fetch, requests: 1, errors: cause is null ? 0 : 1);
        if (reading.IsCanceled) return (ErrorCode.RequestTimedOut, default);
        if (cause is null)
        {
            _context.Succeeded(Work, log.TopicPartition);
            return (ErrorCode.None, reading.Result);
        }

        // A success with another segment says nothing about a lost one, so that finding ends only when its readers give up or get it.
        string work = cause is ObjectStoreException { Error: ObjectStoreError.NotFound or ObjectStoreError.Corrupt } ? WorkOnLost : Work;
        if (isAdmitted) _context.Failed(work, log.TopicPartition, cause, FailureTraits.Lapsing);
        else if (_context.Failing.ShouldLog(Work, Overload)) TieringLog.Failed(_context.Logger, Work, log.TopicPartition, Overload);
        return (ErrorOf(cause), default);
    }

    private static ErrorCode ErrorOf(Exception cause) => cause switch
    {
        MetadataUnavailableException => ErrorCode.ReplicaNotAvailable,

        // Fetches share a download, so one of them is waiting when it times out. In Kafka every fetch has expired by then, and is empty.
        ObjectStoreException { IsTimeout: true } => ErrorCode.RequestTimedOut,
        _ => ErrorCode.UnknownServerError,
    };

    private async Task<RemoteRead> ReadWithinQuotaAsync(
        PartitionLog log, RemoteRange range, bool isCommitted, CancellationToken cancellation)
    {
        while (!range.IsAdmitted && QuotaWaitMs is > 0 and var waitMs)
        {
            await _context.DelayAsync(waitMs, cancellation).WithoutHostPool();
        }

        RemoteRead read;
        for (RemoteRange rest = range; ; rest = rest with { Offset = read.NextOffset })
        {
            read = await ReadLocalAsync(log, rest, cancellation).WithoutHostPool()
                ?? await ReadAsync(log, await FindAsync(log, rest.Offset, cancellation).WithoutHostPool(), rest, cancellation)
                    .WithoutHostPool();

            // Compaction may have removed the last records of a segment, and a consumer moves on only with a batch.
            if (!read.Records.IsEmpty || read.NextOffset <= rest.Offset || read.NextOffset >= range.EndOffset) break;
            read.Dispose();
        }

        _pace.Charge(read.Records.Length, BytesPerSecondMax, _context.MonotonicMs);
        _context.Counts.Add(log.TopicPartition.Topic, RemoteOperation.Fetch, bytes: read.Records.Length);
        if (isCommitted && read.HasTransactions)
        {
            read.AbortedTransactions = await FindAbortedAsync(log, range.Offset, read.NextOffset, cancellation).WithoutHostPool();
        }

        return read;
    }

    private async Task<RemoteRead> ReadAsync(PartitionLog log, RemotePart part, RemoteRange range, CancellationToken cancellation)
    {
        RemoteSegment? following = part.Segment.NextOffset < log.Tier.LocalStartOffset ? Find(log, part.Segment.NextOffset)?.Segment : null;
        try
        {
            range = range with { EndOffset = Math.Min(range.EndOffset, part.EndOffset) };
            RemoteRead read = await _reader.ReadAsync(log.KeyOf(part.Segment), part.Segment, following, range, cancellation)
                .WithoutHostPool();
            if (part.Segment.Presence == Presence.Missing) part.Segment.Presence = Presence.Unknown;
            return read;
        }
        catch (ObjectStoreException cause) when (cause.Error is ObjectStoreError.NotFound or ObjectStoreError.Corrupt)
        {
            // The next read takes another copy if there is one.
            part.Segment.Presence = Presence.Missing;
            await _metadata.Require(log.Id()).CatchUpAsync(cancellation).WithoutHostPool();
            if (part.Segment.IsCopied) throw;
            throw new MetadataUnavailableException("The segment has expired.", isBrief: true);
        }
    }

    // Null if the offset is only remote.
    private async Task<RemoteRead?> ReadLocalAsync(PartitionLog log, RemoteRange range, CancellationToken cancellation)
    {
        if (range.Offset < log.Tier.LocalStartOffset) return null;
        return await log.OnDiskAsync(Read, cancellation).WithoutHostPool();

        RemoteRead? Read()
        {
            LogSlice slice = log.Read(range.Offset, range.BytesMax, range.EndOffset, range.NeedsBatch);
            using (slice.Lease)
            {
                if (slice.Status == ReadStatus.Remote) return null;
                if (slice.Status is not (ReadStatus.Ok or ReadStatus.OutOfRange)) throw new IOException("The local log cannot be read.");
                return RemoteRead.CopyOf(slice.Memory.Span, _cache.Buffers);
            }
        }
    }

    private RemotePart? Find(PartitionLog log, long offset)
    {
        EpochLineage lineage = log.Extent().Lineage;
        return _metadata.Require(log.Id()).Query(log.Id(), segments => segments.Find(offset, lineage));
    }

    private async ValueTask<RemotePart> FindAsync(PartitionLog log, long offset, CancellationToken cancellation)
    {
        if (Find(log, offset) is { } known) return known;
        await _metadata.Require(log.Id()).CatchUpAsync(cancellation).WithoutHostPool();
        return Find(log, offset) ?? throw new MetadataUnavailableException(
            $"{RemoteLogRecords.Topic} lists no segment with offset {offset}. If it has lost records, run kafka-broker tier rebuild.",
            isBrief: offset < _metadata.Require(log.Id()).Query(log.Id(), static segments => segments.DeletedEndOffset));
    }

    private async Task<List<AbortedTransaction>> FindAbortedAsync(PartitionLog log, long from, long to, CancellationToken cancellation)
    {
        // The local segments come first: one that is deleted meanwhile is then below the local start offset.
        IReadOnlyList<AbortedTransaction> local = log.AbortedTransactions(from, to);
        ReplicaExtent replica = log.Extent();
        MetadataFeed feed = _metadata.Require(log.Id());
        if (Find(log, replica.LocalStartOffset - 1) is null) await feed.CatchUpAsync(cancellation).WithoutHostPool();
        List<AbortedTransaction> found = [];
        await _aborted.CollectAsync(log, feed, replica, (from, to), found, cancellation).WithoutHostPool();
        return [.. found.Concat(local).DistinctBy(static aborted => aborted.LastOffset).OrderBy(static aborted => aborted.LastOffset)];
    }

    private async Task<TimestampedOffset?> SearchAsync(PartitionLog log, long timestampMs, CancellationToken cancellation)
    {
        for (long offset = log.LogStartOffset; ; offset = Math.Max(offset, log.LogStartOffset))
        {
            if (offset >= log.Tier.LocalStartOffset)
            {
                TimestampedOffset? local = await log.OnDiskAsync(() => log.FindByTimestamp(timestampMs), cancellation).WithoutHostPool();

                // Otherwise local retention has deleted segments that were not searched.
                if (offset >= log.Tier.LocalStartOffset) return local;
                continue;
            }

            RemotePart part = await FindAsync(log, offset, cancellation).WithoutHostPool();
            if (part.Segment.MaxTimestampMs >= timestampMs
                && await SearchAsync(log, part, offset, timestampMs, cancellation).WithoutHostPool() is { } found)
            {
                return found;
            }

            offset = part.EndOffset;
        }
    }

    private async Task<TimestampedOffset?> SearchAsync(
        PartitionLog log, RemotePart part, long startOffset, long timestampMs, CancellationToken cancellation)
    {
        RemoteSegment segment = part.Segment;
        byte[] index = await _cache.ReadIndexOrNoneAsync(log.KeyOf(segment), SegmentIndexKind.Time, cancellation).WithoutHostPool();
        long offset = Math.Max(startOffset, RemoteIndexes.FindOffset(index, segment.StartOffset, segment.NextOffset, timestampMs));
        while (offset < part.EndOffset)
        {
            using RemoteRead read = await ReadAsync(log, part, new(offset, part.EndOffset, SearchBytes), cancellation).WithoutHostPool();
            if (FirstAtOrAfter(read.Records.Span, timestampMs, startOffset) is { } found) return found;
            offset = read.Records.IsEmpty ? part.EndOffset : read.NextOffset;
        }

        return null;
    }

    private async Task<WrittenBatch?> SearchAsync(PartitionLog log, BatchIdentity batch, CancellationToken cancellation)
    {
        long endOffset = log.Tier.LocalStartOffset;
        BatchBisection search = new(batch, log.LogStartOffset, endOffset, RetrySearchBytesMax);
        while (search.NextRange() is var (offset, to))
        {
            while (offset < to)
            {
                cancellation.ThrowIfCancellationRequested();
                RemoteRange range = new(offset, endOffset, SearchBytes);
                using RemoteRead read = await ReadWithinQuotaAsync(log, range, isCommitted: false, cancellation).WithoutHostPool();
                offset = !read.Records.IsEmpty && VisitAll(search, read.Records.Span) ? read.NextOffset : to;
            }
        }

        return search.Found;
    }

    private static bool VisitAll(BatchBisection search, ReadOnlySpan<byte> bytes)
    {
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            if (!search.Visit(batch)) return false;
        }

        return true;
    }

    private static TimestampedOffset? FirstAtOrAfter(ReadOnlySpan<byte> bytes, long timestampMs, long startOffset)
    {
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            if (batch.MaxTimestamp < timestampMs) continue;
            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                RecordView record = records.Current;
                if (record.TimestampMs >= timestampMs && record.Offset >= startOffset)
                {
                    return new TimestampedOffset(record.TimestampMs, record.Offset, batch.PartitionLeaderEpoch);
                }
            }
        }

        return null;
    }
}
