using KafkaCompatBroker.Registry.State;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>Deletes subjects and versions: first softly, which hides them but keeps their ids readable, and then permanently.</summary>
internal static class Deletions
{
    private const int ReferrersNamedMax = 10;

    public static Outcome DeleteSubject(Catalog catalog, string subject, bool isPermanent, Predicate<string> mayRead)
    {
        List<StoredSchema> all = catalog.VersionsOf(subject, includesDeleted: true);
        List<StoredSchema> live = all.FindAll(static schema => !schema.IsDeleted);
        catalog.DemandWritable(subject);
        if (isPermanent && live.Count > 0)
        {
            throw new RegistryException(
                RegistryError.SubjectNotSoftDeleted, $"Subject '{subject}' was not deleted first before being permanently deleted");
        }

        if (!isPermanent && live.Count == 0)
        {
            throw new RegistryException(
                RegistryError.SubjectSoftDeleted, $"Subject '{subject}' was soft deleted. Set permanent=true to delete permanently");
        }

        List<StoredSchema> deleted = isPermanent ? all : live;
        DemandUnreferenced(catalog, deleted, isPermanent, mayRead);
        RegistryState state = catalog.State;
        return new(deleted.ToJson(static schema => schema.Version), isPermanent ? Tombstones(state, all) :
        [
            state.Put(new(RecordKey.DeleteSubject, subject), new() { ["subject"] = subject, ["version"] = all[^1].Version }),
            .. state.Tombstones(new(RecordKey.Mode, subject)),
        ]);
    }

    public static Outcome DeleteVersion(Catalog catalog, string subject, int version, bool isPermanent, Predicate<string> mayRead)
    {
        StoredSchema schema = catalog.VersionOf(subject, version, includesDeleted: isPermanent || version != Catalog.Latest);
        catalog.DemandWritable(subject);
        string name = $"Subject '{subject}' Version {schema.Version}";
        if (isPermanent != schema.IsDeleted)
        {
            throw isPermanent
                ? new RegistryException(
                    RegistryError.VersionNotSoftDeleted, $"{name} was not deleted first before being permanently deleted")
                : new RegistryException(
                    RegistryError.VersionSoftDeleted, $"{name} was soft deleted. Set permanent=true to delete permanently");
        }

        DemandUnreferenced(catalog, [schema], isPermanent, mayRead);
        RegistryState state = catalog.State;
        bool isLast = state.VersionsOf(subject, includesDeleted: false).Count() == 1;
        return new(schema.Version, isPermanent ? Tombstones(state, [schema]) :
        [
            state.Put(RecordKey.Of(schema), (schema with { IsDeleted = true }).ToRecordValue()),
            .. isLast ? state.Tombstones(new(RecordKey.Mode, subject)) : [],
        ]);
    }

    // A soft deleted schema still decodes records, so it keeps what it references from being deleted permanently.
    private static void DemandUnreferenced(Catalog catalog, List<StoredSchema> versions, bool isPermanent, Predicate<string> mayRead)
    {
        List<string> referrers =
        [
            .. catalog.ReferrersOf(versions, includesDeleted: isPermanent)
                .Where(referrer => !versions.Contains(referrer, ReferenceEqualityComparer.Instance))
                .Take(ReferrersNamedMax).Select(referrer => mayRead(referrer.Subject)
                    ? $"{referrer.Subject} version {referrer.Version}" : "versions of subjects that you may not read").Distinct(),
        ];
        if (referrers.Count == 0) return;
        throw new RegistryException(
            RegistryError.ReferenceExists,
            $"One or more references exist to the schema of subject {versions[0].Subject}. "
            + $"Delete these first: {string.Join(", ", referrers)}.");
    }

    private static IEnumerable<StoreRecord> Tombstones(RegistryState state, List<StoredSchema> versions) =>
    [
        .. versions.Exists(schema => schema.Id == state.IdsOf(schema.Context).Highest) ? [state.PutHighestIds()] : (StoreRecord[])[],
        .. versions.SelectMany(schema => state.Tombstones(RecordKey.Of(schema))),
        .. versions.Count == state.Subjects[versions[0].Subject].Count ? SettingsTombstones(state, versions[0].Subject) : [],
    ];

    // The config outlives a soft deletion, because a producer may register the subject again at any time.
    private static IEnumerable<StoreRecord> SettingsTombstones(RegistryState state, string subject) =>
        state.Tombstones(new(RecordKey.Mode, subject)).Concat(state.Tombstones(new(RecordKey.Config, subject)));
}
