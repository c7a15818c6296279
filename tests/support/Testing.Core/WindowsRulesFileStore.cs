using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Enforces the rules of Windows on any file store. Names ignore case, and device names are refused. An open file is neither replaced nor
/// deleted (older versions and network shares keep its name taken), and a directory that contains one is neither renamed nor deleted.
/// An open segment may be renamed and truncated, because the broker shares deletion and maps nothing.
/// </summary>
public sealed class WindowsRulesFileStore(IFileStore inner) : IFileStore
{
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int InvalidName = unchecked((int)0x8007007B);

    private static readonly string[] Devices = ["CON", "PRN", "AUX", "NUL", "COM1", "LPT1"];

    private readonly Lock _lock = new();
    private readonly List<TrackedSegment> _segments = [];
    private readonly List<string> _openElsewhere = [];

    public string Root => inner.Root;

    public int NameLengthMax { get; init; } = 255;

    /// <summary>Called for each refused call, before it throws.</summary>
    public Action? OnRefusal { get; set; }

    /// <summary>What a broker uses on Windows: the product's store on top of these rules.</summary>
    public static IFileStore AsOnWindows(IFileStore disk, TimeSpan retryTimeout) =>
        new WindowsFileStore(new WindowsRulesFileStore(disk), retryTimeout);

    /// <summary>Another program, such as a virus scanner, opens a file and shares nothing.</summary>
    public void OpenElsewhere(string path)
    {
        lock (_lock) _openElsewhere.Add(path);
    }

    public void CloseElsewhere()
    {
        lock (_lock) _openElsewhere.Clear();
    }

    public IDisposable? TryLock() => inner.TryLock();

    public void CreateDirectory(string path) => inner.CreateDirectory(ForOpening(path));

    public bool DirectoryExists(string path) => inner.DirectoryExists(Resolve(path));

    public bool FileExists(string path) => inner.FileExists(Resolve(path));

    public string[] FileNames(string directory) => inner.FileNames(Resolve(directory));

    public string[] DirectoryNames(string directory) => inner.DirectoryNames(Resolve(directory));

    public byte[]? ReadAll(string path) => inner.ReadAll(ForOpening(path));

    public byte[]? ReadLastEntry(string path, int entryBytes) => inner.ReadLastEntry(ForOpening(path), entryBytes);

    public void Replace(string path, ReadOnlySpan<byte> content, bool durable) => inner.Replace(Closed(path), content, durable);

    public void Write(string path, ReadOnlySpan<byte> content, bool durable) => inner.Write(Closed(path), content, durable);

    public void WriteFrom(string path, long position, ReadOnlySpan<byte> content) => inner.WriteFrom(ForOpening(path), position, content);

    public void Flush(string path) => inner.Flush(ForOpening(path));

    public void Rename(string from, string to) => inner.Rename(DirectoryExists(from) ? Closed(from) : ForOpening(from), Closed(to));

    public void Delete(string path) => inner.Delete(Closed(path));

    public void DeleteDirectory(string path) => inner.DeleteDirectory(Closed(path));

    public long ModifiedMs(string path) => inner.ModifiedMs(Resolve(path));

    public void SetModifiedMs(string path, long timestampMs) => inner.SetModifiedMs(ForOpening(path), timestampMs);

    public void SyncDirectory(string path) => inner.SyncDirectory(Resolve(path));

    public string[] IdentitiesOf(string path) => inner.IdentitiesOf(Resolve(path));

    public DiskSpace? Space() => inner.Space();

    public bool TrySyncAfter(Action work) => inner.TrySyncAfter(work);

    public ISegmentFile OpenSegment(string path)
    {
        TrackedSegment segment = new(inner.OpenSegment(ForOpening(path)));
        lock (_lock) _segments.Add(segment);
        return segment;
    }

    // The path with the spelling of the entries that exist.
    private string Resolve(string path)
    {
        if (path.Length <= Root.Length) return path;
        string directory = Resolve(Path.GetDirectoryName(path)!);
        string name = Path.GetFileName(path);
        string exact = Path.Combine(directory, name);

        // The files of a partition are named by the broker alone, in lower case.
        if (directory != Root || inner.DirectoryExists(exact) || inner.FileExists(exact) || !inner.DirectoryExists(Root)) return exact;
        return Path.Combine(Root, inner.DirectoryNames(Root).Concat(inner.FileNames(Root))
            .FirstOrDefault(entry => entry.Equals(name, StringComparison.OrdinalIgnoreCase)) ?? name);
    }

    private string ForOpening(string path)
    {
        string name = Path.GetFileName(path);
        if (name.Length > NameLengthMax || name.EndsWith('.') || name.Any("<>:\"|?*\\".Contains)
            || Devices.Contains(name.Split('.')[0], StringComparer.OrdinalIgnoreCase))
        {
            throw Refuse(path, "The filename, directory name, or volume label syntax is incorrect.", InvalidName);
        }

        string resolved = Resolve(path);
        bool isOpen;
        lock (_lock) isOpen = _openElsewhere.Contains(resolved);
        return isOpen ? throw Refuse(path, "The file is being used by another process.", SharingViolation) : resolved;
    }

    // For calls that need a file, or all files of a directory, to be closed.
    private string Closed(string path)
    {
        string resolved = ForOpening(path);
        string? open;
        lock (_lock)
        {
            _segments.RemoveAll(static segment => segment.IsGone);
            open = _segments.Where(static segment => segment.IsOpen).Select(static segment => segment.Path).Concat(_openElsewhere)
                .FirstOrDefault(file => file == resolved || Path.GetDirectoryName(file.AsSpan()).SequenceEqual(resolved));
        }

        return open is null ? resolved : throw Refuse(path, $"Access is denied, because {open} is open.", AccessDenied);
    }

    private StorageException Refuse(string path, string message, int error)
    {
        OnRefusal?.Invoke();
        return new StorageException(Root, $"change {path}", new IOException(message, error));
    }

    private sealed class TrackedSegment(ISegmentFile file) : ISegmentFile
    {
        private volatile bool _isIdle;
        private volatile bool _isDisposed;
        private volatile SafeFileHandle? _leased;
        private int _calls;

        public string Path => file.Path;

        public int FileLength => file.FileLength;

        public bool IsOpen => !(_isIdle || _isDisposed) || Volatile.Read(ref _calls) > 0 || _leased is { IsClosed: false };

        public bool IsGone => _isDisposed && !IsOpen;

        public void Write(int position, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
        {
            using Call call = new(this);
            file.Write(position, head, rest);
        }

        public int ReadInto(int position, Span<byte> destination)
        {
            if (_isDisposed) return 0;
            using Call call = new(this);
            return file.ReadInto(position, destination);
        }

        public bool TryReadCached(int position, Span<byte> destination) => file.TryReadCached(position, destination);

        public MappedBytes? TryMap(int position, int length, MappedContent content) =>
            throw new NotSupportedException("Windows neither truncates nor deletes a mapped file.");

        public bool IsCached(int position, int length) => file.IsCached(position, length);

        public bool TryHold(out SafeFileHandle handle, out SegmentLease lease)
        {
            if (!file.TryHold(out handle, out lease)) return false;
            _leased = handle;
            return true;
        }

        public void Flush()
        {
            using Call call = new(this);
            file.Flush();
        }

        public void Truncate(int length)
        {
            using Call call = new(this);
            file.Truncate(length);
        }

        public void CloseDescriptor()
        {
            _isIdle = true;
            file.CloseDescriptor();
        }

        public void Move(string path, Action rename) => file.Move(path, rename);

        public void Dispose()
        {
            _isDisposed = true;
            file.Dispose();
        }

        // A call reopens an idle file, and keeps its handle open until it returns.
        private readonly ref struct Call
        {
            private readonly TrackedSegment _segment;

            public Call(TrackedSegment segment)
            {
                _segment = segment;
                segment._isIdle = false;
                Interlocked.Increment(ref segment._calls);
            }

            public void Dispose() => Interlocked.Decrement(ref _segment._calls);
        }
    }
}
