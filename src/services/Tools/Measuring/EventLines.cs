using System.Text;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Cluster;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>The output of the verifiable tools for test harnesses: one JSON object per line.</summary>
internal static class EventLines
{
    public static readonly Option[] ConsumerOptions =
    [
        ClusterOptions.Server with { IsRequired = true },
        new("topic", "The topic to read.") { IsRequired = true },
        new("group-id", "The group to join.") { IsRequired = true },
        new("max-messages", "Ends after so many records; -1, the default, continues until it is stopped."),
        new("verbose", null, "An event for each record."),
        ClusterOptions.Config,
    ];

    public static long RecordsMax(GivenOptions given) => given.Long("max-messages") is { } limit and >= 0 ? limit : long.MaxValue;

    /// <summary>Each of the fields is <c>"name":value</c>, or several such with commas.</summary>
    public static void Event(this ToolContext context, string name, params string[] fields) =>
        context.Out.WriteLine($"{{{string.Join(',', [$"\"timestamp\":{context.WallClockMs},\"name\":\"{name}\"", .. fields])}}}");

    public static void RecordEvent(this ToolContext context, TopicPartition partition, RecordView record) => context.Event(
        "record_data",
        Pair(record.HasKey ? Encoding.UTF8.GetString(record.Key) : null, record.HasValue ? Encoding.UTF8.GetString(record.Value) : null),
        Place(partition),
        $"\"offset\":{record.Offset}");

    public static string Pair(string? key, string? value) => $"\"key\":{Json.Quote(key)},\"value\":{Json.Quote(value)}";

    public static string Place(TopicPartition partition) => $"\"topic\":{Json.Quote(partition.Topic)},\"partition\":{partition.Partition}";

    public static string Objects(string name, IEnumerable<string> items) =>
        $"\"{name}\":[{string.Join(',', items.Select(static fields => $"{{{fields}}}"))}]";

    public static string Outcome(string? error) => error is null ? "\"success\":true" : $"\"error\":{Json.Quote(error)},\"success\":false";
}
