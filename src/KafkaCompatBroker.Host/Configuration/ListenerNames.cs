using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>The listeners that properties name, before the properties are validated.</summary>
internal static class ListenerNames
{
    public const string Prefix = "listener.name.";

    /// <summary>The node's own listeners and those that it uses on controllers, in lower case, each with its security protocol.</summary>
    public static Dictionary<string, string> Of(IReadOnlyDictionary<string, string> properties)
    {
        SecurityProtocolMap.TryParse(properties.GetValueOrDefault("listener.security.protocol.map", ""), out var protocols);
        return Items(properties, "listeners").DefaultIfEmpty("PLAINTEXT").Select(listener => listener.Split("://")[0].Trim())
            .Concat(Items(properties, "controller.listener.names")).Select(name => name.ToUpperInvariant()).Distinct()
            .ToDictionary(name => name.ToLowerInvariant(), name => protocols.GetValueOrDefault(name) ?? DefaultProtocol(name));
    }

    public static string[] Items(IReadOnlyDictionary<string, string> properties, string name) =>
        properties.GetValueOrDefault(name, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Repairs a name that came from a variable, where every _ became a dot: listener.name.sasl.ssl.scram.sha.256.sasl.jaas.config means
    /// the listener sasl_ssl and the mechanism scram-sha-256.
    /// </summary>
    public static string Repair(string name, IEnumerable<string> listeners)
    {
        if (!name.StartsWith(Prefix, StringComparison.Ordinal)) return name;
        name = name.Replace(".scram.sha.", ".scram-sha-", StringComparison.Ordinal);
        foreach (string listener in listeners.OrderByDescending(listener => listener.Length))
        {
            string dotted = $"{Prefix}{listener.Replace('_', '.').Replace('-', '.')}.";
            if (!name.StartsWith(dotted, StringComparison.Ordinal)) continue;
            string repaired = $"{Prefix}{listener}.{name[dotted.Length..]}";
            if (BrokerConfigRules.IsKnown(repaired)) return repaired;
        }

        return name;
    }

    private static string DefaultProtocol(string name) => SecurityProtocolMap.Protocols.Contains(name) ? name : "PLAINTEXT";
}
