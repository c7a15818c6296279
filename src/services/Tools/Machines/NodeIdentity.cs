using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>The addresses and client properties with which a command connects as a node does.</summary>
internal static class NodeIdentity
{
    public static string Join(string host, int port) =>
        host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";

    public static string AddressOf(ListenerConfig listener) =>
        Join(listener.Advertise(listener.Port).Host, listener.Advertise(listener.Port).Port);

    /// <summary>The listener at which other nodes reach this one.</summary>
    public static ListenerConfig ListenerOf(BrokerConfig node, bool asController)
    {
        string name = asController ? node.ControllerListener : node.InterBrokerListener;
        ListenerConfig own = node.Listeners.First(listener => listener.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        return CertifiedName.Apply(own, new(own.Name, node.Resolver));
    }

    public static string[] Controllers(BrokerConfig node) => node.QuorumVoters.Count > 0
        ? [.. node.QuorumVoters.Select(static voter => voter.Split('@')[^1])] : [.. node.QuorumBootstrapServers];

    /// <summary>
    /// This broker, and for the time that it is down the same port of the controllers. That is a guess, so only TLS may confirm it.
    /// </summary>
    public static string Brokers(BrokerConfig node)
    {
        ListenerConfig own = ListenerOf(node, asController: false);
        IEnumerable<string> others = own.HasTls && node.IsController ? Controllers(node) : [];
        return string.Join(
            ',', others.Select(server => Join(ClientProperties.Address(server).Host, own.Port)).Prepend(AddressOf(own)).Distinct());
    }

    public static Dictionary<string, string> ForBrokers(BrokerConfig node) =>
        For(node, node.InterBrokerListener, "sasl.mechanism.inter.broker.protocol");

    public static Dictionary<string, string> ForControllers(BrokerConfig node) =>
        For(node, node.ControllerListener, "sasl.mechanism.controller.protocol");

    private static Dictionary<string, string> For(BrokerConfig node, string listener, string mechanismProperty)
    {
        IReadOnlyDictionary<string, string> all = node.Resolver.StaticConfigs;
        string mechanism = all.GetValueOrDefault(mechanismProperty, SaslMechanisms.Kerberos);
        string ofListener = $"listener.name.{listener.ToLowerInvariant()}.";
        Dictionary<string, string> client = new(all.Where(static property => JavaOptions.SecurityNames.Contains(property.Key)));
        foreach (string prefix in (string[])["", ofListener, $"{ofListener}{mechanism.ToLowerInvariant()}."])
        {
            foreach ((string name, string value) in all.Where(property => property.Key.StartsWith(prefix, StringComparison.Ordinal)))
            {
                if (name[prefix.Length..].Split('.')[0] is "ssl" or "sasl") client[name[prefix.Length..]] = value;
            }
        }

        string protocol = client["security.protocol"] = node.SecurityProtocolOf(listener);
        if (!protocol.StartsWith("SASL_", StringComparison.Ordinal)) return client;
        client["sasl.mechanism"] = mechanism;
        if (new ListenerProperties(listener, node.Resolver).JaasModule(mechanism, orWithOption: "username") is { } module)
        {
            client["sasl.jaas.config"] = JavaText.Of(module);
        }

        return client;
    }
}
