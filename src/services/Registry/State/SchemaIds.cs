using System.Collections.Immutable;

namespace KafkaCompatBroker.Registry.State;

/// <summary>The ids of one context.</summary>
internal sealed record SchemaIds
{
    public static SchemaIds Empty { get; } = new();

    /// <summary>The highest id that was ever used, even if its schema is permanently deleted.</summary>
    public int Highest { get; init; }

    private ImmutableDictionary<int, ImmutableList<StoredSchema>> ById { get; init; } = [];

    private ImmutableDictionary<SchemaContent, int> ByContent { get; init; } = [];

    /// <summary>The versions that have an id, in the order in which they were written.</summary>
    public ImmutableList<StoredSchema> VersionsOf(int id) => ById.GetValueOrDefault(id, []);

    /// <summary>The version that was written last. It decides if the topic gives the id to different schemas.</summary>
    public StoredSchema? Find(int id) => VersionsOf(id) is [.., var last] ? last : null;

    public int? IdOf(SchemaContent content) =>
        ByContent.TryGetValue(content, out int id) && content.Equals(Find(id)?.Content) ? id : null;

    public SchemaIds Add(StoredSchema schema) => new()
    {
        Highest = Math.Max(Highest, schema.Id),
        ById = ById.SetItem(schema.Id, VersionsOf(schema.Id).Add(schema)),
        ByContent = ByContent.SetItem(schema.Content, schema.Id),
    };

    /// <summary>Replaces a version by one with the same id and content, without changing which one is the last.</summary>
    public SchemaIds Replace(StoredSchema old, StoredSchema schema) =>
        this with { ById = ById.SetItem(old.Id, VersionsOf(old.Id).Replace(old, schema, ReferenceEqualityComparer.Instance)) };

    public SchemaIds Remove(StoredSchema schema)
    {
        ImmutableList<StoredSchema> rest = VersionsOf(schema.Id).Remove(schema, ReferenceEqualityComparer.Instance);
        if (!rest.IsEmpty) return this with { ById = ById.SetItem(schema.Id, rest) };
        bool isIndexed = ByContent.TryGetValue(schema.Content, out int id) && id == schema.Id;
        return this with { ById = ById.Remove(schema.Id), ByContent = isIndexed ? ByContent.Remove(schema.Content) : ByContent };
    }
}
