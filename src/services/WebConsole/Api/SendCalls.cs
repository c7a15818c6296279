using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Sends one record, and tells the form beforehand how the topic's own records are written.</summary>
internal static class SendCalls
{
    public static async Task<JsonObject> SampleAsync(ConsoleCall call)
    {
        Topic topic = await call.Link.FindTopicAsync(call.Given.Text("topic")).WithoutHostPool();
        TopicSample sample = await TopicSample.TakeAsync(call, topic).WithoutHostPool();
        JsonObject response = new()
        {
            ["partitions"] = topic.Partitions.Length,
            ["keys"] = sample.KeyCount,
            ["partitioners"] = Enum.GetValues<Partitioner>()
                .ToJson(each => new JsonObject { ["name"] = $"{each}", ["explained"] = sample.KeysExplainedBy(each) }),
        };
        foreach (string name in (string[])["key", "value"])
        {
            JsonArray forms = sample.FormsOf(name);

            // Records without keys show that nobody reads keys, but tombstones say nothing about the values before them.
            bool isFree = forms.Count == 0 && sample.IsComplete && (sample.IsEmpty || name == "key")
                && !await MayExistAsync(call, $"{topic.Name}-{name}").WithoutHostPool();
            response[name] = new JsonObject { ["forms"] = forms, ["isFree"] = isFree };
        }

        return response;
    }

    /// <summary>Takes the arguments of <see cref="SendAsync"/>. Returns the schemas, and the key's partition by each partitioner.</summary>
    public static async Task<JsonObject> PreviewAsync(ConsoleCall call)
    {
        int count = (await call.Link.FindTopicAsync(call.Given.Text("topic")).WithoutHostPool()).Partitions.Length;
        OutgoingField key = await OutgoingField.EncodeAsync(call, "key").WithoutHostPool();
        OutgoingField value = await OutgoingField.EncodeAsync(call, "value").WithoutHostPool();
        return new()
        {
            ["key"] = key.ToJson(),
            ["value"] = value.ToJson(),
            ["partitions"] = key.Bytes is not { } bytes ? null : new JsonObject(
                Enum.GetValues<Partitioner>().Select(each => KeyValuePair.Create($"{each}", (JsonNode?)each.PartitionOf(bytes, count)))),
        };
    }

    public static async Task<JsonObject> SendAsync(ConsoleCall call)
    {
        if (!call.Given.Has("value"))
        {
            throw RefusedCallException.Invalid("value is missing. Give it in Base64, or as null for a tombstone, which deletes the key.");
        }

        Topic topic = await call.Link.FindTopicAsync(call.Given.Text("topic")).WithoutHostPool();
        OutgoingField key = await OutgoingField.EncodeAsync(call, "key").WithoutHostPool();
        OutgoingField value = await OutgoingField.EncodeAsync(call, "value").WithoutHostPool();
        if ((key.Problem ?? value.Problem) is { } problem) throw RefusedCallException.Invalid(problem);
        LedPartition partition = RecordCalls.PartitionOf(
            topic, call.Given.NumberOrNull<int>("partition") ?? await ChoosePartitionAsync(call, topic, key.Bytes).WithoutHostPool());
        List<RecordHeader> headers = call.Given.Items("headers").ConvertAll(HeaderOf);
        NameSchema(headers, key, isEdit: call.Given.BytesOrNull("keyOriginal") is not null);
        NameSchema(headers, value, isEdit: call.Given.BytesOrNull("valueOriginal") is not null);
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        batch.Append(call.Node.WallClockMs, key.Bytes, value.Bytes, [.. headers]);
        ProduceResult sent = await call.Link.Brokers.ProduceAsync(partition, batch.Build(), ClusterLink.ChangeTimeoutMs).WithoutHostPool();
        RefusedCallException.ThrowIfError(sent.Error, sent.Message);
        return new() { ["partition"] = partition.Index, ["offset"] = sent.BaseOffset };
    }

    // For scripts; the form always names the partition. They get Java's partitioner unless the records contradict it.
    private static async Task<int> ChoosePartitionAsync(ConsoleCall call, Topic topic, byte[]? key)
    {
        int count = topic.Partitions.Length;
        if (key is null || count == 1) return Random.Shared.Next(count);
        Partitioner[] possible = call.Given.TextOrNull("partitioner") is { Length: > 0 } ? [call.Given.Choice<Partitioner>("partitioner")]
            : (await TopicSample.TakeAsync(call, topic).WithoutHostPool()).Partitioners;
        return possible is [Partitioner.Murmur2, ..] || possible.DistinctBy(each => each.PartitionOf(key, count)).Count() == 1
            ? possible[0].PartitionOf(key, count)
            : throw RefusedCallException.Invalid(
                $"The records of {topic.Name} do not decide the partition of this key. "
                + $"Give a partition, or a partitioner: {string.Join(", ", Enum.GetNames<Partitioner>())}.");
    }

    // Deserializers believe the header rather than an id in front of the bytes, so one from another schema must not stay.
    private static void NameSchema(List<RecordHeader> headers, OutgoingField field, bool isEdit)
    {
        if (field.Use is not { } use) return;
        byte[] name = Encoding.UTF8.GetBytes(use.HeaderName);
        Predicate<RecordHeader> namesSchema = header => header.Key.Span.SequenceEqual(name);
        if (isEdit && (field.Header is null || headers.Exists(namesSchema))) return;
        headers.RemoveAll(namesSchema);
        if (field.Header is { } value) headers.Add(new(name, value));
    }

    private static async Task<bool> MayExistAsync(ConsoleCall call, string subject)
    {
        try
        {
            if (call.Registry is { } registry) await registry.FindLatestAsync(subject, call.Cancellation).WithoutHostPool();
            return call.Registry is not null;
        }
        catch (RefusedCallException cause)
        {
            return cause.Status != HttpStatusCode.NotFound;
        }
    }

    private static RecordHeader HeaderOf(Arguments given) => new(
        given.BytesOrNull("keyBytes") ?? Encoding.UTF8.GetBytes(given.TextOrNull("key") ?? ""),
        given.BytesOrNull("value") is { } value ? value : default(ReadOnlyMemory<byte>?));
}
