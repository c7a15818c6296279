using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Quotas;

namespace KafkaCompatBroker.Metadata.Policies;

/// <summary>Judges stored values one by one, by the rules for requests. Apache Kafka and earlier releases have other rules.</summary>
public static class StoredValues
{
    /// <summary>A line for each value of a resource that cannot be applied. None has a secret.</summary>
    public static IEnumerable<string> FindUnusable(ConfigResource resource, IReadOnlyDictionary<string, string> configs) =>
        from config in configs
        let reason = FindUnusable(resource, config.Key, config.Value)
        where reason is not null
        select Describe(resource, config.Key, reason);

    /// <summary>A line for each quota that is no rate.</summary>
    public static IEnumerable<string> FindUnusableQuotas(MetadataImage image) =>
        from quotas in image.ClientQuotas
        from quota in quotas.Value
        where !(quota.Value > 0)
        select $"{quota.Key} of {NameOf(quotas.Key)} cannot be applied: {ConfigText.Print(quota.Value)} is not greater than 0";

    public static string Describe(ConfigResource resource, string name, string reason) =>
        $"{name} of {NameOf(resource)} cannot be applied: {reason}";

    /// <summary>
    /// What a change must be judged by. A stored value that a request could not set is left out while it stays as it is, or it would block
    /// every other change, and the deletion of a second such value.
    /// </summary>
    public static Dictionary<string, string> ToJudge(
        ConfigResource resource, IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> after)
    {
        return new(after.Where(config => before.GetValueOrDefault(config.Key) != config.Value || !IsRefused(config)));

        bool IsRefused(KeyValuePair<string, string> config) => resource.Type == ConfigResourceType.Broker
            ? BrokerConfigRules.CheckDynamic(new Dictionary<string, string>([config]), resource.Name.Length > 0, current: null) is not null
            : FindUnusable(resource, config.Key, config.Value) is not null;
    }

    private static string? FindUnusable(ConfigResource resource, string name, string text) => resource.Type switch
    {
        ConfigResourceType.Broker => BrokerConfigRules.FindUnusable(name, text, isOneBroker: resource.Name.Length > 0),
        ConfigResourceType.Topic => FindUnusable(ConfigDefinitions.Topic, name, text),
        ConfigResourceType.Group => FindUnusable(ConfigDefinitions.Group, name, text),
        ConfigResourceType.ClientMetrics => ClientMetricsConfigRules.Check(new Dictionary<string, string> { [name] = text })?.Message,
        _ => null,
    };

    private static string? FindUnusable(ConfigSchema schema, string name, string text) =>
        schema.Find(name) is { } definition ? definition.Parse(text, out _) : "this release has no such property";

    private static string NameOf(ConfigResource resource) => resource.Type switch
    {
        ConfigResourceType.Broker => resource.Name.Length > 0 ? $"broker {resource.Name}" : "all brokers",
        ConfigResourceType.Topic => $"topic {resource.Name}",
        ConfigResourceType.Group => $"group {resource.Name}",
        _ => $"client metrics subscription {resource.Name}",
    };

    private static string NameOf(QuotaEntity entity) =>
        string.Join(" and ", entity.Parts.Select(static part => $"{part.Type} {part.Name ?? "<default>"}"));
}
