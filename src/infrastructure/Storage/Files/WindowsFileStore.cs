using System.Diagnostics;
using KafkaCompatBroker.Threading;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Gives the storage layer the file semantics of Unix on a drive of Windows, which does not replace or delete an open file and does not
/// rename a directory that contains one. An open segment gets another name before its name is reused, the segments in a directory are
/// closed before it is renamed, and a call that is refused because of another open handle (a virus scanner, a backup) is retried.
/// </summary>
/// <param name="inner">The file system.</param>
/// <param name="retryTimeout">How long a refused call is retried.</param>
public sealed class WindowsFileStore(IFileStore inner, TimeSpan retryTimeout) : IFileStore
{
    /// <summary>Virus scanners and indexers hold a file for much less than this.</summary>
    public static readonly TimeSpan DefaultRetryTimeout = TimeSpan.FromSeconds(5);

    private const int BackoffMsMax = 100;

    // The types under which Linux mounts a drive of Windows: 9p (WSL 2 and Docker Desktop), that of WSL 1, CIFS and SMB 2. FUSE is left
    // out, because most of its file systems have the rules of Unix, and this store gives up sendfile.
    private const uint NineP = 0x01021997;
    private static readonly uint[] WindowsDrives = [NineP, 0x53464846, 0xFF534D42, 0xFE534D42];

    private readonly Lock _lock = new();
    private readonly List<string> _syncedPaths = [];
    private readonly Dictionary<string, List<WindowsSegmentFile>> _segmentsByDirectory = new(StringComparer.Ordinal);

    public string Root => inner.Root;

    /// <summary>The store itself, unless it is on a drive of Windows.</summary>
    public static IFileStore WhereNeeded(IFileStore store) => WhereNeeded(store, FileSystemTypeAt(store.Root), ReadMounts);

    internal static IFileStore WhereNeeded(IFileStore store, uint fileSystemType, Func<string> readMounts)
    {
        // gVisor shows every volume as 9p, with an option that Linux does not print.
        bool isGvisor = fileSystemType == NineP && readMounts().Contains(",rfdno=", StringComparison.Ordinal);
        bool isWindowsDrive = OperatingSystem.IsWindows() || (WindowsDrives.Contains(fileSystemType) && !isGvisor);
        return isWindowsDrive ? new WindowsFileStore(store, DefaultRetryTimeout) : store;
    }

    /// <summary>A directory that does not exist yet will be on the file system of its nearest ancestor. 0 where it is not known.</summary>
    internal static uint FileSystemTypeAt(string path)
    {
        while (!Directory.Exists(path) && Path.GetDirectoryName(path) is { } parent) path = parent;
        try
        {
            using SafeFileHandle? directory = NativeFile.OpenDirectory(path);
            return directory is null ? 0 : NativeMapping.FileSystemTypeOf(directory);
        }
        catch (IOException)
        {
            // The first use of the directory reports its failure.
            return 0;
        }
    }

    private static string ReadMounts()
    {
        try
        {
            return File.ReadAllText("/proc/self/mounts");
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // This store works on every file system.
            return "";
        }
    }

    public IDisposable? TryLock() => inner.TryLock();

    public void CreateDirectory(string path) => Retry(() => inner.CreateDirectory(path));

    public bool DirectoryExists(string path) => inner.DirectoryExists(path);

    public bool FileExists(string path) => inner.FileExists(path);

    public string[] FileNames(string directory) => inner.FileNames(directory);

    public string[] DirectoryNames(string directory) => inner.DirectoryNames(directory);

    public byte[]? ReadAll(string path) => Retry(() => inner.ReadAll(path));

    public byte[]? ReadLastEntry(string path, int entryBytes) => Retry(() => inner.ReadLastEntry(path, entryBytes));

    public void Replace(string path, ReadOnlySpan<byte> content, bool durable)
    {
        byte[] bytes = content.ToArray();
        Retry(() => inner.Replace(path, bytes, durable));
    }

    public void Write(string path, ReadOnlySpan<byte> content, bool durable)
    {
        byte[] bytes = content.ToArray();
        AwaitSyncsOf(path);
        Retry(() => inner.Write(path, bytes, durable));
    }

    public void WriteFrom(string path, long position, ReadOnlySpan<byte> content)
    {
        byte[] bytes = content.ToArray();
        Retry(() => inner.WriteFrom(path, position, bytes));
    }

    public void Flush(string path) => Retry(() =>
    {
        lock (_syncedPaths) _syncedPaths.Add(path);
        try
        {
            inner.Flush(path);
        }
        finally
        {
            lock (_syncedPaths)
            {
                _syncedPaths.Remove(path);
                Monitor.PulseAll(_syncedPaths);
            }
        }
    });

    public void Rename(string from, string to)
    {
        AwaitSyncsOf(from);
        CloseSegmentsIn(from);
        FreeName(to);
        Retry(() => inner.Rename(from, to));
    }

    public void Delete(string path)
    {
        FreeName(path);
        Retry(() => inner.Delete(path));
    }

    public void DeleteDirectory(string path)
    {
        CloseSegmentsIn(path);
        try
        {
            Retry(() => inner.DeleteDirectory(path));
        }
        catch (StorageException cause) when (FileErrors.IsInUse(cause))
        {
            // Only the directories of deleted logs are removed, and the next start tries again; that is no reason to go offline.
        }
    }

    public long ModifiedMs(string path) => inner.ModifiedMs(path);

    public void SetModifiedMs(string path, long timestampMs) => Retry(() => inner.SetModifiedMs(path, timestampMs));

    public void SyncDirectory(string path) => inner.SyncDirectory(path);

    public string[] IdentitiesOf(string path) => inner.IdentitiesOf(path);

    public long? BirthOf(string path) => inner.BirthOf(path);

    public Stream OpenRead(string path) => inner.OpenRead(path);

    public DiskSpace? Space() => inner.Space();

    public long SetAsideBytes() => inner.SetAsideBytes();

    public bool TrySyncAfter(Action work) => inner.TrySyncAfter(work);

    public bool SyncsAllReliably() => inner.SyncsAllReliably();

    /// <summary>Always null: the open file would block its own deletion.</summary>
    public IDisposable? TryHoldBlocks(string path) => null;

    public ISegmentFile OpenSegment(string path)
    {
        string directory = Path.GetDirectoryName(path)!;
        WindowsSegmentFile segment = new(Retry(() => inner.OpenSegment(path)), closed => OnClosed(directory, closed));
        lock (_lock)
        {
            if (!_segmentsByDirectory.TryAdd(directory, [segment])) _segmentsByDirectory[directory].Add(segment);
        }

        return segment;
    }

    private WindowsSegmentFile[] SegmentsIn(string directory)
    {
        lock (_lock)
        {
            return _segmentsByDirectory.TryGetValue(directory, out List<WindowsSegmentFile>? segments) ? [.. segments] : [];
        }
    }

    // The log is closed by now. What is still open belongs to a compaction or a repair, which then ends as for any closed log.
    private void CloseSegmentsIn(string directory) => Array.ForEach(SegmentsIn(directory), static segment => segment.Dispose());

    // A sync keeps its file open, and may take longer than a refused call is retried.
    private void AwaitSyncsOf(string path)
    {
        lock (_syncedPaths)
        {
            while (_syncedPaths.Exists(synced => synced == path || Path.GetDirectoryName(synced) == path)) Monitor.Wait(_syncedPaths);
        }
    }

    private void FreeName(string path)
    {
        AwaitSyncsOf(path);
        foreach (WindowsSegmentFile segment in SegmentsIn(Path.GetDirectoryName(path)!))
        {
            if (segment.Path == path) segment.Unlink(path, temporary => Retry(() => inner.Rename(path, temporary)));
        }
    }

    private void OnClosed(string directory, WindowsSegmentFile segment)
    {
        try
        {
            if (segment.IsUnlinked) inner.Delete(segment.Path);
        }
        catch (IOException)
        {
            // The next start deletes the file because of its suffix.
        }

        lock (_lock)
        {
            List<WindowsSegmentFile> segments = _segmentsByDirectory[directory];
            segments.Remove(segment);
            if (segments.Count == 0) _segmentsByDirectory.Remove(directory);
        }
    }

    private void Retry(Action call) => Retry(() =>
    {
        call();
        return true;
    });

    private T Retry<T>(Func<T> call)
    {
        long startedTicks = Stopwatch.GetTimestamp();
        RetryPause pause = new(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(BackoffMsMax));
        while (true)
        {
            try
            {
                return call();
            }
            catch (StorageException cause) when (FileErrors.IsInUse(cause) && Stopwatch.GetElapsedTime(startedTicks) < retryTimeout)
            {
                Thread.Sleep(pause.Next());
            }
        }
    }
}
