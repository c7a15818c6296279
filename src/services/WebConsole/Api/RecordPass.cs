using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using KafkaCompatBroker.WebConsole.Records;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>
/// One step through all matches of a search, for an export or a replay. The first step fixes the ends, so a pass never meets what it has
/// written itself. The caller holds the cursor, so a pass ends with its page, its connection or its session.
/// </summary>
/// <param name="Response">Has the ranges of this step, and as the cursor what is left of them.</param>
internal sealed record RecordPass(List<(int Partition, FoundRecord Record)> Found, JsonObject Response)
{
    /// <summary>No step of a replay copies more.</summary>
    public const int CopiesMax = (StepBytesMax / FoundRecord.CopyBytes) + 1;

    // Of the records of a step. One more record may exceed it.
    private const int StepBytesMax = 4 * 1024 * 1024;

    private static readonly OffsetListing Stable = new() { IsReadCommitted = true, TimeoutMs = ClusterLink.ChangeTimeoutMs };

    /// <param name="copies">Takes only committed records.</param>
    public static async Task<RecordPass> RunAsync(ConsoleCall call, RecordQuestion question, bool copies, RecordKeeper keep)
    {
        if (question.Origin == SearchOrigin.Live) throw RefusedCallException.Invalid("A live search has no end. Choose another order.");
        Topic topic = await question.FindTopicAsync().WithoutHostPool();
        if (call.Given.TextOrNull("topicId") is { } id && id != $"{topic.TopicId}")
        {
            throw new RefusedCallException(HttpStatusCode.NotFound, $"{topic.Name} has been deleted and created again.");
        }

        List<LedPartition> partitions = question.PartitionsOf(topic);
        if (question.Cursor.Count > 0) partitions.RemoveAll(each => !question.Cursor.ContainsKey(each.Index));
        var ranges = await question.FindRangesAsync(partitions).WithoutHostPool();
        long total = ranges.Sum(static each => each.Range.Count);
        if (copies)
        {
            var ends = await call.Link.OptionalBrokers.FindOffsetsAsync(partitions, OffsetListing.Latest, Stable).WithoutHostPool();
            ranges = [.. ranges.Where(each => ends.ContainsKey(each.Partition.Key))
                .Select(each => (each.Partition, each.Range with { End = each.Range.Clamp(ends[each.Partition.Key]) }))];
        }

        // A result without them would look complete.
        if (partitions.Except(ranges.Select(static each => each.Partition)).FirstOrDefault() is { } missing)
        {
            throw new RefusedCallException(HttpStatusCode.ServiceUnavailable, $"{missing.Key} cannot be read now.");
        }

        ranges.RemoveAll(static each => each.Range.Count == 0);
        RecordSearch search = question.CreateSearch(keep, keptBytesMax: StepBytesMax, copies: copies);
        (var found, List<PartitionScan> scans) =
            await call.ReadAsync(() => search.RunInOrderAsync(ranges, call.Cancellation)).WithoutHostPool();
        return new(found, new()
        {
            ["topicId"] = $"{topic.TopicId}",
            ["ranges"] = RecordQuestion.ToJson(ranges.Select(static each => KeyValuePair.Create(each.Partition.Index, each.Range))),
            ["cursor"] = RecordQuestion.ToJson(
                scans.Where(static scan => scan.Rest.Count > 0).Select(static scan => KeyValuePair.Create(scan.Index, scan.Rest))),
            ["total"] = total,
            ["left"] = scans.Sum(static scan => scan.Rest.Count),
            ["unstable"] = total - ranges.Sum(static each => each.Range.Count),
            ["unevaluated"] = scans.Sum(static scan => scan.Unevaluated),
            ["doubt"] = search.FirstDoubt,
        });
    }
}
