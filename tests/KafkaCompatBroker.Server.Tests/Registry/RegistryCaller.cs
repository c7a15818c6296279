using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Registry.Tests;

/// <summary>Calls the registry of a test broker. Bodies are sent in chunks, because their length is not known beforehand.</summary>
internal sealed class RegistryCaller(TestBroker broker, SocketsHttpHandler? handler = null, string scheme = "http") : IDisposable
{
    public static readonly (string, string) Listener = ("schema.registry.listeners", "http://127.0.0.1:0");

    public HttpClient Http { get; } = new(handler ?? new() { UseProxy = false });

    // A broker that is restarting has no server, and this is then no valid URL.
    private string Url => $"{scheme}://{broker.Server?.SchemaRegistryEndpoint}";

    /// <summary>The properties of a node with a registry. Its requests do not time out on a busy machine.</summary>
    public static Dictionary<string, string> Properties(params (string, string)[] more) =>
        more.Concat([Listener, ("kafkastore.timeout.ms", "24000")]).DistinctBy(static property => property.Item1).ToDictionary();

    /// <summary>An Avro record in canonical form. A field whose name ends with a question mark has a default.</summary>
    public static string AvroRecord(string name, params string[] fields) =>
        $$"""{"type":"record","name":"{{name}}","fields":[{{string.Join(',', fields.Select(static field =>
            $$"""{"name":"{{field.TrimEnd('?')}}","type":"int"{{(field.EndsWith('?') ? ",\"default\":0" : "")}}}"""))}}]}""";

    /// <summary>Sends a password with all further requests.</summary>
    public RegistryCaller As(string user, string password = "secret")
    {
        Http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));
        return this;
    }

    /// <summary>Sends "METHOD /path". Returns the body of a success, and else the status and the error code.</summary>
    public async Task<string> CallAsync(string request, object? body = null)
    {
        (int status, string text) = await SendAsync(request, body);
        if (status == 200) return text;
        JsonObject error = JsonNode.Parse(text)!.AsObject();
        Assert.Equal(["error_code", "message"], error.Select(static property => property.Key));
        return $"{status} {error["error_code"]}";
    }

    public async Task ExpectAsync(string expected, string request, object? body = null) =>
        Assert.Equal(expected, await CallAsync(request, body));

    public async Task<JsonNode> ReadAsync(string request, object? body = null)
    {
        (int status, string text) = await SendAsync(request, body);
        Assert.True(status == 200, $"{request}: {text}");
        return JsonNode.Parse(text)!;
    }

    public async Task<int> RegisterAsync(string subject, string schema) =>
        (int)(await ReadAsync($"POST /subjects/{subject}/versions", new { schema }))["id"]!;

    public async Task<(int Status, string Body)> SendAsync(string request, object? body = null)
    {
        string[] parts = request.Split(' ');
        using HttpRequestMessage message = new(new(parts[0]), Url + parts[1]) { Content = body is null ? null : JsonContent.Create(body) };
        using HttpResponseMessage response = await Http.SendAsync(message);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Writes to the schemas topic as another registry would; with an end offset, as a conditional append.</summary>
    public async Task<ErrorCode> ProduceAsync(
        string key, string? value, long? endOffset = null, string clientId = ConditionalAppend.ClientId, int partition = 0)
    {
        RecordBatchBuilder builder = new(new RecordBatchOptions());
        long wallClockMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        builder.Append(wallClockMs, Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value));
        byte[] batch = builder.Build();
        if (endOffset is { } end) ConditionalAppend.Require(batch, end);
        using TestClient client = await broker.ConnectAsync();
        client.ClientId = clientId;
        ProduceRequest request = TestRequests.Produce("_schemas", partition, batch, timeoutMs: 20_000);
        return await Eventually.UntilAsync(
            async () => (await client.CallAsync(request, 9)).Responses[0].PartitionResponses[0].ErrorCode,
            static error => !error.IsRetriable());
    }

    /// <summary>The keys and values in the schemas topic.</summary>
    public async Task<List<(string Key, string? Value)>> FetchAsync()
    {
        using TestClient client = await broker.ConnectAsync();
        FetchResponse response = await client.CallAsync(
            new FetchRequest { Topics = [new() { Topic = "_schemas", Partitions = [new() { PartitionMaxBytes = 1 << 20 }] }] }, 12);
        List<(string, string?)> records = [];
        for (ReadOnlySpan<byte> bytes = response.Responses[0].Partitions[0].Records.GetValueOrDefault().Span;
            RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            using RecordReader reader = new(batch);
            while (reader.MoveNext() && reader.Current is var record)
            {
                records.Add((Encoding.UTF8.GetString(record.Key), record.HasValue ? Encoding.UTF8.GetString(record.Value) : null));
            }
        }

        return records;
    }

    public void Dispose() => Http.Dispose();
}
