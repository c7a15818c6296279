using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>Finds the offsets that --to-earliest and its like stand for.</summary>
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

    /// <summary>Told of a partition that has no record as late as the time, and gets its end.</summary>
    public required Action<TopicPartition> TooLate { get; init; }

    /// <summary>Told of an offset outside its log: what is wrong with it, and the nearest one, which is taken.</summary>
    public required Action<TopicPartition, string, long> Moved { get; init; }

    /// <exception cref="UsageException">Several targets were given.</exception>
    public static void Check(GivenOptions given)
    {
        if (Options.Select(static one => one.Name).Where(given.Has).ToArray() is [var first, .. var others]) given.Exclude(first, others);
    }

    public static UsageException Missing(GivenOptions given) => given.Refuse(
        "Option '[reset-offsets]' requires one of the following scenarios: "
        + string.Join(", ", Options.Select(static option => $"[{option.Name}]")));

    /// <summary>Null when no target was given, or a file.</summary>
    public Dictionary<TopicPartition, long>? Find(List<TopicPartition> partitions, Dictionary<TopicPartition, long> current)
    {
        if (given.Has("to-earliest")) return PartitionOffsets.Find(client, partitions, PartitionOffsets.Earliest);
        if (given.Has("to-latest")) return Ends(partitions);
        if (given.Long("to-offset") is { } offset) return WithinLogs(partitions.ToDictionary(static one => one, _ => offset));
        if (given.Value("to-datetime") is { } time) return AtTime(partitions, Times.Read(context, time));
        if (given.Value("by-duration") is { } duration) return AtTime(partitions, Times.Ago(context, duration));
        if (given.Has("to-current"))
            return Ends(partitions).ToDictionary(one => one.Key, one => current.GetValueOrDefault(one.Key, one.Value));
        if (given.Long("shift-by") is not { } count) return null;
        return WithinLogs(partitions.ToDictionary(static one => one, one => current.TryGetValue(one, out long known)
            ? known + Math.Min(count, long.MaxValue - known)
            : throw given.Refuse($"Cannot shift offset for partition {one} since there is no current committed offset")));
    }

    public Dictionary<TopicPartition, long> Ends(IEnumerable<TopicPartition> partitions) =>
        PartitionOffsets.Find(client, partitions, PartitionOffsets.Latest);

    public Dictionary<TopicPartition, long> WithinLogs(Dictionary<TopicPartition, long> wanted)
    {
        Dictionary<TopicPartition, long> starts = PartitionOffsets.Find(client, wanted.Keys, PartitionOffsets.Earliest);
        Dictionary<TopicPartition, long> ends = Ends(wanted.Keys);
        return wanted.ToDictionary(static one => one.Key, one =>
        {
            long offset = Math.Max(starts[one.Key], Math.Min(ends[one.Key], one.Value));
            string side = offset < one.Value ? "higher than latest" : "lower than earliest";
            if (offset != one.Value) Moved(one.Key, $"New offset ({one.Value}) is {side} offset", offset);
            return offset;
        });
    }

    private Dictionary<TopicPartition, long> AtTime(List<TopicPartition> partitions, long timeMs)
    {
        Dictionary<TopicPartition, long> offsets = PartitionOffsets.Find(client, partitions, timeMs);
        foreach ((TopicPartition one, long end) in Ends(partitions.Where(one => offsets[one] < 0)).InHashOrder(static one => one.Key))
        {
            TooLate(one);
            offsets[one] = end;
        }

        return offsets;
    }
}
