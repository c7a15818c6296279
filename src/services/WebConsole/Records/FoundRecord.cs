using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>A record as JSON. Key, value and headers are in Base64, and also decoded unless they are plain text or unknown.</summary>
internal sealed record FoundRecord(long Offset, long TimestampMs, JsonObject? Json)
{
    /// <summary>The objects of a copy.</summary>
    public const int CopyBytes = 256;

    // What a header takes in memory besides its own bytes.
    private const int HeaderBytesMin = 64;

    // A JSON object with its nodes.
    private const int ObjectBytes = 1024;

    // The objects of each header of a copy.
    private const int CopiedHeaderBytes = 96;

    /// <summary>An estimate of its memory.</summary>
    public long HeapBytes { get; init; } = 128;

    /// <summary>The record itself, for a replay.</summary>
    public RecordCopy? Copy { get; init; }

    /// <summary>How many records of the same read, before this one, could not be evaluated.</summary>
    public long UnevaluatedBefore { get; set; }

    /// <summary>How a key or value is written, without its content.</summary>
    public static JsonObject FormOf(ReadableText decoded) => new()
    {
        ["format"] = decoded.Format,
        ["schemaId"] = decoded.SchemaId,
        ["schemaGuid"] = decoded.Use?.Guid?.ToString(),
        ["isSchemaInHeader"] = decoded.Use?.IsInHeader,
        ["typeName"] = decoded.TypeName,
    };

    /// <summary>A <see cref="RecordKeeper"/> for a replay.</summary>
    public static FoundRecord WithCopy(int partition, RecordBatchView batch, RecordView record) =>
        new(record.Offset, record.TimestampMs, Json: null)
        {
            Copy = RecordCopy.Of(batch, record),
            HeapBytes = CopyBytes + record.SizeInBytes + ((long)CopiedHeaderBytes * record.HeaderCount),
        };

    /// <param name="partition">The record's partition.</param>
    /// <param name="decoder">Has loaded the record's schemas.</param>
    /// <param name="fieldBytesMax">Key, value and headers are each cut there.</param>
    public static FoundRecord Of(int partition, RecordBatchView batch, RecordView record, RecordDecoder decoder, int fieldBytesMax)
    {
        List<JsonNode> headers = [];
        long headerBytes = 0;
        long textLength = 0;
        bool isTextCut = false;
        foreach (RecordHeaderView header in record.Headers)
        {
            headerBytes += HeaderBytesMin + header.Key.Length + header.Value.Length;
            if (headerBytes > fieldBytesMax) break;
            headers.Add(new JsonObject
            {
                ["key"] = Encoding.UTF8.GetString(header.Key),
                ["value"] = Cut(header.HasValue, header.Value),
                ["decodedValue"] = Describe(ReadableText.Guess(header.Value)),
            });
            if (!Utf8.IsValid(header.Key)) headers[^1]["keyBytes"] = Convert.ToBase64String(header.Key);
        }

        JsonObject described = new()
        {
            ["partition"] = partition,
            ["offset"] = record.Offset,
            ["timestamp"] = record.TimestampMs,
            ["key"] = Cut(record.HasKey, record.Key),
            ["value"] = Cut(record.HasValue, record.Value),
            ["decodedKey"] = batch.IsControl ? null : Describe(decoder.Decode(record, isKey: true, fieldBytesMax)),
            ["decodedValue"] = batch.IsControl ? null : Describe(decoder.Decode(record, isKey: false, fieldBytesMax)),
            ["headers"] = new JsonArray([.. headers]),
            ["bytes"] = record.SizeInBytes,
            ["isCut"] = isTextCut || Math.Max(headerBytes, Math.Max(record.Key.Length, record.Value.Length)) > fieldBytesMax,
            ["compression"] = batch.Codec.ToString().ToLowerInvariant(),
            ["producerId"] = batch.HasProducerId ? batch.ProducerId : null,
            ["isTransactional"] = batch.IsTransactional,
            ["isAbortMarker"] = batch.IsControl,
        };
        long heapBytes = (ObjectBytes * (1L + headers.Count)) + (2 * (record.SizeInBytes + textLength));
        return new(record.Offset, record.TimestampMs, described) { HeapBytes = heapBytes };

        JsonObject? Describe(ReadableText? decoded)
        {
            if (decoded is null or { Format: ReadableText.PlainFormat } or { Text: null, Use: null }) return null;
            isTextCut |= decoded.IsCut || decoded.Text?.Length > fieldBytesMax;
            textLength += decoded.Text?.Length ?? 0;
            JsonObject json = FormOf(decoded);
            json["text"] = decoded.Text?[..Math.Min(decoded.Text.Length, fieldBytesMax)];
            json["problem"] = decoded.Text is null ? decoded.Problem : null;
            return json;
        }

        string? Cut(bool isThere, ReadOnlySpan<byte> bytes) =>
            isThere ? Convert.ToBase64String(bytes[..Math.Min(bytes.Length, fieldBytesMax)]) : null;
    }
}
