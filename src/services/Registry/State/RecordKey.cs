using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Registry.State;

/// <summary>A record of the schemas topic; a null value is a tombstone.</summary>
internal sealed record StoreRecord(byte[] Key, byte[]? Value);

/// <summary>The meaning of a record's key. Registries and their releases spell one key in several ways.</summary>
/// <param name="Type">The keytype.</param>
/// <param name="Subject">Null for the global config and mode.</param>
/// <param name="Version">0 unless the type is <see cref="Schema"/>.</param>
internal sealed record RecordKey(string Type, string? Subject, int Version = 0)
{
    public const string Schema = "SCHEMA";
    public const string Config = "CONFIG";
    public const string Mode = "MODE";
    public const string DeleteSubject = "DELETE_SUBJECT";
    public const string ClearSubject = "CLEAR_SUBJECT";
    public const string Noop = "NOOP";

    public static RecordKey Of(StoredSchema schema) => new(Schema, schema.Subject, schema.Version);

    public static RecordKey Read(JsonObject key)
    {
        string type = (string?)key["keytype"] ?? throw new FormatException("The key has no keytype.");
        if (type is not (Schema or Config or Mode or DeleteSubject or ClearSubject)) return new(type, null);
        string? subject = (string?)key["subject"];
        if (type != Schema) return new(type, subject);
        return subject is not null && (int?)key["version"] is > 0 and var version
            ? new(type, subject, version) : throw new FormatException("The key has no subject or no version.");
    }

    /// <summary>Confluent's spelling.</summary>
    public byte[] ToBytes()
    {
        JsonObject key = new() { ["keytype"] = Type };
        if (Type != Noop) key["subject"] = Subject;
        if (Type == Schema) key["version"] = Version;
        key["magic"] = Type == Schema ? 1 : 0;
        return key.Bytes();
    }
}
