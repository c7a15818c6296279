using System.Text;

namespace KafkaCompatBroker;

/// <summary>A record that a test writes to a topic or has read from one.</summary>
public sealed class KafkaRecord
{
    /// <summary>The key's bytes; null for a record without a key.</summary>
    public byte[]? KeyBytes { get; init; }

    /// <summary>The value's bytes; null for a tombstone.</summary>
    public byte[]? ValueBytes { get; init; }

    /// <summary><see cref="KeyBytes"/> as UTF-8 text.</summary>
    public string? Key
    {
        get => Decode(KeyBytes);
        init => KeyBytes = Encode(value);
    }

    /// <summary><see cref="ValueBytes"/> as UTF-8 text.</summary>
    public string? Value
    {
        get => Decode(ValueBytes);
        init => ValueBytes = Encode(value);
    }

    /// <summary>The key as JSON. See <see cref="ValueJson"/>.</summary>
    public string? KeyJson { get; init; }

    /// <summary>
    /// The value as JSON, with <see cref="KafkaBrokerOptions.EnableSchemaRegistry"/>. A record that was read has it if a schema of the
    /// registry decodes the value. A record that is written without <see cref="ValueBytes"/> gets them from it, in Confluent's wire format.
    /// </summary>
    public string? ValueJson { get; init; }

    /// <summary>The schema with which <see cref="KeyJson"/> is written; null for the latest version of <c>TOPIC-key</c>.</summary>
    public KafkaSchema? KeySchema { get; init; }

    /// <summary>The schema with which <see cref="ValueJson"/> is written; null for the latest version of <c>TOPIC-value</c>.</summary>
    public KafkaSchema? ValueSchema { get; init; }

    /// <summary>The headers, in order. A key may occur more than once.</summary>
    public IList<KafkaHeader> Headers { get; } = [];

    /// <summary>
    /// The partition. If it is null, a record with a key is written where Confluent.Kafka's default partitioner would put it, and a record
    /// without a key is written to partition 0.
    /// </summary>
    public int? Partition { get; init; }

    /// <summary>The timestamp. If it is null, the record is written with the current time.</summary>
    public DateTimeOffset? Timestamp { get; init; }

    /// <summary>The offset of a record that was read; -1 otherwise.</summary>
    public long Offset { get; internal init; } = -1;

    /// <summary>Describes the record for the message of a failed assertion.</summary>
    public override string ToString() => $"[{Partition}@{Offset}] {KeyJson ?? Key ?? "null"}: {ValueJson ?? Value ?? "null"}";

    internal KafkaRecord With((byte[]? Bytes, string? Json) key, (byte[]? Bytes, string? Json) value)
    {
        KafkaRecord copy = new()
        {
            KeyBytes = key.Bytes,
            KeyJson = key.Json,
            ValueBytes = value.Bytes,
            ValueJson = value.Json,
            Partition = Partition,
            Timestamp = Timestamp,
            Offset = Offset,
        };
        foreach (KafkaHeader header in Headers) copy.Headers.Add(header);
        return copy;
    }

    internal static string? Decode(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes);

    internal static byte[]? Encode(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);
}
