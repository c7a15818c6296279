using System.Text.Json.Nodes;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Api;

/// <summary>The resources under /subjects and /compatibility. Names and versions are given as they stand in the path.</summary>
internal sealed class SubjectResources(RegistryRequest request)
{
    private SchemaResources Schemas => new(request);

    public Outcome List(Catalog catalog)
    {
        string prefix = request.SubjectPrefix;
        bool listsLive = !request.Flag("deletedOnly");
        bool listsDeleted = request.IncludesDeleted;
        return request.Page(
            catalog.State.Subjects.Keys.Where(subject => SubjectName.HasPrefix(subject, prefix) && request.MayRead(subject)
                && (catalog.State.VersionsOf(subject, includesDeleted: false).Any() ? listsLive : listsDeleted)),
            static subject => subject);
    }

    public Outcome ListContexts(Catalog catalog)
    {
        HashSet<string> visible =
            [SubjectName.DefaultContext, .. catalog.State.Subjects.Keys.Where(request.MayRead.Invoke).Select(SubjectName.ContextOf)];
        return request.Page(
            catalog.State.Contexts.Keys.Where(context => visible.Contains(context) || request.MayRead(SubjectName.Join(context, ""))),
            static context => context);
    }

    public Outcome ListVersions(Catalog catalog, string name)
    {
        bool listsLive = !request.Flag("deletedOnly");
        return request.Page(
            catalog.VersionsOf(SubjectOf(catalog, name), request.IncludesDeleted).Where(schema => listsLive || schema.IsDeleted),
            static schema => schema.Version);
    }

    public Outcome Describe(Catalog catalog, string name, string version) =>
        new(Schemas.DescribeVersion(catalog, Find(catalog, name, version)));

    public Outcome Text(Catalog catalog, string name, string version) => new(Schemas.TextOf(catalog, Find(catalog, name, version)), []);

    public Outcome ListReferrers(Catalog catalog, string name, string version) => request.Page(
        catalog.ReferrersOf([Find(catalog, name, version)], includesDeleted: false).Where(schema => request.MayRead(schema.Subject))
            .Select(static schema => schema.Id).Distinct().Order(),
        static id => id);

    /// <summary>The latest version whose metadata has all the pairs of key and value in the query.</summary>
    public Outcome FindByMetadata(Catalog catalog, string name)
    {
        List<(string Key, string Value)> wanted = [.. request.Texts("key").Zip(request.Texts("value"))];
        StoredSchema? found = catalog.VersionsOf(SubjectOf(catalog, name), request.IncludesDeleted).FindLast(HasWanted);
        return new(Schemas.DescribeVersion(catalog, found ?? throw SchemaNotFound()));

        bool HasWanted(StoredSchema schema)
        {
            JsonObject properties = schema.Content.ReadMetadataProperties(catalog.Budget);
            return wanted.TrueForAll(pair => properties[pair.Key]?.ToString() == pair.Value);
        }
    }

    public Outcome Register(Catalog catalog, string name)
    {
        string subject = catalog.Resolve(request.NewSubject(name));

        // Clients send 0 or -1 for "none".
        (StoredSchema schema, StoreRecord[] records) = request.Read(body => new RegisterSchema(
            subject, SchemaContent.Read(body), request.Flag("normalize"), Positive(body["id"]), Positive(body["version"]))).Decide(catalog);
        return new(request.AcceptsNewProperties ? Schemas.DescribeVersion(catalog, schema) : new() { ["id"] = schema.Id }, records);

        static int? Positive(JsonNode? number) => (int?)number is > 0 and var positive ? positive : null;
    }

    public Outcome LookUp(Catalog catalog, string name)
    {
        string subject = SubjectOf(catalog, name);
        _ = catalog.VersionsOf(subject, request.IncludesDeleted);
        Candidate candidate = ReadCandidate(catalog, subject, SchemaOrigin.Stored);
        StoredSchema? found = candidate.FindVersion(catalog, request.IncludesDeleted)
            ?? candidate.WithInherited(catalog).FindVersion(catalog, request.IncludesDeleted);
        return new(Schemas.DescribeVersion(catalog, found ?? throw SchemaNotFound()));
    }

    /// <summary>Compares with one version or, without one, as a registration would. The first schema of a subject is compatible.</summary>
    public Outcome Compare(Catalog catalog, string name, string? version)
    {
        string subject = SubjectOf(catalog, name);
        IEnumerable<StoredSchema> live = catalog.State.VersionsOf(subject, includesDeleted: false);
        IEnumerable<StoredSchema> earlier = version is null ? live
            : RegistryRequest.VersionOf(version) == Catalog.Latest ? live.TakeLast(1)
            : catalog.State.VersionsOf(subject, request.IncludesDeleted).Any() ? [Find(catalog, name, version)]
            : throw new RegistryException(RegistryError.VersionNotFound, $"Version {version} not found.");
        Candidate candidate = ReadCandidate(catalog, subject, SchemaOrigin.New).WithInherited(catalog);
        List<string> problems = CompatibilityCheck.FindProblems(catalog, candidate, earlier);
        JsonObject response = new() { ["is_compatible"] = problems.Count == 0 };
        if (request.Flag("verbose")) response["messages"] = problems.ToJson(static problem => problem);
        return new(response);
    }

    public Outcome Delete(Catalog catalog, string name) =>
        Deletions.DeleteSubject(catalog, SubjectOf(catalog, name), request.Flag("permanent"), request.MayRead);

    public Outcome Delete(Catalog catalog, string name, string version) => Deletions.DeleteVersion(
        catalog, SubjectOf(catalog, name), RegistryRequest.VersionOf(version), request.Flag("permanent"), request.MayRead);

    private string SubjectOf(Catalog catalog, string name) => catalog.Resolve(request.Qualified(name));

    private StoredSchema Find(Catalog catalog, string name, string version) =>
        catalog.VersionOf(SubjectOf(catalog, name), RegistryRequest.VersionOf(version), request.IncludesDeleted);

    private Candidate ReadCandidate(Catalog catalog, string subject, SchemaOrigin origin) =>
        Candidate.Parse(catalog, subject, request.Read(SchemaContent.Read), request.Flag("normalize"), origin);

    private static RegistryException SchemaNotFound() => new(RegistryError.SchemaNotFound, "Schema not found");
}
