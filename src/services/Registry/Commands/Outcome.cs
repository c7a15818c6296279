using System.Text.Json.Nodes;
using KafkaCompatBroker.Registry.State;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>The result of a request. The response may be sent only when the records are committed.</summary>
internal sealed record Outcome(string Response, IReadOnlyList<StoreRecord> Records)
{
    public Outcome(JsonNode response, params IEnumerable<StoreRecord> records)
        : this(response.Text(), [.. records])
    {
    }
}
