using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using static KafkaCompatBroker.Metadata.Configs.StaticSecurity;

namespace KafkaCompatBroker.Configuration;

/// <summary>
/// The values that <see cref="ConfigDefinition.MustMatch"/>: what one leader deletes is deleted on every replica, and a client may connect
/// to the broker that allows most. Nodes of earlier releases compare these names and texts with their own, so neither may change.
/// </summary>
public static class SharedProperties
{
    private static readonly string[] Names =
        [.. PropertyCatalog.WithFixedNames.Where(static each => each.MustMatch).Select(static each => each.Name)];

    private static readonly string[] OfTls = [.. Names.Where(static name => name.StartsWith("ssl.", StringComparison.Ordinal))];
    private static readonly string[] OfSasl = [.. Names.Where(static name => name.StartsWith("sasl.", StringComparison.Ordinal))];

    /// <summary>Whether a dynamic property of one broker changes its values.</summary>
    public static bool DependOn(string name) => (NodeConfiguration.TopicPropertyOf(name) ?? PropertyCatalog.DefinitionOf(name)).MustMatch;

    /// <summary>The effective values, in a form that does not depend on how they were written. None is a password.</summary>
    public static Dictionary<string, string> Of(BrokerConfig node, DynamicBrokerConfigs dynamic)
    {
        ConfigResolver resolver = node.Resolver;
        ConfigValues topic = resolver.TopicValues(new Dictionary<string, string>(), dynamic);
        ConfigValues broker = resolver.BrokerValues(dynamic);
        IEnumerable<string> groups = resolver.StaticConfigs.Keys.Union(dynamic.OfCluster.Keys).Where(AclGroupProperties.IsList);
        Dictionary<string, string> values = Names.Except([.. OfTls, .. OfSasl]).Concat(groups).ToDictionary(static name => name, OfBroker);

        // The properties of topics resolve synonyms such as log.retention.hours and log.retention.ms.
        foreach (ConfigDefinition definition in ConfigDefinitions.Topic.Definitions.Where(static each => each.MustMatch))
        {
            values[definition.BrokerSynonyms[0].Name] = Sorted(topic.Printed(definition.Name) ?? "", ',');
        }

        foreach (ListenerConfig listener in node.Listeners)
        {
            string prefix = $"listener.name.{listener.Name.ToLowerInvariant()}.";
            values[$"listener.security.protocol.map of {listener.Name}"] = listener.SecurityProtocol;
            foreach (string name in (listener.HasTls ? OfTls : []).Concat(listener.HasSasl ? OfSasl : []))
            {
                // Of rules, the first one that matches wins.
                string text = resolver.BrokerValue(prefix + name, dynamic) ?? Text(name);
                values[prefix + name] = name.EndsWith(".rules", StringComparison.Ordinal) ? text : Sorted(text, ',');
            }
        }

        return values;

        string OfBroker(string name) => name switch
        {
            // All accepted classes mean the same authorizer.
            AuthorizerClass => Text(name) == "" ? "" : "set",
            AllowEveryone => Text(name).Equals("true", StringComparison.OrdinalIgnoreCase) ? "true" : "false",
            _ when name == SuperUsers || AclGroupProperties.IsList(name) => Sorted(Text(name), ';'),
            _ when name == DeletionDefinitions.KeepMs.Name =>
                $"{OwnSettings.ValueOf(DeletionDefinitions.KeepMs, resolver, dynamic.OfCluster)}",
            _ => broker.Printed(name) ?? "",
        };

        string Text(string name) => resolver.BrokerValue(name, dynamic) ?? "";
    }

    internal static string Sorted(string list, char separator) => string.Join(
        separator,
        list.Split(separator, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal));
}
