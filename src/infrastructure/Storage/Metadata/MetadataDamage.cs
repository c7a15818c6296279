using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>Offsets of the metadata log that are damaged or missing.</summary>
/// <param name="Segment">The base offset of the segment. Missing offsets are a range of no bytes at the start of the next one.</param>
/// <param name="Range">The bytes and offsets.</param>
/// <param name="Before">Where the log ends if it is cut here.</param>
/// <param name="MayBeUnwritten">Whether a crash can have left this, provided that the records were not synced.</param>
public sealed record MetadataDamage(long Segment, DamagedRange Range, LogPosition Before, bool MayBeUnwritten)
{
    /// <summary>Whether nothing follows in the log.</summary>
    public bool IsTail => Range.NextOffset == long.MaxValue;
}
