using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>The log of a remote segment, and the least size of the downloads from it.</summary>
internal readonly record struct DownloadSource(RemoteSegmentKey Key, int SizeBytes, int BytesMin);

/// <summary>
/// Ranges and indexes of remote segments in bounded memory, shared by all readers. A range is at most a block long, and overlaps no other.
/// A download continues when its reader gives up, so a fetch that has timed out finds its bytes when it is retried. A reader holds one
/// entry at a time, so waits for memory cannot deadlock. Thread-safe.
/// </summary>
internal sealed class DownloadCache(TieringContext context, CancellationToken stopping)
{
    /// <summary>How long an entry is kept without a reader.</summary>
    public const long IdleMs = 30_000;

    // Every read scans the entries, and indexes may be too small for the memory to limit their number.
    private const int IndexesMax = 256;

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private readonly AsyncGate _downloads = new(() => context.Host.Values.Get(RemoteStorageDefinitions.RemoteLogReaderThreads));
    private TaskCompletionSource? _released;
    private long _usedBytes;
    private long _passedBytes;

    public BlockPool Buffers { get; } = new(context.Options.BlockBytes);

    /// <summary>How much all readers have read.</summary>
    public long PassedBytes => Volatile.Read(ref _passedBytes);

    private int BlockBytes => context.Options.BlockBytes;

    /// <summary>Fills the destination with bytes of a segment's log.</summary>
    public async Task ReadAsync(DownloadSource source, int position, Memory<byte> destination, CancellationToken cancellation)
    {
        while (!destination.IsEmpty)
        {
            Entry entry = await HoldAsync(source.Key, () => FindRange(source, position, destination.Length), cancellation)
                .WithoutHostPool();
            int start = position - entry.Start;
            int length = Math.Min(destination.Length, entry.End - position);
            BulkWork.InPieces(length, (at, count) => entry.Bytes.AsSpan(start + at, count).CopyTo(destination.Span[at..]));
            Release(entry);
            destination = destination[length..];
            position += length;
        }
    }

    /// <summary>Reads an index, which the caller must not change.</summary>
    public Task<byte[]> ReadIndexOrNoneAsync(RemoteSegmentKey key, SegmentIndexKind kind, CancellationToken cancellation) =>
        ReadIndexAsync(key, kind, token => context.Store.ReadIndexOrNoneAsync(key, kind, token), cancellation);

    /// <summary>The same with another way to get an index that is not cached. That must not use the cache.</summary>
    public async Task<byte[]> ReadIndexAsync(
        RemoteSegmentKey key, SegmentIndexKind kind, Func<CancellationToken, Task<byte[]>> load, CancellationToken cancellation)
    {
        Entry entry = await HoldAsync(key, () => FindIndex(key.SegmentId, kind, load), cancellation).WithoutHostPool();
        Release(entry);
        return entry.Bytes;
    }

    /// <summary>Starts to download what is missing of a range, as far as that displaces nothing that is still needed.</summary>
    public void Prefetch(DownloadSource source, int position, long length)
    {
        for (int end = (int)Math.Min(source.SizeBytes, position + length); position < end;)
        {
            Entry entry;
            lock (_lock)
            {
                entry = FindRange(source, position, end - position);
                position = entry.End;
                Claim(entry);
                if (entry.IsListed) continue;
                if (!TryAdd(entry, isPrefetch: true)) return;
            }

            DownloadAsync(source.Key, entry).StopNodeOnFailure();
        }
    }

    /// <summary>Notes that a reader has moved from one position to another. Other readers may still find those bytes for a while.</summary>
    public void Pass(Uuid segment, int from, int to)
    {
        lock (_lock)
        {
            _passedBytes += to - from;
            foreach (Entry entry in _entries)
            {
                if (entry.Segment != segment || entry.End <= from) continue;

                // A download for a single read ends with the beginning of the next batch, which is not worth its whole buffer.
                int left = entry.End - to;
                if (left > 0 && left < entry.Length / 16 && entry.Length < BlockBytes && entry.IsFree) entry.Length -= left;
                entry.IsPassed |= entry.End <= to;
            }
        }
    }

    /// <summary>Drops what was downloaded of a segment, because some of it is wrong.</summary>
    public void Discard(Uuid segment) => RemoveAll(entry => entry.Segment == segment);

    public void DropIdle() => RemoveAll(entry => entry.IsFree && context.MonotonicMs - entry.ClaimedMs >= IdleMs);

    // The entry that has the position, or a new one that begins there and is not listed yet.
    private Entry FindRange(DownloadSource source, int position, int wanted)
    {
        int length = Math.Min(Math.Clamp(wanted, source.BytesMin, BlockBytes), source.SizeBytes - position);
        foreach (Entry entry in _entries)
        {
            if (entry.Segment != source.Key.SegmentId || entry.End <= position) continue;
            if (entry.Start <= position) return entry;
            length = Math.Min(length, entry.Start - position);
        }

        return new Entry(source.Key.SegmentId) { Start = position, Length = length, MemoryBytes = Buffers.SizeFor(length) };
    }

    private Entry FindIndex(Uuid segment, SegmentIndexKind kind, Func<CancellationToken, Task<byte[]>> load) =>
        _entries.Find(entry => entry.Segment == segment && entry.Index == kind) ?? new Entry(segment) { Index = kind, LoadIndex = load };

    private async Task<Entry> HoldAsync(RemoteSegmentKey key, Func<Entry> find, CancellationToken cancellation)
    {
        Entry entry;
        bool isNew;
        while (true)
        {
            Task released;
            lock (_lock)
            {
                entry = find();
                isNew = !entry.IsListed;
                if (!isNew || TryAdd(entry, isPrefetch: false))
                {
                    entry.Holders++;
                    Claim(entry);
                    break;
                }

                released = (_released ??= new TaskCompletionSource()).Task;
            }

            await released.WaitAsync(cancellation).WithoutHostPool();
        }

        if (isNew) DownloadAsync(key, entry).StopNodeOnFailure();
        try
        {
            await entry.Loaded.Task.WaitAsync(cancellation).WithoutHostPool();
            return entry;
        }
        catch
        {
            Release(entry);
            throw;
        }
    }

    private void Claim(Entry entry)
    {
        entry.ClaimedAtBytes = _passedBytes;
        entry.ClaimedMs = context.MonotonicMs;
    }

    private bool TryAdd(Entry entry, bool isPrefetch)
    {
        if (!TryMakeRoom(entry.MemoryBytes, isPrefetch)) return false;
        if (entry.Index is not null && _entries.FindAll(static listed => listed.Index is not null) is { Count: >= IndexesMax } indexes)
        {
            Remove(indexes.MinBy(static index => index.ClaimedMs)!);
        }

        _usedBytes += entry.MemoryBytes;
        _entries.Add(entry);

        // The download is the first holder.
        entry.IsListed = true;
        entry.Holders = 1;
        return true;
    }

    private async Task DownloadAsync(RemoteSegmentKey key, Entry entry)
    {
        Task<byte[]> download = FetchAsync(key, entry);
        await download.SuppressThrowing();
        lock (_lock)
        {
            if (download.IsCompletedSuccessfully) entry.Bytes = download.Result;
            else Remove(entry);
            if (entry.Index is not null) _usedBytes += entry.MemoryBytes = entry.Bytes.Length;

            // The fetch may have timed out during the download. This keeps the entry for its retry.
            Claim(entry);
        }

        // Released before the readers continue, because Pass shortens only an entry that nobody holds.
        Release(entry);
        entry.Loaded.SetFromTask(download);
        _ = entry.Loaded.Task.Exception;
    }

    // After a failure the store may still write to the buffer, so it does not return to the pool.
    private async Task<byte[]> FetchAsync(RemoteSegmentKey key, Entry entry)
    {
        using AsyncGate.Pass pass = await _downloads.EnterAsync(stopping).WithoutHostPool();
        if (entry.LoadIndex is { } load) return await load(stopping).WithoutHostPool();
        byte[] bytes = Buffers.Rent(entry.Length);
        await context.Store.ReadAsync(key, entry.Start, bytes.AsMemory(0, entry.Length), stopping).WithoutHostPool();
        return bytes;
    }

    private void Release(Entry entry)
    {
        TaskCompletionSource? released;
        lock (_lock)
        {
            if (--entry.Holders > 0) return;
            if (!entry.IsListed) Free(entry);
            released = _released;
            _released = null;
        }

        released?.SetResult();
    }

    // Ranges that were passed may use a quarter of the memory, those whose reader has left one half, and read-ahead three quarters.
    private bool TryMakeRoom(long length, bool isPrefetch)
    {
        long limit = context.Options.ReadMemoryBytes;
        long aheadLimit = ReadAhead.MemoryBytes(context.Options);

        // What was passed only just now stays for a second reader at the same offset, or a retry.
        Evict(limit / 4, entry => entry.IsPassed && _passedBytes - entry.ClaimedAtBytes > BlockBytes);

        // A reader gets read-ahead only if others read less than this limit between two of its reads. After more, it has probably left.
        Evict((limit / 2) - length, entry => _passedBytes - entry.ClaimedAtBytes > aheadLimit);
        if (isPrefetch) return _usedBytes + length <= aheadLimit;
        return Evict(limit - length, static _ => true) || _usedBytes == 0;
    }

    private bool Evict(long targetBytes, Func<Entry, bool> mayGo)
    {
        while (_usedBytes > targetBytes)
        {
            if (_entries.Where(entry => entry.IsFree && mayGo(entry)).MinBy(static entry => entry.ClaimedAtBytes) is not { } oldest)
            {
                return false;
            }

            Remove(oldest);
        }

        return true;
    }

    private void RemoveAll(Predicate<Entry> matches)
    {
        lock (_lock) _entries.FindAll(matches).ForEach(Remove);
    }

    private void Remove(Entry entry)
    {
        if (!_entries.Remove(entry)) return;
        entry.IsListed = false;
        if (entry.IsFree) Free(entry);
    }

    private void Free(Entry entry)
    {
        _usedBytes -= entry.MemoryBytes;
        if (entry.Index is null && entry.Bytes.Length > 0) Buffers.Return(entry.Bytes);
    }

    /// <summary>A range of a segment's log, or one of its indexes, whose range is empty.</summary>
    private sealed class Entry(Uuid segment)
    {
        public Uuid Segment => segment;

        public SegmentIndexKind? Index { get; init; }

        public Func<CancellationToken, Task<byte[]>>? LoadIndex { get; init; }

        public int Start { get; init; }

        public int Length { get; set; }

        public int End => Start + Length;

        public TaskCompletionSource Loaded { get; } = new();

        public byte[] Bytes { get; set; } = [];

        public long MemoryBytes { get; set; }

        public int Holders { get; set; }

        /// <summary>How much all readers had passed when one last read this entry or had it in its read-ahead.</summary>
        public long ClaimedAtBytes { get; set; }

        public long ClaimedMs { get; set; }

        public bool IsPassed { get; set; }

        public bool IsListed { get; set; }

        public bool IsFree => Holders == 0;
    }
}
