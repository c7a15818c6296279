using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// Where full segments end that are not on the device yet, each as the name of an empty file. A loss of power may take a segment's last
/// batches and leave the next segment, which looks just like the work of compaction; the name tells one from the other. It is made before
/// that of the next segment, and journaling file systems keep the changes of a directory in order, so no roll has to wait for the disk.
/// </summary>
internal sealed class UnflushedEnds(IFileStore store, string directory)
{
    /// <summary>Apache Kafka clears such names away when it starts: none is left to speak of a segment that it has compacted.</summary>
    public const string Suffix = ".unflushed" + SegmentName.DeletedSuffix;

    private readonly List<long> _ends = [];

    /// <summary>Tells which there are; called once, while loading.</summary>
    public void Found(IEnumerable<long> ends) => _ends.AddRange(ends);

    /// <exception cref="DiskFullException">There is no room for the name.</exception>
    public void Add(long end)
    {
        store.WriteFrom(PathOf(end), 0, []);
        lock (_ends) _ends.Add(end);
    }

    /// <summary>Whether there were records between the end that a segment has now and the next segment.</summary>
    public bool IsAnyLost(long end, long nextBaseOffset)
    {
        lock (_ends) return _ends.Exists(noted => noted > end && noted <= nextBaseOffset);
    }

    /// <summary>Removes those that are flushed or cut off; true when there were any, and the directory has to be synced.</summary>
    public bool Remove(Predicate<long> isOver)
    {
        List<long> over;
        lock (_ends)
        {
            over = _ends.FindAll(isOver);
            _ends.RemoveAll(isOver);
        }

        over.ForEach(end => store.Delete(PathOf(end)));
        return over.Count > 0;
    }

    private string PathOf(long end) => Path.Combine(directory, SegmentName.Of(end, Suffix));
}
