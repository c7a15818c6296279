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
    public StoredSchema? FindVersion(Catalog catalog, bool includesDeleted)
    {
        // A client that sends neither metadata nor rules does not know those that its schema has inherited.
        bool isBare = Content is { Metadata: null, RuleSet: null };
        List<StoredSchema> versions =
        [
            .. catalog.State.VersionsOf(Subject, includesDeleted).Where(stored => stored.Content.Source.Type == Content.Source.Type
                && (isBare || (stored.Content.Metadata, stored.Content.RuleSet) == (Content.Metadata, Content.RuleSet))),
        ];
        return versions.FindLast(stored => stored.Content.Source.Text == Content.Source.Text && HasSameReferences(stored))
            ?? versions.FindLast(stored => IsSameWhenParsed(catalog, stored));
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

    /// <summary>Finds what another registry has printed differently, and what was registered without normalization.</summary>
    private bool IsSameWhenParsed(Catalog catalog, StoredSchema stored)
    {
        if (!HasSameReferences(stored)) return false;
        try
        {
            ParsedSchema parsed = catalog.Parse(stored);
            return ComparesNormalized ? parsed.NormalizedText == Parsed.NormalizedText : parsed.CanonicalText == Parsed.CanonicalText;
        }
        catch (InvalidSchemaException)
        {
            // A schema that cannot be parsed differs from one that can.
            return false;
        }
    }

    // The text of a .proto file and its descriptor, which other clients send, agree only when normalized.
    private bool ComparesNormalized => IsNormalized || Content.Source.Type == SchemaTypes.Protobuf;

    private bool HasSameReferences(StoredSchema stored) => ComparesNormalized
        ? Sorted(stored.Content.Source.References).SequenceEqual(Sorted(Content.Source.References))
        : stored.Content.Source.References.SequenceEqual(Content.Source.References);

    private static IEnumerable<SchemaReference> Sorted(IEnumerable<SchemaReference> references) =>
        references.Distinct().OrderBy(static reference => reference.Name, StringComparer.Ordinal);
}
