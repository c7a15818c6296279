using System.Text.Json.Nodes;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>A schema that a client has sent for a subject: parsed, in canonical form, and with the numbers of its references.</summary>
internal sealed record Candidate(string Subject, SchemaContent Content, ParsedSchema Parsed, bool IsNormalized)
{
    /// <exception cref="InvalidSchemaException">The schema is invalid, or a reference is missing.</exception>
    public static Candidate Parse(Catalog catalog, string subject, SchemaContent sent, bool normalizes, SchemaOrigin origin)
    {
        if (string.IsNullOrWhiteSpace(sent.Source.Text)) throw new InvalidSchemaException("Empty schema: the request needs a \"schema\".");
        string context = SubjectName.ContextOf(subject);
        normalizes |= catalog.ConfigOf(subject)[ConfigCommands.NormalizeProperty]?.ToString() == "true";
        IEnumerable<SchemaReference> references = sent.Source.References.Select(Numbered);
        SchemaSource source = sent.Source with { References = [.. normalizes ? Sorted(references) : references] };
        ParsedSchema parsed = SchemaParser.Parse(source, reference => catalog.FindReferenced(reference, context), origin, catalog.Budget);
        source = source with { Text = normalizes ? parsed.NormalizedText : parsed.CanonicalText };
        return new(subject, sent with { Source = source }, parsed, normalizes);

        SchemaReference Numbered(SchemaReference reference) => reference.Version != Catalog.Latest ? reference : reference with
        {
            Version = catalog.State.VersionsOf(SubjectName.Qualify(reference.Subject, context), includesDeleted: false)
                .LastOrDefault()?.Version ?? Catalog.Latest,
        };
    }

    /// <summary>The newest version of the subject that is this schema; null if there is none.</summary>
    /// <param name="catalog">The state.</param>
    /// <param name="includesDeleted">Whether soft deleted versions count.</param>
    /// <param name="needsSameIndexes">Whether a Protobuf file must also number its nested messages as this one does.</param>
    public StoredSchema? FindVersion(Catalog catalog, bool includesDeleted, bool needsSameIndexes = false)
    {
        // A client that sends neither metadata nor rules does not know those that its schema has inherited.
        bool isBare = Content is { Metadata: null, RuleSet: null };
        List<StoredSchema> versions =
        [
            .. catalog.State.VersionsOf(Subject, includesDeleted).Where(stored => stored.Content.Source.Type == Content.Source.Type
                && (isBare || (stored.Content.Metadata, stored.Content.RuleSet) == (Content.Metadata, Content.RuleSet))),
        ];
        if (versions.FindLast(stored => stored.Content.Source.Text == Content.Source.Text
            && stored.Content.Source.References.SequenceEqual(Content.Source.References)) is { } same)
        {
            return same;
        }

        // Other registries print a schema differently, and some clients send a .proto file as its descriptor.
        List<SchemaReference> references = [.. Significant(Content.Source)];
        List<StoredSchema> alike = versions.FindAll(stored => Significant(stored.Content.Source).SequenceEqual(references));
        int outline = alike.Count > 0 ? catalog.OutlineOf(Content) : 0;
        StoredSchema? found = alike.FindLast(stored => catalog.HasMeaning(stored, outline, Parsed.Fingerprint)
            && (!needsSameIndexes || Parsed.Type != SchemaTypes.Protobuf
                || catalog.Parse(stored).CountsMapEntries == Parsed.CountsMapEntries));
        if (found is not null || Parsed.Type != SchemaTypes.Avro || references is not []) return found;

        // A generated Avro class has the referenced types inline, and its serializer sends no references.
        return versions.FindLast(
            stored => stored.Content.Source.References.Count > 0 && catalog.HasResolvedMeaning(stored, Parsed.Fingerprint));
    }

    /// <summary>The content to store. A schema that release 0.2.0 has normalized keeps that text, and so its id.</summary>
    public SchemaContent ContentAmong(SchemaIds ids)
    {
        if (!IsNormalized) return Content;
        SchemaContent former = Content with { Source = Content.Source with { Text = Parsed.FormerNormalizedText } };
        return ids.IdOf(former) is null ? Content : former;
    }

    /// <summary>Adds the metadata and rules that the previous version and the subject's config give to a new version.</summary>
    public Candidate WithInherited(Catalog catalog)
    {
        SchemaContent? previous = catalog.State.VersionsOf(Subject, includesDeleted: false).LastOrDefault()?.Content;
        JsonObject config = catalog.ConfigOf(Subject);
        return this with
        {
            Content = Content with
            {
                Metadata =
                    DataContracts.Merge(config["defaultMetadata"], Content.Metadata ?? previous?.Metadata, config["overrideMetadata"]),
                RuleSet = DataContracts.Merge(config["defaultRuleSet"], Content.RuleSet ?? previous?.RuleSet, config["overrideRuleSet"]),
            },
        };
    }

    // Only some serializers register Google's own files and reference them.
    private static IEnumerable<SchemaReference> Significant(SchemaSource source) => Sorted(source.References).Where(reference =>
        source.Type != SchemaTypes.Protobuf || !reference.Name.StartsWith("google/protobuf/", StringComparison.Ordinal));

    private static IEnumerable<SchemaReference> Sorted(IEnumerable<SchemaReference> references) =>
        references.Distinct().OrderBy(static reference => reference.Name, StringComparer.Ordinal);
}
