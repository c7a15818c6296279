using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using KafkaCompatBroker.WebConsole.Records;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Where a search begins.</summary>
internal enum SearchOrigin
{
    Newest,
    Oldest,
    Time,
    Offset,

    /// <summary>The newest of those that came since the last call.</summary>
    Live,
}

/// <summary>The arguments that a search, its export and its replay share, so that all three find the same records.</summary>
internal sealed class RecordQuestion
{
    // In the worst case a search costs this many comparisons for each byte of a record.
    private const int SearchTextLengthMax = 500;
    private const int ColumnsMax = 12;

    private readonly ConsoleCall _call;
    private readonly TextFilter _text;
    private readonly FieldFilter _fields;
    private readonly List<FieldPath> _columns;
    private readonly RecordDecoder _decoder;
    private readonly Dictionary<int, double?> _reachedMs = [];

    public RecordQuestion(ConsoleCall call)
    {
        Arguments given = call.Given;
        _call = call;
        _text = new(given.TextOrNull("text", SearchTextLengthMax) ?? "");

        // The browser knows the user's time zone, and a node may have no table of zones.
        Dictionary<string, int> zoneOffsets = [];
        foreach (Arguments date in given.Items("zoneOffsets")) zoneOffsets[date.Text("text")] = date.Number<int>("ms");
        _fields = new(given.TextOrNull("where", SearchTextLengthMax) ?? "", zoneOffsets);
        _columns = given.Items("fields") is { Count: <= ColumnsMax } columns
            ? columns.ConvertAll(static column => FieldPath.Parse(column.TextOrNull("path", SearchTextLengthMax) ?? ""))
            : throw RefusedCallException.Invalid($"fields has more than {ColumnsMax} columns.");
        _decoder = new(given.Text("topic"), call.Registry, call.Cancellation);
        Origin = given.TextOrNull("from") is null ? SearchOrigin.Newest : given.Choice<SearchOrigin>("from");
        foreach (Arguments range in given.Items("cursor"))
        {
            int partition = range.Number<int>("partition");
            Cursor[partition] = new(range.Number<long>("start"), range.Number<long>("end"));
            _reachedMs[partition] = range.NumberOrNull<double>("reached");
        }
    }

    public SearchOrigin Origin { get; }

    /// <summary>By partition, the ranges that earlier steps have left.</summary>
    public Dictionary<int, OffsetRange> Cursor { get; } = [];

    public static JsonArray ToJson(IEnumerable<KeyValuePair<int, OffsetRange>> cursor) => cursor.ToJson(
        static entry => new JsonObject { ["partition"] = entry.Key, ["start"] = entry.Value.Start, ["end"] = entry.Value.End });

    /// <summary>The cursor after a step of a search. A partition that could not be read keeps its place.</summary>
    public JsonArray Advance(List<PartitionScan> scans, IEnumerable<OffsetRange> ranges)
    {
        foreach ((PartitionScan scan, OffsetRange range) in scans.Zip(ranges))
        {
            (Cursor[scan.Index], _reachedMs[scan.Index]) = Origin == SearchOrigin.Live ? (range, null) : (scan.Rest, scan.ReachedMs);
        }

        JsonArray cursor = ToJson(Cursor);
        foreach ((JsonNode? entry, int partition) in cursor.Zip(Cursor.Keys)) entry!["reached"] = _reachedMs[partition];
        return cursor;
    }

    // A fetch would be refused, too, but an empty topic needs none.
    public async Task<Topic> FindTopicAsync()
    {
        Topic topic = await _call.Link.FindTopicAsync(_call.Given.Text("topic")).WithoutHostPool();
        return topic.Allows(AclOperation.Read)
            ? topic : throw RefusedCallException.Forbidden($"{_call.Session.Principal} may not read {topic.Name}.");
    }

    public List<LedPartition> PartitionsOf(Topic topic) =>
        _call.Given.NumberOrNull<int>("partition") is { } index ? [RecordCalls.PartitionOf(topic, index)] : [.. LedPartition.AllOf(topic)];

    /// <summary>What is left to search. Partitions whose leader does not respond are left out.</summary>
    public async Task<List<(LedPartition Partition, OffsetRange Range)>> FindRangesAsync(List<LedPartition> partitions)
    {
        Dictionary<TopicPartition, OffsetRange> logs = await (Origin == SearchOrigin.Time
            ? _call.Link.FindRangesAsync(partitions, _call.Given.Number<long>("at"))
            : _call.Link.FindRangesAsync(partitions)).WithoutHostPool();
        long first = Origin == SearchOrigin.Offset ? _call.Given.Number<long>("at") : 0;
        return [.. partitions.Where(each => logs.ContainsKey(each.Key)).Select(each => (each, Narrow(logs[each.Key], each.Index)))];

        OffsetRange Narrow(OffsetRange log, int index) =>
            Cursor.GetValueOrDefault(index) is not { } left ? log with { Start = log.Clamp(first) }
            : Origin == SearchOrigin.Live ? log with { Start = log.Clamp(left.End) }
            : new(log.Clamp(left.Start), log.Clamp(Math.Max(left.Start, left.End)));
    }

    /// <param name="copies">Reads only committed records, and does not decode those that it keeps.</param>
    public RecordSearch CreateSearch(RecordKeeper keep, bool isBackward = false, long keptBytesMax = long.MaxValue, bool copies = false) =>
        new(_call.Link, _decoder, _text, _fields, _call.WorkAsync, _call.Node.Time)
        {
            Keep = keep,
            IsBackward = isBackward,
            KeptBytesMax = keptBytesMax,
            IsCommittedOnly = copies,
            KeepsDecoded = !copies,
            IsLive = Origin == SearchOrigin.Live,
            ReachedMs = _reachedMs,
            SinceMs = Origin == SearchOrigin.Time ? _call.Given.Number<long>("at") : null,
            UntilMs = _call.Given.NumberOrNull<long>("until"),
            FindsUnevaluated = _call.Given.Flag("unevaluated"),
        };

    /// <summary>A record as JSON, with the fields that were chosen as columns. Those are read from the whole record.</summary>
    public FoundRecord Describe(int partition, RecordBatchView batch, RecordView record, int fieldBytesMax)
    {
        FoundRecord found = FoundRecord.Of(partition, batch, record, _decoder, fieldBytesMax);
        if (_columns.Count == 0 || batch.IsControl) return found;
        RecordFields fields = new(_decoder);
        List<FieldValue> cells = [];
        foreach (FieldPath path in _columns)
        {
            try
            {
                cells.Add(fields.Find(record, path));
            }
            catch (WorkBudgetException cause)
            {
                _decoder.IsOverBudget = true;
                cells.Add(FieldValue.Unreadable(cause.Message));
            }
        }

        found.Json!["fields"] = cells.ToJson(
            cell => new JsonObject { ["text"] = cell.Text?[..Math.Min(cell.Text.Length, fieldBytesMax)], ["problem"] = cell.Problem });
        return found with { HeapBytes = found.HeapBytes + cells.Sum(static cell => 256 + (2L * (cell.Text?.Length ?? 0))) };
    }
}
