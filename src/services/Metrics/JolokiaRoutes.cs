using System.Buffers;
using System.Globalization;
using System.Text.Json;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Serves MBeans in the protocol of a Jolokia agent, which Telegraf, Metricbeat and our kafka-jmx.sh use. Nothing can be written or called.
/// As with the agent, an error is reported in the body of a response whose HTTP status is 200.
/// </summary>
internal sealed class JolokiaRoutes(NodeBeans beans, TimeProvider time)
{
    // Each request of a list may match every MBean.
    private const int RequestsMax = 500;
    private const int ResponseBytesMax = 32 * 1024 * 1024;
    private const double ProcessorShare = 0.2;

    // For matching and writing all requests of a list; those that remain get an error.
    private static readonly TimeSpan MatchingTimeMax = TimeSpan.FromSeconds(2);

    // One at a time, because making a response takes far more memory than the response has.
    public HttpRoute CreateRoute() =>
        new("GET POST", "/jolokia/{*request}", new RequestQueue(concurrency: 1, ProcessorShare, time), RespondAsync);

    private async Task<HttpResponse> RespondAsync(HttpRequest request, CancellationToken cancellation)
    {
        List<JolokiaRequest> requests;
        bool isList;
        try
        {
            requests = Parse(request, out isList);
        }
        catch (Exception cause) when (cause is FormatException or JsonException or InvalidOperationException)
        {
            return Respond(json =>
            {
                json.WriteStartObject();
                Refuse(json, 400, "java.lang.IllegalArgumentException", cause.Message);
                json.WriteEndObject();
            });
        }

        BeanPattern[] patterns = [.. requests.Select(static parsed => parsed.Pattern).OfType<BeanPattern>()];
        IReadOnlyCollection<Bean> all = await beans.ReadAsync(patterns, cancellation).WithoutHostPool();
        bool keepsOrder = request.Query.Contains(("canonicalNaming", "false"));
        long startedTicks = time.GetTimestamp();
        return Respond(json =>
        {
            if (isList) json.WriteStartArray();
            foreach (JolokiaRequest parsed in requests)
            {
                cancellation.ThrowIfCancellationRequested();
                // The first request is always served, however slow the machine is.
                bool isOverBudget = json.BytesCommitted > ResponseBytesMax
                    || (!ReferenceEquals(parsed, requests[0]) && time.GetElapsedTime(startedTicks) > MatchingTimeMax);
                Write(json, parsed, isOverBudget ? null : all, bean => keepsOrder ? bean.Name : bean.Keys.Canonical);
            }

            if (isList) json.WriteEndArray();
        });
    }

    private static List<JolokiaRequest> Parse(HttpRequest request, out bool isList)
    {
        isList = false;
        if (request.Method != "POST") return [JolokiaRequest.OfPath(request.PathParameters["request"].TrimStart('/'))];
        using JsonDocument body = JsonDocument.Parse(request.Body);
        isList = body.RootElement.ValueKind == JsonValueKind.Array;
        if (isList && body.RootElement.GetArrayLength() > RequestsMax)
        {
            throw new FormatException($"A list may have at most {RequestsMax} requests.");
        }

        return isList ? [.. body.RootElement.EnumerateArray().Select(JolokiaRequest.Of)] : [JolokiaRequest.Of(body.RootElement)];
    }

    private static HttpResponse Respond(Action<Utf8JsonWriter> write)
    {
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter json = new(bytes)) write(json);
        return new HttpResponse(200, "application/json", [bytes.WrittenMemory]);
    }

    // Without MBeans, the list has used up its time or its bytes.
    private void Write(Utf8JsonWriter json, JolokiaRequest request, IReadOnlyCollection<Bean>? all, Func<Bean, string> nameOf)
    {
        json.WriteStartObject();
        request.Write(json);
        List<Bean> found = request.Pattern is { } pattern ? [.. all?.Where(bean => pattern.Matches(bean.Keys)) ?? []] : [];
        int lacking = found.RemoveAll(bean => request.Attributes.Length > 0 && !request.Attributes.Any(bean.Attributes.ContainsKey));
        if (request.Pattern is null && request.Type != "version")
        {
            Refuse(json, 403, "java.lang.SecurityException", "Only read, search and version are supported.");
        }
        else if (all is null)
        {
            Refuse(json, 400, "java.lang.IllegalArgumentException", "The list requests too much at once.");
        }
        else if (request.Type == "read" && found.Count == 0)
        {
            Refuse(json, 404, $"javax.management.{(lacking > 0 ? "Attribute" : "Instance")}NotFoundException", request.Bean);
        }
        else
        {
            json.WritePropertyName("value");
            WriteFound(json, request, found, nameOf);
            json.WriteNumber("timestamp", time.GetUtcNow().ToUnixTimeSeconds());
            json.WriteNumber("status", 200);
        }

        json.WriteEndObject();
    }

    private static void WriteFound(Utf8JsonWriter json, JolokiaRequest request, List<Bean> found, Func<Bean, string> nameOf)
    {
        switch (request)
        {
            case { Pattern: null }:
                json.WriteRawValue("""{"agent":"KafkaCompatBroker","protocol":"7.2"}""");
                break;
            case { Type: "search" }:
                json.WriteStartArray();
                found.ForEach(bean => json.WriteStringValue(nameOf(bean)));
                json.WriteEndArray();
                break;
            case { Pattern.IsPattern: true }:
                json.WriteStartObject();
                foreach (Bean bean in found)
                {
                    json.WritePropertyName(nameOf(bean));
                    WriteAttributes(json, bean, request.Attributes);
                }

                json.WriteEndObject();
                break;
            case { IsSingle: true }:
                WriteValue(json, found[0].Attributes[request.Attributes[0]]);
                break;
            default:
                WriteAttributes(json, found[0], request.Attributes);
                break;
        }
    }

    private static void WriteAttributes(Utf8JsonWriter json, Bean bean, string[] wanted)
    {
        json.WriteStartObject();
        foreach ((string name, object value) in bean.Attributes.Where(attribute => wanted.Length == 0 || wanted.Contains(attribute.Key)))
        {
            json.WritePropertyName(name);
            WriteValue(json, value);
        }

        json.WriteEndObject();
    }

    // A double keeps its point: stores take the type of a field from its first value.
    private static void WriteValue(Utf8JsonWriter json, object value)
    {
        if (value is double real)
        {
            json.WriteRawValue(real.ToString("0.0##############", CultureInfo.InvariantCulture));
        }
        else if (value is long whole)
        {
            json.WriteNumberValue(whole);
        }
        else
        {
            json.WriteStringValue((string)value);
        }
    }

    private static void Refuse(Utf8JsonWriter json, int status, string type, string reason)
    {
        json.WriteString("error_type", type);
        json.WriteString("error", $"{type} : {reason}");
        json.WriteNumber("status", status);
    }
}
