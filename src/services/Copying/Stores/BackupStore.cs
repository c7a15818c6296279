using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Copying.Stores;

/// <summary>The directory, or the prefix in a bucket, that holds the backups of one cluster. Thread-safe.</summary>
/// <param name="retries">For the blocking calls. The asynchronous ones belong to the copier, which retries them itself.</param>
public sealed class BackupStore(IObjectStore objects, string prefix, StoreRetries retries) : IBackupStore, IDisposable
{
    private const int PointBytesMax = 1024 * 1024 * 1024;

    public string Location => prefix.Length == 0 ? objects.Location : $"{objects.Location}/{prefix.TrimEnd('/')}";

    public T List<T>(string folder, Func<IEnumerable<ListedObject>, T> collect) => retries.Read(() => collect(
        objects.ListAsync(prefix + folder, default).ToBlockingEnumerable()
            .Select(each => new ListedObject(each.Key[prefix.Length..], each.SizeBytes, each.ModifiedMs, each.IsArchived))));

    public Point Read(PointKey point) => Read(point, takeObject: null);

    public Point ReadOutline(PointKey point, Action<LogObject>? takeObject) => Read(point, takeObject ?? (static _ => { }));

    public void Write(Point point, string run) => retries.Change(() => objects.PutVerifiedAsync(
        prefix + BackupKeys.OfPoint(point.TimeMs, run), new MemoryContent(PointFormat.Write(point)), default));

    /// <summary>A directory confirms no checksum, so the whole backup would be read again; backup verify does that.</summary>
    public Task WriteAsync(LogObject stored, ReadOnlyMemory<byte> bytes) => objects is DirectoryStore
        ? objects.PutAsync(prefix + stored.Key, new MemoryContent(bytes), default)
        : objects.PutVerifiedAsync(prefix + stored.Key, new MemoryContent(bytes), alwaysReadBytes: 0, default);

    public async Task<Memory<byte>> ReadAsync(LogObject stored, Memory<byte> room)
    {
        try
        {
            return room[..await objects.ReadOnceAsync(prefix + stored.Key, 0, room, default)];
        }
        catch (ObjectStoreException missing) when (missing.Error == ObjectStoreError.NotFound)
        {
            throw missing.HasDeleteMarker ? LostObjectException.BehindDeleteMarker(stored.Key)
                : missing.IsSoftDeleted ? LostObjectException.SoftDeleted(stored.Key) : new($"The object {stored.Key} is missing.");
        }
    }

    public Memory<byte> Read(LogObject stored, Memory<byte> room)
    {
        // A read that has timed out may still write to its buffer.
        int attempts = 0;
        return retries.Read(() => ReadAsync(stored, attempts++ == 0 ? room : new byte[room.Length]).GetAwaiter().GetResult());
    }

    public void Delete(string key) => retries.Change(() => objects.DeleteAsync(prefix + key, default));

    /// <summary>What killed runs have left in a directory. In a bucket an object is written with one request.</summary>
    public IEnumerable<ListedObject> ListUnfinished() =>
        objects is DirectoryStore ? List(DirectoryStore.Unfinished + "/", Enumerable.ToArray) : [];

    public void Dispose() => objects.Dispose();

    private Point Read(PointKey point, Action<LogObject>? takeObject)
    {
        try
        {
            byte[] bytes = retries.Read(() => objects.ReadAllAsync(prefix + point.Key, PointBytesMax, default).GetAwaiter().GetResult());
            return PointFormat.Read(bytes, takeObject);
        }
        catch (FormatException problem)
        {
            throw new LostObjectException($"The object {point.Key} {problem.Message}");
        }
        catch (ObjectStoreException lost) when (lost.Error is ObjectStoreError.Corrupt or ObjectStoreError.NotFound)
        {
            throw new LostObjectException(lost.Message);
        }
        catch (NotSupportedException problem)
        {
            throw new CommandFailure($"The object {point.Key} {problem.Message}. Use a later release.");
        }
    }
}
