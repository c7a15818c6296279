using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.Tools.Mirrors.Stores;

/// <summary>The directory, or the prefix in a bucket, that holds the backups of one cluster. Thread-safe.</summary>
internal sealed class BackupStore(IObjectStore objects, string prefix) : IDisposable
{
    private const string Scheme = "s3://";
    private const string BucketProperty = "storage.s3.bucket.name";
    private const string NodePrefix = "rsm.config.";
    private const int PointBytesMax = 1024 * 1024 * 1024;

    public string Location => prefix.Length == 0 ? objects.Location : $"{objects.Location}/{prefix.TrimEnd('/')}";

    /// <param name="context">The run.</param>
    /// <param name="location">A directory that exists, or s3://BUCKET/PREFIX.</param>
    /// <param name="configFile">The properties of the bucket, or null.</param>
    public static BackupStore Open(ToolContext context, string location, string? configFile)
    {
        if (!location.StartsWith(Scheme, StringComparison.Ordinal))
        {
            if (location.Contains("://", StringComparison.Ordinal))
            {
                throw new ToolFailure($"{location} is neither a directory nor {Scheme}BUCKET.");
            }

            if (configFile is not null) throw new ToolFailure($"--store-config is for a bucket, and {location} is a directory.");

            // It is not created: its volume may not be mounted, and the backup would then fill another disk.
            if (!Directory.Exists(location)) throw new ToolFailure($"The directory {location} does not exist. Create or mount it.");
            return new(new DirectoryStore(location, createsRoot: false) { IsPrivate = true }, "");
        }

        string[] parts = location[Scheme.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length == 0) throw new ToolFailure($"{location} names no bucket.");
        Dictionary<string, string> properties = [];
        foreach ((string name, string value) in ClientProperties.Read(context, configFile))
        {
            properties[name.StartsWith(NodePrefix, StringComparison.Ordinal) ? name[NodePrefix.Length..] : name] = value;
        }

        if (!properties.TryAdd(BucketProperty, parts[0]) && properties[BucketProperty] != parts[0])
        {
            throw new ToolFailure($"{BucketProperty}={properties[BucketProperty]} contradicts {location}.");
        }

        IObjectStore bucket = context.OpenBucket?.Invoke(S3Settings.Read(properties))
            ?? throw new ToolFailure("This process has no S3 client. Run the executable kafka-broker.");
        return new(bucket, string.Concat(parts.Skip(1).Select(static part => part + "/")));
    }

    public IEnumerable<StoredObject> List(string folder) =>
        objects.ListAsync(prefix + folder, default).ToBlockingEnumerable().Select(each => each with { Key = each.Key[prefix.Length..] });

    /// <summary>Oldest first.</summary>
    public PointKey[] ListPoints() => BackupKeys.PointsAmong(List(BackupKeys.Points).Select(static each => each.Key));

    /// <summary>The newest point up to a time, or the newest of all.</summary>
    /// <exception cref="ToolFailure">There is none.</exception>
    public PointKey Choose(PointKey[] points, long? atMs) =>
        points.Length == 0 ? throw new ToolFailure($"{Location} has no backup.")
        : Array.FindLast(points, point => point.TimeMs <= (atMs ?? long.MaxValue))
            ?? throw new ToolFailure($"The oldest point in {Location} is of {CopyReport.Time(points[0].TimeMs)}.");

    /// <exception cref="ObjectStoreException">It is missing or damaged, or the store fails.</exception>
    /// <exception cref="ToolFailure">A later release wrote it.</exception>
    public Point Read(PointKey point)
    {
        try
        {
            return PointFormat.Read(objects.ReadAllAsync(prefix + point.Key, PointBytesMax, default).GetAwaiter().GetResult());
        }
        catch (FormatException problem)
        {
            throw new ObjectStoreException(ObjectStoreError.Corrupt, $"The object {point.Key} {problem.Message}");
        }
        catch (NotSupportedException problem)
        {
            throw new ToolFailure($"The object {point.Key} {problem.Message}. Use a later release.");
        }
    }

    public void Write(Point point, string run) => objects.PutVerifiedAsync(
        prefix + BackupKeys.OfPoint(point.TimeMs, run), new MemoryContent(PointFormat.Write(point)), default).GetAwaiter().GetResult();

    public Task WriteAsync(LogObject stored, ReadOnlyMemory<byte> bytes) =>
        objects.PutAsync(prefix + stored.Key, new MemoryContent(bytes), default);

    /// <summary>Fills memory of the object's size, and returns the part that was read. The caller checks it.</summary>
    public async Task<Memory<byte>> ReadAsync(LogObject stored, Memory<byte> room)
    {
        try
        {
            return room[..await objects.ReadOnceAsync(prefix + stored.Key, 0, room, default)];
        }
        catch (ObjectStoreException missing) when (missing.Error == ObjectStoreError.NotFound)
        {
            throw new ObjectStoreException(ObjectStoreError.NotFound, $"The object {stored.Key} is missing.");
        }
    }

    /// <exception cref="ObjectStoreException">It is missing or damaged, or the store fails.</exception>
    public byte[] ReadVerified(LogObject stored)
    {
        byte[] bytes = new byte[stored.Bytes];
        return LogObjects.FindDamage(stored, ReadAsync(stored, bytes).GetAwaiter().GetResult().Span) is { } damage
            ? throw new ObjectStoreException(ObjectStoreError.Corrupt, damage) : bytes;
    }

    public void Delete(string key) => objects.DeleteAsync(prefix + key, default).GetAwaiter().GetResult();

    /// <summary>What killed runs have left in a directory. In a bucket an object is written with one request.</summary>
    public IEnumerable<StoredObject> ListUnfinished() => objects is DirectoryStore ? List(DirectoryStore.Unfinished + "/") : [];

    public void Dispose() => objects.Dispose();
}
