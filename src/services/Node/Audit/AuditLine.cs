using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using KafkaCompatBroker.Metadata.Audit;

namespace KafkaCompatBroker.Node.Audit;

/// <summary>Who caused a line, and from where. All fields are null when a node acted by itself.</summary>
internal readonly record struct AuditActor(string? Principal, string? Address, string? Listener, string? ClientId)
{
    /// <inheritdoc cref="Metadata.Security.Principal.IntroducedBy"/>
    public string? IntroducedBy { get; init; }
}

/// <summary>One line of the audit log.</summary>
internal sealed record AuditLine(string Event, AuditActor Actor, AuditedAction Action, string Outcome)
{
    // A client chooses names and ids of up to 32 KiB.
    private const int TextLengthMax = 1024;

    // Quotation marks and control characters are still escaped; only the escaping for HTML is left out.
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string? Shorten(string? text) => text is { Length: > TextLengthMax } ? text[..TextLengthMax] + "..." : text;

    /// <summary>The line as JSON, with its line break.</summary>
    /// <param name="time">When it happened.</param>
    /// <param name="nodeId">The node that saw it.</param>
    /// <param name="count">How many events the line stands for.</param>
    public byte[] Encode(DateTimeOffset time, int nodeId, long count)
    {
        ArrayBufferWriter<byte> buffer = new(512);
        using (Utf8JsonWriter json = new(buffer, Options))
        {
            json.WriteStartObject();
            json.WriteString("time", time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
            json.WriteNumber("node", nodeId);
            Write(json, [
                ("event", Event), ("principal", Actor.Principal), ("address", Actor.Address), ("listener", Actor.Listener),
                ("clientId", Actor.ClientId), ("action", Action.Action), ("resource", Action.Resource), ("outcome", Outcome),
                ("count", count),
            ]);
            json.WriteStartObject("details");
            Write(json, Action.Details);
            if (Actor.IntroducedBy is { } node) Write(json, [("introducedBy", node)]);
            json.WriteEndObject();
            json.WriteEndObject();
        }

        return [.. buffer.WrittenSpan, (byte)'\n'];
    }

    private static void Write(Utf8JsonWriter json, ReadOnlySpan<(string Name, object? Value)> fields)
    {
        foreach ((string name, object? value) in fields)
        {
            json.WritePropertyName(name);
            switch (value)
            {
                case short or int or long:
                    json.WriteNumberValue(Convert.ToInt64(value, CultureInfo.InvariantCulture));
                    break;
                case double number when double.IsFinite(number):
                    json.WriteNumberValue(number);
                    break;
                case int[] ids:
                    json.WriteStartArray();
                    foreach (int id in ids) json.WriteNumberValue(id);
                    json.WriteEndArray();
                    break;
                case string[] texts:
                    json.WriteStartArray();
                    foreach (string text in texts) json.WriteStringValue(Shorten(text));
                    json.WriteEndArray();
                    break;
                default:
                    json.WriteStringValue(value is null ? null : Shorten(Convert.ToString(value, CultureInfo.InvariantCulture)));
                    break;
            }
        }
    }
}
