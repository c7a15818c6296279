using System.Text.Json.Nodes;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Api;

/// <summary>The resources under /schemas, and the form of a schema in responses.</summary>
internal sealed class SchemaResources(RegistryRequest request)
{
    private const int SmallLength = 16 * 1024;

    private readonly ServedText _text = new(request.Text("format"));

    /// <summary>Null if the response would take long to make.</summary>
    public Outcome? DescribeIfSmall(Catalog catalog, string id) =>
        Find(catalog, id).Content is { Length: <= SmallLength } content && !_text.NeedsParsing(content.Source)
            ? Describe(catalog, id) : null;

    public Outcome Describe(Catalog catalog, string id)
    {
        StoredSchema schema = Find(catalog, id);
        JsonObject response = Complete(catalog, schema, schema.Content.WriteTo([]));
        if (request.Flag("fetchMaxId")) response["maxId"] = catalog.State.IdsOf(schema.Context).Highest;
        return new(response);
    }

    public Outcome Text(Catalog catalog, string id) => new(TextOf(catalog, Find(catalog, id)), []);

    public Outcome ListSubjects(Catalog catalog, string id) =>
        request.Page(VersionsOf(catalog, id).Select(static schema => schema.Subject).Distinct(), static subject => subject);

    public Outcome ListVersions(Catalog catalog, string id) => request.Page(
        VersionsOf(catalog, id), static schema => new JsonObject { ["subject"] = schema.Subject, ["version"] = schema.Version });

    public Outcome DescribeByGuid(Catalog catalog, string guid)
    {
        StoredSchema schema = WithGuid(catalog, guid).FirstOrDefault()
            ?? throw new RegistryException(RegistryError.SchemaNotFound, $"Schema {guid} not found");
        return new(Complete(catalog, schema, schema.Content.WriteTo([])));
    }

    public Outcome ListIds(Catalog catalog, string guid) => request.Page(
        WithGuid(catalog, guid).DistinctBy(static schema => schema.Context),
        static schema => new JsonObject { ["context"] = schema.Context, ["id"] = schema.Id });

    public Outcome List(Catalog catalog)
    {
        string prefix = request.SubjectPrefix;
        bool includesDeleted = request.IncludesDeleted;
        int countOfSubject = request.Flag("latestOnly") ? 1 : int.MaxValue;
        return request.Page(
            catalog.State.Subjects.Keys.Where(subject => SubjectName.HasPrefix(subject, prefix) && request.MayRead(subject))
                .SelectMany(subject => catalog.State.VersionsOf(subject, includesDeleted).TakeLast(countOfSubject)),
            schema => DescribeVersion(catalog, schema));
    }

    public JsonObject DescribeVersion(Catalog catalog, StoredSchema schema)
    {
        JsonObject response = Complete(catalog, schema, schema.Describe());
        if (request.AcceptsNewProperties) response["deleted"] = schema.IsDeleted;
        return response;
    }

    public string TextOf(Catalog catalog, StoredSchema schema)
    {
        IEnumerable<SchemaReference> included = _text.IsResolved(schema.Content.Source) ? schema.Content.Source.References : [];
        return catalog.SubjectsReachedBy(included, schema.Context).FirstOrDefault(subject => !request.MayRead(subject)) is { } hidden
            ? throw new RegistryException(RegistryError.Forbidden, $"format=resolved needs Read on the referenced subject {hidden}.")
            : _text.Of(catalog, schema);
    }

    private JsonObject Complete(Catalog catalog, StoredSchema schema, JsonObject response)
    {
        response["schema"] = TextOf(catalog, schema);
        response["schemaType"] = schema.Content.Source.Type;

        // A client that parsed the references too would find their types defined twice.
        if (_text.IsResolved(schema.Content.Source)) response.Remove("references");
        if (request.AcceptsNewProperties) response["guid"] = schema.Guid;
        return response;
    }

    private StoredSchema Find(Catalog catalog, string id) =>
        catalog.SchemaOf(RegistryRequest.IdOf(id), request.Qualified(request.Text("subject") ?? ""));

    private IEnumerable<StoredSchema> VersionsOf(Catalog catalog, string id)
    {
        StoredSchema found = Find(catalog, id);
        return catalog.State.IdsOf(found.Context).VersionsOf(found.Id).Where(schema => request.IncludesDeleted || !schema.IsDeleted)
            .Where(schema => request.MayRead(schema.Subject))
            .OrderBy(static schema => schema.Subject, StringComparer.Ordinal).ThenBy(static schema => schema.Version);
    }

    private IEnumerable<StoredSchema> WithGuid(Catalog catalog, string guid) =>
        catalog.State.WithGuid(guid).Where(schema => request.MayRead(schema.Subject));
}
