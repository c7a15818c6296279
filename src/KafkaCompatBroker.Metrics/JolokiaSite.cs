using System.Buffers;
using System.Globalization;
using System.Text.Json;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Lets MBeans be read as through a Jolokia agent, which is how Telegraf, Metricbeat and kafka-jmx.sh of this folder get at them. Nothing
/// can be written or called. As with the agent, what went wrong stands in the answer, whose HTTP status is 200.
/// </summary>
internal sealed class JolokiaSite(NodeBeans beans, TimeProvider time) : IHttpSite
{
    private const string Root = "/jolokia";

    // Each request of a list may ask for everything.
    private const int RequestsMax = 500;
    private const int AnswerBytesMax = 32 * 1024 * 1024;

    public bool Serves(HttpRequest request) => request.Path == Root || request.Path.StartsWith($"{Root}/", StringComparison.Ordinal);

    public async Task<HttpAnswer> AnswerAsync(HttpRequest request, Connection connection)
    {
        List<JolokiaRequest> asked;
        bool isList;
        try
        {
            asked = Read(request, out isList);
        }
        catch (Exception cause) when (cause is FormatException or JsonException or InvalidOperationException)
        {
            return Answer(json =>
            {
                json.WriteStartObject();
                Refuse(json, 400, "java.lang.IllegalArgumentException", cause.Message);
                json.WriteEndObject();
            });
        }

        IReadOnlyCollection<Bean> all =
            await beans.ReadAsync([.. asked.Select(static one => one.Pattern).OfType<BeanPattern>()]).ConfigureAwait(false);
        bool keepsOrder = request.Parameters.Contains(("canonicalNaming", "false"));
        return Answer(json =>
        {
            if (isList)
                json.WriteStartArray();
            foreach (JolokiaRequest one in asked)
                Write(json, one, all, bean => keepsOrder ? bean.Name : bean.Keys.Canonical);
            if (isList)
                json.WriteEndArray();
        });
    }

    private static List<JolokiaRequest> Read(HttpRequest request, out bool isList)
    {
        isList = false;
        if (request.Method != "POST")
            return [JolokiaRequest.OfPath(Uri.UnescapeDataString(request.Path[Root.Length..].TrimStart('/')))];

        using JsonDocument body = JsonDocument.Parse(request.Body);
        isList = body.RootElement.ValueKind == JsonValueKind.Array;
        if (isList && body.RootElement.GetArrayLength() > RequestsMax)
            throw new FormatException($"At most {RequestsMax} requests are answered at once.");
        return isList ? [.. body.RootElement.EnumerateArray().Select(JolokiaRequest.Of)] : [JolokiaRequest.Of(body.RootElement)];
    }

    private static HttpAnswer Answer(Action<Utf8JsonWriter> write)
    {
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter json = new(bytes))
            write(json);
        return new HttpAnswer(200, "application/json", [bytes.WrittenMemory]);
    }

    private void Write(Utf8JsonWriter json, JolokiaRequest request, IReadOnlyCollection<Bean> all, Func<Bean, string> nameOf)
    {
        json.WriteStartObject();
        request.Write(json);
        List<Bean> found = request.Pattern is { } pattern ? [.. all.Where(bean => pattern.Matches(bean.Keys))] : [];
        int lacking = found.RemoveAll(bean => request.Attributes.Length > 0 && !request.Attributes.Any(bean.Attributes.ContainsKey));
        if (request.Pattern is null && request.Type != "version")
        {
            Refuse(json, 403, "java.lang.SecurityException", "Only read, search and version are answered.");
        }
        else if (json.BytesCommitted > AnswerBytesMax)
        {
            Refuse(json, 400, "java.lang.IllegalArgumentException", "Too much is asked for at once.");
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
        foreach ((string name, object value) in bean.Attributes.Where(one => wanted.Length == 0 || wanted.Contains(one.Key)))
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
            json.WriteRawValue(real.ToString("0.0##############", CultureInfo.InvariantCulture));
        else if (value is long whole)
            json.WriteNumberValue(whole);
        else
            json.WriteStringValue((string)value);
    }

    private static void Refuse(Utf8JsonWriter json, int status, string type, string reason)
    {
        json.WriteString("error_type", type);
        json.WriteString("error", $"{type} : {reason}");
        json.WriteNumber("status", status);
    }
}
