using System.Net;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Configuration;

/// <summary>One listener: the address that it binds and the address that it advertises to clients.</summary>
/// <param name="Name">Listener name, in upper case.</param>
/// <param name="SecurityProtocol">PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.</param>
/// <param name="Host">Host to bind; empty means every interface.</param>
/// <param name="Port">Port to bind; 0 lets the kernel choose.</param>
/// <param name="AdvertisedHost">Host advertised to clients; null means the bound host.</param>
/// <param name="AdvertisedPort">Port advertised to clients; null means the bound port.</param>
/// <param name="IsController">Whether it serves the controller APIs.</param>
public sealed record ListenerConfig(
    string Name, string SecurityProtocol, string Host, int Port, string? AdvertisedHost, int? AdvertisedPort, bool IsController)
{
    private const string Plaintext = "PLAINTEXT";
    private const string AnyAddress = "0.0.0.0";

    /// <summary>Whether the properties name the host that clients connect to; otherwise it must be guessed.</summary>
    public bool NamesHost => !string.IsNullOrEmpty(AdvertisedHost) || Host is not ("" or AnyAddress or "::");

    /// <summary>Whether clients must authenticate with SASL.</summary>
    public bool HasSasl => SecurityProtocol.StartsWith("SASL_", StringComparison.Ordinal);

    /// <summary>Whether connections are encrypted with TLS.</summary>
    public bool HasTls => SecurityProtocol.EndsWith("SSL", StringComparison.Ordinal);

    /// <summary>Whether only this machine reaches it.</summary>
    public bool IsLoopback => IsLoopbackHost(Host);

    /// <summary>Whether a host's name or address means the machine on which it is used.</summary>
    public static bool IsLoopbackHost(string host) => host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    /// <summary>The endpoint that is advertised for this listener.</summary>
    /// <param name="boundPort">The port that the listener is bound to.</param>
    public NodeEndpoint Advertise(int boundPort)
    {
        string host = !NamesHost ? MachineNames.OfProcess[0] : string.IsNullOrEmpty(AdvertisedHost) ? Host : AdvertisedHost;
        return new(
            Name, host, (ushort)(AdvertisedPort is > 0 ? AdvertisedPort.Value : boundPort),
            (short)SecurityProtocolMap.Protocols.ToList().IndexOf(SecurityProtocol));
    }

    /// <summary>Whether the listener is advertised to clients and other brokers.</summary>
    public bool IsAdvertised { get; init; } = true;

    /// <summary>
    /// Reads <c>listeners</c>, <c>advertised.listeners</c>, <c>listener.security.protocol.map</c> and <c>controller.listener.names</c>.
    /// </summary>
    /// <exception cref="BrokerConfigException">
    /// The properties contradict each other or cannot be parsed. The message is Apache Kafka's.
    /// </exception>
    public static IReadOnlyList<ListenerConfig> Of(ConfigValues values, IReadOnlyDictionary<string, string> properties)
    {
        List<ListenerAddress> bound = Parse(values, NetworkDefinitions.Listeners, areBound: true);
        List<ListenerAddress> advertised = Parse(values, NetworkDefinitions.AdvertisedListeners, areBound: false);
        string[] controllerNames =
            values.Items(ControllerDefinitions.ControllerListenerNames).ToArray(static name => name.ToUpperInvariant());
        Dictionary<string, string> protocols = ProtocolMap(values, properties, bound, controllerNames);
        foreach ((ConfigDefinition property, List<ListenerAddress> listeners) in
            new[] { (NetworkDefinitions.Listeners, bound), (NetworkDefinitions.AdvertisedListeners, advertised) })
        {
            if (listeners.Find(listener => !protocols.ContainsKey(listener.Name)) is { } unknown)
            {
                throw new BrokerConfigException(ListenerAddress.ErrorMessage(
                    values.Items(property), $"No security protocol defined for listener {unknown.Name}"));
            }
        }

        if (advertised.Exists(static address => address.Host == AnyAddress))
        {
            throw new BrokerConfigException(
                $"advertised.listeners cannot use the nonroutable meta-address {AnyAddress}. Use a routable IP address.");
        }

        if (advertised.Exists(address => !bound.Exists(other => other.Name == address.Name)))
        {
            throw new BrokerConfigException(
                "advertised.listeners listener names must be equal to or a subset of the ones defined in listeners. Found "
                + $"{Names(advertised)}. The valid options based on the current configuration are {Names(bound)}");
        }

        return bound.ToArray(address => Combine(
            address, advertised.Find(other => other.Name == address.Name), protocols, controllerNames, advertised.Count > 0));
    }

    private static ListenerConfig Combine(
        ListenerAddress bound, ListenerAddress? advertised, Dictionary<string, string> protocols, string[] controllerNames,
        bool areOthersAdvertised)
    {
        bool isController = controllerNames.Contains(bound.Name);
        return new ListenerConfig(
            bound.Name, protocols[bound.Name], bound.Host, bound.Port, advertised?.Host, advertised?.Port, isController)
        {
            IsAdvertised = isController || advertised is not null || !areOthersAdvertised,
        };
    }

    /// <summary>The security protocol of a listener, which may be one that only other nodes bind. The default is PLAINTEXT.</summary>
    public static string ProtocolOf(ConfigValues values, IReadOnlyDictionary<string, string> properties, string listener) =>
        ProtocolMap(
            values, properties, [],
            values.Items(ControllerDefinitions.ControllerListenerNames).ToArray(static name => name.ToUpperInvariant()))
            .GetValueOrDefault(listener.ToUpperInvariant(), Plaintext);

    private static Dictionary<string, string> ProtocolMap(
        ConfigValues values, IReadOnlyDictionary<string, string> properties, List<ListenerAddress> bound, string[] controllerNames)
    {
        ConfigDefinition<string?> property = NetworkDefinitions.ListenerSecurityProtocolMap;
        if (SecurityProtocolMap.TryParse(values.Get(property) ?? "", out Dictionary<string, string> map) is { } problem)
        {
            throw new BrokerConfigException(problem);
        }

        // As long as no listener uses TLS or SASL, controller listeners need no entry in the map.
        if (!properties.ContainsKey(property.Name)
            && bound.TrueForAll(address => map.GetValueOrDefault(address.Name, Plaintext) == Plaintext))
        {
            foreach (string name in controllerNames) map.TryAdd(name, Plaintext);
        }

        return map;
    }

    private static List<ListenerAddress> Parse(ConfigValues values, ConfigDefinition property, bool areBound) =>
        ListenerAddress.TryParse(values.Items(property), areBound, out List<ListenerAddress> addresses) is { } problem
            ? throw new BrokerConfigException(problem) : addresses;

    private static string Names(List<ListenerAddress> listeners) => string.Join(',', listeners.Select(static listener => listener.Name));
}
