using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Registry.State;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>The result of a request. The response may be sent only when the records are committed.</summary>
/// <param name="Body">The response as UTF-8, in pieces that end between characters.</param>
internal sealed record Outcome(IReadOnlyList<ReadOnlyMemory<byte>> Body, IReadOnlyList<StoreRecord> Records)
{
    public Outcome(string response, IReadOnlyList<StoreRecord> records)
        : this([Encoding.UTF8.GetBytes(response)], records)
    {
    }

    public Outcome(JsonNode response, params IEnumerable<StoreRecord> records)
        : this(response.Text(), [.. records])
    {
    }

    public string Response => string.Concat(Body.Select(static piece => Encoding.UTF8.GetString(piece.Span)));
}
