using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>kafka-jmx.sh: attributes of MBeans, once or at intervals, from the Jolokia endpoint of a node.</summary>
internal static class JmxTool
{
    private const string DefaultUrl = "localhost:9404";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    public static readonly OptionTable Options = new(
        "Prints attributes of a node's MBeans.",
        new("jmx-url", "URL", $"The node's http.listener as HOST:PORT, or a JMX URL with them in it; {DefaultUrl} unless given."),
        new("jmx-auth-prop", "USER=PASSWORD", "A Kafka user, for a node with metrics.login.required=true."),
        new("object-name", "NAME", "An MBean, or a pattern with *; may be given several times. All unless given."),
        new("attributes", "A,B", "Only these attributes."),
        new("one-time", "[true]", "Prints once."),
        new("reporting-interval", "MS", "Time between two reports; 2000 unless given, -1 for one report."),
        new("report-format", "FORMAT", "original, properties, csv or tsv."),
        new("date-format", "FORMAT", "How the time is written; milliseconds since 1970 unless given."),
        new("wait", null, "Waits up to 10 s until the node responds and has all the MBeans."));

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        int intervalMs = given.Has("one-time") ? -1 : given.Int("reporting-interval") ?? 2_000;
        string format = given.Value("report-format")?.ToLowerInvariant() ?? "";
        string url = given.Value("jmx-url") ?? DefaultUrl;
        using HttpClient node = HttpClients.Create(new SocketsHttpHandler(), RequestTimeout);
        node.BaseAddress = AddressOf(url);
        if (given.Value("jmx-auth-prop") is { } credentials) node.DefaultRequestHeaders.Authorization = BasicOf(credentials);
        context.Error.WriteLine($"Trying to connect to JMX url: {url}");
        Dictionary<string, string> values = ReadFirst(context.Time, node, given);
        string[] keys = ["time", .. values.Keys.Order(StringComparer.Ordinal)];
        bool isTable = format is not ("properties" or "csv" or "tsv");
        if (isTable) context.Out.WriteLine(string.Join(',', keys.Select(Quoted)));
        while (true)
        {
            DateTimeOffset now = context.Time.GetLocalNow();
            values["time"] = given.Value("date-format") is { } layout
                ? now.ToString(layout.Replace('S', 'f'), CultureInfo.InvariantCulture) : $"{now.ToUnixTimeMilliseconds()}";
            context.Out.WriteLine(string.Join(isTable ? ',' : '\n', keys.Select(key => Cell(format, key, values.GetValueOrDefault(key)))));
            context.Out.Flush();
            if (intervalMs < 0 || context.IsOutClosed) return 0;
            Thread.Sleep(intervalMs);
            values = Read(node, given, needsAll: false);
        }
    }

    private static string? Cell(string format, string key, string? value) => format switch
    {
        "properties" => $"{key}={value}",
        // A key with a value in quotes has a client's text in it, which must not become a cell of its own.
        "csv" => $"{(key.Contains('"', StringComparison.Ordinal) ? Quoted(key) : key)},\"{value}\"",
        "tsv" => $"{key}\t{value}",
        _ => value,
    };

    private static string Quoted(string key) => $"\"{key.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    private static Uri AddressOf(string url)
    {
        string place = url.Split("://")[^1].Split('/')[0];
        string scheme = url.StartsWith("https:", StringComparison.Ordinal) ? "https" : "http";
        return new($"{scheme}://{(place.StartsWith(':') ? "localhost" : "")}{place}/jolokia/");
    }

    private static AuthenticationHeaderValue BasicOf(string credentials) => credentials.Split('=', 2) is [var user, var password]
        ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")))
        : throw new ToolFailure("--jmx-auth-prop: expected USER=PASSWORD.");

    private static Dictionary<string, string> ReadFirst(TimeProvider time, HttpClient node, GivenOptions given)
    {
        for (long started = time.GetTimestamp(); ; Thread.Sleep(RetryPause))
        {
            try
            {
                return Read(node, given, needsAll: given.Has("wait")) is { Count: > 0 } values ? values
                    : throw new ToolFailure($"No matched attributes for the queried objects [{string.Join(", ", Names(given))}].");
            }
            catch (ToolFailure) when (given.Has("wait") && time.GetElapsedTime(started) < RequestTimeout)
            {
                // The node is starting, or the MBean is not registered yet.
            }
        }
    }

    private static IReadOnlyList<string> Names(GivenOptions given) => given.Values("object-name") is { Count: > 0 } names ? names : ["*:*"];

    private static Dictionary<string, string> Read(HttpClient node, GivenOptions given, bool needsAll)
    {
        string[]? wanted = given.Value("attributes")?.Split(',');
        Dictionary<string, string> values = [];
        foreach (string name in Names(given))
        {
            using JsonDocument response = Send(node, name);
            if (response.RootElement.TryGetProperty("value", out JsonElement found)) Add(name, found);
            else if (needsAll) throw new ToolFailure($"Could not find all requested object names. Missing {name}");
        }

        return values;

        // For a pattern the attributes are nested one level deeper, under the names of their MBeans.
        void Add(string bean, JsonElement members)
        {
            foreach (JsonProperty member in members.EnumerateObject())
            {
                if (member.Value.ValueKind == JsonValueKind.Object) Add(member.Name, member.Value);
                else if (wanted?.Contains(member.Name) ?? true) values[$"{bean}:{member.Name}"] = member.Value.ToString();
            }
        }
    }

    private static JsonDocument Send(HttpClient node, string name)
    {
        try
        {
            using StringContent request = new($"{{\"type\":\"read\",\"mbean\":{Json.Quote(name)}}}");
            using HttpResponseMessage response = node.Send(new(HttpMethod.Post, "?canonicalNaming=false") { Content = request });
            if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            {
                throw new ToolFailure("The node needs a user who may describe the cluster: --jmx-auth-prop USER=PASSWORD.");
            }

            return JsonDocument.Parse(response.EnsureSuccessStatusCode().Content.ReadAsStream());
        }
        catch (Exception cause) when (cause is HttpRequestException or TaskCanceledException or JsonException)
        {
            throw new ToolFailure(
                $"Could not connect to {node.BaseAddress}: {cause.Message}. --jmx-url must name the node's http.listener, not a JMX port.");
        }
    }
}
