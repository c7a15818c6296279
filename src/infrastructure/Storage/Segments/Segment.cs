using System.Diagnostics.CodeAnalysis;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>Where the published part of a segment ends.</summary>
internal readonly record struct SegmentEnd(long NextOffset, int SizeBytes);

/// <summary>
/// One segment: its bytes, indexes and timestamps. It is changed under the log's lock. Any thread may read up to <see cref="End"/>, which
/// is published after the bytes and the index entries. The data file is created on the first append, unless its name must survive a restart
/// (base offset above 0).
/// </summary>
internal sealed class Segment : IDisposable
{
    /// <summary>The <see cref="SuccessorOffset"/> of an empty file that stands for a segment that was lost.</summary>
    public const long NoBatchesLeft = -1;

    private readonly IFileStore _store;
    private SegmentFileSet _files;
    private readonly Lock _gate = new();
    private ISegmentFile? _file;
    private TransactionIndex _transactions;
    private volatile SegmentDamage _damage = SegmentDamage.None;

    // The end of its batches relative to the base offset, and its size: one word, so that a reader gets both of the same moment.
    private long _end;

    // Where it was found to end. A full segment ends at the next one, which may be too far away for that word.
    private long _reach;
    private readonly SegmentTimes _times;
    private readonly IndexResidence _indexes;
    private bool _touched;
    private bool _disposed;

    public Segment(IFileStore store, string directory, long baseOffset, LogConfig config, long wallClockMs, long jitterMs)
    {
        _store = store;
        BaseOffset = baseOffset;
        CreatedMs = wallClockMs;
        JitterMs = jitterMs;
        _files = new SegmentFileSet(store, directory, baseOffset, life: "");
        _indexes = new IndexResidence(this, config.IndexIntervalBytes);
        _transactions = new() { Segment = this };
        _times = new SegmentTimes(this, store);
    }

    public long BaseOffset { get; }

    public IFileStore Store => _store;

    /// <summary>Under this lock its files keep their names, and its indexes are neither replaced nor released.</summary>
    public Lock Gate => _gate;

    public long CreatedMs { get; private set; }

    /// <summary>When it got its first batch, by this node's clock; 0 if that is not known, as after a start.</summary>
    public long FirstWrittenMs { get; set; }

    /// <summary>What this process knows of <see cref="ReadAcceptedMs"/>. The file may be dated by another clock, or not at all.</summary>
    public long AcceptedMsMax { get; set; } = long.MaxValue;

    /// <summary>Set if <see cref="ReadAcceptedMs"/> was in the future when retention or compaction last looked at it.</summary>
    public FutureDate? FutureDate { get; set; }

    public long JitterMs { get; }

    /// <summary>
    /// The base offset of the next segment; 0 if there is none, or it is not known. Compaction keeps the offset at which a group of
    /// segments begins, so this shows a missing segment also where offsets have gaps. <see cref="NoBatchesLeft"/> until a repair.
    /// </summary>
    public long SuccessorOffset { get; set; }

    /// <summary>
    /// For a segment that is written to replace others: the offsets from its base to the end of its last batch; else null. This tells it
    /// from the first of those segments, which has the same name.
    /// </summary>
    public uint? OffsetCountOfReplacement => _files.IsInLog ? null : (uint)(Volatile.Read(ref _end) >>> 32);

    /// <summary>Whether the index files on disk are complete.</summary>
    public bool IndexesWritten { get; set; }

    /// <summary>Whether a start may trust the index files. A rebuild in memory does not change that: it finds no new transaction.</summary>
    public bool HasCompleteIndexFiles { get; set; }

    /// <summary>No batch of this segment can reach this offset, because indexes hold offsets relative to the base offset.</summary>
    public long OffsetLimit => BaseOffset + int.MaxValue + 1;

    /// <summary>The damage that has been found so far; walks step over it.</summary>
    public SegmentDamage Damage { get => _damage; set => _damage = value; }

    public DerivedState StateMadeOverDamage { get; set; }

    /// <summary>Whether <see cref="MissingBatches"/> has checked where its batches end.</summary>
    public bool IsEndChecked { get; set; }

    /// <summary>Null until the segment is part of an open log.</summary>
    public KnownEpochs? Epochs { get; set; }

    public VerifiedBytes Verified { get; } = new();

    /// <summary>Unix milliseconds of the last read or write, by the times passed to the log.</summary>
    public long LastUsedMs { get; set; }

    public SegmentEnd End
    {
        get
        {
            long end = Volatile.Read(ref _end);
            return new SegmentEnd(Math.Max(BaseOffset + (uint)(end >>> 32), Volatile.Read(ref _reach)), (int)end);
        }
    }

    public int SizeBytes => (int)Volatile.Read(ref _end);

    public TransactionIndex Transactions => Volatile.Read(ref _transactions);

    public ISegmentFile File => _file ?? OpenFile();

    public bool HasFile => _file is not null;

    /// <summary>Whether it is permanently closed; reads then return nothing.</summary>
    public bool IsClosed => _disposed;

    /// <inheritdoc cref="IndexResidence.Ready"/>
    public IIndexSearch? ReadyIndexSearch => _indexes.Ready;

    /// <inheritdoc cref="IndexResidence.Searchable"/>
    public IIndexSearch IndexSearch => _indexes.Searchable;

    /// <inheritdoc cref="IndexResidence.Writable"/>
    public SegmentIndexes Indexes => _indexes.Writable;

    /// <inheritdoc cref="SegmentTimes.Largest"/>
    public TimeEntry Largest => _times.Largest;

    /// <inheritdoc cref="SegmentTimes.LargestNoted"/>
    public TimeEntry LargestNoted => _times.LargestNoted;

    /// <inheritdoc cref="SegmentTimes.FirstMs"/>
    public long FirstTimestampMs => _times.FirstMs;

    public EpochRange EpochFrom(long offset) => (Epochs ?? KnownEpochs.None).From(offset);

    public string PathOf(string suffix) => _files.PathOf(suffix);

    /// <summary>
    /// Starts a segment that will replace others. Until then it has the .cleaned suffix; existing files of that name are deleted.
    /// </summary>
    public void StartApart(string directory)
    {
        _files = new SegmentFileSet(_store, directory, BaseOffset, SegmentName.CleanedSuffix);
        _files.Delete();
        StartEmpty();
        _ = OpenFile();
    }

    /// <summary>A new segment: empty indexes, nothing to load.</summary>
    public void StartEmpty()
    {
        _times.Restart(largest: null);
        Publish(BaseOffset, 0);
        _indexes.Use(new SegmentIndexes(this));
    }

    /// <summary>
    /// A segment that is on disk, with an end that the caller found; without indexes they are read from their files when needed.
    /// </summary>
    public void StartLoaded(long nextOffset, int sizeBytes, SegmentIndexes? indexes, TransactionIndex transactions)
    {
        transactions.Segment = this;
        Volatile.Write(ref _transactions, transactions);
        ReachTo(nextOffset);
        Publish(BaseOffset, sizeBytes);
        Verified.OnlyFrom(sizeBytes);
        if (indexes is not null)
        {
            _indexes.Use(indexes);
            _times.Restart(indexes.Time.Last);
        }
        else
        {
            IndexesWritten = true;
            HasCompleteIndexFiles = true;
        }
    }

    /// <summary>Copies one validated batch to the end and gives it its offset and epoch there.</summary>
    /// <exception cref="DiskFullException">Nothing was appended.</exception>
    public void Append(in BatchValidation batch, long baseOffset, int leaderEpoch)
    {
        ReadOnlySpan<byte> bytes = batch.Bytes.Span;
        int position = SizeBytes;
        ISegmentFile file = FileToExtend();
        Span<byte> head = stackalloc byte[RecordBatchLayout.Records];
        bytes[..head.Length].CopyTo(head);
        batch.Stamp(head, bytes[head.Length..], baseOffset, leaderEpoch);
        file.Write(position, head, bytes[head.Length..]);
        long lastOffset = baseOffset + batch.RecordCount - 1;
        NoteBatch(position, bytes.Length, lastOffset, batch.MaxTimestampMs);
        IndexesChanged();
        Publish(lastOffset + 1, position + bytes.Length);
    }

    /// <summary>Copies whole batches that have their offsets to the end.</summary>
    /// <exception cref="DiskFullException">Nothing was appended.</exception>
    public void Append(ReadOnlySpan<byte> batches)
    {
        int position = SizeBytes;
        FileToExtend().Write(position, [], batches);
        long nextOffset = NoteBatches(batches, position);
        IndexesChanged();
        Publish(nextOffset, position + batches.Length);
    }

    /// <summary>
    /// Copies whole batches that have their offsets, and one more behind them, in one write. That one may be in a mapping, so it is not
    /// touched after the write has waited.
    /// </summary>
    /// <exception cref="DiskFullException">Nothing was appended.</exception>
    public void AppendCompacted(ReadOnlySpan<byte> gathered, ReadOnlySpan<byte> last)
    {
        if (!BatchHeader.TryParse(last, out BatchHeader header)) throw new ArgumentException("The bytes are no batch.", nameof(last));

        int position = SizeBytes;
        FileToExtend().Write(position, gathered, last);
        NoteBatches(gathered, position);
        NoteBatch(position + gathered.Length, last.Length, header.LastOffset, header.MaxTimestampMs);
        IndexesChanged();
        Publish(header.LastOffset + 1, position + gathered.Length + last.Length);
    }

    /// <summary>
    /// Adds an aborted transaction whose marker was just appended. The file is written with the other indexes; recovery makes it from the
    /// markers.
    /// </summary>
    public void AppendAborted(in AbortedTransaction transaction)
    {
        _transactions.Append(transaction);
        IndexesChanged();
    }

    /// <summary>Replaces the index of aborted transactions by one that the argument fills. Readers use the old one until then.</summary>
    public void RebuildTransactions(Action<TransactionIndex> fill) => TryRebuildTransactions(index =>
    {
        fill(index);
        return true;
    });

    /// <summary>As <see cref="RebuildTransactions"/>, but the old index stays if the argument returns false.</summary>
    public bool TryRebuildTransactions(Func<TransactionIndex, bool> fill)
    {
        TransactionIndex unused = new();
        try
        {
            unused.BeginRebuild(this);
            if (!fill(unused)) return false;
            unused.EndRebuild();
            unused = Interlocked.Exchange(ref _transactions, unused);
            IndexesChanged();
            return true;
        }
        finally
        {
            lock (_gate) unused.Dispose();
        }
    }

    /// <summary>Cuts everything from the offset on; a batch that contains it goes as a whole. Returns the new end.</summary>
    public SegmentEnd Truncate(long offset, long wallClockMs)
    {
        int position;

        // A search for damage must not see the file change under it.
        lock (_gate)
        {
            _ = SegmentSearch.TryFindBatch(this, offset, SizeBytes, out position, out _);
            position = Damage.SkipBackwards(position);
            long nextOffset = position == 0 ? BaseOffset : SegmentSearch.NextOffsetAt(this, position);
            SuccessorOffset = 0;
            Indexes.Truncate(nextOffset, position);
            _transactions.Truncate(nextOffset);
            Damage = Damage.Before(position);
            if (Damage.IsEmpty) StateMadeOverDamage = DerivedState.None;
            Publish(nextOffset, position);
            ReachTo(nextOffset);
            TruncateFile(position);
        }

        SegmentIndexes indexes = Indexes;
        if (position == 0)
        {
            CreatedMs = wallClockMs;
        }

        _indexes.Use(indexes);
        _times.Restart(SegmentSearch.Largest(this, indexes));
        IndexesChanged();
        return End;
    }

    /// <summary>Copies published bytes out; returns fewer when the file was cut meanwhile, and none when it is gone.</summary>
    public int ReadInto(int position, Span<byte> destination)
    {
        _touched = true;
        if (!TryOpen(out ISegmentFile? file)) return 0;

        _ = IsCached(position, Math.Min(destination.Length, SizeBytes - position));
        return file.ReadInto(position, destination);
    }

    /// <inheritdoc cref="ISegmentFile.IsCached"/>
    public bool IsCached(int position, int length) => NoteAccess(position, _file is { } file && file.IsCached(position, length));

    /// <inheritdoc cref="ISegmentFile.TryReadCached"/>
    public bool TryReadCached(int position, Span<byte> destination)
    {
        _touched = true;
        return NoteAccess(position, _file is { } file && file.TryReadCached(position, destination));
    }

    /// <inheritdoc cref="ISegmentFile.PrepareScan"/>
    public bool PrepareScan(int position, int length, bool mayBlock) =>
        NoteAccess(position, _file?.PrepareScan(position, length, mayBlock) ?? true);

    /// <inheritdoc cref="ISegmentFile.EndScan"/>
    public void EndScan(int end) => _file?.EndScan(end);

    public bool AreDescriptorsShort => _file is SegmentFile { AreDescriptorsShort: true };

    /// <inheritdoc cref="ISegmentFile.TryMap"/>
    public MappedBytes? TryMap(int position, int length) => _file?.TryMap(position, length, MappedContent.Records);

    /// <summary>Keeps the file open for a sender until the lease is disposed; false when it is gone.</summary>
    public bool TryHold(out SafeFileHandle file, out SegmentLease lease)
    {
        _touched = true;
        file = null!;
        lease = SegmentLease.None;
        return TryOpen(out ISegmentFile? opened) && opened.TryHold(out file, out lease);
    }

    /// <summary>Largest timestamp for retention: of the records, or of the file when they have none or are gone.</summary>
    public long RetentionTimestampMs()
        => SizeBytes > 0 && Largest.TimestampMs >= 0 ? Largest.TimestampMs : _store.ModifiedMs(PathOf(SegmentName.LogSuffix));

    /// <summary>When its newest record was accepted, which is the time of its file; negative if it has no records.</summary>
    public long ReadAcceptedMs() => SizeBytes == 0 ? -1 : Math.Min(AcceptedMsMax, _store.ModifiedMs(PathOf(SegmentName.LogSuffix)));

    /// <summary>Shortens the file, and keeps its time.</summary>
    public void TruncateFile(int length)
    {
        ISegmentFile file = File;
        long modifiedMs = _store.ModifiedMs(PathOf(SegmentName.LogSuffix));
        file.Truncate(length);
        if (length > 0) TakeAge(modifiedMs);
    }

    /// <summary>Dates the file by the records that were copied into it, instead of by the copying.</summary>
    public void TakeAge(long timestampMs) => _store.SetModifiedMs(PathOf(SegmentName.LogSuffix), timestampMs);

    /// <inheritdoc cref="IndexFiles.Complete"/>
    public void WriteIndexes(SyncedWrites writes)
    {
        if (!IndexesWritten) IndexFiles.Complete(this, writes);
    }

    /// <summary>Lets searches and the next start rely on the index files.</summary>
    public void NoteIndexesWritten() => IndexesWritten = HasCompleteIndexFiles = true;

    /// <summary>Drops the index entries that the files have from memory. For a segment that is not in a log yet.</summary>
    public void ReleaseIndexEntries() => _indexes.Release(isActive: false, isRead: true, isIdle: false);

    /// <summary>Releases the memory of its indexes as far as their files allow, and the files of an idle segment.</summary>
    public void CloseIfIdle(long wallClockMs, long idleMs, bool isActive)
    {
        bool isRead = _touched;
        if (isRead)
        {
            _touched = false;
            LastUsedMs = wallClockMs;
        }

        Verified.Expire(wallClockMs, SizeBytes);
        bool isIdle = Math.Abs(wallClockMs - LastUsedMs) >= idleMs;
        _indexes.Release(isActive, isRead, isIdle);
        if (isIdle) _file?.CloseDescriptor();
    }

    /// <summary>Renames the files so that they are gone at the next start at the latest.</summary>
    public void MarkDeleted() => Rename(SegmentName.DeletedSuffix);

    /// <summary>Renames the files with a suffix that gives the segment's lifecycle state.</summary>
    public void Rename(string life)
    {
        lock (_gate)
        {
            _indexes.CloseFiles();
            if (_file is { } file)
            {
                file.Move(_files.PathIn(life, SegmentName.LogSuffix), () => _files.Rename(life));
            }
            else
            {
                _files.Rename(life);
            }
        }
    }

    public void DeleteFiles()
    {
        Dispose();
        _files.Delete();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            _indexes.Close();
            _file?.Dispose();
        }
    }

    public ISegmentFile OpenFile()
        => TryOpen(out ISegmentFile? file) ? file : throw new ObjectDisposedException(PathOf(SegmentName.LogSuffix));

    private bool TryOpen([NotNullWhen(true)] out ISegmentFile? file)
    {
        file = _file;
        if (file is not null)
        {
            return true;
        }

        lock (_gate)
        {
            file = _disposed ? null : _file ??= _store.OpenSegment(PathOf(SegmentName.LogSuffix));
            return file is not null;
        }
    }

    // A segment in a log has its index files from its first batch on, as tools and copies expect.
    private ISegmentFile FileToExtend()
    {
        if (SizeBytes == 0 && _files.IsInLog) IndexFiles.Create(this);
        return File;
    }

    // Returns the offset that follows them.
    private long NoteBatches(ReadOnlySpan<byte> batches, int position)
    {
        long nextOffset = End.NextOffset;
        var cursor = new BatchCursor(batches, position);
        while (cursor.MoveNext())
        {
            nextOffset = cursor.Current.NextOffset;
            NoteBatch(cursor.Position, cursor.Current.SizeInBytes, nextOffset - 1, cursor.Current.MaxTimestamp);
        }

        return nextOffset;
    }

    private void NoteBatch(int position, int sizeBytes, long lastOffset, long maxTimestampMs)
    {
        _times.Note(lastOffset, maxTimestampMs, isFirst: position == 0);
        _indexes.NoteBatch(position, sizeBytes, lastOffset);
    }

    private bool NoteAccess(int position, bool isCached)
    {
        if (!isCached) Verified.NoteMiss(position, SizeBytes);
        return isCached;
    }

    private void IndexesChanged()
    {
        IndexesWritten = false;
        HasCompleteIndexFiles = false;
    }

    private void Publish(long nextOffset, int sizeBytes) => Volatile.Write(ref _end, ((nextOffset - BaseOffset) << 32) | (uint)sizeBytes);

    /// <summary>Reads and checks every batch, and notes in <see cref="Damage"/> what is damaged.</summary>
    public void FindDamage(BatchVisitor? visit = null)
    {
        lock (_gate)
        {
            SegmentEnd end = End;
            var reader = new BadSectorReader(ReadInto);
            using var scanner = new BatchScanner(reader.ReadInto, end.SizeBytes, BaseOffset, end.NextOffset) { EpochFrom = EpochFrom };
            DamagedRange[] found = scanner.ScanPastDamage(visit);
            Damage = _disposed ? SegmentDamage.None : Damage.After(found, reader.HasBadSectors);
            Verified.OnlyFrom(0);
        }
    }

    /// <summary>Notes offsets behind the last batch that have no bytes, unless the segment has changed since they were found.</summary>
    public void NoteMissing(DamagedRange range, DerivedState madeWithoutThem)
    {
        lock (_gate)
        {
            if (_disposed || End != new SegmentEnd(range.NextOffset, range.Position) || Damage.HasOffset(range.FirstOffset)) return;
            Damage = Damage.After([.. Damage.Ranges, range], Damage.HasBadSectors);
            if (StateMadeOverDamage != DerivedState.Producers) StateMadeOverDamage = madeWithoutThem;
        }
    }

    /// <summary>Lets it end at an offset behind its batches, as a full segment does at the next one.</summary>
    public void ReachTo(long nextOffset) => Volatile.Write(ref _reach, nextOffset);

    /// <summary>Leaves the offsets from one on, for which it has no intact batch, to a new segment.</summary>
    public void EndAt(long nextOffset)
    {
        lock (_gate)
        {
            SuccessorOffset = Math.Min(SuccessorOffset, nextOffset);
            Damage = Damage.Below(nextOffset);
            ReachTo(nextOffset);
        }
    }

    /// <inheritdoc cref="IndexResidence.Rebuild"/>
    public IIndexSearch RebuildIndexes() => _indexes.Rebuild();
}
