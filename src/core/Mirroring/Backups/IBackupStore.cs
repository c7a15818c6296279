using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>An object that a listing shows.</summary>
public readonly record struct ListedObject(string Key, long SizeBytes, long ModifiedMs, bool IsArchived = false);

/// <summary>The store works, and an object is missing or damaged.</summary>
public sealed class LostObjectException(string message) : IOException(message)
{
    public bool IsRecoverable { get; private init; }

    public static LostObjectException BehindDeleteMarker(string key) =>
        new($"The object {key} is behind a delete marker. It is recoverable while the bucket keeps its version, as Object Lock does: "
            + "remove the marker.")
        {
            IsRecoverable = true,
        };

    public static LostObjectException SoftDeleted(string key) =>
        new($"The object {key} was deleted. It is recoverable while Azure keeps it: undelete it, or promote its previous version.")
        {
            IsRecoverable = true,
        };
}

/// <summary>The place that holds the backups of one cluster. A store that fails throws an <see cref="IOException"/>.</summary>
public interface IBackupStore
{
    string Location { get; }

    /// <param name="collect">Keeps what it needs of a listing, which may be large. It is called again if the listing is retried.</param>
    T List<T>(string folder, Func<IEnumerable<ListedObject>, T> collect);

    /// <summary>The files that killed runs have left.</summary>
    IEnumerable<ListedObject> ListUnfinished();

    /// <summary>Oldest first.</summary>
    PointKey[] ListPoints() => List(BackupKeys.Points, static all => BackupKeys.PointsAmong(all.Select(static each => each.Key)));

    /// <exception cref="LostObjectException">It is missing or damaged.</exception>
    /// <exception cref="CommandFailure">A later release wrote it.</exception>
    Point Read(PointKey point);

    /// <summary>The same without the lists of objects, which take most of the memory. Each object is given to a callback.</summary>
    Point ReadOutline(PointKey point, Action<LogObject>? takeObject = null);

    /// <summary>Fills memory from the beginning of an object, and returns the part that was read. The caller checks it.</summary>
    /// <remarks>After a retry the result is in other memory, and the given memory must not be used again.</remarks>
    /// <exception cref="LostObjectException">It is missing.</exception>
    Memory<byte> Read(LogObject stored, Memory<byte> room);

    /// <exception cref="LostObjectException">It is missing or damaged.</exception>
    byte[] ReadVerified(LogObject stored)
    {
        byte[] room = new byte[stored.Bytes];
        Span<byte> bytes = Read(stored, room).Span;
        if (LogObjects.FindDamage(stored, bytes) is { } damage) throw new LostObjectException(damage);
        return bytes.Overlaps(room) ? room : bytes.ToArray();
    }

    void Write(Point point, string run);

    void Delete(string key);
}
