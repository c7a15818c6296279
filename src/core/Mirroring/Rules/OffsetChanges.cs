using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>Which offsets of a group are committed at the destination.</summary>
public static class OffsetChanges
{
    /// <summary>
    /// Those that are above ours, and those that were seen to change at the source, as by a reset. So a group that has moved to the
    /// destination is not set back.
    /// </summary>
    /// <param name="source">The source's offsets, whose records the destination has.</param>
    /// <param name="earlier">The source's offsets when they were last applied.</param>
    /// <param name="ours">The destination's offsets.</param>
    public static GroupOffset[] Plan(IEnumerable<GroupOffset> source, IEnumerable<GroupOffset> earlier, IEnumerable<GroupOffset> ours)
    {
        ILookup<TopicPartition, GroupOffset> before = earlier.ToLookup(static offset => offset.Key());
        ILookup<TopicPartition, GroupOffset> here = ours.ToLookup(static offset => offset.Key());
        return
        [
            .. from offset in source
               let own = here[offset.Key()].FirstOrDefault()
               where own is null || offset.Offset > own.Offset || (offset != own && before[offset.Key()].Any(old => old != offset))
               select offset,
        ];
    }
}
