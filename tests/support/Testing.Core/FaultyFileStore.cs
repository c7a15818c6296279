using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Testing;

/// <summary>The local file system with a disk that is full or broken when the test says so.</summary>
public sealed class FaultyFileStore(string root) : IFileStore
{
    private readonly IFileStore _inner = TestFileStores.Open(root);

    /// <summary>Every allocation and every write of a side file fails for lack of space.</summary>
    public bool IsFull { get; set; }

    /// <summary>Asked at each such call, whether that one fails for lack of space.</summary>
    public Func<bool>? LacksSpace { get; set; }

    /// <summary>Every read of a segment fails as on a broken device.</summary>
    public bool FailsRead { get; set; }

    /// <summary>While it is set no byte of a segment is in the page cache, and it is called before every read from the device.</summary>
    public Action? DuringDeviceRead { get; set; }

    /// <summary>Every write to a segment fails as on a broken device.</summary>
    public bool FailsWrite { get; set; }

    /// <summary>Called with the path before every write to a segment.</summary>
    public Action<string>? BeforeWrite { get; set; }

    /// <summary>Every flush fails as on a broken device.</summary>
    public bool FailsFlush { get; set; }

    /// <summary>Called while the contents of a segment are flushed.</summary>
    public Action? DuringFlush { get; set; }

    /// <summary>Called with the path before every sync of a file or directory.</summary>
    public Action<string>? BeforeSync { get; set; }

    /// <summary>Called before every change of names and every write of a side file.</summary>
    public Action? BeforeChange { get; set; }

    /// <summary>Called with the path before a file is deleted.</summary>
    public Action<string>? BeforeDelete { get; set; }

    /// <summary>Called before a segment or index is opened or created.</summary>
    public Action<string>? BeforeOpen { get; set; }

    /// <summary>Called before a side file is read from one end to the other.</summary>
    public Action<string>? BeforeReadAll { get; init; }

    /// <summary>Called after a file is renamed and before the call returns.</summary>
    public Action<string>? AfterRename { get; set; }

    /// <summary>Takes the place of <see cref="TryHoldBlocks"/>.</summary>
    public Func<string, IDisposable?>? HoldBlocks { get; set; }

    /// <summary>Reports the size and usage of the volume in place of the real values.</summary>
    public Func<DiskSpace>? MeasureSpace { get; init; }

    /// <summary>The errno with which the deletion of a directory fails.</summary>
    public int? DirectoryDeletionError { get; set; }

    public int Flushes { get; private set; }

    /// <summary>What was read from segments by calls that may wait for the device.</summary>
    public long BytesRead { get; private set; }

    /// <summary>The lengths for which a segment's write-back was started.</summary>
    public IList<int> WriteBacks { get; } = [];

    /// <summary>Side files that were read from one end to the other.</summary>
    public IList<string> ReadWhole { get; } = [];

    /// <summary>Segments and indexes that were opened to be read in place.</summary>
    public IList<string> Opened { get; } = [];

    /// <summary>Side files whose current contents a power cut could lose.</summary>
    public ISet<string> Unflushed { get; } = new HashSet<string>();

    public string Root => _inner.Root;

    public IDisposable? TryLock() => _inner.TryLock();

    public void CreateDirectory(string path)
    {
        ThrowIfFull(path);
        _inner.CreateDirectory(path);
    }

    public bool DirectoryExists(string path) => _inner.DirectoryExists(path);

    public bool FileExists(string path) => _inner.FileExists(path);

    public string[] FileNames(string directory) => _inner.FileNames(directory);

    public string[] DirectoryNames(string directory) => _inner.DirectoryNames(directory);

    public byte[]? ReadAll(string path)
    {
        lock (ReadWhole)
        {
            ReadWhole.Add(path);
        }

        BeforeReadAll?.Invoke(path);
        return _inner.ReadAll(path);
    }

    public byte[]? ReadLastEntry(string path, int entryBytes) => _inner.ReadLastEntry(path, entryBytes);

    public void Replace(string path, ReadOnlySpan<byte> content, bool durable)
    {
        BeforeChange?.Invoke();
        ThrowIfFull(path);
        if (durable) BeforeSync?.Invoke(path);
        _inner.Replace(path, content, durable);
        NoteWritten(path, durable);
    }

    public void Write(string path, ReadOnlySpan<byte> content, bool durable)
    {
        BeforeChange?.Invoke();
        ThrowIfFull(path);
        if (durable) BeforeSync?.Invoke(path);
        _inner.Write(path, content, durable);
        NoteWritten(path, durable);
    }

    public void WriteFrom(string path, long position, ReadOnlySpan<byte> content)
    {
        BeforeChange?.Invoke();
        ThrowIfFull(path);
        _inner.WriteFrom(path, position, content);
        NoteWritten(path, durable: false);
    }

    public void Flush(string path)
    {
        CountFlush(path);
        _inner.Flush(path);
        NoteWritten(path, durable: true);
    }

    public void Rename(string from, string to)
    {
        BeforeChange?.Invoke();
        _inner.Rename(from, to);
        lock (Unflushed) NoteWritten(to, durable: !Unflushed.Remove(from));
        AfterRename?.Invoke(from);
    }

    public void Delete(string path)
    {
        BeforeChange?.Invoke();
        BeforeDelete?.Invoke(path);
        _inner.Delete(path);
    }

    public void DeleteDirectory(string path)
    {
        if (DirectoryDeletionError is { } number) throw new StorageException(Root, "delete", new IOException($"error {number}", number));
        _inner.DeleteDirectory(path);
    }

    public long ModifiedMs(string path) => _inner.ModifiedMs(path);

    public string[] IdentitiesOf(string path) => _inner.IdentitiesOf(path);

    public DiskSpace? Space() => MeasureSpace is null ? _inner.Space() : MeasureSpace();

    public void SetModifiedMs(string path, long timestampMs) => _inner.SetModifiedMs(path, timestampMs);

    public void SyncDirectory(string path)
    {
        CountFlush(path);
        _inner.SyncDirectory(path);
    }

    public bool TrySyncAfter(Action work)
    {
        CountFlush(Root);
        return _inner.TrySyncAfter(work);
    }

    public IDisposable? TryHoldBlocks(string path) => (HoldBlocks ?? _inner.TryHoldBlocks)(path);

    public ISegmentFile OpenSegment(string path)
    {
        BeforeOpen?.Invoke(path);
        lock (Opened) Opened.Add(path);
        return new FaultySegmentFile(this, _inner.OpenSegment(path));
    }

    private void ThrowIfFull(string path)
    {
        if (IsFull || LacksSpace?.Invoke() == true)
        {
            throw new DiskFullException(path);
        }
    }

    private void NoteWritten(string path, bool durable)
    {
        lock (Unflushed)
        {
            _ = durable ? Unflushed.Remove(path) : Unflushed.Add(path);
        }
    }

    private void CountFlush(string path)
    {
        BeforeSync?.Invoke(path);
        Flushes++;
        ThrowIf(FailsFlush, "flush");
    }

    private void ThrowIf(bool isBroken, string operation)
    {
        if (isBroken)
        {
            throw new StorageException(Root, operation, new IOException("Input/output error"));
        }
    }

    private sealed class FaultySegmentFile(FaultyFileStore store, ISegmentFile inner) : ISegmentFile
    {
        public string Path => inner.Path;

        public int FileLength => inner.FileLength;

        public void Write(int position, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
        {
            store.ThrowIfFull(Path);
            store.ThrowIf(store.FailsWrite, "write");
            store.BeforeWrite?.Invoke(Path);
            inner.Write(position, head, rest);
        }

        public int ReadInto(int position, Span<byte> destination)
        {
            store.ThrowIf(store.FailsRead, "read");
            store.DuringDeviceRead?.Invoke();
            store.BytesRead += destination.Length;
            return inner.ReadInto(position, destination);
        }

        public bool TryReadCached(int position, Span<byte> destination) =>
            !store.FailsRead && store.DuringDeviceRead is null && inner.TryReadCached(position, destination);

        public MappedBytes? TryMap(int position, int length, MappedContent content) =>
            !store.FailsRead && store.DuringDeviceRead is null ? inner.TryMap(position, length, content) : null;

        public bool IsCached(int position, int length) =>
            !store.FailsRead && store.DuringDeviceRead is null && inner.IsCached(position, length);

        public bool TryHold(out SafeFileHandle file, out SegmentLease lease) => inner.TryHold(out file, out lease);

        public void Flush()
        {
            store.CountFlush(Path);
            store.DuringFlush?.Invoke();
            inner.Flush();
        }

        public void StartWriteBack(int length)
        {
            store.WriteBacks.Add(length);
            inner.StartWriteBack(length);
        }

        public void Truncate(int length) => inner.Truncate(length);

        public void CloseDescriptor() => inner.CloseDescriptor();

        public void Move(string path, Action rename) => inner.Move(path, rename);

        public void Dispose() => inner.Dispose();
    }
}
