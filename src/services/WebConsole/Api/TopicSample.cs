using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using KafkaCompatBroker.WebConsole.Records;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>What the newest records of a topic say about its producers. It is empty for a user who may not read them.</summary>
internal sealed class TopicSample
{
    private const int RecordsMax = 200;
    private const int PartitionsMax = 24;

    // Enough to tell the format.
    private const int DecodedLengthMax = 256;

    // The newest first.
    private readonly List<JsonObject> _records;

    private TopicSample(List<JsonObject> records, bool isComplete) => (_records, IsComplete) = (records, isComplete);

    /// <summary>False if the user may not read the topic, or a partition did not respond. Then an empty sample says nothing.</summary>
    public bool IsComplete { get; }

    public bool IsEmpty => _records.Count == 0;

    public int KeyCount => Keys.Count();

    /// <summary>Those that have put every key where it is: all of them for a topic without keys.</summary>
    public Partitioner[] Partitioners => [.. Enum.GetValues<Partitioner>().Where(partitioner => KeysExplainedBy(partitioner) == KeyCount)];

    private IEnumerable<JsonObject> Keys =>
        _records.Where(static record => record["keyId"] is not null).DistinctBy(static record => (long)record["keyId"]!);

    public static async Task<TopicSample> TakeAsync(ConsoleCall call, Topic topic)
    {
        if (!topic.Allows(AclOperation.Read)) return new([], isComplete: false);
        List<LedPartition> partitions = [.. LedPartition.AllOf(topic)];
        var logs = await call.Link.FindRangesAsync(partitions).WithoutHostPool();
        List<(LedPartition, OffsetRange)> ranges =
        [
            .. partitions.Where(each => logs.GetValueOrDefault(each.Key)?.Count > 0).Take(PartitionsMax)
                .Select(each => (each, logs[each.Key])),
        ];
        RecordDecoder decoder = new(topic.Name!, call.Registry, call.Cancellation);
        RecordSearch search = new(call.Link, decoder, new(""), new(""), call.WorkAsync, call.Node.Time) { IsBackward = true, Keep = Keep };
        (List<FoundRecord> found, _) = await call.ReadAsync(() => search.RunAsync(ranges, RecordsMax, call.Cancellation)).WithoutHostPool();
        return new(found.ConvertAll(static record => record.Json!), isComplete: logs.Count == partitions.Count);

        FoundRecord? Keep(int partition, RecordBatchView batch, RecordView record)
        {
            if (batch.IsControl) return null;
            JsonObject json = new() { ["key"] = FormOf(record, isKey: true), ["value"] = FormOf(record, isKey: false) };
            if (record.Key.IsEmpty) return new(record.Offset, record.TimestampMs, json);
            json["keyId"] = ((long)partition << 32) | System.IO.Hashing.XxHash32.HashToUInt32(record.Key);
            foreach (Partitioner each in Enum.GetValues<Partitioner>())
            {
                json[$"{each}"] = each.PartitionOf(record.Key, partitions.Count) == partition;
            }

            return new(record.Offset, record.TimestampMs, json);
        }

        JsonObject? FormOf(RecordView record, bool isKey) =>
            (isKey ? record.Key : record.Value).IsEmpty ? null : FoundRecord.FormOf(decoder.Decode(record, isKey, DecodedLengthMax)!);
    }

    public int KeysExplainedBy(Partitioner partitioner) => Keys.Count(record => (bool)record[$"{partitioner}"]!);

    /// <summary>The different formats and schemas of the keys or values, the newest first.</summary>
    public JsonArray FormsOf(string name) => _records.Select(record => record[name]).OfType<JsonNode>()
        .DistinctBy(static form => form.ToJsonString()).ToJson(static form => form.DeepClone());
}
