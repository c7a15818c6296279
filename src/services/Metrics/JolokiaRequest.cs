using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metrics;

/// <summary>One request in Jolokia's protocol.</summary>
/// <param name="Type">read, search, version; others are refused.</param>
/// <param name="Bean">A name or a pattern.</param>
/// <param name="Attributes">Empty for all.</param>
/// <param name="IsSingle">Whether one attribute was named, not a list of them: the response is its bare value.</param>
internal sealed record JolokiaRequest(string Type, string Bean, string[] Attributes, bool IsSingle)
{
    // Matching an MBean costs in proportion to each of these.
    private const int NameLengthMax = 1_000;
    private const int WildcardsMax = 16;
    private const int AttributesMax = 100;

    public string[] Attributes { get; } = Attributes.Length <= AttributesMax
        ? Attributes : throw new FormatException($"A request may name at most {AttributesMax} attributes.");

    public BeanPattern? Pattern { get; } = Type is not ("read" or "search") ? null
        : Bean.Length <= NameLengthMax && Bean.AsSpan().Count('*') <= WildcardsMax ? new(Bean)
        : throw new FormatException($"A name may have at most {NameLengthMax} characters and {WildcardsMax} asterisks.");

    /// <summary>Reads TYPE/MBEAN/ATTRIBUTES, in which ! takes the next character as it is.</summary>
    /// <exception cref="FormatException">It names no MBean where it has to.</exception>
    public static JolokiaRequest OfPath(string path)
    {
        List<StringBuilder> parts = [new()];
        for (int at = 0; at < path.Length; at++)
        {
            if (path[at] == '/')
            {
                parts.Add(new());
            }
            else
            {
                parts[^1].Append(path[path[at] == '!' && at + 1 < path.Length ? ++at : at]);
            }
        }

        string[] attributes = Part(2).Split(',', StringSplitOptions.RemoveEmptyEntries);
        return new(path.Length == 0 ? "version" : Part(0), Part(1), attributes, attributes.Length == 1);

        string Part(int index) => parts.ElementAtOrDefault(index)?.ToString() ?? "";
    }

    /// <exception cref="FormatException">It names no MBean where it has to.</exception>
    /// <exception cref="InvalidOperationException">Something has another type than it should.</exception>
    public static JolokiaRequest Of(JsonElement json)
    {
        _ = json.TryGetProperty("attribute", out JsonElement named);
        bool isSingle = named.ValueKind == JsonValueKind.String;
        string[] attributes = isSingle ? [Text("attribute")]
            : named.ValueKind == JsonValueKind.Array
                ? named.EnumerateArray().ToArray(static attribute => attribute.GetString() ?? "") : [];
        return new(Text("type").ToLowerInvariant(), Text("mbean"), attributes, isSingle);

        string Text(string name) => json.TryGetProperty(name, out JsonElement value) ? value.GetString() ?? "" : "";
    }

    /// <summary>Echoes the request in its response, by which clients match the two.</summary>
    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject("request");
        json.WriteString("type", Type);
        if (Pattern is not null) json.WriteString("mbean", Bean);
        if (IsSingle)
        {
            json.WriteString("attribute", Attributes[0]);
        }
        else if (Attributes.Length > 0)
        {
            json.WriteStartArray("attribute");
            Array.ForEach(Attributes, json.WriteStringValue);
            json.WriteEndArray();
        }

        json.WriteEndObject();
    }
}
