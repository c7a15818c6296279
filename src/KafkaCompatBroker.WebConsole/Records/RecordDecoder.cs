using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Subjects;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>A schema id in keys or in values. The two may be of different contexts.</summary>
internal readonly record struct SchemaUse(int Id, bool IsKey);

/// <summary>Makes the keys and values of one topic readable, during one step of a search. For one thread.</summary>
internal sealed class RecordDecoder(string topic, RegistryLink? registry, CancellationToken cancellation)
{
    // Any binary data can look like a schema id, so the requests for ids that do not exist are limited.
    private const int UnknownIdsMax = 50;

    private readonly Dictionary<SchemaUse, (ParsedSchema? Schema, string? Problem)> _schemas = [];
    private int _unknownIds;
    private string? _problem = registry is null ? "No Schema Registry is configured." : null;

    private readonly CoordinatorLog? _log = topic switch
    {
        TopicName.GroupMetadata => CoordinatorLog.Group,
        TopicName.TransactionState => CoordinatorLog.Transaction,
        TopicName.ShareGroupState => CoordinatorLog.Share,
        _ => null,
    };

    public bool IsInternalTopic => _log is not null;

    /// <summary>That of the current turn.</summary>
    public WorkBudget Budget { get; set; } = new();

    /// <summary>A record has used up the budget, so the next one needs another turn.</summary>
    public bool IsOverBudget { get; set; }

    /// <summary>A schema that must be loaded before the record is decoded; null if there is none.</summary>
    public SchemaUse? FindMissing(RecordView record) =>
        IsInternalTopic || _problem is not null ? null : FindMissing(record.Key, isKey: true) ?? FindMissing(record.Value, isKey: false);

    public async Task LoadAsync(SchemaUse use)
    {
        try
        {
            string subject = use.IsKey ? $"{topic}-key" : $"{topic}-value";
            _schemas[use] = (await registry!.FindAsync(use.Id, subject, cancellation).WithoutHostPool(), null);
        }
        catch (RefusedCallException cause)
        {
            _schemas[use] = (null, cause.Message);
            if (cause.Status == HttpStatusCode.ServiceUnavailable || !registry!.May(AclOperation.Read)) _problem = cause.Message;
            else if (++_unknownIds == UnknownIdsMax) _problem = "Too many schema ids of this topic are unknown.";
        }
    }

    /// <summary>Null for a null key or value. Decoding stops soon after <paramref name="lengthMax"/> characters.</summary>
    public ReadableText? Decode(RecordView record, bool isKey, int lengthMax = ReadableText.BytesMax)
    {
        ReadOnlySpan<byte> bytes = isKey ? record.Key : record.Value;
        if (!(isKey ? record.HasKey : record.HasValue)) return null;
        if (bytes.Length > ReadableText.BytesMax) return ReadableText.Binary;
        if (_log is { } log) return DecodeInternal(log, record, isKey);
        if (!WireFormat.TryReadSchemaId(bytes, out int id)) return ReadableText.Guess(bytes, lengthMax);

        ReadOnlySpan<byte> payload = bytes[WireFormat.HeaderLength..];
        (ParsedSchema? schema, string? problem) = _schemas.GetValueOrDefault(new(id, isKey), (null, _problem));
        string format = schema?.Type switch { SchemaTypes.Avro => "Avro", SchemaTypes.Protobuf => "Protobuf", _ => "JSON" };
        try
        {
            if (schema?.Decode(payload.ToArray(), JsonStyle.Readable, lengthMax, Budget) is { } json)
            {
                return new(format, ReadableText.Unescape(json)) { SchemaId = id };
            }
        }
        catch (InvalidPayloadException cause)
        {
            if (cause.DecodedStart is { } start) return new(format, ReadableText.Unescape(start)) { SchemaId = id, IsCut = true };
            problem = $"The bytes do not match schema {id}: {cause.Message}";
        }
        catch (WorkBudgetException cause)
        {
            IsOverBudget = true;
            problem = $"The record is not decoded with schema {id}. {cause.Message}";
        }

        // JSON needs no schema to be read.
        if (payload is [(byte)'{' or (byte)'[', _, ..] && ReadableText.IsText(payload))
        {
            return ReadableText.Guess(payload, lengthMax) with { Format = "JSON", SchemaId = id };
        }

        return ReadableText.Guess(bytes, lengthMax) is { Text: not null } guessed
            ? guessed : ReadableText.Binary with { SchemaId = id, Problem = problem };
    }

    private SchemaUse? FindMissing(ReadOnlySpan<byte> bytes, bool isKey) =>
        WireFormat.TryReadSchemaId(bytes, out int id) && !_schemas.ContainsKey(new(id, isKey)) ? new(id, isKey) : null;

    private static ReadableText DecodeInternal(CoordinatorLog log, RecordView record, bool isKey)
    {
        try
        {
            byte[] key = record.Key.ToArray();
            IMessage? message = isKey
                ? CoordinatorRecords.ReadKey(log, key)
                    : CoordinatorRecords.ReadValue(log, CoordinatorRecords.ReadType(key), record.Value.ToArray());
            if (message is not IJsonMessage known) return ReadableText.Binary;
            ArrayBufferWriter<byte> output = new();
            using (Utf8JsonWriter json = new(output))
            {
                known.WriteJson(json, isKey ? (short)0 : BinaryPrimitives.ReadInt16BigEndian(record.Value));
            }
            return new(message.GetType().Name, ReadableText.Unescape(Encoding.UTF8.GetString(output.WrittenSpan)));
        }
        catch (WireFormatException)
        {
            return ReadableText.Binary;
        }
    }
}
