using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Testing;

/// <summary>Calls the console of a node as its page does, with cookies of its own.</summary>
public sealed class Browser(TestBroker broker, SocketsHttpHandler? handler = null, string scheme = "http") : IDisposable
{
    public static readonly (string, string) Endpoint = ("http.listener", "127.0.0.1:0");

    public HttpClient Http { get; } = new(handler ?? new())
    {
        BaseAddress = new($"{scheme}://{broker.Server.HttpEndpoint}/console/api/"),
        DefaultRequestHeaders = { { "X-Kafka-Console", "1" } },
    };

    /// <summary>Those of a node with a console.</summary>
    public static Dictionary<string, string> Properties(params (string, string)[] more) =>
        more.Concat([Endpoint, ("offsets.topic.num.partitions", "2"), ("offsets.topic.replication.factor", "1")]).ToDictionary();

    public async Task<JsonNode> CallAsync(string name, object? arguments = null)
    {
        (int status, string body) = await PostAsync(name, JsonSerializer.Serialize(arguments));
        Assert.True(status == 200, $"{name}: {status} {body}");
        return JsonNode.Parse(body)!;
    }

    public async Task<int> StatusAsync(string name, object? arguments = null) =>
        (await PostAsync(name, JsonSerializer.Serialize(arguments))).Status;

    /// <summary>One column of a list.</summary>
    public async Task<List<string>> ListAsync(string name, string column, object? arguments = null) =>
        [.. (await CallAsync(name, arguments))["rows"]!.AsArray().Select(row => $"{row![column]}")];

    /// <summary>The values of all records that a search finds, step after step.</summary>
    public async Task<List<string>> ReadAsync(string topic, string from = "oldest", string text = "", long at = 0)
    {
        List<string> values = [];
        for (JsonNode? step = null; step is null || (long)step["left"]! > 0; values.AddRange(ValuesOf(step)))
        {
            step = await CallAsync("records", new { topic, from, text, at, cursor = step?["cursor"] });
        }

        return values;
    }

    public static IEnumerable<string> ValuesOf(JsonNode step) =>
        step["records"]!.AsArray().Select(static node => Encoding.UTF8.GetString(Convert.FromBase64String((string)node!["value"]!)));

    public Task<int> SendAsync(string topic, string value, int partition = 0) =>
        StatusAsync("records/send", new { topic, partition, value = Encoding.UTF8.GetBytes(value) });

    public Task<int> LogInAsync(string user, string password = "secret") => StatusAsync("login", new { user, password });

    public async Task<(int Status, string Body)> PostAsync(string name, string body)
    {
        using HttpResponseMessage response = await Http.PostAsync(name, new StringContent(body));
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public void Dispose() => Http.Dispose();
}
