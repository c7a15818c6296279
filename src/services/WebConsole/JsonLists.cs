using System.Text.Json.Nodes;

namespace KafkaCompatBroker.WebConsole;

/// <summary>Converts lists to JSON arrays.</summary>
internal static class JsonLists
{
    public static JsonArray ToJson<T>(this IEnumerable<T> items, Func<T, JsonNode?> write) => new([.. items.Select(write)]);

    public static JsonArray ToJson(this IEnumerable<int> numbers) => numbers.ToJson(static number => number);

    public static JsonArray ToJson(this IEnumerable<string> texts) => texts.ToJson(static text => text);
}
