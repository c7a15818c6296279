using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Copying.Lanes;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Restores;
using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Copying.Stores;

/// <summary>
/// Reads the objects that the partitions of a point name. No byte is used before its object's checksum has been verified.
/// </summary>
public sealed class BackupSource(BackupStore store, ObjectSalvage salvage) : ILogSource
{
    private const int ObjectsPerRead = 32;

    private int _located;

    public int Lanes => 3;

    public Dictionary<PartitionCopy, SourceLog> Locate(IReadOnlyList<PartitionCopy> copies) =>
        copies.ToDictionary(static copy => copy, copy => new SourceLog(_located++ % Lanes, new(Stored(copy).Start, Stored(copy).End)));

    public LaneReader OpenLane(int lane, int bytesMax) => (copies, frame) => Read(Choose(copies, bytesMax), frame);

    private static bool IsLasting(IOException failure) =>
        failure is LostObjectException or ObjectStoreException { Error: not ObjectStoreError.Retriable };

    private static PointPartition Stored(PartitionCopy copy) => copy.Topic.Partitions[copy.Index];

    /// <summary>The next objects of the first partitions. A partition that has none left is there with none.</summary>
    private static List<(PartitionCopy Copy, List<LogObject> Objects)> Choose(IReadOnlyList<PartitionCopy> copies, int bytesMax)
    {
        List<(PartitionCopy, List<LogObject>)> chosen = [];
        long bytes = 0;
        int count = 0;
        foreach (PartitionCopy copy in copies)
        {
            List<LogObject> own = [];
            foreach (LogObject stored in Stored(copy).Objects.SkipWhile(stored => stored.NextOffset <= copy.Cursor.FetchOffset))
            {
                if (count > 0 && (bytes + stored.Bytes > bytesMax || count == ObjectsPerRead)) return chosen;
                if (own.Count == 0) chosen.Add((copy, own));
                own.Add(stored);
                bytes += stored.Bytes;
                count++;
            }

            if (own.Count == 0) chosen.Add((copy, own));
        }

        return chosen;
    }

    private Dictionary<PartitionCopy, Fetched> Read(List<(PartitionCopy Copy, List<LogObject> Objects)> chosen, PooledFrame frame)
    {
        Memory<byte> room = frame.Room(chosen.Sum(static each => each.Objects.Sum(static stored => stored.Bytes)));
        List<Task<Fetched>> reads = [];
        foreach ((PartitionCopy copy, List<LogObject> objects) in chosen)
        {
            int bytes = objects.Sum(static stored => stored.Bytes);
            reads.Add(ReadAsync(copy, objects, room[..bytes]));
            room = room[bytes..];
        }

        return chosen.Select(static each => each.Copy).Zip(Task.WhenAll(reads).GetAwaiter().GetResult()).ToDictionary();
    }

    /// <summary>The objects before a bad one are still restored. That is read alone when it comes first.</summary>
    private async Task<Fetched> ReadAsync(PartitionCopy copy, List<LogObject> objects, Memory<byte> room)
    {
        if (objects.Count == 0) return new(default, copy.Source.Range, IsGapToEnd: true);
        int position = 0;
        bool[] isIntact = await Task.WhenAll(objects.Select(stored => CheckAsync(stored, room[position..(position += stored.Bytes)])));
        int good = objects.TakeWhile((_, i) => isIntact[i]).Sum(static stored => stored.Bytes);

        // With --exact, the last object goes on after the end of the copy.
        LogRange range = copy.Source.Range with { End = Math.Max(copy.Source.Range.End, objects[^1].NextOffset) };
        try
        {
            return new(good > 0 ? room[..good] : await Task.Run(() => salvage.Read(copy.Key, objects[0])), range);
        }
        catch (IOException failure) when (IsLasting(failure))
        {
            copy.Fail(new(failure.Message));
            return default;
        }
    }

    private async Task<bool> CheckAsync(LogObject stored, Memory<byte> room)
    {
        try
        {
            return LogObjects.FindDamage(stored, (await store.ReadAsync(stored, room)).Span) is null;
        }
        catch (IOException failure) when (IsLasting(failure))
        {
            return false;
        }
    }
}
