using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Remote;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// Reads batches of remote segments by offset. It remembers where each read ended, so a reader that continues needs no index, and the
/// further such a reader has come, the further it reads ahead. Thread-safe.
/// </summary>
internal sealed class SegmentReader(DownloadCache cache, TieringContext context)
{
    private const int CursorsMax = 4096;

    // Covers the usual distance from an index entry to the batch that is wanted.
    private const int SkipBytes = 8 * 1024;

    private readonly Dictionary<(Uuid Segment, long Offset), Cursor> _cursors = [];

    /// <summary>Reads batches from an offset on, as far as they end before the end of the range.</summary>
    /// <param name="key">The objects of the segment.</param>
    /// <param name="following">The segment after it, for reading ahead.</param>
    /// <param name="range">The offsets and the limit.</param>
    /// <param name="cancellation">Ends the wait, but not the downloads.</param>
    /// <exception cref="ObjectStoreException">The store failed or returned wrong bytes.</exception>
    public async Task<RemoteRead> ReadAsync(
        RemoteSegmentKey key, RemoteSegment segment, RemoteSegment? following, RemoteRange range, CancellationToken cancellation)
    {
        Cursor cursor = await LocateAsync(key, segment, range.Offset, cancellation).WithoutHostPool();

        // The read-ahead of such a slow reader was dropped, and would be again.
        long nowMs = context.MonotonicMs;
        if (nowMs - cursor.ReadMs >= DownloadCache.IdleMs) cursor = cursor with { RunBytes = 0, Traffic = default };
        long totalBytes = cache.PassedBytes;
        long wanted = (long)range.BytesMax + SkipBytes;
        var ahead = ReadAhead.For(context.Options, wanted + BatchCheck.PrefixBytes, cursor.RunBytes, cursor.Traffic.At(totalBytes));
        DownloadSource source = new(key, segment.SizeBytes, ahead.DownloadBytesMin);
        while (cursor.Position < segment.SizeBytes)
        {
            int position = cursor.Position, length = (int)Math.Min(wanted + BatchCheck.PrefixBytes, segment.SizeBytes - position);
            byte[] buffer = cache.Buffers.Rent(length);
            RemoteRead? read = null;
            try
            {
                Task reading = cache.ReadAsync(source, position, buffer.AsMemory(0, length), cancellation);
                cache.Prefetch(source, position, length);
                await reading.WithoutHostPool();
                read = Take(key, segment, (buffer, length), range, ref cursor, ref wanted);
            }
            finally
            {
                if (read is null) cache.Buffers.Return(buffer);
            }

            cache.Pass(segment.Id, position, Math.Max(position, cursor.Position));
            if (read is not { Records.IsEmpty: false })
            {
                // The way to the offset may be longer than one fetch waits.
                Remember(segment, range.Offset, cursor);
                if (read is null) continue;
                return read;
            }

            Prefetch(source, following, cursor.Position, ahead.Bytes);
            cursor = cursor with { Traffic = cursor.Traffic.After(read.Records.Length, totalBytes), ReadMs = nowMs };
            if (cursor.Position < segment.SizeBytes) Remember(segment, read.NextOffset, cursor);
            else if (following?.StartOffset == read.NextOffset) Remember(following, read.NextOffset, cursor with { Position = 0 });
            return read;
        }

        return new RemoteRead(ErrorCode.None) { NextOffset = Math.Min(segment.NextOffset, range.EndOffset) };
    }

    private async Task<Cursor> LocateAsync(RemoteSegmentKey key, RemoteSegment segment, long offset, CancellationToken cancellation)
    {
        lock (_cursors)
        {
            if (_cursors.TryGetValue((segment.Id, offset), out Cursor known)) return known;
        }

        Cursor start = new(0, segment.StartOffset);
        if (offset <= segment.StartOffset) return start;
        byte[] index = await cache.ReadIndexOrNoneAsync(key, SegmentIndexKind.Offset, cancellation).WithoutHostPool();
        (int position, long lastOffset) = RemoteIndexes.FindPosition(index, segment.StartOffset, offset);
        return position <= 0 || position >= segment.SizeBytes || lastOffset < segment.StartOffset
            ? start : new Cursor(position, NextOffset: -1, lastOffset);
    }

    private void Remember(RemoteSegment segment, long offset, Cursor cursor)
    {
        lock (_cursors)
        {
            if (_cursors.Count >= CursorsMax) _cursors.Clear();
            _cursors[(segment.Id, offset)] = cursor;
        }
    }

    private void Prefetch(DownloadSource source, RemoteSegment? following, int position, long length)
    {
        cache.Prefetch(source, position, length);
        long beyond = position + length - source.SizeBytes;
        if (following is null || beyond <= 0) return;
        RemoteSegmentKey key = source.Key with { StartOffset = following.StartOffset, SegmentId = following.Id };
        cache.Prefetch(source with { Key = key, SizeBytes = following.SizeBytes }, 0, beyond);
    }

    // Moves the cursor past the batches that were skipped or taken. Null if the caller has to read on, then at least `wanted` bytes.
    private RemoteRead? Take(
        RemoteSegmentKey key, RemoteSegment segment, (byte[] Array, int Length) buffer, RemoteRange range, ref Cursor cursor,
        ref long wanted)
    {
        BatchCheck check = new(segment, cursor.NextOffset, cursor.IndexedOffset);
        int start = 0;
        int end = 0;
        int left = segment.SizeBytes - cursor.Position;
        bool hasTransactions = false;
        bool isWrong = false;
        long? stoppedAt = null;
        while (end < buffer.Length)
        {
            ReadOnlySpan<byte> rest = buffer.Array.AsSpan(end, buffer.Length - end);
            if (rest.Length < BatchCheck.PrefixBytes && buffer.Length < left) break;
            long size = rest.Length < BatchCheck.PrefixBytes ? 0 : BatchCheck.SizeOf(rest);
            if (isWrong = size <= BatchCheck.PrefixBytes || size > left - end) break;
            if (end > start && end - start + size > range.BytesMax) break;
            if (!range.NeedsBatch && size > range.BytesMax && cursor.NextOffset >= range.Offset)
            {
                // The response would not take this batch, and it would be downloaded again for the one that does.
                stoppedAt = range.Offset;
                break;
            }

            if (Math.Min(size + BatchCheck.PrefixBytes, left - end) > rest.Length)
            {
                wanted = Math.Max(wanted, size);
                break;
            }

            isWrong = RecordBatchView.TryRead(rest, out RecordBatchView batch) != RecordBatchStatus.Ok
                || !check.Accept(batch, rest[(int)size..]);
            if (isWrong) break;
            if (batch.LastOffset >= range.EndOffset)
            {
                stoppedAt = Math.Min(batch.BaseOffset, range.EndOffset);
                break;
            }

            BulkWork.Advance(batch.SizeInBytes);
            end += batch.SizeInBytes;
            cursor = cursor with { NextOffset = batch.NextOffset, IndexedOffset = check.IndexedOffset };
            if (batch.LastOffset < range.Offset) start = end;
            else hasTransactions |= batch.IsTransactional;
        }

        if (cursor.IndexedOffset >= 0 && (isWrong || end == left))
        {
            // The index has no checksum, so it may be what is wrong.
            cursor = new Cursor(0, segment.StartOffset);
            return null;
        }

        if (isWrong) throw Corrupt(key, cursor.Position + end);
        cursor = cursor with { Position = cursor.Position + end, RunBytes = cursor.RunBytes + end - start };
        return (end > start ? cursor.NextOffset : stoppedAt) is { } next
            ? new(cache.Buffers, buffer.Array, start, end - start) { NextOffset = next, HasTransactions = hasTransactions }
            : null;
    }

    private ObjectStoreException Corrupt(RemoteSegmentKey key, int position)
    {
        cache.Discard(key.SegmentId);
        lock (_cursors)
        {
            foreach ((Uuid Segment, long) known in _cursors.Keys)
            {
                if (known.Segment == key.SegmentId) _cursors.Remove(known);
            }
        }

        return new ObjectStoreException(ObjectStoreError.Corrupt, $"The store returned wrong bytes for position {position} of {key}.");
    }

    /// <summary>The position of a batch.</summary>
    /// <param name="Position">The position in the segment.</param>
    /// <param name="NextOffset">Where the previous batch ended; -1 if the position comes from the index.</param>
    /// <param name="IndexedOffset">The offset of the index entry while no batch has confirmed it, or -1.</param>
    /// <param name="RunBytes">How much the reader has read without a jump.</param>
    /// <param name="Traffic">Its part of all reads.</param>
    /// <param name="ReadMs">When its last read began.</param>
    private readonly record struct Cursor(
        int Position, long NextOffset, long IndexedOffset = -1, long RunBytes = 0, TrafficShare Traffic = default, long ReadMs = 0);
}
