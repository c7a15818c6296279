using System.Globalization;
using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools;

/// <summary>Creates a client from bootstrap servers and the properties of Apache Kafka's clients.</summary>
internal static class ClientProperties
{
    private const string CanonicalLookup = "resolve_canonical_bootstrap_servers_only";

    /// <summary>Reads a client's properties from a file, if one is named; <c>key=value</c> arguments override them.</summary>
    public static Dictionary<string, string> Read(ToolContext context, string? file, params IEnumerable<string> pairs) =>
        Resolve(context, PropertyArguments.Read(file, pairs));

    /// <summary>Takes values from config providers, and trims all values as Apache Kafka's clients do.</summary>
    public static Dictionary<string, string> Resolve(ToolContext context, IReadOnlyDictionary<string, string> properties) =>
        ConfigProviders.Resolve(properties, context.Environment)
            .ToDictionary(static property => property.Key, static property => property.Value.Trim());

    /// <summary>Reads a property that must be one of the given words, ignoring case. The first word is the default.</summary>
    /// <exception cref="ToolFailure">The value is not one of the words.</exception>
    public static string OneOf(IReadOnlyDictionary<string, string> properties, string name, params string[] words)
    {
        string text = properties.GetValueOrDefault(name, words[0]).Trim();
        return Array.Find(words, word => word.Equals(text, StringComparison.OrdinalIgnoreCase))
            ?? throw new ToolFailure($"Invalid value {text} for configuration {name}: String must be one of: {string.Join(", ", words)}");
    }

    /// <exception cref="ToolFailure">The value is neither true nor false.</exception>
    public static bool IsTrue(IReadOnlyDictionary<string, string> properties, string name, bool byDefault) =>
        properties.ContainsKey(name) ? OneOf(properties, name, "true", "false") == "true" : byDefault;

    public static ClientSettings Settings(
        ToolContext context, string servers, IReadOnlyDictionary<string, string> properties, bool areControllers = false,
            int? timeoutMs = null)
    {
        ClientPropertyRules.CheckCommon(context, properties);
        bool usesCanonicalNames = OneOf(properties, "client.dns.lookup", "use_all_dns_ips", CanonicalLookup) == CanonicalLookup;
        DnsEndPoint[] addresses = [.. Addresses(servers)];
        int requestMs = Whole(properties, "request.timeout.ms") ?? 30_000;
        int apiMs = timeoutMs ?? Whole(properties, "default.api.timeout.ms") ?? Math.Max(60_000, requestMs);
        return new ClientSettings(usesCanonicalNames ? [.. addresses.SelectMany(CanonicalNames).Distinct()] : addresses)
        {
            AreControllers = areControllers,
            ClientId = properties.GetValueOrDefault("client.id") ?? "adminclient-1",
            ApiTimeoutMs = apiMs,
            RequestTimeoutMs = Math.Max(1, Math.Min(requestMs, apiMs)),
            RetryBackoffMs = Whole(properties, "retry.backoff.ms") ?? 100,
            Connector = new(
                Whole(properties, "socket.connection.setup.timeout.ms") ?? Connector.DefaultTimeoutMs,
                Whole(properties, "socket.connection.setup.timeout.max.ms") ?? Connector.DefaultTimeoutMsMax),
            Security = ClientSecurity.Read(context, properties),
            Unreachable = problem => context.Log("WARN", $"A connection could not be established or was lost: {problem}"),
        };
    }

    /// <summary>Reads an integer client property. A value that means "forever" is clamped to 32 bits.</summary>
    /// <exception cref="ToolFailure">The value is not an integer.</exception>
    public static int? Whole(IReadOnlyDictionary<string, string> properties, string name)
    {
        if (!properties.TryGetValue(name, out string? text)) return null;
        return long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out long number)
            ? (int)Math.Clamp(number, int.MinValue, int.MaxValue)
            : throw new ToolFailure($"Invalid value {text} for configuration {name}: Not a number of type INT");
    }

    /// <summary>Reads <c>host:port</c>; a listener name before the host is ignored, and no host means localhost.</summary>
    /// <exception cref="ToolFailure">It has no port.</exception>
    public static DnsEndPoint Address(string url) => HostAndPort.Parse(url.Split("://", 2)[^1]) is var (host, port)
        ? new(host.Length > 0 ? host : "localhost", port) : throw new ToolFailure($"Invalid url in bootstrap.servers: {url}");

    private static IEnumerable<DnsEndPoint> Addresses(string servers)
    {
        string[] urls = servers.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (urls.Length == 0) throw new ToolFailure("No resolvable bootstrap urls given in bootstrap.servers");

        // Scripts copy the wildcard address from the listeners; Java connects to the local machine then.
        return urls.Select(Address).Select(static server => !IPAddress.TryParse(server.Host, out IPAddress? address) ? server
            : address.Equals(IPAddress.Any) ? new DnsEndPoint($"{IPAddress.Loopback}", server.Port)
            : address.Equals(IPAddress.IPv6Any) ? new DnsEndPoint($"{IPAddress.IPv6Loopback}", server.Port)
            : server);
    }

    /// <summary>The hosts behind an alias: Kerberos knows the brokers by those names.</summary>
    private static DnsEndPoint[] CanonicalNames(DnsEndPoint server)
    {
        try
        {
            IPAddress[] addresses = Dns.GetHostAddresses(server.Host);
            return addresses.ToArray(address => new DnsEndPoint(Dns.GetHostEntry(address).HostName, server.Port));
        }
        catch (SocketException)
        {
            return [server];
        }
    }
}
