using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using KafkaCompatBroker.WebConsole.Records;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Browses, searches, follows and deletes records.</summary>
internal static class RecordCalls
{
    private const int RecordsMax = 50;
    private const int ListedFieldBytesMax = 2 * 1024;
    private const int WholeFieldBytesMax = 8 * 1024 * 1024;

    // In the worst case a search costs this many comparisons for each byte of a record.
    private const int SearchTextLengthMax = 500;

    private enum Origin
    {
        Newest,
        Oldest,
        Time,
        Offset,

        /// <summary>The newest of those that came since the last call.</summary>
        Live,
    }

    /// <summary>Runs one step of a search. The next step takes the same arguments and the cursor of the response.</summary>
    public static async Task<JsonObject> SearchAsync(ConsoleCall call)
    {
        Arguments given = call.Given;
        Origin origin = given.TextOrNull("from") is null ? Origin.Newest : given.Choice<Origin>("from");
        TextFilter text = new(SearchTextOf(given, "text"));
        FieldFilter fields = new(SearchTextOf(given, "where"), LocalTimesOf(given));
        Topic topic = await FindReadableAsync(call).WithoutHostPool();
        List<LedPartition> partitions =
            given.NumberOrNull<int>("partition") is { } index ? [PartitionOf(topic, index)] : [.. LedPartition.AllOf(topic)];
        Dictionary<int, OffsetRange> cursor = [];
        foreach (Arguments range in given.Items("cursor"))
        {
            cursor[range.Number<int>("partition")] = new(range.Number<long>("start"), range.Number<long>("end"));
        }

        Dictionary<TopicPartition, OffsetRange> logs = await (origin == Origin.Time
            ? call.Link.FindRangesAsync(partitions, given.Number<long>("at"))
            : call.Link.FindRangesAsync(partitions)).WithoutHostPool();
        long first = origin == Origin.Offset ? given.Number<long>("at") : 0;
        List<(LedPartition Partition, OffsetRange Range)> ranges =
        [
            .. partitions.Where(partition => logs.ContainsKey(partition.Key))
                .Select(partition => (partition, Narrow(logs[partition.Key], cursor.GetValueOrDefault(partition.Index), origin, first))),
        ];
        RecordDecoder decoder = DecoderOf(call);
        RecordSearch search = new(call.Link, decoder, text, fields, call.WorkAsync, call.Node.Time)
        {
            IsBackward = origin is Origin.Newest or Origin.Live,
            Keep = (partition, batch, record) => FoundRecord.Of(partition, batch, record, decoder, ListedFieldBytesMax),
            FindsUnevaluated = given.Flag("unevaluated"),
        };
        (List<FoundRecord> found, List<PartitionScan> scans) =
            await call.ReadAsync(() => search.RunAsync(ranges, RecordsMax, call.Cancellation)).WithoutHostPool();
        foreach ((PartitionScan scan, (_, OffsetRange range)) in scans.Zip(ranges))
        {
            cursor[scan.Index] = origin == Origin.Live ? range : scan.Rest;
        }

        return new()
        {
            ["records"] = found.ToJson(static record => record.Json),
            ["cursor"] = cursor.ToJson(
                static entry => new JsonObject { ["partition"] = entry.Key, ["start"] = entry.Value.Start, ["end"] = entry.Value.End }),
            ["total"] = ranges.Sum(static entry => entry.Range.Count),
            ["left"] = scans.Sum(static scan => scan.Rest.Count),
            ["unavailable"] = partitions.Where(partition => !logs.ContainsKey(partition.Key)).ToJson(static partition => partition.Index),
            ["hasSkipped"] = scans.Exists(static scan => scan.Unevaluated > 0),
            ["unevaluated"] = scans.Sum(static scan => scan.Unevaluated),
            ["doubt"] = search.FirstDoubt,
        };
    }

    /// <summary>One record, whole.</summary>
    public static async Task<JsonObject> ReadAsync(ConsoleCall call)
    {
        LedPartition partition = PartitionOf(await FindReadableAsync(call).WithoutHostPool(), call.Given.Number<int>("partition"));
        long offset = Math.Clamp(call.Given.Number<long>("offset"), -1, long.MaxValue - 1);
        RecordDecoder decoder = DecoderOf(call);
        RecordSearch search = new(call.Link, decoder, new(""), new(""), call.WorkAsync, call.Node.Time)
        {
            Keep = (index, batch, record) => FoundRecord.Of(index, batch, record, decoder, WholeFieldBytesMax),
        };
        (List<FoundRecord> found, _) =
            await call.ReadAsync(() => search.RunAsync([(partition, new(offset, offset + 1))], 1, call.Cancellation)).WithoutHostPool();
        return found.FirstOrDefault()?.Json
            ?? throw new RefusedCallException(HttpStatusCode.NotFound, $"{partition.Key} has no record at that offset, or no longer.");
    }

    /// <summary>Moves the start of every partition to its end. The topic, its configs and the offsets of groups stay.</summary>
    public static async Task<JsonObject> DeleteAllAsync(ConsoleCall call)
    {
        const long HighWatermark = -1;
        Topic topic = await call.Link.FindTopicAsync(call.Given.Text("topic")).WithoutHostPool();
        List<LedPartition> partitions = [.. LedPartition.AllOf(topic)];
        if (partitions.Exists(static partition => partition.Leader < 0)) RefusedCallException.ThrowIfError(ErrorCode.LeaderNotAvailable);
        DeleteRecordsResponse[] responses = await Task.WhenAll(
            from partition in partitions
            group KeyValuePair.Create(partition.Key, HighWatermark) by partition.Leader into led
            select call.Link.SendAsync(PartitionRequests.DeleteRecords(led, ClusterLink.ChangeTimeoutMs), led.Key)).WithoutHostPool();
        foreach (var result in responses.SelectMany(static response => response.Topics).SelectMany(static emptied => emptied.Partitions))
        {
            RefusedCallException.ThrowIfError(result.ErrorCode, result.ErrorCode == ErrorCode.PolicyViolation ? Explain() : null);
        }

        return [];

        // The response has no message.
        string Explain() => call.Node.Image.CopyRefusal(topic.Name!)
            ?? TopicRules.None.Update(call.Node.Config.Resolver, call.Node.Image)
                .CheckDeleteRecords(topic.Name!, call.Session.Principal)
            ?? "Only a topic whose cleanup.policy includes delete can be emptied.";
    }

    public static LedPartition PartitionOf(Topic topic, int index)
    {
        LedPartition partition = LedPartition.AllOf(topic).ElementAtOrDefault(index)
            ?? throw new RefusedCallException(HttpStatusCode.NotFound, $"{topic.Name} has no partition {index}.");
        if (partition.Leader < 0) RefusedCallException.ThrowIfError(ErrorCode.LeaderNotAvailable);
        return partition;
    }

    private static RecordDecoder DecoderOf(ConsoleCall call) => new(call.Given.Text("topic"), call.Registry, call.Cancellation);

    private static string SearchTextOf(Arguments given, string name) =>
        (given.TextOrNull(name) ?? "") is { Length: <= SearchTextLengthMax } text
        ? text : throw RefusedCallException.Invalid($"{name} is longer than {SearchTextLengthMax} characters.");

    // The browser knows the user's time zone, and a node may have no table of zones.
    private static Dictionary<string, long> LocalTimesOf(Arguments given) => given.Items("localTimes")
        .DistinctBy(static time => time.Text("text")).ToDictionary(static time => time.Text("text"), static time => time.Number<long>("ms"));

    // A fetch would be refused, too, but an empty topic needs none.
    private static async Task<Topic> FindReadableAsync(ConsoleCall call)
    {
        Topic topic = await call.Link.FindTopicAsync(call.Given.Text("topic")).WithoutHostPool();
        return new AuthorizedOperations(topic.TopicAuthorizedOperations).Has(AclOperation.Read)
            ? topic : throw RefusedCallException.Forbidden($"{call.Session.Principal} may not read {topic.Name}.");
    }

    private static OffsetRange Narrow(OffsetRange log, OffsetRange? cursor, Origin origin, long first) =>
        cursor is null ? log with { Start = log.Clamp(first) }
        : origin == Origin.Live ? log with { Start = log.Clamp(cursor.End) }
        : new(log.Clamp(cursor.Start), log.Clamp(Math.Max(cursor.Start, cursor.End)));
}
