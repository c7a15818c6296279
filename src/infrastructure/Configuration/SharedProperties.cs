using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using static KafkaCompatBroker.Metadata.Configs.StaticSecurity;

namespace KafkaCompatBroker.Configuration;

/// <summary>
/// The properties that decide retention, durability and access, without which a broker does not join: what one leader deletes is deleted on
/// every replica, and a client may connect to the broker that allows most. <see cref="NodeConfiguration"/> has all properties.
/// </summary>
public static class SharedProperties
{
    // By their names for topics, which resolve synonyms such as log.retention.hours and log.retention.ms.
    private static readonly string[] TopicDefaults =
    [
        "retention.ms", "retention.bytes", "cleanup.policy", "delete.retention.ms", "min.compaction.lag.ms", "max.compaction.lag.ms",
        "message.timestamp.type", "min.insync.replicas", "unclean.leader.election.enable", "flush.messages", "flush.ms",
    ];

    private static readonly string[] OfBrokers =
    [
        "offsets.retention.minutes", "remote.log.storage.system.enable", "delete.topic.enable", "auto.create.topics.enable",
        "default.replication.factor",
    ];

    private static readonly string[] OfTls = ["ssl.client.auth", "ssl.principal.mapping.rules"];

    private static readonly string[] OfSasl =
    [
        "sasl.enabled.mechanisms", "sasl.kerberos.principal.to.local.rules", "sasl.oauthbearer.expected.issuer",
        "sasl.oauthbearer.expected.audience",
    ];

    /// <summary>Whether a dynamic property of one broker changes its values.</summary>
    public static bool DependOn(string name) =>
        OfBrokers.Concat(OfTls).Concat(OfSasl).Any(shared => name == shared || name.EndsWith($".{shared}", StringComparison.Ordinal))
        || TopicDefaults.Any(shared => ConfigDefinitions.Topic.Find(shared)!.BrokerSynonyms.Any(synonym => synonym.Name == name));

    /// <summary>The effective values, in a form that does not depend on how they were written. None is a password.</summary>
    public static Dictionary<string, string> Of(BrokerConfig node, DynamicBrokerConfigs dynamic)
    {
        ConfigResolver resolver = node.Resolver;
        ConfigValues topic = resolver.TopicValues(new Dictionary<string, string>(), dynamic);
        ConfigValues broker = resolver.BrokerValues(dynamic);
        Dictionary<string, string> values = new()
        {
            [DeletionDefinitions.KeepMs.Name] = $"{OwnSettings.ValueOf(DeletionDefinitions.KeepMs, resolver, dynamic.OfCluster)}",

            // All accepted classes mean the same authorizer.
            [AuthorizerClass] = Text(AuthorizerClass) == "" ? "" : "set",
            [AllowEveryone] = Text(AllowEveryone).Equals("true", StringComparison.OrdinalIgnoreCase) ? "true" : "false",
            [SuperUsers] = Sorted(Text(SuperUsers), ';'),
        };
        foreach (string name in OfBrokers) values[name] = broker.Printed(name) ?? "";
        foreach (string name in TopicDefaults)
        {
            values[ConfigDefinitions.Topic.Find(name)!.BrokerSynonyms[0].Name] = Sorted(topic.Printed(name) ?? "", ',');
        }

        foreach (string name in resolver.StaticConfigs.Keys.Union(dynamic.OfCluster.Keys).Where(AclGroupProperties.IsList))
        {
            values[name] = Sorted(Text(name), ';');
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

        string Text(string name) => resolver.BrokerValue(name, dynamic) ?? "";
    }

    internal static string Sorted(string list, char separator) => string.Join(
        separator,
        list.Split(separator, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal));
}
