using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Versions = System.Collections.Immutable.ImmutableSortedDictionary<int, KafkaCompatBroker.Registry.State.StoredSchema>;

namespace KafkaCompatBroker.Registry.State;

/// <summary>The result of applying the records of the schemas topic in order. Immutable, so requests read it without a lock.</summary>
internal sealed record RegistryState
{
    private const string RestoredProperty = "restored";
    private const string HighestIdsProperty = "highestIds";

    // A rough size of a version's objects and index entries.
    private const int VersionOverhead = 500;

    public static RegistryState Empty { get; } = new();

    /// <summary>The versions of each subject, including soft deleted ones.</summary>
    public ImmutableSortedDictionary<string, Versions> Subjects { get; private init; } =
        ImmutableSortedDictionary.Create<string, Versions>(StringComparer.Ordinal);

    public ImmutableSortedDictionary<string, SchemaIds> Contexts { get; private init; } =
        ImmutableSortedDictionary.Create<string, SchemaIds>(StringComparer.Ordinal).Add(SubjectName.DefaultContext, SchemaIds.Empty);

    /// <summary>An estimate of the characters that are held in memory.</summary>
    public long Size { get; private init; }

    public bool HasRedpandaKeys { get; private init; }

    /// <summary>Versions whose latest record was not obeyed. They are written again, or compaction would keep only that record.</summary>
    public ImmutableHashSet<RecordKey> Overwritten { get; private init; } = [];

    /// <summary>Confluent's registry writes CLEAR_SUBJECT before an import, which may then reuse the ids of soft deleted schemas.</summary>
    private bool HasClearedSubjects { get; init; }

    /// <summary>The JSON values of the CONFIG and MODE records.</summary>
    private ImmutableDictionary<RecordKey, string> Settings { get; init; } = [];

    /// <summary>The spellings of each key that the topic has, oldest first.</summary>
    private ImmutableDictionary<RecordKey, byte[][]> Spellings { get; init; } = [];

    private VersionIndex ByGuid { get; init; } = VersionIndex.Empty;

    /// <summary>Has each version under the versions that it references.</summary>
    private VersionIndex ByReference { get; init; } = VersionIndex.Empty;

    /// <summary>In ascending order.</summary>
    public IEnumerable<StoredSchema> VersionsOf(string subject, bool includesDeleted) =>
        Subjects.GetValueOrDefault(subject, Versions.Empty).Values.Where(schema => includesDeleted || !schema.IsDeleted);

    public IEnumerable<StoredSchema> AllVersions(bool includesDeleted) =>
        Subjects.Keys.SelectMany(subject => VersionsOf(subject, includesDeleted));

    public StoredSchema? Find(string subject, int version) => Subjects.GetValueOrDefault(subject)?.GetValueOrDefault(version);

    /// <summary>In the order of subjects and versions, including soft deleted ones.</summary>
    public IEnumerable<StoredSchema> WithGuid(string guid) => VersionsIn(ByGuid, GuidKey(guid));

    /// <inheritdoc cref="WithGuid"/>
    public IEnumerable<StoredSchema> ReferrersOf(StoredSchema schema) =>
        VersionsIn(ByReference, ReferenceKey(schema.Subject, schema.Version));

    public SchemaIds IdsOf(string context) => Contexts.GetValueOrDefault(context, SchemaIds.Empty);

    /// <summary>A copy of the value of a CONFIG or MODE record; null when there is none.</summary>
    public JsonObject? SettingsOf(RecordKey key) => Settings.TryGetValue(key, out string? json) ? JsonText.ObjectOf(json) : null;

    /// <summary>A record for a key, spelled as the topic has it, so that compaction removes the earlier record.</summary>
    public StoreRecord Put(RecordKey key, JsonObject value) => new(Spellings.GetValueOrDefault(key)?[^1] ?? key.ToBytes(), value.Bytes());

    /// <summary>Writes an overwritten version again. Every broker obeys such a record, so no two write against each other.</summary>
    public StoreRecord Restore(RecordKey key)
    {
        JsonObject value = Find(key.Subject!, key.Version)!.ToRecordValue();
        value[RestoredProperty] = true;
        return Put(key, value);
    }

    /// <summary>A tombstone for every spelling of a key. With fewer, compaction would bring the value back.</summary>
    public IEnumerable<StoreRecord> Tombstones(RecordKey key) =>
        Spellings.GetValueOrDefault(key, []).Select(static spelling => new StoreRecord(spelling, null));

    /// <summary>
    /// A record that keeps the highest ids after compaction has removed their schemas. Other registries skip NOOP records.
    /// </summary>
    public StoreRecord PutHighestIds() => Put(new(RecordKey.Noop, null), new()
    {
        [HighestIdsProperty] =
            new JsonObject(Contexts.Select(static context => KeyValuePair.Create(context.Key, (JsonNode?)context.Value.Highest))),
    });

    /// <summary>Applies a record. One that cannot be parsed is skipped, because any client may write to the topic.</summary>
    /// <param name="record">The next record.</param>
    /// <param name="problems">Receives what the operator should know.</param>
    /// <param name="guardsIds">
    /// Whether the record is new, and this state has seen every record before it. Only then is it certain that an id was not deleted
    /// permanently and imported again, so only then is a record that redefines one not obeyed.
    /// </param>
    public RegistryState Apply(StoreRecord record, ICollection<string> problems, bool guardsIds = false)
    {
        try
        {
            JsonObject keyJson = JsonText.ParseObject(record.Key);
            RecordKey key = RecordKey.Read(keyJson);
            RegistryState state = keyJson.ContainsKey("seq") ? this with { HasRedpandaKeys = true } : this;
            if (key.Type == RecordKey.ClearSubject) state = state with { HasClearedSubjects = true };
            return key.Type switch
            {
                RecordKey.Schema or RecordKey.Config or RecordKey.Mode when record.Value is null => state.Forget(key, record.Key),
                RecordKey.Schema => state.Remember(key, record.Key).Add(key, Value(), problems, guardsIds),
                RecordKey.Config or RecordKey.Mode => state.Remember(key, record.Key).Set(key, Value().Text()),
                _ when record.Value is null or [] => state,
                RecordKey.DeleteSubject or RecordKey.ClearSubject => state.SoftDelete(key.Subject ?? "", (int?)Value()["version"] ?? 0),
                RecordKey.Noop => state.RaiseHighestIds(Value()[HighestIdsProperty]?.AsObject() ?? []),
                _ => state,
            };
        }
        catch (Exception cause) when (JsonText.IsMalformed(cause))
        {
            problems.Add($"The record is skipped. {cause.Message}");
            return this;
        }

        JsonObject Value() => JsonText.ParseObject(record.Value);
    }

    private RegistryState Remember(RecordKey key, byte[] spelling) =>
        this with { Spellings = Spellings.SetItem(key, [.. OtherSpellings(key, spelling), spelling]) };

    private RegistryState Forget(RecordKey key, byte[] spelling)
    {
        byte[][] rest = OtherSpellings(key, spelling);
        RegistryState state = key.Type == RecordKey.Schema ? Remove(Find(key.Subject!, key.Version)) : Set(key, null);
        return state with { Spellings = rest.Length == 0 ? Spellings.Remove(key) : Spellings.SetItem(key, rest) };
    }

    private byte[][] OtherSpellings(RecordKey key, byte[] spelling) =>
        Array.FindAll(Spellings.GetValueOrDefault(key, []), known => !known.SequenceEqual(spelling));

    private RegistryState Set(RecordKey key, string? json) => this with
    {
        Settings = json is null ? Settings.Remove(key) : Settings.SetItem(key, json),
        Size = Size + SizeOf(json) - SizeOf(Settings.GetValueOrDefault(key)),
    };

    private RegistryState Add(RecordKey key, JsonObject value, ICollection<string> problems, bool guardsIds)
    {
        bool isRestored = value.Remove(RestoredProperty);
        StoredSchema schema = StoredSchema.Read(key.Subject!, key.Version, value);
        RegistryState state = Remove(Find(schema.Subject, schema.Version));
        SchemaIds ids = state.IdsOf(schema.Context);
        StoredSchema? sameId = IdsOf(schema.Context).Find(schema.Id);
        bool isRedefined = sameId is not null && !isRestored && !(sameId.IsDeleted && HasClearedSubjects);
        if (schema.Content.Equals(sameId?.Content))
        {
            // The text is held once, however many subjects have it.
            schema = schema with { Content = sameId.Content };
        }
        else if (isRedefined && guardsIds)
        {
            problems.Add($"The record gives id {schema.Id} to another schema in subject {schema.Subject}. The id keeps the schema that it "
                + $"has in subject {sameId!.Subject}. Check who has Write on the topic.");
            state = state with { Overwritten = state.Overwritten.Add(key) };
            schema = schema with { Content = sameId.Content };
        }
        else if (isRedefined)
        {
            problems.Add($"Id {schema.Id} now has the schema of this record, in subject {schema.Subject}. It had another in subject "
                + $"{sameId!.Subject}. Unless that was deleted permanently and the id imported again, check who has Write on the topic.");
        }

        return state.With(schema, ids.Add(schema)) with
        {
            ByGuid = state.ByGuid.Add(schema, GuidKey(schema.Guid)),
            ByReference = state.ByReference.Add(schema, ReferenceKeys(schema)),
            Size = state.Size + SizeOf(schema),
        };
    }

    private RegistryState With(StoredSchema schema, SchemaIds ids) => this with
    {
        Subjects =
            Subjects.SetItem(schema.Subject, Subjects.GetValueOrDefault(schema.Subject, Versions.Empty).SetItem(schema.Version, schema)),
        Contexts = Contexts.SetItem(schema.Context, ids),
    };

    private RegistryState Remove(StoredSchema? schema) => schema is null ? this : this with
    {
        Subjects = Subjects[schema.Subject].Remove(schema.Version) is { IsEmpty: false } rest
            ? Subjects.SetItem(schema.Subject, rest) : Subjects.Remove(schema.Subject),
        Contexts = Contexts.SetItem(schema.Context, IdsOf(schema.Context).Remove(schema)),
        ByGuid = ByGuid.Remove(schema, GuidKey(schema.Guid)),
        ByReference = ByReference.Remove(schema, ReferenceKeys(schema)),
        Size = Size - SizeOf(schema),
        Overwritten = Overwritten.Remove(RecordKey.Of(schema)),
    };

    private RegistryState SoftDelete(string subject, int lastVersion) => VersionsOf(subject, includesDeleted: false)
        .Where(schema => schema.Version <= lastVersion)
        .Aggregate(this, static (state, schema) =>
        {
            StoredSchema deleted = schema with { IsDeleted = true };
            return state.With(deleted, state.IdsOf(schema.Context).Replace(schema, deleted));
        });

    private RegistryState RaiseHighestIds(JsonObject highestIds) => this with
    {
        Contexts = Contexts.SetItems(
            from entry in highestIds
            let ids = IdsOf(entry.Key)
            select KeyValuePair.Create(entry.Key, ids with { Highest = Math.Max(ids.Highest, (int?)entry.Value ?? 0) })),
    };

    private IEnumerable<StoredSchema> VersionsIn(VersionIndex index, string key) =>
        index.Find(key).Select(found => Subjects[found.Subject][found.Version]);

    private static string GuidKey(string guid) => guid.ToLowerInvariant();

    private static string ReferenceKey(string subject, int version) => $"{version} {subject}";

    private static IEnumerable<string> ReferenceKeys(StoredSchema schema) => schema.Content.Source.References
        .Select(reference => ReferenceKey(SubjectName.Qualify(reference.Subject, schema.Context), reference.Version));

    private static long SizeOf(StoredSchema schema) => VersionOverhead + schema.Subject.Length + schema.Content.Length;

    private static long SizeOf(string? settings) => settings is null ? 0 : VersionOverhead + settings.Length;
}
