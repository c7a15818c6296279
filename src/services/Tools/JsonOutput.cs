using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Tools;

/// <summary>The output of --json: one object on one line. Numbers are exact, and what is unknown is null.</summary>
public static class JsonOutput
{
    public static void Write(TextWriter output, JsonObject result) => output.WriteLine(result.ToJsonString());

    public static JsonArray List<T>(IEnumerable<T> items, Func<T, JsonNode?> convert) => new(items.Select(convert).ToArray());

    public static JsonArray List(IEnumerable<string> texts) => List(texts, static text => text);

    /// <summary>For numbers that the protocol sets to -1 when they are unknown.</summary>
    public static long? UnlessNegative(long number) => number < 0 ? null : number;
}
