using System.Collections;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>The variables of Confluent's Schema Registry image, so that a compose file can move them to the broker.</summary>
internal static class RegistryVariables
{
    private const string Prefix = "SCHEMA_REGISTRY_";

    /// <summary>Adds the properties that are not set otherwise. Without a listener, such variables are meant for a client.</summary>
    public static void Apply(Dictionary<string, string> properties, IDictionary environment, Findings findings)
    {
        if (environment[$"{Prefix}LISTENERS"] is not string { Length: > 0 }) return;
        foreach (string variable in environment.Keys.Cast<string>().Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            string name = variable[Prefix.Length..].ToLowerInvariant().Replace('_', '.');
            if (RegistryConfig.Properties.Select(static added => added.Name)
                .FirstOrDefault(known => known == name || known == $"schema.registry.{name}") is { } property)
            {
                properties.TryAdd(property, environment[variable] as string ?? "");
            }
            else
            {
                findings.Warnings.Add($"{variable} has no effect: the Schema Registry uses this broker's own cluster and security.");
            }
        }
    }
}
