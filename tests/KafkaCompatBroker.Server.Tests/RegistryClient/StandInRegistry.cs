using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace KafkaCompatBroker.RegistryClient.Tests;

/// <summary>The few routes of a registry that serializers use, on loopback. It stores what it is sent and records the requests.</summary>
internal sealed class StandInRegistry : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly List<JsonObject> _versions = [];

    public StandInRegistry()
    {
        _listener.Prefixes.Add($"{Url}/");
        _listener.Start();
        _ = ServeAsync();
    }

    public string Url { get; } = $"http://127.0.0.1:{Ports.Next()}";

    public ConcurrentQueue<(string Line, string? Authorization, string? Agent)> Requests { get; } = [];

    public void Dispose() => _listener.Close();

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            HttpListenerContext exchange = await _listener.GetContextAsync();
            HttpListenerRequest request = exchange.Request;
            Requests.Enqueue(($"{request.HttpMethod} {request.RawUrl}", request.Headers["Authorization"], request.UserAgent));
            JsonObject? found = Find(
                [.. request.RawUrl!.Split('?')[0].Split('/')[1..].Select(Uri.UnescapeDataString)],
                request.HasEntityBody ? (await JsonNode.ParseAsync(request.InputStream))!.AsObject() : []);
            exchange.Response.StatusCode = found is null ? 404 : 200;
            string body = found?.ToJsonString() ?? """{"error_code":40403,"message":"Schema not found"}""";
            exchange.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
        }
    }

    private JsonObject? Find(string[] path, JsonObject body) => path switch
    {
        ["schemas", "ids", var id] => _versions.Find(stored => $"{stored["id"]}" == id),
        ["subjects", var subject] => Of(subject).Find(stored => $"{stored["schema"]}" == $"{body["schema"]}"),
        ["subjects", var subject, "versions"] => Find(["subjects", subject], body) ?? Add(subject, body),
        ["subjects", var subject, "versions", var version] =>
            Of(subject).FindLast(stored => version == "latest" || $"{stored["version"]}" == version),
        _ => null,
    };

    private List<JsonObject> Of(string subject) => _versions.FindAll(stored => $"{stored["subject"]}" == subject);

    private JsonObject Add(string subject, JsonObject body)
    {
        (body["id"], body["subject"], body["version"]) = (_versions.Count + 1, subject, Of(subject).Count + 1);
        _versions.Add(body);
        return body;
    }
}
