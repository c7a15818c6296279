using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Configuration;

/// <summary>Reads list-valued properties, whether Kafka defines them as lists or as comma-separated strings.</summary>
public static class ConfigItems
{
    public static IReadOnlyList<string> Of(ConfigValues values, string name) =>
        values.List(name) is { Count: > 0 } items
            ? items
            : (values.Text(name) ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
