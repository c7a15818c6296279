using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.State;

/// <summary>Everything that an id stands for. Equal contents get one id in all subjects of a context.</summary>
/// <param name="Source">The type, the text and the references.</param>
/// <param name="Metadata">Canonical JSON, or null.</param>
/// <param name="RuleSet">Canonical JSON, or null. Clients execute the rules; the registry only stores them.</param>
internal sealed record SchemaContent(SchemaSource Source, string? Metadata, string? RuleSet)
{
    /// <summary>What counts against the registry's capacity.</summary>
    public long Length => (long)Source.Text.Length + (Metadata?.Length ?? 0) + (RuleSet?.Length ?? 0)
        + Source.References.Sum(static reference => reference.Name.Length + reference.Subject.Length);

    /// <summary>Reads the properties that requests and records have in common. A missing schema becomes an empty text.</summary>
    public static SchemaContent Read(JsonObject json) => new(
        new((string?)json["schemaType"] is { Length: > 0 } type ? type : SchemaTypes.Avro, (string?)json["schema"] ?? "",
            (json["references"]?.AsArray() ?? []).ToArray(ReadReference)),
        JsonText.Canonical(json["metadata"]?.AsObject())?.Text(), JsonText.Canonical(json["ruleSet"]?.AsObject())?.Text());

    /// <summary>Adds the properties in Confluent's order, omitting those that have their default value.</summary>
    public JsonObject WriteTo(JsonObject json)
    {
        if (Source.Type != SchemaTypes.Avro) json["schemaType"] = Source.Type;
        if (Source.References.Count > 0)
        {
            json["references"] = Source.References.ToJson(static reference =>
                new JsonObject { ["name"] = reference.Name, ["subject"] = reference.Subject, ["version"] = reference.Version });
        }

        if (Metadata is not null) json["metadata"] = JsonText.ObjectOf(Metadata);
        if (RuleSet is not null) json["ruleSet"] = JsonText.ObjectOf(RuleSet);
        json["schema"] = Source.Text;
        return json;
    }

    /// <summary>Parses the metadata at every call.</summary>
    public JsonObject ReadMetadataProperties(WorkBudget budget)
    {
        budget.Charge(1 + (Metadata?.Length ?? 0) / 4);
        return JsonText.ObjectOf(Metadata)["properties"] as JsonObject ?? [];
    }

    /// <summary>A GUID is an MD5 of the content, so that every node derives the same one. It is no protection against forgery.</summary>
    public string ComputeGuid()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        hash.AppendData(Encoding.UTF8.GetBytes(Source.Text));
        Span<byte> version = stackalloc byte[sizeof(int)];
        foreach (SchemaReference reference in Source.References)
        {
            hash.AppendData(Encoding.UTF8.GetBytes(reference.Name + reference.Subject));
            BinaryPrimitives.WriteInt32BigEndian(version, reference.Version);
            hash.AppendData(version);
        }

        hash.AppendData(Encoding.UTF8.GetBytes(Metadata + RuleSet));
        return new Guid(hash.GetHashAndReset(), bigEndian: true).ToString();
    }

    public bool Equals(SchemaContent? other) => other is not null
        && (Source.Type, Source.Text, Metadata, RuleSet) == (other.Source.Type, other.Source.Text, other.Metadata, other.RuleSet)
        && Source.References.SequenceEqual(other.Source.References);

    public override int GetHashCode() => Source.References.Aggregate(HashCode.Combine(Source.Text, Metadata, RuleSet), HashCode.Combine);

    private static SchemaReference ReadReference(JsonNode? json) =>
        ((string?)json?["name"], (string?)json?["subject"], (int?)json?["version"]) is ({ } name, { } subject, { } version)
            ? new(name, subject, version) : throw new FormatException("A reference needs a name, a subject and a version.");
}
