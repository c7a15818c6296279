using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>The disk of one log directory, in memory.</summary>
internal sealed class SimulatedDisk(string root, SimulatedProcess process, Func<long> nowMs) : IFileStore
{
    private const long VolumeBytes = 1L << 30;

    private static readonly string[] Passing = [".log.deleted", "index.deleted", ".cleaned", ".swap", "-delete"];

    private readonly DiskDirectory _root = new();
    private readonly HashSet<DiskFile> _open = [];
    private int _boots;
    private int _files;

    public string Root => root;

    /// <summary>There is no room for anything new.</summary>
    public bool IsFull { get; set; }

    /// <summary>The flush of a segment fails with a device error.</summary>
    public bool FailsToSync { get; set; }

    /// <summary>Called before every sync. Anything may happen until it returns.</summary>
    public Action<string>? BeforeSync { get; set; }

    /// <summary>Called before every write to a segment's file.</summary>
    public Action<string>? BeforeWrite { get; set; }

    public CallFailures Failures { get; } = new(root);

    public IDisposable? TryLock() => new Unlocked();

    /// <summary>The store of one process. Only one thread runs, so nothing that Windows refuses is retried.</summary>
    public IFileStore Mount(bool asOnWindows) => asOnWindows ? WindowsRulesFileStore.AsOnWindows(this, TimeSpan.Zero) : this;

    public void LosePower(SimulatedRandom random)
    {
        _root.LosePower(random);
        _boots++;
    }

    public string[] IdentitiesOf(string path) => Find(path) is { } file ? [$"{_boots} {file.Number}"] : [];

    public long? BirthOf(string path) => Find(path)?.Number ?? At(path).Birth;

    public Stream OpenRead(string path) => new MemoryStream(ReadAll(path) ?? throw new FileNotFoundException(path));

    public DiskSpace? Space() => new DiskSpace(VolumeBytes, IsFull ? 0 : VolumeBytes);

    /// <summary>Another process finds nothing open.</summary>
    public void CloseAll()
    {
        foreach (DiskFile file in _open) file.Descriptors = 0;
        _open.Clear();
    }

    /// <summary>Files that waste space: those that wait to be deleted, and deleted ones that are still open.</summary>
    public string[] Leftovers()
    {
        // Stray directories are set aside on purpose, for the operator to inspect.
        IEnumerable<string> waiting = DirectoryNames(root).Where(name => !name.EndsWith("-stray", StringComparison.Ordinal)).SelectMany(
            directory => FileNames(Path.Combine(root, directory)).Append("").Select(file => $"{directory}/{file}"));
        return
        [
            .. waiting.Where(path => Passing.Any(mark => path.Contains(mark, StringComparison.Ordinal))),
            .. _open.Except(_root.AllFiles).Select(file => $"{file.Length} bytes without a name"),
        ];
    }

    public void CreateDirectory(string path)
    {
        if (path == root || DirectoryExists(path)) return;
        Change(path, DiskCall.Allocate);
        _root.Put(Path.GetFileName(path), new DiskDirectory { Birth = process.Changes });
    }

    public bool DirectoryExists(string path)
    {
        process.Look();
        return path == root || _root.Find<DiskDirectory>(Path.GetFileName(path)) is not null;
    }

    public bool FileExists(string path) => Find(path) is not null;

    public string[] FileNames(string directory) => At(directory).Names<DiskFile>();

    public string[] DirectoryNames(string directory) => At(directory).Names<DiskDirectory>();

    public byte[]? ReadAll(string path)
    {
        Failures.Before(DiskCall.Read, path);
        return Find(path) is { } file ? file.Read(0, file.Length).ToArray() : null;
    }

    public byte[]? ReadLastEntry(string path, int entryBytes) =>
        Find(path) is { Length: > 0 } file && file.Length % entryBytes == 0
            ? file.Read(file.Length - entryBytes, entryBytes).ToArray() : null;

    public void Replace(string path, ReadOnlySpan<byte> content, bool durable)
    {
        Write(path + ".tmp", content, durable);
        Rename(path + ".tmp", path);
        if (durable) SyncDirectory(Path.GetDirectoryName(path)!);
    }

    public void Write(string path, ReadOnlySpan<byte> content, bool durable)
    {
        DiskFile file = Create(path);
        Change(path, DiskCall.Allocate);
        file.Truncate(0, nowMs());
        Change(path);
        file.Write(0, content, nowMs());
        if (!durable) return;
        BeforeSync?.Invoke(path);
        Change(path);
        file.Sync();
    }

    public void WriteFrom(string path, long position, ReadOnlySpan<byte> content)
    {
        DiskFile file = Create(path);
        Change(path, position + content.Length > file.Length ? DiskCall.Allocate : DiskCall.Other);
        file.Write((int)position, content, nowMs());
        file.Truncate((int)position + content.Length, nowMs());
    }

    public void Flush(string path)
    {
        BeforeSync?.Invoke(path);
        Change(path);
        (Find(path) ?? throw Missing(path)).Sync();
    }

    public void Rename(string from, string to)
    {
        Change(from, DiskCall.ChangeName);
        DiskDirectory directory = At(Path.GetDirectoryName(from)!);
        DiskDirectory target = At(Path.GetDirectoryName(to)!);
        object entry = directory.Find<object>(Path.GetFileName(from)) ?? throw Missing(from);
        if (target == directory)
        {
            directory.Rename(Path.GetFileName(from), Path.GetFileName(to));
            return;
        }

        target.Put(Path.GetFileName(to), entry);
        directory.Put(Path.GetFileName(from), null);
    }

    public void Delete(string path)
    {
        if (Find(path) is null) return;
        Change(path, DiskCall.ChangeName);
        At(Path.GetDirectoryName(path)!).Put(Path.GetFileName(path), null);
    }

    public void DeleteDirectory(string path)
    {
        Change(path);
        if (DirectoryExists(path)) _root.Put(Path.GetFileName(path), null);
    }

    public long ModifiedMs(string path) => (Find(path) ?? throw Missing(path)).ModifiedMs;

    public void SetModifiedMs(string path, long timestampMs)
    {
        Change(path);
        (Find(path) ?? throw Missing(path)).ModifiedMs = timestampMs;
    }

    public void SyncDirectory(string path)
    {
        BeforeSync?.Invoke(path);
        Change(path);
        At(path).Sync();
    }

    public bool TrySyncAfter(Action work)
    {
        work();
        Change(root);
        _root.SyncAll();
        return true;
    }

    public ISegmentFile OpenSegment(string path)
    {
        _ = Create(path);
        return new SimulatedSegmentFile(this, path);
    }

    internal void Change(string path, DiskCall call = DiskCall.Other)
    {
        process.Change();
        Failures.Before(call, path);
        if (call == DiskCall.Allocate && IsFull) throw new DiskFullException(path);
    }

    internal long Now() => nowMs();

    internal DiskFile Open(string path)
    {
        DiskFile file = Find(path) ?? throw Missing(path);
        file.Descriptors++;
        _open.Add(file);
        return file;
    }

    internal void Close(DiskFile file)
    {
        if (--file.Descriptors == 0) _open.Remove(file);
    }

    private DiskFile Create(string path)
    {
        if (Find(path) is { } present) return present;
        Change(path, DiskCall.Allocate);
        DiskFile file = new(++_files) { ModifiedMs = nowMs() };
        At(Path.GetDirectoryName(path)!).Put(Path.GetFileName(path), file);
        return file;
    }

    private DiskFile? Find(string path)
    {
        process.Look();
        string directory = Path.GetDirectoryName(path)!;
        DiskDirectory? holder = directory == root ? _root : _root.Find<DiskDirectory>(Path.GetFileName(directory));
        return holder?.Find<DiskFile>(Path.GetFileName(path));
    }

    private DiskDirectory At(string path)
    {
        process.Look();
        return path == root ? _root : _root.Find<DiskDirectory>(Path.GetFileName(path)) ?? throw Missing(path);
    }

    private StorageException Missing(string path) => new(root, path, new FileNotFoundException("No such file or directory"));

    private sealed class Unlocked : IDisposable
    {
        public void Dispose()
        {
        }
    }
}
