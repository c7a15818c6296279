using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>Resolves --to-earliest and the other reset targets to offsets.</summary>
internal sealed class OffsetTargets(ToolContext context, ClusterClient client, GivenOptions given)
{
    public static readonly Option[] Options =
    [
        new("to-offset", "OFFSET", "To this offset."),
        new("shift-by", "NUMBER", "So many records forward, or back with a negative number."),
        new("to-datetime", "TIME", "To the first record from then on: YYYY-MM-DDTHH:mm:SS.sss, in UTC unless it names a zone."),
        new("by-duration", "DURATION", "To the first record of the last PnDTnHnMnS."),
        new("to-earliest", null, "To the first record."),
        new("to-latest", null, "To the end."),
        new("to-current", null, "To the committed offset."),
        new("from-file", "FILE", "To the offsets in a CSV file."),
    ];

    /// <summary>Called for a partition without a record at or after the timestamp; it gets its log end offset.</summary>
    public required Action<TopicPartition> TooLate { get; init; }

    /// <summary>Called for an offset that is out of range, with the reason and the nearest valid offset, which is used.</summary>
    public required Action<TopicPartition, string, long> Moved { get; init; }

    /// <exception cref="UsageException">Several targets were given.</exception>
    public static void Check(GivenOptions given)
    {
        if (Options.Select(static option => option.Name).Where(given.Has).ToArray() is [var first, .. var others])
        {
            given.Exclude(first, others);
        }
    }

    public static UsageException Missing(GivenOptions given) => given.Refuse(
        "Option '[reset-offsets]' requires one of the following scenarios: "
        + string.Join(", ", Options.Select(static option => $"[{option.Name}]")));

    /// <summary>Returns null when no target was given or the target is a file.</summary>
    public Dictionary<TopicPartition, long>? Find(List<TopicPartition> partitions, Dictionary<TopicPartition, long> current)
    {
        if (given.Has("to-earliest")) return PartitionOffsets.Find(client, partitions, PartitionOffsets.Earliest);
        if (given.Has("to-latest")) return Ends(partitions);
        if (given.Long("to-offset") is { } offset) return WithinLogs(partitions.ToDictionary(static partition => partition, _ => offset));
        if (given.Value("to-datetime") is { } time) return AtTime(partitions, Times.Read(context, time));
        if (given.Value("by-duration") is { } duration) return AtTime(partitions, Times.Ago(context, duration));
        if (given.Has("to-current"))
        {
            return Ends(partitions).ToDictionary(offset => offset.Key, offset => current.GetValueOrDefault(offset.Key, offset.Value));
        }

        if (given.Long("shift-by") is not { } count) return null;
        return WithinLogs(partitions.ToDictionary(static partition => partition, partition => current.TryGetValue(partition, out long known)
            ? known + Math.Min(count, long.MaxValue - known)
            : throw given.Refuse($"Cannot shift offset for partition {partition} since there is no current committed offset")));
    }

    public Dictionary<TopicPartition, long> Ends(IEnumerable<TopicPartition> partitions) =>
        PartitionOffsets.Find(client, partitions, PartitionOffsets.Latest);

    public Dictionary<TopicPartition, long> WithinLogs(Dictionary<TopicPartition, long> wanted)
    {
        Dictionary<TopicPartition, long> starts = PartitionOffsets.Find(client, wanted.Keys, PartitionOffsets.Earliest);
        Dictionary<TopicPartition, long> ends = Ends(wanted.Keys);
        return wanted.ToDictionary(static offset => offset.Key, position =>
        {
            long offset = Math.Max(starts[position.Key], Math.Min(ends[position.Key], position.Value));
            string side = offset < position.Value ? "higher than latest" : "lower than earliest";
            if (offset != position.Value) Moved(position.Key, $"New offset ({position.Value}) is {side} offset", offset);
            return offset;
        });
    }

    private Dictionary<TopicPartition, long> AtTime(List<TopicPartition> partitions, long timeMs)
    {
        Dictionary<TopicPartition, long> offsets = PartitionOffsets.Find(client, partitions, timeMs);
        foreach ((TopicPartition partition, long end) in Ends(partitions.Where(partition => offsets[partition] < 0))
            .InHashOrder(static offset => offset.Key))
        {
            TooLate(partition);
            offsets[partition] = end;
        }

        return offsets;
    }
}
