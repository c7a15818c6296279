using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Configs.Rules;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>
/// Broker properties that Apache Kafka does not have and that apply to the whole cluster. They are set in the properties file or as a
/// dynamic default of all brokers. Apache Kafka stores broker properties of any name, so they survive while it runs on the same data.
/// </summary>
public static class OwnSettings
{
    // Each entry returns the definition of a name that it owns. The definition's validator checks the value.
    private static readonly Func<string, ConfigDefinition?>[] Families =
        [BalanceDefinitions.Find, TopicRule.FindDefinition, DeletionDefinitions.Find, AclGroupProperties.FindList];

    /// <summary>All settings but the rules for topics and the groups, whose names the operator chooses.</summary>
    public static IEnumerable<ConfigDefinition> WithFixedNames => BalanceDefinitions.All.Concat(DeletionDefinitions.All);

    internal static bool Has(string name) => Find(name) is not null;

    /// <summary>The definition of a setting; null for any other name.</summary>
    public static ConfigDefinition? Find(string name)
    {
        foreach (Func<string, ConfigDefinition?> find in Families)
        {
            if (find(name) is { } definition) return definition;
        }

        return null;
    }

    /// <summary>
    /// The parsed value of a setting: the dynamic one, else that of the properties file, else the default. An invalid value is skipped,
    /// because a controller of Apache Kafka stores these settings without checking them. An invalid time to keep something is the longest.
    /// </summary>
    public static T ValueOf<T>(ConfigDefinition<T> setting, ConfigResolver resolver, IReadOnlyDictionary<string, string> clusterDefaults)
    {
        if (clusterDefaults.TryGetValue(setting.Name, out string? stored) && !string.IsNullOrWhiteSpace(stored)
            && DeletionDefinitions.LongestOf(setting) is T longest && setting.Parse(stored, out _) is not null)
        {
            return longest;
        }

        foreach (IReadOnlyDictionary<string, string> source in (ReadOnlySpan<IReadOnlyDictionary<string, string>>)
            [clusterDefaults, resolver.StaticConfigs])
        {
            if (source.TryGetValue(setting.Name, out string? text) && setting.Parse(text, out object? value) is null) return (T)value!;
        }

        setting.Parse(setting.Default, out object? standard);
        return (T)standard!;
    }
}
