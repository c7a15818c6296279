using KafkaCompatBroker.Network;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// Blocks and indexes of remote segments in bounded memory, shared by all readers. A download continues when its reader gives up, so a
/// fetch that has timed out finds its bytes when it is retried. A reader holds one entry at a time, so waits for memory cannot deadlock.
/// Thread-safe.
/// </summary>
internal sealed class DownloadCache(TieringContext context, CancellationToken stopping)
{
    private const long UnclaimedMs = 5_000;
    private const long IdleMs = 30_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(Uuid Segment, int Part), Entry> _entries = [];
    private readonly AsyncGate _downloads = new(() => context.Host.Values.Int("remote.log.reader.threads"));
    private TaskCompletionSource? _released;
    private long _usedBytes;
    private long _uses;

    public BlockPool Buffers { get; } = new(context.Options.BlockBytes);

    private int BlockBytes => context.Options.BlockBytes;

    /// <summary>Fills the destination with bytes of a segment's log.</summary>
    public async Task ReadAsync(RemoteSegmentKey key, int sizeBytes, int position, Memory<byte> destination, CancellationToken cancellation)
    {
        while (!destination.IsEmpty)
        {
            (int block, int start) = Math.DivRem(position, BlockBytes);
            Entry entry = await HoldAsync(key, block, LengthOf(block, sizeBytes), cancellation).ConfigureAwait(false);
            int length = Math.Min(destination.Length, entry.Length - start);
            BulkWork.InPieces(length, (at, count) => entry.Bytes.AsSpan(start + at, count).CopyTo(destination.Span[at..]));
            Release(entry);
            destination = destination[length..];
            position += length;
        }
    }

    /// <summary>Reads an index, which the caller must not change.</summary>
    public async Task<byte[]> ReadIndexAsync(RemoteSegmentKey key, SegmentIndexKind kind, CancellationToken cancellation)
    {
        Entry entry = await HoldAsync(key, ~(int)kind, length: 0, cancellation).ConfigureAwait(false);
        Release(entry);
        return entry.Bytes;
    }

    /// <summary>Starts to download the blocks of a range, as far as that displaces nothing that is still needed.</summary>
    public void Prefetch(RemoteSegmentKey key, int sizeBytes, int position, long length)
    {
        for (int block = position / BlockBytes; (long)block * BlockBytes < Math.Min(sizeBytes, position + length); block++)
        {
            Entry entry;
            lock (_lock)
            {
                if (_entries.ContainsKey((key.SegmentId, block))) continue;
                if (!TryMakeRoom(LengthOf(block, sizeBytes), isPrefetch: true)) return;
                entry = Add(key, block, LengthOf(block, sizeBytes));
            }

            _ = DownloadAsync(key, entry);
        }
    }

    /// <summary>Notes that a reader has left the blocks before a position behind. Other readers may still find them for a while.</summary>
    public void Pass(Uuid segment, long position)
    {
        lock (_lock)
        {
            for (int block = (int)(position / BlockBytes) - 1; block >= 0; block--)
            {
                if (_entries.GetValueOrDefault((segment, block)) is not { IsPassed: false } entry) return;
                entry.IsPassed = true;
            }
        }
    }

    /// <summary>Drops what was downloaded of a segment, because some of it is wrong.</summary>
    public void Discard(Uuid segment) => RemoveAll(entry => entry.Key.Segment == segment);

    public void DropIdle() => RemoveAll(entry => entry.IsFree && context.MonotonicMs - entry.UsedMs >= IdleMs);

    private int LengthOf(int block, int sizeBytes) => Math.Min(BlockBytes, sizeBytes - (block * BlockBytes));

    private async Task<Entry> HoldAsync(RemoteSegmentKey key, int part, int length, CancellationToken cancellation)
    {
        Entry? entry;
        bool isNew;
        while (true)
        {
            Task released;
            lock (_lock)
            {
                isNew = !_entries.TryGetValue((key.SegmentId, part), out entry);
                if (isNew && TryMakeRoom(length, isPrefetch: false)) entry = Add(key, part, length);
                if (entry is not null)
                {
                    (entry.Holders, entry.Use, entry.UsedMs) = (entry.Holders + 1, ++_uses, context.MonotonicMs);
                    break;
                }

                released = (_released ??= new TaskCompletionSource()).Task;
            }

            await released.WaitAsync(cancellation).ConfigureAwait(false);
        }

        if (isNew) _ = DownloadAsync(key, entry);
        try
        {
            await entry.Loaded.Task.WaitAsync(cancellation).ConfigureAwait(false);
            return entry;
        }
        catch
        {
            Release(entry);
            throw;
        }
    }

    private Entry Add(RemoteSegmentKey key, int part, int length)
    {
        _usedBytes += length;

        // The download is the first holder.
        return _entries[(key.SegmentId, part)] =
            new Entry((key.SegmentId, part)) { Length = length, Holders = 1, Use = ++_uses, UsedMs = context.MonotonicMs };
    }

    private async Task DownloadAsync(RemoteSegmentKey key, Entry entry)
    {
        Task<byte[]> download = FetchAsync(key, entry);
        await ((Task)download).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            if (download.IsCompletedSuccessfully) entry.Bytes = download.Result;
            else Remove(entry);
            if (entry.IsIndex) _usedBytes += entry.Length = entry.Bytes.Length;
        }

        entry.Loaded.SetFromTask(download);
        _ = entry.Loaded.Task.Exception;
        Release(entry);
    }

    // After a failure the store may still write to the buffer, so it does not return to the pool.
    private async Task<byte[]> FetchAsync(RemoteSegmentKey key, Entry entry)
    {
        using AsyncGate.Pass pass = await _downloads.EnterAsync(stopping).ConfigureAwait(false);
        int part = entry.Key.Part;
        if (entry.IsIndex)
        {
            return await context.CallStoreAsync(
                deadline => context.Store.ReadIndexAsync(key, (SegmentIndexKind)~part, deadline.Token), stopping)
                .ConfigureAwait(false);
        }

        byte[] bytes = Buffers.Rent(entry.Length);
        await context.CallStoreAsync(
            deadline => context.Store.ReadAsync(key, part * BlockBytes, bytes.AsMemory(0, entry.Length), deadline.Token), stopping)
            .ConfigureAwait(false);
        return bytes;
    }

    private void Release(Entry entry)
    {
        TaskCompletionSource? released;
        lock (_lock)
        {
            if (--entry.Holders > 0) return;
            if (entry.IsRemoved) Free(entry);
            (released, _released) = (_released, null);
        }

        released?.SetResult();
    }

    // Blocks that were passed may use a quarter of the memory, those whose reader has left one half, and read-ahead three quarters.
    private bool TryMakeRoom(int length, bool isPrefetch)
    {
        long limit = context.Options.ReadMemoryBytes;
        Evict(limit / 4, static entry => entry.IsPassed);
        Evict((limit / 2) - length, entry => context.MonotonicMs - entry.UsedMs >= UnclaimedMs);
        if (isPrefetch) return _usedBytes + length <= limit / 4 * 3;
        return Evict(limit - length, static _ => true) || _usedBytes == 0;
    }

    private bool Evict(long targetBytes, Func<Entry, bool> mayGo)
    {
        while (_usedBytes > targetBytes)
        {
            if (_entries.Values.Where(entry => entry.IsFree && mayGo(entry)).MinBy(static entry => entry.Use) is not { } oldest)
            {
                return false;
            }

            Remove(oldest);
        }

        return true;
    }

    private void RemoveAll(Func<Entry, bool> matches)
    {
        lock (_lock) Array.ForEach([.. _entries.Values.Where(matches)], Remove);
    }

    private void Remove(Entry entry)
    {
        if (entry.IsRemoved) return;
        entry.IsRemoved = _entries.Remove(entry.Key);
        if (entry.IsFree) Free(entry);
    }

    private void Free(Entry entry)
    {
        _usedBytes -= entry.Length;
        if (!entry.IsIndex && entry.Bytes.Length > 0) Buffers.Return(entry.Bytes);
    }

    /// <summary>A block, whose part is its number, or an index, whose part is the complement of its kind.</summary>
    private sealed class Entry((Uuid Segment, int Part) key)
    {
        public (Uuid Segment, int Part) Key => key;

        public TaskCompletionSource Loaded { get; } = new();

        public byte[] Bytes { get; set; } = [];

        public int Length { get; set; }

        public int Holders { get; set; }

        public long Use { get; set; }

        public long UsedMs { get; set; }

        public bool IsPassed { get; set; }

        public bool IsRemoved { get; set; }

        public bool IsFree => Holders == 0;

        public bool IsIndex => key.Part < 0;
    }
}
