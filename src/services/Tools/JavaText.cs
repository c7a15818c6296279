using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Tools;

/// <summary>Values as Java prints them.</summary>
internal static class JavaText
{
    public static string List<T>(IEnumerable<T> items) => $"[{string.Join(", ", items)}]";

    public static string Of(bool value) => value ? "true" : "false";

    public static string Optional(string? value) => value is null ? "Optional.empty" : $"Optional[{value}]";

    /// <summary>Converts a name such as TopicRecord to TOPIC_RECORD.</summary>
    public static string Constant(string name) => System.Text.Json.JsonNamingPolicy.SnakeCaseUpper.ConvertName(name);

    /// <summary>A value of sasl.jaas.config.</summary>
    public static string Of(JaasModule module) =>
        $"{module.ClassName} required {string.Join(' ', module.Options.Select(static each => $"{each.Key}={Json.Quote(each.Value)}"))};";
}
