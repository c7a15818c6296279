using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// Records the end offsets of full segments that are not flushed yet, each as the name of an empty file. A power loss may drop a segment's
/// last batches and keep the next segment, which looks just like compaction; the file tells the two apart. It is created before the next
/// segment, and journaling file systems keep directory changes in order, so a roll never waits for the disk.
/// </summary>
internal sealed class UnflushedEnds(IFileStore store, string directory)
{
    /// <summary>Apache Kafka deletes such files when it starts, so none is left for a segment that it later compacts.</summary>
    public const string Suffix = ".unflushed" + SegmentName.DeletedSuffix;

    private readonly List<long> _ends = [];

    /// <summary>Registers the files found on disk; called once, while loading.</summary>
    public void Found(string[] fileNames) => _ends.AddRange(SegmentName.OffsetsIn(fileNames, Suffix));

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
    public bool Remove(Predicate<long> isObsolete)
    {
        List<long> obsolete;
        lock (_ends)
        {
            obsolete = _ends.FindAll(isObsolete);
            _ends.RemoveAll(isObsolete);
        }

        obsolete.ForEach(end => store.Delete(PathOf(end)));
        return obsolete.Count > 0;
    }

    private string PathOf(long end) => Path.Combine(directory, SegmentName.Of(end, Suffix));
}
