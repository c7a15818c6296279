using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using KafkaCompatBroker.WebConsole.Records;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>The offsets that a reset would commit, and how many messages the group would then read again or skip.</summary>
internal static class ResetPreview
{
    public const string RowFields =
        "topic topicId partition committed offset lag abortedLag timeMs isUnfinished assumesEarliest aborted readAgain skipped isExact";

    private enum Target
    {
        Start,
        End,
        Time,
        Offset,
        Shift,
    }

    /// <summary>
    /// For all partitions of one topic, or of all topics of the group. Changes nothing. While a row is unfinished, the search for a time
    /// goes on with these rows as "reached".
    /// </summary>
    public static async Task<JsonObject> PlanAsync(ConsoleCall call)
    {
        Target target = call.Given.Choice<Target>("to");
        long at = target is Target.Start or Target.End ? 0 : call.Given.Number<long>("at");
        int? index = call.Given.NumberOrNull<int>("partition");
        call.Session.Cache.Invalidate();
        (ClusterOverview overview, GroupSummary group) = await GroupCalls.FindAsync(call).WithoutHostPool();
        var positions = group.Positions.ToDictionary(static position => position.Partition.Key);
        HashSet<string> topics =
            call.Given.TextOrNull("topic") is { Length: > 0 } topic ? [topic] : [.. positions.Keys.Select(static key => key.Topic)];
        List<LedPartition> partitions = overview.Snapshot.Partitions.FindAll(candidate =>
            topics.Contains(candidate.Topic) && (index ?? candidate.Index) == candidate.Index
            && (target != Target.Shift || StartOf(positions.GetValueOrDefault(candidate.Key)) is not null));
        if (partitions.Count == 0) throw RefusedCallException.Invalid("The group has no such partition, or no commit to move from.");
        var since = target == Target.Time ? await FindRangesSinceAsync(call, partitions, at).WithoutHostPool() : [];
        MessageCounter counter = new(call.Link, overview.Snapshot.Topics);
        return await call.ReadAsync(async () =>
        {
            List<Move> moves = [];
            TimeSearch search = new(call.Link, call.Node.Time, at);
            foreach (LedPartition partition in partitions.OrderBy(static each => each.Topic, StringComparer.Ordinal))
            {
                OffsetRange log = RangeOf(partition, overview.Snapshot.Ranges);
                GroupPosition now = positions.GetValueOrDefault(partition.Key) ?? GroupPosition.Estimate(partition, null, log);
                TimeSearch.Found? timed =
                    target == Target.Time ? await search.FindAsync(partition, RangeOf(partition, since)).WithoutHostPool() : null;
                moves.Add(new(now, StartOf(now), log, timed, target switch
                {
                    Target.Start => log.Start,
                    Target.End => log.End,
                    Target.Time => timed!.Offset,
                    Target.Offset => log.Clamp(at),
                    _ => await counter.ShiftAsync(partition, log, log.Clamp(StartOf(now)!.Value), at).WithoutHostPool(),
                }));
            }

            return new JsonObject { ["offsets"] = await DescribeAsync(call, counter, moves).WithoutHostPool() };
        }).WithoutHostPool();

        // A consumer that is stuck on its first message has no commit. With auto.offset.reset=earliest, that is the first of the log.
        long? StartOf(GroupPosition? position) =>
            position?.Committed ?? (target == Target.Shift && index is not null ? position?.Next : null);
    }

    /// <summary>Refuses rows of a preview that would no longer do what it has shown. A script may give bare offsets instead.</summary>
    public static void RequireCurrent(List<Arguments> rows, GroupSummary group, ClusterSnapshot snapshot)
    {
        var ids = snapshot.Topics.ToDictionary(static topic => topic.Name!, static topic => $"{topic.TopicId}");

        // As doubles, because a page rounds the largest numbers that clients may commit.
        var committed = group.Positions.ToDictionary(static at => at.Partition.Key, static at => (double?)at.Committed);
        foreach (Arguments row in rows.Where(static row => row.TextOrNull("topicId") is not null))
        {
            TopicPartition partition = new(row.Text("topic"), row.Number<int>("partition"));
            if (row.Text("topicId") != ids.GetValueOrDefault(partition.Topic))
            {
                throw new RefusedCallException(HttpStatusCode.Conflict, $"{partition.Topic} has been deleted since the preview.");
            }

            // A share group has no consumers but its members, and its position follows from a lag that changes with every write.
            double? now = committed.GetValueOrDefault(partition);
            if (group.Type != GroupSummary.Share && now != row.NumberOrNull<double>("committed") && now != row.Number<double>("offset"))
            {
                throw new RefusedCallException(
                    HttpStatusCode.Conflict,
                    $"The group has committed in {partition} since the preview. Make sure that its consumers have stopped, and try again.");
            }
        }
    }

    private static async Task<Dictionary<TopicPartition, OffsetRange>> FindRangesSinceAsync(
        ConsoleCall call, List<LedPartition> partitions, long sinceMs)
    {
        var ranges = await call.Link.FindRangesAsync(partitions, sinceMs).WithoutHostPool();
        var ids = partitions.ToDictionary(static partition => partition.Key, static partition => $"{partition.TopicId}");
        foreach (Arguments row in call.Given.Items("reached"))
        {
            TopicPartition key = new(row.Text("topic"), row.Number<int>("partition"));
            if (!ranges.TryGetValue(key, out OffsetRange? range) || ids[key] != row.Text("topicId")) continue;
            ranges[key] = range with { Start = range.Clamp(row.Number<long>("offset")) };
        }

        return ranges;
    }

    private static OffsetRange RangeOf(LedPartition partition, Dictionary<TopicPartition, OffsetRange> ranges) =>
        ranges.GetValueOrDefault(partition.Key) ?? throw new IOException($"{partition.Key} is not available.");

    private static async Task<JsonArray> DescribeAsync(ConsoleCall call, MessageCounter counter, List<Move> moves)
    {
        var unread = await call.Link.FindUnreadAsync(
            call.Node.Image, moves.Select(static move => new ReadPosition(move.Now.Partition.Key, move.Offset))).WithoutHostPool();
        List<JsonNode> rows = [];
        foreach ((GroupPosition now, long? from, OffsetRange log, TimeSearch.Found? timed, long offset) in moves)
        {
            Unread? left = unread.TryGetValue(new(now.Partition.Key, offset), out Unread known) ? known : null;
            JsonObject row = new()
            {
                ["topic"] = now.Partition.Topic,
                ["topicId"] = $"{now.Partition.TopicId}",
                ["partition"] = now.Partition.Index,
                ["committed"] = now.Committed,
                ["offset"] = offset,
                ["lag"] = left?.Count ?? Math.Max(0, log.End - offset),
                ["abortedLag"] = Math.Max(0, left?.Aborted ?? 0),
                ["timeMs"] = (timed?.TimeMs ?? left?.TimestampMs) is >= 0 and var timeMs ? timeMs : null,
                ["isUnfinished"] = timed?.IsUnfinished == true,
            };
            rows.Add(row);

            // Without a commit, nobody knows what the group has read.
            if (from is not { } start) continue;
            long finished = log.Clamp(start - now.Settled);
            OffsetRange passed = OffsetRange.Between(finished, offset);
            var counted = await counter.CountAsync(now.Partition, passed).WithoutHostPool();
            long count = counted?.Messages ?? passed.Count;
            row["assumesEarliest"] = now.OlderLag > 0;
            row["aborted"] = counted?.Aborted;
            row["readAgain"] = (offset < finished ? count : 0) + Math.Clamp(log.End - offset, 0, now.Settled);
            row["skipped"] = offset <= finished ? 0 : now.Settled == 0 ? count : Math.Min(count, now.Lag ?? count);

            // If not, both are upper bounds.
            row["isExact"] = counted is not null && now.Settled == 0;
        }

        return new([.. rows]);
    }

    private sealed record Move(GroupPosition Now, long? From, OffsetRange Log, TimeSearch.Found? Timed, long Offset);
}
