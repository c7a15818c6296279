using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>Produces one warning for each property that the node does not act on, so that the operator does not rely on it.</summary>
internal static class IgnoredProperties
{
    private const string JmxReporter = "org.apache.kafka.common.metrics.JmxReporter";
    private const string KafkasOwn = "org.apache.kafka.";
    private const string NoReports = "it reports nothing. Metrics are on /metrics of http.listener and can be sent by OTLP";
    private const string OwnAssignors = "only Kafka's own assignors are built in";

    // Plug-ins whose absence neither loses data nor weakens security. SecurityPluginClasses rejects the others.
    private static readonly (string Property, string BuiltIn, string Consequence)[] Plugins =
    [
        ("metric.reporters", JmxReporter, NoReports),
        ("kafka.metrics.reporters", JmxReporter, NoReports),
        ("replica.selector.class", KafkasOwn, "consumers fetch from leaders"),
        ("group.streams.topology.description.plugin.class", KafkasOwn, "the coordinator keeps descriptions in memory"),
        ("group.consumer.assignors", KafkasOwn, OwnAssignors),
        ("group.share.assignors", KafkasOwn, OwnAssignors),
        ("group.streams.assignors", KafkasOwn, OwnAssignors),
    ];

    // Generated configurations have dozens of these; one line says what takes their place.
    private static readonly (string Prefix, string Reason)[] Families =
    [
        ("zookeeper.", "ZooKeeper is not supported"),
        ("confluent.balancer.", "balance.mode switches the built-in balancer on"),
        ("confluent.security.event.", "audit.log.file switches the audit log on"),
        ("confluent.", "they belong to Confluent Server"),
        ("ldap.", "users come from SCRAM, OAuth or sasl.jaas.config"),
        ("cruise.control.", "nothing is reported to Cruise Control; balance.mode switches the built-in balancer on"),
        ("prometheus.metrics.reporter.", "metrics.topics.include and similar properties choose what /metrics shows"),
    ];

    public static IEnumerable<string> Warnings(IReadOnlyDictionary<string, string> properties)
    {
        string[] names = [.. properties.Keys.Order(StringComparer.Ordinal)];
        foreach (var family in names.Where(name => !PropertyCatalog.Contains(name) && !IsOfTiering(name, properties))
            .GroupBy(name => Array.Find(Families, family => name.StartsWith(family.Prefix, StringComparison.Ordinal))))
        {
            if (family.Key.Prefix is not null) yield return $"{string.Join(", ", family)}: ignored; {family.Key.Reason}";
            else foreach (string name in family) yield return $"Unknown property '{name}' is ignored{PropertyCatalog.Hint(name)}";
        }

        // The HTTP port and the registry take their TLS properties as listeners of these names.
        string[] listeners = ListenerNames.Of(properties).Keys.Append("http").Append("schemaregistry")
            .ToArray(name => $"{ListenerNames.Prefix}{name}.");
        foreach (string name in names.Where(name => name.StartsWith(ListenerNames.Prefix, StringComparison.Ordinal)))
        {
            if (PropertyCatalog.Contains(name) && !listeners.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
            {
                yield return $"Property '{name}' is ignored: this node has no listener of that name, which must be in lower case here";
            }
        }

        foreach ((string property, string builtIn, string consequence) in Plugins)
        {
            foreach (string name in ListenerNames.Items(properties, property))
            {
                if (name.Contains('.', StringComparison.Ordinal) && !name.StartsWith(builtIn, StringComparison.Ordinal))
                {
                    yield return $"{property}: the Java class {name} is not loaded; {consequence}";
                }
            }
        }
    }

    // The store reports which of its own properties it ignores. Those of the metadata topic that are not read tune Kafka's Java clients.
    private static bool IsOfTiering(string name, IReadOnlyDictionary<string, string> properties) =>
        name.StartsWith(properties.GetValueOrDefault("remote.log.storage.manager.impl.prefix", "rsm.config."), StringComparison.Ordinal)
        || name.StartsWith(
            properties.GetValueOrDefault("remote.log.metadata.manager.impl.prefix", "rlmm.config."), StringComparison.Ordinal);

    /// <summary>Kafka's properties that are accepted and change nothing. Harmless, so only check lists them.</summary>
    /// <remarks>The type of a store is left out: a store of that type is read, as is one of any other.</remarks>
    public static IEnumerable<string> WithoutEffect(IReadOnlyDictionary<string, string> properties) =>
        properties.Keys.Where(PropertiesWithoutEffect.HasBroker).Except(Plugins.Select(plugin => plugin.Property))
            .Where(static name => !name.EndsWith("store.type", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).Select(name => $"Property '{name}' has no effect");
}
