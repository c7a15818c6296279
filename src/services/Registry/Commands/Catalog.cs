using System.Text.Json.Nodes;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;
using static System.FormattableString;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>One request's view of a state: finds subjects, versions and their settings, or throws the API's error.</summary>
/// <param name="cache">Shared by all requests.</param>
/// <param name="settings">The broker's properties, which count where no config sets a value.</param>
/// <param name="budget">Limits all parsing and comparing of the request.</param>
internal sealed class Catalog(RegistryState state, ParsedSchemas cache, RegistryConfig settings, WorkBudget budget)
{
    /// <summary>In place of a version number.</summary>
    public const int Latest = -1;

    public RegistryState State => state;

    public WorkBudget Budget => budget;

    public RegistryConfig Settings => settings;

    /// <summary>The versions of a subject in ascending order; at least one.</summary>
    public List<StoredSchema> VersionsOf(string subject, bool includesDeleted) =>
        state.VersionsOf(subject, includesDeleted).ToList() is [_, ..] versions
            ? versions : throw new RegistryException(RegistryError.SubjectNotFound, $"Subject '{subject}' not found.");

    public StoredSchema VersionOf(string subject, int version, bool includesDeleted)
    {
        List<StoredSchema> versions = VersionsOf(subject, includesDeleted);
        return version == Latest ? versions[^1] : versions.Find(schema => schema.Version == version)
            ?? throw new RegistryException(RegistryError.VersionNotFound, $"Version {version} not found.");
    }

    /// <summary>
    /// Finds an id in the context of a subject. Clients do not always know the context, so a subject that names none is also looked for
    /// in the others.
    /// </summary>
    public StoredSchema SchemaOf(int id, string subject)
    {
        (string context, string name) = SubjectName.Split(subject);
        StoredSchema? direct = state.IdsOf(context).Find(id);
        bool isAmbiguous = state.Contexts.Count > 1 && name.Length > 0 && name == subject;
        return (isAmbiguous ? state.Contexts.Values.SelectMany(ids => ids.VersionsOf(id)).FirstOrDefault(HasName) ?? direct : direct)
            ?? throw new RegistryException(RegistryError.SchemaNotFound, Invariant($"Schema {id} not found"));

        bool HasName(StoredSchema schema) => SubjectName.Split(schema.Subject).Name == name;
    }

    /// <summary>The schemas that reference one of the given versions.</summary>
    public IEnumerable<StoredSchema> ReferrersOf(IEnumerable<StoredSchema> versions, bool includesDeleted) =>
        versions.SelectMany(state.ReferrersOf).Where(schema => includesDeleted || !schema.IsDeleted).DistinctBy(RecordKey.Of);

    /// <summary>The subjects of some references, of their references, and so on.</summary>
    public IEnumerable<string> SubjectsReachedBy(IEnumerable<SchemaReference> references, string context)
    {
        HashSet<(string, int)> seen = [];
        Queue<(SchemaReference Reference, string Context)> pending = new(references.Select(reference => (reference, context)));
        while (pending.TryDequeue(out (SchemaReference Reference, string Context) next))
        {
            budget.Charge();
            string subject = SubjectName.Qualify(next.Reference.Subject, next.Context);
            int version = next.Reference.Version;
            if (!seen.Add((subject, version))) continue;
            yield return subject;
            StoredSchema? found =
                version == Latest ? state.VersionsOf(subject, includesDeleted: false).LastOrDefault() : state.Find(subject, version);
            foreach (SchemaReference indirect in found?.Content.Source.References ?? []) pending.Enqueue((indirect, found!.Context));
        }
    }

    /// <summary>The config in effect for a subject, or for the registry: each property comes from the closest config that has it.</summary>
    public JsonObject ConfigOf(string? subject)
    {
        JsonObject config = new() { [ConfigCommands.LevelProperty] = settings.DefaultLevel };
        foreach (string? scope in Enumerable.Reverse(ScopesOf(subject)))
        {
            foreach ((string name, JsonNode? value) in state.SettingsOf(new(RecordKey.Config, scope)) ?? [])
            {
                if (value is not null && (name != ConfigCommands.AliasProperty || scope == subject)) config[name] = value.DeepClone();
            }
        }

        return config;
    }

    public string ModeOf(string? subject)
    {
        List<string> modes = [.. ScopesOf(subject).Select(OwnModeOf).OfType<string>()];
        return modes.Contains(Modes.ReadOnlyOverride) ? Modes.ReadOnlyOverride : modes.FirstOrDefault(Modes.ReadWrite);
    }

    public string? OwnModeOf(string? scope) => state.SettingsOf(new(RecordKey.Mode, scope))?["mode"]?.ToString();

    /// <summary>The subject for which a subject stands, which is itself unless its config has an alias.</summary>
    public string Resolve(string subject) =>
        state.SettingsOf(new(RecordKey.Config, subject))?[ConfigCommands.AliasProperty]?.ToString() is { Length: > 0 } alias
            ? SubjectName.Qualify(alias, SubjectName.ContextOf(subject)) : subject;

    public void DemandWritable(string? subject)
    {
        if (ModeOf(subject) is not (Modes.ReadWrite or Modes.Import) and var mode)
        {
            string scope = subject is null ? "The registry" : $"Subject {subject}";
            throw new RegistryException(RegistryError.OperationNotPermitted, $"{scope} is in read-only mode ({mode}).");
        }
    }

    /// <exception cref="InvalidSchemaException">Another registry has stored a schema that this one cannot parse.</exception>
    public ParsedSchema Parse(StoredSchema schema)
    {
        budget.Charge();
        return cache.Get(schema.Content, reference => FindReferenced(reference, schema.Context), budget);
    }

    /// <summary>Whether a stored schema has a meaning. It is parsed at most once for this, and only if it has the outline.</summary>
    public bool HasMeaning(StoredSchema schema, int outline, string fingerprint)
    {
        budget.Charge();
        try
        {
            if (schema.Outline == 0) schema.Outline = OutlineOf(schema.Content);
            return schema.Outline == outline && (schema.Fingerprint ??= Parse(schema).Fingerprint) == fingerprint;
        }
        catch (InvalidSchemaException)
        {
            // A schema that cannot be parsed differs from one that can.
            return false;
        }
    }

    /// <summary>Whether a stored schema has a meaning once its references are written out. It is parsed at most once for this.</summary>
    public bool HasResolvedMeaning(StoredSchema schema, string fingerprint)
    {
        budget.Charge();
        try
        {
            return (schema.ResolvedFingerprint ??= Parse(schema).ResolvedFingerprint) == fingerprint;
        }
        catch (InvalidSchemaException)
        {
            return false;
        }
    }

    /// <summary>Never 0.</summary>
    public int OutlineOf(SchemaContent content) => SchemaOutline.Of(content.Source, budget) | 1;

    /// <summary>Gives a referenced schema, with its own references qualified because it may be in another context.</summary>
    public SchemaSource? FindReferenced(SchemaReference reference, string context)
    {
        if (state.Find(SubjectName.Qualify(reference.Subject, context), reference.Version) is not { } found) return null;
        SchemaSource source = found.Content.Source;
        return found.Context == context ? source : source with { References = source.References.ToArray(Qualified) };

        SchemaReference Qualified(SchemaReference indirect) =>
            indirect with { Subject = SubjectName.WithContext(SubjectName.Qualify(indirect.Subject, found.Context)) };
    }

    // From the closest to the widest.
    private static string?[] ScopesOf(string? subject) =>
        subject is null ? [null, SubjectName.Global]
        : SubjectName.ContextOf(subject) is not SubjectName.DefaultContext and var context
            ? [subject, SubjectName.Join(context, ""), null, SubjectName.Global]
        : [subject, null, SubjectName.Global];
}
