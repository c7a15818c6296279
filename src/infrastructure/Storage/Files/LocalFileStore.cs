using KafkaCompatBroker.Threading;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// The local file system below one log directory. Nothing else of this project opens, flushes, renames or deletes files.
/// </summary>
public sealed class LocalFileStore(string root) : IFileStore
{
    // The directory may not exist yet when the store is created.
    private readonly Lazy<SetAsideBlocks?> _setAside = new(
        () => WindowsFileStore.FileSystemTypeAt(Path.GetFullPath(root)) == NativeMapping.Xfs ? new() : null,
        LazyThreadSafetyMode.PublicationOnly);

    public string Root { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(root));

    /// <summary>Shared by all log directories of a process, since the limit is.</summary>
    internal OpenSegments OpenSegments { get; init; } = OpenSegments.OfProcess();

    /// <summary>Bounds the mappings through which segments are read where that is safe; null to read them by calls only.</summary>
    public MappingBudget? Mappings { get; init; } = MappingBudget.OfProcess;

    /// <inheritdoc cref="LogStoreOptions.IsDiskFull"/>
    internal Func<bool>? IsDiskFull { get; init; }

    public IDisposable? TryLock() => DirectoryLock.TryTake(Root);

    public void CreateDirectory(string path) => Run("create directory", () => Directory.CreateDirectory(path));

    public bool DirectoryExists(string path) => Directory.Exists(path);

    public bool FileExists(string path) => File.Exists(path);

    public string[] FileNames(string directory) => Run("list", () => Names(Directory.GetFiles(directory)));

    public string[] DirectoryNames(string directory) => Run("list", () => Names(Directory.GetDirectories(directory)));

    public byte[]? ReadAll(string path)
    {
        try
        {
            return FileShortage.Retry(OpenSegments, () => IsFile(path) ? SharedFile.ReadAllBytes(path) : null);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            throw new StorageException(Root, $"read {path}", cause);
        }
    }

    public byte[]? ReadLastEntry(string path, int entryBytes) => Run($"read {path}", () =>
    {
        if (!File.Exists(path))
        {
            return null;
        }

        using var file = SharedFile.OpenRead(path);
        long length = RandomAccess.GetLength(file);
        byte[] entry = new byte[entryBytes];
        return length > 0 && length % entryBytes == 0 && RandomAccess.Read(file, entry, length - entryBytes) == entryBytes ? entry : null;
    });

    public void Replace(string path, ReadOnlySpan<byte> content, bool durable)
    {
        string temporary = path + ".tmp";
        Write(temporary, content, durable);
        Rename(temporary, path);
        if (durable)
        {
            SyncDirectory(Path.GetDirectoryName(path)!);
        }
    }

    public void Write(string path, ReadOnlySpan<byte> content, bool durable)
    {
        try
        {
            using var file = Open(path, FileMode.Create, FileAccess.Write, FileShare.Read | FileShare.Delete);
            FileShortage.Write(file, content, 0);
            if (durable)
            {
                NativeFile.FlushData(file, path);
            }
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            throw Translate($"write {path}", path, cause);
        }
    }

    public void WriteFrom(string path, long position, ReadOnlySpan<byte> content)
    {
        try
        {
            FileMode mode = position == 0 ? FileMode.OpenOrCreate : FileMode.Open;
            using var file = Open(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            if (position > 0 && RandomAccess.GetLength(file) < position) throw new ShortFileException(path);
            FileShortage.Write(file, content, position);
            if (RandomAccess.GetLength(file) != position + content.Length)
            {
                RandomAccess.SetLength(file, position + content.Length);
            }
        }
        catch (IOException cause) when (cause is ShortFileException or FileNotFoundException)
        {
            throw new ShortFileException(path);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            throw Translate($"write {path}", path, cause);
        }
    }

    public void Flush(string path) => Run($"flush {path}", () =>
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        NativeFile.FlushData(file, path);
    });

    public void Rename(string from, string to) => Run($"rename {from}", () =>
    {
        if (Directory.Exists(from))
        {
            Directory.Move(from, to);
        }
        else
        {
            MakeWritable(to);
            File.Move(from, to, overwrite: true);
        }
    });

    public void Delete(string path) => Run($"delete {path}", () =>
    {
        try
        {
            MakeWritable(path);
            File.Delete(path);
        }
        catch (DirectoryNotFoundException)
        {
            // As good as deleted: the directory of a deleted topic has another name.
        }
    });

    public void DeleteDirectory(string path) => Run($"delete {path}", () =>
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    });

    public long ModifiedMs(string path)
        => Run($"look at {path}", () => new DateTimeOffset(File.GetLastWriteTimeUtc(path)).ToUnixTimeMilliseconds());

    public string[] IdentitiesOf(string path) => Run($"look at {path}", () => FileIdentity.Of(path));

    public DiskSpace? Space() => DiskSpace.Of(Root);

    public long SetAsideBytes() => _setAside.Value?.Measure() ?? 0;

    public void SetModifiedMs(string path, long timestampMs) => Run($"date {path}", () =>
    {
        try
        {
            File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddMilliseconds(Math.Clamp(timestampMs, 0, uint.MaxValue * 1000L)));
        }
        catch (Exception cause) when (FileErrors.IsAttributeRefusal(cause))
        {
            // The file then looks younger, so retention only keeps it longer.
        }
    });

    public void SyncDirectory(string path) => Run($"fsync {path}", () => NativeFile.SyncDirectory(path));

    public bool TrySyncAfter(Action work) => Run("sync", () =>
    {
        using SafeFileHandle? directory = NativeFile.OpenDirectory(Root);
        if (directory is null)
        {
            return false;
        }

        work();
        NativeFile.SyncFileSystem(directory, Root);
        return true;
    });

    // syncfs reports failed writes only from Linux 5.8 on, and FUSE does not pass it on.
    public bool SyncsAllReliably() => Environment.OSVersion.Version >= new Version(5, 8) && Run("sync", () =>
    {
        using SafeFileHandle? directory = NativeFile.OpenDirectory(Root);
        return directory is not null && NativeMapping.IsOnLocalFileSystem(directory);
    });

    public IDisposable? TryHoldBlocks(string path)
    {
        try
        {
            // A network file system gives an open file another name instead of deleting it.
            SafeFileHandle file = SharedFile.OpenRead(path);
            if (NativeMapping.IsOnLocalFileSystem(file)) return file;
            file.Dispose();
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // The deletion needs no descriptor, and reports a failed disk itself.
        }

        return null;
    }

    public ISegmentFile OpenSegment(string path) =>
        Run($"open {path}", () => new SegmentFile(path, OpenSegments, Mappings) { IsDiskFull = IsDiskFull, SetAside = _setAside.Value });

    // Apache Kafka makes its snapshots read-only, and Windows neither deletes nor replaces such a file.
    private static void MakeWritable(string path)
    {
        if (OperatingSystem.IsWindows() && new FileInfo(path) is { Exists: true, IsReadOnly: true } file) file.IsReadOnly = false;
    }

    // File.Exists would take a failed disk for a missing file. This throws instead, and a missing file has all attributes.
    private static bool IsFile(string path) => !new FileInfo(path).Attributes.HasFlag(FileAttributes.Directory);

    private static string[] Names(string[] paths) => Array.ConvertAll(paths, path => Path.GetFileName(path));

    private SafeFileHandle Open(string path, FileMode mode, FileAccess access, FileShare share) =>
        FileShortage.Retry(OpenSegments, () => File.OpenHandle(path, mode, access, share));

    private void Run(string operation, Action action) => Run(operation, () =>
    {
        action();
        return true;
    });

    private T Run<T>(string operation, Func<T> action)
    {
        try
        {
            FaultPoints.Pass("before a file call");
            T result = FileShortage.Retry(OpenSegments, action);
            FaultPoints.Pass("after a file call");
            return result;
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            throw Translate(operation, Root, cause);
        }
    }

    private IOException Translate(string operation, string path, Exception cause)
        => FileErrors.IsDiskFull(cause)
            ? new DiskFullException(path) : cause as StorageException ?? new StorageException(Root, operation, cause);
}
