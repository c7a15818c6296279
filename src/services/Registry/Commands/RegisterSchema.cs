using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;
using static System.FormattableString;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>Decides the id and the version of a schema that a client registers.</summary>
/// <param name="Sent">The schema as the client sent it.</param>
/// <param name="Normalizes">The query parameter.</param>
/// <param name="Id">Null unless the client imports the schema.</param>
/// <param name="Version">Null for the next one.</param>
internal sealed record RegisterSchema(string Subject, SchemaContent Sent, bool Normalizes, int? Id, int? Version)
{
    /// <summary>Of <see cref="RegistryState.Size"/>. Every broker holds all schemas in memory, which clients must not exhaust.</summary>
    public const long RegistrySizeMax = 256 * 1024 * 1024;

    /// <summary>Returns the version, and no record if it exists already.</summary>
    public (StoredSchema Schema, StoreRecord[] Records) Decide(Catalog catalog)
    {
        bool isImport = catalog.ModeOf(Subject) == Modes.Import;
        StoredSchema? latest = catalog.State.VersionsOf(Subject, includesDeleted: false).LastOrDefault();

        // A request with only metadata or rules gives them to the latest schema.
        SchemaContent sent = Sent.Source.Text.Length == 0 && (Sent.Metadata ?? Sent.RuleSet) is not null && latest is not null
            ? Sent with { Source = latest.Content.Source } : Sent;

        // Parsed leniently first, because another registry may have accepted a schema that would be refused as a new one.
        Candidate candidate = Candidate.Parse(catalog, Subject, sent, Normalizes, SchemaOrigin.Stored);
        if (FindExisting(catalog, candidate) is { } existing) return (existing, []);
        catalog.DemandWritable(Subject);
        if (isImport != Id.HasValue)
        {
            throw NotPermitted(isImport
                ? $"Subject {Subject} is not in read-write mode: in import mode a schema needs an id."
                : $"Subject {Subject} is not in import mode: set the mode to IMPORT, or send no id.");
        }

        StoredSchema schema = Id is { } id
            ? Import(catalog, candidate, id)
            : Add(catalog, Candidate.Parse(catalog, Subject, sent, Normalizes, SchemaOrigin.New).WithInherited(catalog));
        DemandCapacity(catalog.State);
        return (schema, [catalog.State.Put(RecordKey.Of(schema), schema.ToRecordValue())]);
    }

    public static void DemandCapacity(RegistryState state)
    {
        if (state.Size < RegistrySizeMax) return;
        throw new RegistryException(
            RegistryError.SchemaTooLarge,
                $"The registry holds {RegistrySizeMax} characters, its limit. Permanently delete unused schemas.");
    }

    private StoredSchema? FindExisting(Catalog catalog, Candidate candidate)
    {
        // Records name their message by its index, so a file that counts differently gets an id of its own where that is possible.
        bool needsSameIndexes = !candidate.IsNormalized;
        StoredSchema? found = candidate.FindVersion(catalog, includesDeleted: false, needsSameIndexes)
            ?? candidate.WithInherited(catalog).FindVersion(catalog, includesDeleted: false, needsSameIndexes);

        // The other registry may have had two ids for two spellings.
        if (found is not null && (Id ?? found.Id) != found.Id && found.Content.Source.Text != candidate.Content.Source.Text) return null;
        if (found is null || (Version ?? found.Version) != found.Version) return null;
        return (Id ?? found.Id) == found.Id ? found : throw new RegistryException(
            RegistryError.IdDoesNotMatch, $"Schema already registered with id {found.Id} instead of input id {Id}");
    }

    private StoredSchema Add(Catalog catalog, Candidate candidate)
    {
        string context = SubjectName.ContextOf(Subject);
        foreach (SchemaReference reference in candidate.Content.Source.References)
        {
            if (catalog.State.Find(SubjectName.Qualify(reference.Subject, context), reference.Version) is not { IsDeleted: false })
            {
                throw new InvalidSchemaException(
                    Invariant($"Version {reference.Version} of the referenced subject '{reference.Subject}' is deleted."));
            }
        }

        int version = NextVersion(catalog);
        if ((Version ?? version) != version)
        {
            throw new InvalidSchemaException($"Version is not one more than previous version: the next version is {version}.");
        }

        IEnumerable<StoredSchema> earlier = catalog.State.VersionsOf(Subject, includesDeleted: false);
        if (CompatibilityCheck.FindProblems(catalog, candidate, earlier) is [_, ..] problems)
        {
            throw new RegistryException(
                RegistryError.IncompatibleSchema,
                $"Schema being registered is incompatible with an earlier schema for subject \"{Subject}\", "
                + $"details: [{string.Join(", ", problems)}]");
        }

        SchemaIds ids = catalog.State.IdsOf(context);
        SchemaContent content = candidate.ContentAmong(ids);
        return new(Subject, version, ids.IdOf(content) ?? After(ids.Highest, "id"), content);
    }

    private StoredSchema Import(Catalog catalog, Candidate candidate, int id)
    {
        SchemaIds ids = catalog.State.IdsOf(SubjectName.ContextOf(Subject));
        StoredSchema? taken = ids.Find(id);
        if (taken is not null && !taken.Content.Equals(candidate.Content) && !taken.Content.Equals(candidate.ContentAmong(ids)))
        {
            throw NotPermitted($"Overwrite new schema with id {id} is not permitted: subject {taken.Subject} has it for another schema.");
        }

        int version = Version ?? NextVersion(catalog);
        return catalog.State.Find(Subject, version) is { } other && other.Id != id
            ? throw NotPermitted($"Version {version} of subject {Subject} exists with id {other.Id}. Permanently delete it first.")
            : new(Subject, version, id, taken?.Content ?? candidate.Content);
    }

    private int NextVersion(Catalog catalog) =>
        After(catalog.State.VersionsOf(Subject, includesDeleted: true).LastOrDefault()?.Version ?? 0, "version");

    private static int After(int highest, string what) =>
        highest < int.MaxValue ? highest + 1 : throw NotPermitted($"The highest possible {what} is in use.");

    private static RegistryException NotPermitted(string message) => new(RegistryError.OperationNotPermitted, message);
}
