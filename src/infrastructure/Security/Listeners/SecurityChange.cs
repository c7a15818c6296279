using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Security.Listeners;

/// <summary>
/// Validates a change of a node's dynamic properties before it is stored: what is accepted must take effect. Each check builds what the
/// node would build, and so reads files. All of them throw <see cref="BrokerConfigException"/>.
/// </summary>
/// <param name="config">The static properties of the node.</param>
/// <param name="before">Its dynamic properties now.</param>
/// <param name="after">Its dynamic properties after the change.</param>
/// <param name="names">The properties that the request names; a value may stay the same because only its file is new.</param>
/// <param name="time">For tokens and tickets.</param>
internal sealed class SecurityChange(
    BrokerConfig config, DynamicBrokerConfigs before, DynamicBrokerConfigs after, IReadOnlyList<string> names, TimeProvider time)
{
    private const string JaasConfig = "sasl.jaas.config";

    /// <summary>Checks a listener that is open.</summary>
    public void CheckListener(ListenerIdentity listener, bool isLoopback, Func<MetadataImage> image)
    {
        ListenerProperties changed = PropertiesOf(listener.Name, after);
        if (listener.Tls is { } tls && Touches(changed, ["ssl."]))
        {
            _ = new TlsListener(changed, withSasl: listener.Sasl is not null, Ignore);
            tls.Stores.CheckChange(changed, isBetweenBrokers: listener.Name == config.InterBrokerListener);
        }

        if (listener.Sasl is null || !Touches(changed, SaslListener.NameParts)) return;
        foreach (string name in (string[])[JaasConfig, $"listener.name.{listener.Name.ToLowerInvariant()}.{JaasConfig}"])
        {
            if (names.Contains(name) && after.OfBroker.ContainsKey(name))
            {
                throw new BrokerConfigException($"{name} has no effect on a broker: set {changed.JaasProperty("MECHANISM")}.");
            }
        }

        _ = new SaslListener(changed, isLoopback, image, time, Ignore);
    }

    /// <summary>Whether the change bears on a listener that is not open. One that stays closed must not block changes of others.</summary>
    public bool MayOpen(string listener) =>
        Touches(PropertiesOf(listener, after), ["listeners", "listener.security.protocol.map", "ssl.", .. SaslListener.NameParts]);

    /// <summary>Checks that this node could still connect to a listener of other nodes.</summary>
    public void CheckClient(string listener, ConfigDefinition<string?> property)
    {
        string protocol = config.SecurityProtocolOf(listener);
        string mechanism = config.Values.Get(property) ?? "";
        if (protocol.StartsWith("SASL_", StringComparison.Ordinal) && names.Contains(property.Name)
            && after.OfBroker.GetValueOrDefault(property.Name, mechanism).Trim() != mechanism)
        {
            throw new BrokerConfigException($"{property.Name} cannot be changed while the node runs: set it in the properties file.");
        }

        if (!Touches(PropertiesOf(listener, after), ["ssl.", "sasl."]) || FindProblem(after) is not { } problem) return;
        // A node that is alone may have had no credentials before either.
        if (FindProblem(before) is null) throw new BrokerConfigException($"This node could not connect to other nodes any more. {problem}");

        string? FindProblem(DynamicBrokerConfigs dynamic)
        {
            try
            {
                _ = NodeSecurity.From(PropertiesOf(listener, dynamic), protocol, mechanism, time, Ignore);
                return null;
            }
            catch (BrokerConfigException cause)
            {
                return cause.Message;
            }
        }
    }

    // Warnings are logged when the change is applied.
    private static void Ignore(string warning) => _ = warning;

    private bool Touches(ListenerProperties properties, string[] nameParts) => names.Any(name => properties.HasPart(name, nameParts));

    private ListenerProperties PropertiesOf(string listener, DynamicBrokerConfigs dynamic) => new(listener, config.Resolver, () => dynamic);
}
