using System.Text.Json.Nodes;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Strays;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Mirrors.Strays;

/// <summary>The table of stray logs. The copies of a partition that are alike share a row, and so do the empty partitions.</summary>
internal static class StrayList
{
    public static void Write(ToolContext context, IEnumerable<StrayTopic> topics, IReadOnlySet<Uuid> liveIds)
    {
        TextTable table = new(
            Column.Names("TOPIC"), new("ID", 22, Grows: true), new("KIND", 13), new("PARTITION", 9, Grows: true),
            new("BROKERS", 7, Grows: true), new("OFFSETS", 9, Grows: true), new("EPOCH", 5), new("SIZE", 9), new("KEPT UNTIL", 0));
        foreach (StrayTopic topic in topics)
        {
            string kind = KindOf(topic, liveIds);
            var rows = topic.Strays.OrderBy(static stray => (stray.Name.Partition, -stray.LastEpoch, -stray.Range.End))
                .GroupBy(static stray =>
                    (stray.Range.IsEmpty ? -1 : stray.Name.Partition, Offsets(stray), stray.LastEpoch, stray.DeadlineMs is null));
            foreach (IGrouping<(int, string, int, bool), StrayReplica> alike in rows)
            {
                StrayReplica first = alike.First();
                table.Add(
                    topic.Name, topic.Id, kind, Runs(alike.Select(static stray => stray.Name.Partition)),
                    string.Join(',', alike.Select(static stray => stray.Broker).Distinct().Order()), Offsets(first),
                    TextTable.CellUnlessNegative(first.LastEpoch), CopyReport.Size(alike.Max(static stray => stray.Bytes)),
                    alike.Min(static stray => stray.DeadlineMs) is { } deadlineMs ? Time(deadlineMs) : "you decide");
            }
        }

        table.Write(context);
    }

    /// <summary>Unlike the table, it has each log by itself.</summary>
    public static void WriteJson(ToolContext context, IEnumerable<StrayTopic> topics, IReadOnlySet<Uuid> liveIds) =>
        JsonOutput.Write(context.Out, new()
        {
            ["topics"] = JsonOutput.List(topics, topic => new JsonObject
            {
                ["name"] = topic.Name,
                ["id"] = topic.Id,
                ["kind"] = KindOf(topic, liveIds),
                ["logs"] = JsonOutput.List(topic.Strays.OrderBy(static stray => (stray.Name.Partition, stray.Broker)), ToJson),
            }),
        });

    public static string Offsets(StrayReplica stray) =>
        stray.Failure is not null ? "unreadable" : stray.Range.IsEmpty ? "none" : $"{stray.Range.Start}-{stray.Range.End - 1}";

    private static string KindOf(StrayTopic topic, IReadOnlySet<Uuid> liveIds) =>
        topic.Strays[0].IsTruncatedEnd ? "truncated-end" : liveIds.Contains(topic.TopicId) ? "old-replica" : "lost-topic";

    private static JsonObject ToJson(StrayReplica stray) => new()
    {
        ["partition"] = stray.Name.Partition,
        ["broker"] = stray.Broker,
        ["id"] = stray.Id,
        ["path"] = stray.Path,
        ["startOffset"] = stray.Failure is null ? stray.Range.Start : null,
        ["endOffset"] = stray.Failure is null ? stray.Range.End : null,
        ["epoch"] = JsonOutput.UnlessNegative(stray.LastEpoch),
        ["bytes"] = stray.Bytes,
        ["keptUntilMs"] = stray.DeadlineMs,
        ["error"] = stray.Failure,
    };

    // log.kept.retention.ms may reach beyond the calendar.
    private static string Time(long ms) => CopyReport.Time(Math.Min(ms, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    /// <summary>Numbers as in 0-3,7.</summary>
    private static string Runs(IEnumerable<int> numbers) => string.Join(
        ',',
        numbers.Distinct().Order().Index().GroupBy(static each => each.Item - each.Index, static each => each.Item)
            .Select(static run => run.Count() == 1 ? $"{run.First()}" : $"{run.First()}-{run.Last()}"));
}
