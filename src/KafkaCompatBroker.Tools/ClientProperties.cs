using System.Globalization;
using System.Net;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools;

/// <summary>Makes a client from what a command line says: servers and a properties file with the names of Apache Kafka's clients.</summary>
internal static class ClientProperties
{
    /// <summary>The client of a tool with the usual option names.</summary>
    public static ClusterClient Connect(ToolContext context, GivenOptions given, int? timeoutMs = null)
    {
        string? controllers = given.Value("bootstrap-controller");
        if (controllers is not null && given.Has("bootstrap-server"))
            throw given.Refuse("Only one of --bootstrap-server or --bootstrap-controller can be specified");
        string servers = controllers ?? given.Required("bootstrap-server");
        return new ClusterClient(
            Settings(context, servers, Read(context, given.Value("command-config")), controllers is not null, timeoutMs));
    }

    /// <summary>The client of a producer or consumer; its properties get the client id unless they have one.</summary>
    public static ClusterClient Connect(ToolContext context, string servers, Dictionary<string, string> properties, string clientId)
    {
        properties.TryAdd("client.id", clientId);
        return new ClusterClient(Settings(context, servers, properties));
    }

    /// <summary>The properties of a client: those of a file, if one is named, and over them <c>key=value</c> arguments.</summary>
    public static Dictionary<string, string> Read(ToolContext context, string? file, params IEnumerable<string> pairs) =>
        Resolve(context, PropertyArguments.Read(context, file, pairs));

    /// <summary>Takes values from config providers, and trims all values as Apache Kafka's clients do.</summary>
    public static Dictionary<string, string> Resolve(ToolContext context, IReadOnlyDictionary<string, string> properties) =>
        properties.ToDictionary(static property => property.Key, static property => property.Value.Trim());

    /// <summary>A property that is one of some words, in any case; the first is the default.</summary>
    /// <exception cref="ToolFailure">It is another.</exception>
    public static string OneOf(IReadOnlyDictionary<string, string> properties, string name, params string[] words)
    {
        string text = properties.GetValueOrDefault(name, words[0]).Trim();
        return Array.Find(words, word => word.Equals(text, StringComparison.OrdinalIgnoreCase))
            ?? throw new ToolFailure($"Invalid value {text} for configuration {name}: String must be one of: {string.Join(", ", words)}");
    }

    public static ClientSettings Settings(
        ToolContext context, string servers, IReadOnlyDictionary<string, string> properties, bool areControllers = false,
            int? timeoutMs = null)
    {
        int requestMs = Whole(properties, "request.timeout.ms") ?? 30_000;
        int apiMs = timeoutMs ?? Whole(properties, "default.api.timeout.ms") ?? Math.Max(60_000, requestMs);
        return new ClientSettings(Addresses(servers))
        {
            AreControllers = areControllers,
            ClientId = properties.GetValueOrDefault("client.id") ?? "adminclient-1",
            ApiTimeoutMs = apiMs,
            RequestTimeoutMs = Math.Max(1, Math.Min(requestMs, apiMs)),
            RetryBackoffMs = Whole(properties, "retry.backoff.ms") ?? 100,
            Security = ClientSecurity.Read(context, properties),
            Unreachable = problem => context.Log("WARN", $"A connection could not be established or was lost: {problem}"),
        };
    }

    /// <summary>A whole number among the properties of a client; one that stands for "for ever" is cut to 32 bits.</summary>
    /// <exception cref="ToolFailure">It is none.</exception>
    public static int? Whole(IReadOnlyDictionary<string, string> properties, string name)
    {
        if (!properties.TryGetValue(name, out string? text)) return null;
        return long.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? (int)Math.Min(number, int.MaxValue)
            : throw new ToolFailure($"Invalid value {text} for configuration {name}: Not a number of type INT, 0 or more");
    }

    /// <summary>Reads <c>host:port,host:port</c>; a name of a protocol before a host is ignored.</summary>
    /// <exception cref="ToolFailure">One has no port.</exception>
    public static IReadOnlyList<DnsEndPoint> Addresses(string servers)
    {
        List<DnsEndPoint> found = [];
        foreach (string one in servers.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            int scheme = one.IndexOf("://", StringComparison.Ordinal);
            string address = scheme < 0 ? one : one[(scheme + 3)..];
            int colon = address.LastIndexOf(':');
            if (colon <= 0 || !ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
                throw new ToolFailure($"Invalid url in bootstrap.servers: {one}");
            found.Add(new DnsEndPoint(address[..colon].Trim('[', ']'), port));
        }

        return found.Count > 0 ? found : throw new ToolFailure("No resolvable bootstrap urls given in bootstrap.servers");
    }
}
