using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Registry.State;

/// <summary>One version of a subject: the value of a SCHEMA record.</summary>
internal sealed record StoredSchema(string Subject, int Version, int Id, SchemaContent Content)
{
    private static readonly string[] KnownProperties =
        ["subject", "version", "id", "schemaType", "references", "metadata", "ruleSet", "schema", "deleted"];

    private string? _guid;

    /// <summary>Whether it is soft deleted. It is then still found by its id, which records may carry.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>The properties of the record that only other registries know, as JSON. They are written back unchanged.</summary>
    public string? OtherProperties { get; private init; }

    public string Context => SubjectName.ContextOf(Subject);

    /// <summary>The one in the record, if another registry has written one. Threads that race here compute the same value.</summary>
    public string Guid => _guid ??= JsonText.ObjectOf(OtherProperties)["guid"]?.ToString() ?? Content.ComputeGuid();

    /// <summary>0 until a look-up needs it. Threads that race here compute the same value.</summary>
    public int Outline { get; set; }

    /// <summary>Null until a look-up needs it. Unlike the parsed schema it is small, so it is kept.</summary>
    public string? Fingerprint { get; set; }

    /// <inheritdoc cref="Fingerprint"/>
    public string? ResolvedFingerprint { get; set; }

    /// <summary>Reads the value of a record, and removes the known properties from it.</summary>
    public static StoredSchema Read(string subject, int version, JsonObject value)
    {
        int id = (int?)value["id"] is >= 0 and var given ? given : throw new FormatException("The schema has no id.");
        if (value["schema"] is null) throw new FormatException("The schema has no text.");
        StoredSchema schema = new(subject, version, id, SchemaContent.Read(value)) { IsDeleted = (bool?)value["deleted"] ?? false };
        foreach (string name in KnownProperties) value.Remove(name);
        return value.Count == 0 ? schema : schema with { OtherProperties = value.Text() };
    }

    /// <summary>The properties that records and responses have in common.</summary>
    public JsonObject Describe() => Content.WriteTo(new() { ["subject"] = Subject, ["version"] = Version, ["id"] = Id });

    public JsonObject ToRecordValue()
    {
        JsonObject value = Describe();
        value["deleted"] = IsDeleted;
        foreach ((string name, JsonNode? other) in JsonText.ObjectOf(OtherProperties)) value[name] = other?.DeepClone();
        return value;
    }
}
