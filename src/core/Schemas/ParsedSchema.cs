using System.Security.Cryptography;
using System.Text;

namespace KafkaCompatBroker.Schemas;

/// <summary>A valid schema with its references resolved. It is immutable, so threads may share it.</summary>
public abstract class ParsedSchema
{
    /// <summary>One of <see cref="SchemaTypes"/>.</summary>
    public abstract string Type { get; }

    /// <summary>The text that a registry stores and returns. Two schemas with equal texts and references have one id.</summary>
    public abstract string CanonicalText { get; }

    /// <summary>The text for <c>normalize=true</c>, in which everything whose order has no meaning is sorted.</summary>
    public abstract string NormalizedText { get; }

    /// <summary>The normalized text of release 0.2.0, under which the schema may have an id already.</summary>
    public virtual string FormerNormalizedText => NormalizedText;

    /// <summary>The text for <c>format=serialized</c>: Protobuf's descriptor in Base64, and otherwise the canonical text.</summary>
    public virtual string SerializedText => CanonicalText;

    /// <summary>The text for <c>format=resolved</c>: for Avro one that defines the referenced types too.</summary>
    public virtual string ResolvedText => CanonicalText;

    /// <summary>Equal for texts with one meaning, however they are spelled. It does not cover the references.</summary>
    public string Fingerprint => field ??= Hash(Meaning);

    /// <summary>For Avro, the <see cref="Fingerprint"/> of the text that defines the referenced types too.</summary>
    public virtual string ResolvedFingerprint => Fingerprint;

    /// <summary>The same, but it covers the texts of the references too. Not every registry lists Google's own files.</summary>
    public string DeepFingerprint =>
        field ??= References.Count == 0 ? Fingerprint : Hash(string.Join('\n', [Fingerprint, .. References.Order(StringComparer.Ordinal)]));

    /// <summary>Whether map entries of Protobuf count in the indexes of nested messages. In the normalized text they never do.</summary>
    public virtual bool CountsMapEntries => false;

    /// <summary>Why a default of an Avro field does not match its type; null if all match.</summary>
    public virtual string? InvalidDefault => null;

    /// <summary>The fields of the Avro record, of the first Protobuf message, or of the JSON object.</summary>
    public virtual IEnumerable<string> FieldNames => [];

    /// <summary>A property of a JSON Schema, at any level, whose name begins with $$; null if there is none.</summary>
    public virtual string? DollarProperty => null;

    /// <summary>The full name of the Avro type or of the first Protobuf message, or the title of a JSON Schema.</summary>
    public abstract string? Name { get; }

    /// <summary>The full names of the Protobuf messages that <see cref="Encode"/> can write; empty for the other formats.</summary>
    public virtual IReadOnlyList<string> MessageNames => [];

    internal IReadOnlyList<string> References { get; set; } = [];

    private protected virtual string Meaning => NormalizedText;

    /// <summary>Compares this schema, as the new version, with an older one. An empty result means that they are compatible.</summary>
    public IReadOnlyList<Incompatibility> CompareWith(
        ParsedSchema older, CompatibilityDirection direction, CompatibilityPolicy policy = CompatibilityPolicy.Strict,
        WorkBudget? budget = null)
    {
        if (older.Type != Type)
        {
            return [new("SCHEMA_TYPE_CHANGED", "", $"The schema type changed from {older.Type} to {Type}", "Use another subject")];
        }

        List<Incompatibility> found = [];
        budget ??= new();
        try
        {
            if (direction.HasFlag(CompatibilityDirection.Backward)) found.AddRange(Read(older, new(isReaderNew: true, policy, budget)));
            if (direction.HasFlag(CompatibilityDirection.Forward))
            {
                found.AddRange(older.Read(this, new(isReaderNew: false, policy, budget)));
            }
        }
        catch (TooComplexException)
        {
            found.Add(TooComplexException.Incompatibility);
        }

        return [.. found.Take(SchemaLimits.Incompatibilities)];
    }

    /// <summary>Converts the bytes after the schema id to JSON on one line. For Protobuf they begin with the message indexes.</summary>
    /// <exception cref="InvalidPayloadException">The bytes do not match, or the JSON would exceed <paramref name="lengthMax"/>.</exception>
    public string Decode(
        ReadOnlyMemory<byte> payload, JsonStyle style, int lengthMax = SchemaLimits.DecodedLength, WorkBudget? budget = null) =>
        ToJson(payload, style, lengthMax, budget ?? new());

    /// <summary>The Protobuf message that the bytes after the schema id name, and the length of its indexes; else null and 0.</summary>
    /// <exception cref="InvalidPayloadException">The indexes name no message.</exception>
    public virtual (string? Name, int Length) ReadMessageIndexes(ReadOnlyMemory<byte> payload) => (null, 0);

    /// <summary>The indexes that name a Protobuf message in a record; empty for the other formats.</summary>
    /// <param name="messageName">One of <see cref="MessageNames"/>; null for the first.</param>
    /// <exception cref="InvalidPayloadException">The schema has no such message.</exception>
    public virtual byte[] WriteMessageIndexes(string? messageName) => [];

    /// <summary>Converts JSON to the bytes that follow the schema id.</summary>
    /// <param name="json">The record.</param>
    /// <param name="style">How the record is written.</param>
    /// <param name="messageName">One of <see cref="MessageNames"/>; null for the first.</param>
    /// <param name="budget">Ends the work early.</param>
    /// <exception cref="InvalidPayloadException">The JSON is malformed or does not match.</exception>
    public byte[] Encode(string json, JsonStyle style, string? messageName = null, WorkBudget? budget = null) =>
        FromJson(json, style, messageName, budget ?? new());

    private protected static string Hash(string text) => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private protected abstract string ToJson(ReadOnlyMemory<byte> payload, JsonStyle style, int lengthMax, WorkBudget budget);

    private protected abstract byte[] FromJson(string json, JsonStyle style, string? messageName, WorkBudget budget);

    /// <summary>Finds what keeps this schema from reading the records of <paramref name="writer"/>, which has the same type.</summary>
    private protected abstract IReadOnlyList<Incompatibility> Read(ParsedSchema writer, Comparison comparison);
}

/// <summary>How a record looks as JSON.</summary>
public enum JsonStyle
{
    /// <summary>
    /// The format's own JSON mapping, which Confluent's console tools use. Avro wraps the value of a union in an object that names the
    /// branch. Protobuf has field names in camel case.
    /// </summary>
    Standard,

    /// <summary>The same, except that Avro shows decimals, dates, times and UUIDs as such.</summary>
    Logical,

    /// <summary>
    /// For people. Avro shows decimals, dates, times and UUIDs as such, and wraps the value of a union only if its branch would be in
    /// doubt. Protobuf has the field names of the schema.
    /// </summary>
    Readable,
}
