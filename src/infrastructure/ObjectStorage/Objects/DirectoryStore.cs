using System.Buffers;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>Objects as files below a directory, which the nodes of a cluster may share.</summary>
/// <remarks>
/// A file is written under the last part of its key in a directory of unfinished files, flushed, and then renamed. Keys that are written at
/// the same time must therefore differ in that part, as those of segments do.
/// </remarks>
public sealed class DirectoryStore : IObjectStore
{
    /// <summary>The directory below the root in which Kafka's LocalTieredStorage keeps all its files.</summary>
    internal const string KafkasDirectory = "kafka-tiered-storage";

    /// <summary>The directory below the root of files that are being written. A listing shows them only if it names it.</summary>
    public const string Unfinished = ".unfinished";

    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;
    private const int RenameAttempts = 5;

    // One flush of a whole segment would delay the flushes of logs on the same device by seconds.
    private const int UnflushedBytesMax = 8 * 1024 * 1024;

    private readonly LocalFileStore _files;
    private readonly DirectoryCalls _calls;
    private readonly bool _createsRoot;

    /// <param name="createsRoot">
    /// If false, every call is refused while the directory is missing: its volume may not be mounted, and then its objects are not gone.
    /// </param>
    public DirectoryStore(string root, bool createsRoot)
    {
        _files = new LocalFileStore(root);
        _calls = new DirectoryCalls(_files.Root);
        _createsRoot = createsRoot;
    }

    public string Location => _files.Root;

    /// <summary>Whether only the owner may read new files, and not the group too. On Windows the directory decides.</summary>
    public bool IsPrivate { get; init; }

    public async Task<bool> PutAsync(string key, IObjectContent content, CancellationToken cancellation)
    {
        string path = PathOf(key);
        string temporary = TemporaryPathOf(key);
        string operation = $"write {key}";
        SafeFileHandle file = await _calls.RunAsync(operation, () => Create(temporary), cancellation).WithoutHostPool();
        try
        {
            // It returns to the pool only on success, because a cancelled write may still read it.
            byte[] piece = ArrayPool<byte>.Shared.Rent(IObjectContent.PieceBytes);
            for (long position = 0; position < content.Length; position += IObjectContent.PieceBytes)
            {
                long start = position;
                Memory<byte> bytes = piece.AsMemory(0, (int)Math.Min(IObjectContent.PieceBytes, content.Length - start));
                await content.ReadAsync(start, bytes, cancellation).WithoutHostPool();
                await _calls.RunAsync(operation, () => Write(file, temporary, bytes, start), cancellation).WithoutHostPool();
            }

            ArrayPool<byte>.Shared.Return(piece);
            await _calls.RunAsync(operation, () => Publish(file, temporary, path), cancellation).WithoutHostPool();
            return false;
        }
        catch
        {
            // Closing can block as well. If this fails, DeleteUnfinishedAsync removes the file later.
            _calls.RunAsync(operation, () => Discard(file, temporary), CancellationToken.None).IgnoreFailure();
            throw;
        }
    }

    public Task<int> ReadAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation) => _calls.RunAsync(
        $"read {key}",
        () =>
        {
            using SafeFileHandle file = Open(key);
            return Fill(file, position, destination.Span);
        },
        cancellation);

    public Task<int> ReadOnceAsync(string key, long position, Memory<byte> destination, CancellationToken cancellation) => _calls.RunAsync(
        $"read {key}",
        () =>
        {
            using SafeFileHandle file = Open(key);
            int count = Fill(file, position, destination.Span);
            PageCache.Evict(file);
            return count;
        },
        cancellation);

    public Task<byte[]> ReadAllAsync(string key, int bytesMax, CancellationToken cancellation) => _calls.RunAsync(
        $"read {key}",
        () =>
        {
            using SafeFileHandle file = Open(key);
            long length = RandomAccess.GetLength(file);
            if (length > bytesMax) throw ObjectStoreException.TooLarge(key, length, bytesMax);
            byte[] bytes = new byte[length];
            return Fill(file, 0, bytes) == length ? bytes : throw new IOException("The file became shorter while it was read.");
        },
        cancellation);

    public Task DeleteAsync(string key, CancellationToken cancellation) => _calls.RunAsync(
        $"delete {key}",
        () =>
        {
            RequireRoot();
            string path = PathOf(key);
            _files.Delete(path);
            RemoveEmptyDirectories(path);
        },
        cancellation);

    public async Task<bool> DeleteUnfinishedAsync(string key, CancellationToken cancellation)
    {
        await _calls.RunAsync($"delete the unfinished {key}", () => _files.Delete(TemporaryPathOf(key)), cancellation).WithoutHostPool();
        return true;
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await _calls.RunAsync("list", RequireRoot, cancellation).WithoutHostPool();
        Stack<string> directories = new([prefix[..(prefix.LastIndexOf('/') + 1)]]);
        while (directories.TryPop(out string? directory))
        {
            var (files, children) = await _calls.RunAsync("list", () => List(directory, prefix), cancellation).WithoutHostPool();
            foreach (StoredObject file in files) yield return file;
            foreach (string child in children.OrderDescending(StringComparer.Ordinal)) directories.Push(child);
        }
    }

    public void Dispose()
    {
        // No file stays open between calls.
    }

    private static int Fill(SafeFileHandle file, long position, Span<byte> destination)
    {
        int filled = 0;
        while (filled < destination.Length)
        {
            Span<byte> piece = destination.Slice(filled, Math.Min(BulkWork.PieceBytes, destination.Length - filled));
            int count = RandomAccess.Read(file, piece, position + filled);
            if (count == 0) break;
            filled += count;
            BulkWork.Advance(count);
        }

        return filled;
    }

    // Keys contain topic names from records, which any client with access to the metadata topic can write.
    private string PathOf(string key)
    {
        string[] parts = key.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return parts.Length == 0 || parts.Contains("..") || parts.Contains(".") || key.AsSpan().ContainsAny('\\', '\0')
            ? throw new ObjectStoreException(ObjectStoreError.Refused, $"The key {key} names no file in the directory {Location}.")
            : Path.Join([Location, .. parts]);
    }

    private string TemporaryPathOf(string key) => Path.Join(Location, Unfinished, Path.GetFileName(PathOf(key)));

    private void RequireRoot()
    {
        if (Directory.Exists(Location)) return;
        if (!_createsRoot) throw new ObjectStoreException(ObjectStoreError.Refused, $"The directory {Location} does not exist.");
        DirectoryOwner.Create(Location, _files.CreateDirectory);
        _files.SyncDirectory(Path.GetDirectoryName(Location)!);
    }

    private SafeFileHandle Open(string key)
    {
        try
        {
            return File.OpenHandle(PathOf(key), FileMode.Open, FileAccess.Read, Shared);
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            RequireRoot();
            throw new ObjectStoreException(ObjectStoreError.NotFound, $"The directory {Location} has no file {key}.");
        }
    }

    private SafeFileHandle Create(string temporary)
    {
        RequireRoot();
        DirectoryOwner.Create(Path.GetDirectoryName(temporary)!, _files.CreateDirectory);
        FileStreamOptions options = new() { Mode = FileMode.Create, Access = FileAccess.Write, Share = Shared };
        UnixFileMode ofGroup = IsPrivate ? UnixFileMode.None : UnixFileMode.GroupRead;
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | ofGroup;
        DirectoryOwner.Create(temporary, path => File.Open(path, options).Dispose());
        return File.OpenHandle(temporary, FileMode.Create, FileAccess.Write, Shared);
    }

    private void Write(SafeFileHandle file, string temporary, ReadOnlyMemory<byte> bytes, long position)
    {
        BulkWork.InPieces(bytes.Length, (start, count) => RandomAccess.Write(file, bytes.Span.Slice(start, count), position + start));
        if ((position + bytes.Length) % UnflushedBytesMax == 0) Flush(file, temporary);
    }

    // Nobody reads a copy while its segment is still local, so its pages would only displace those that consumers need.
    private void Flush(SafeFileHandle file, string temporary)
    {
        _files.Flush(temporary);
        PageCache.Evict(file);
    }

    private void Publish(SafeFileHandle file, string temporary, string path)
    {
        Flush(file, temporary);
        file.Dispose();
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                DirectoryOwner.Create(Path.GetDirectoryName(path)!, static directory => Directory.CreateDirectory(directory));
                File.Move(temporary, path, overwrite: true);
                break;
            }
            catch (IOException missing) when (missing is DirectoryNotFoundException or FileNotFoundException && attempt < RenameAttempts)
            {
                // A deletion has just removed the directory, which was empty.
            }
        }

        // Another node may have created a directory on the path and not flushed it yet.
        foreach (string directory in DirectoriesAbove(path).Append(Location)) _files.SyncDirectory(directory);
    }

    private void Discard(SafeFileHandle file, string temporary)
    {
        file.Dispose();
        _files.Delete(temporary);
    }

    private void RemoveEmptyDirectories(string path)
    {
        try
        {
            // Apache Kafka creates the topmost directory of its layout only when it starts, and may share it with this node.
            foreach (string directory in DirectoriesAbove(path).TakeWhile(directory => Path.GetFileName(directory) != KafkasDirectory))
            {
                Directory.Delete(directory);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // It holds other objects.
        }
    }

    private IEnumerable<string> DirectoriesAbove(string path)
    {
        for (string directory = Path.GetDirectoryName(path)!; directory != Location; directory = Path.GetDirectoryName(directory)!)
        {
            yield return directory;
        }
    }

    private (List<StoredObject> Files, List<string> Directories) List(string directory, string prefix)
    {
        List<StoredObject> files = [];
        List<string> directories = [];
        try
        {
            foreach (FileSystemInfo entry in new DirectoryInfo(Path.Join(Location, directory)).EnumerateFileSystemInfos())
            {
                string key = directory + entry.Name;
                if (!key.StartsWith(prefix, StringComparison.Ordinal) || key is Unfinished or "lost+found") continue;
                if (entry is DirectoryInfo { LinkTarget: null })
                {
                    directories.Add(key + "/");
                }
                else if (entry is FileInfo { Exists: true } file)
                {
                    files.Add(new StoredObject(key, file.Length, new DateTimeOffset(file.LastWriteTimeUtc).ToUnixTimeMilliseconds()));
                }
            }
        }
        catch (DirectoryNotFoundException)
        {
            // Its last object was deleted.
        }

        files.Sort(static (left, right) => string.CompareOrdinal(left.Key, right.Key));
        return (files, directories);
    }
}
