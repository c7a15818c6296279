using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// Keeps <see cref="Segment.StateMadeOverDamage"/> across restarts, as an empty file OFFSET.replay. Snapshots and transaction indexes from
/// that segment on may be wrong, so a start makes them anew. Apache Kafka ignores the file; a stale one costs one such start.
/// Used under the lock of the log's files.
/// </summary>
internal sealed class ReplayMarks(IFileStore store, string directory)
{
    private const string Suffix = ".replay";

    private readonly List<long> _offsets = [];

    /// <summary>The lowest marked offset; <see cref="long.MaxValue"/> without a mark.</summary>
    public long First => _offsets.Count > 0 ? _offsets.Min() : long.MaxValue;

    /// <summary>Registers the marks among the files of the directory; called once, while loading.</summary>
    public void Found(string[] fileNames) => _offsets.AddRange(SegmentName.OffsetsIn(fileNames, Suffix));

    /// <summary>Marks segments durably. Call it before the state that was made over their damage is written.</summary>
    /// <exception cref="DiskFullException">There is no room for a name.</exception>
    public void AddDue(ReadOnlySpan<Segment> segments, SyncedWrites writes)
    {
        foreach (Segment segment in segments)
        {
            if (segment.StateMadeOverDamage == DerivedState.None || _offsets.Contains(segment.BaseOffset)) continue;

            writes.Write(PathOf(segment.BaseOffset), []);
            writes.SyncDirectory(directory);
            _offsets.Add(segment.BaseOffset);
        }
    }

    /// <summary>Removes the marks that no segment needs. Call it when the state that was made anew is durable.</summary>
    public void RemoveObsolete(ReadOnlySpan<Segment> segments)
    {
        for (int at = _offsets.Count - 1; at >= 0; at--)
        {
            int floor = SegmentList.Floor(segments, _offsets[at]);
            if (floor >= 0 && segments[floor].StateMadeOverDamage != DerivedState.None) continue;

            store.Delete(PathOf(_offsets[at]));
            _offsets.RemoveAt(at);
        }
    }

    private string PathOf(long offset) => Path.Combine(directory, SegmentName.Of(offset, Suffix));
}
