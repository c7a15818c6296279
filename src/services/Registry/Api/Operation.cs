using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Api;

/// <summary>Which state an operation needs.</summary>
internal enum Freshness
{
    /// <summary>One that has every write which was acknowledged before the request, by any node.</summary>
    Current,

    /// <summary>A recent one is enough if it has the schema, because the schema of an id does not change.</summary>
    Recent,

    /// <summary>The response does not depend on the state.</summary>
    None,
}

/// <summary>What a request does, as a function of the state, and the permission on the schemas topic that it needs.</summary>
internal sealed record Operation(AclOperation Permission, Func<Catalog, Outcome> Decide, Freshness Freshness = Freshness.Current)
{
    /// <summary>Finds the operation of a request.</summary>
    public static Operation Of(RegistryRequest request, string clusterId)
    {
        SubjectResources subjects = new(request);
        SchemaResources schemas = new(request);
        (string Method, Operation Operation)[] methods = request.Path switch
        {
            ["schemas", "ids", var id] => [Get(catalog => schemas.Describe(catalog, id), Freshness.Recent)],
            ["schemas", "ids", var id, "schema"] => [Get(catalog => schemas.Text(catalog, id), Freshness.Recent)],
            ["schemas", "ids", var id, "subjects"] => [Get(catalog => schemas.ListSubjects(catalog, id))],
            ["schemas", "ids", var id, "versions"] => [Get(catalog => schemas.ListVersions(catalog, id))],
            ["schemas", "guids", var guid] => [Get(catalog => schemas.DescribeByGuid(catalog, guid))],
            ["schemas", "guids", var guid, "ids"] => [Get(catalog => schemas.ListIds(catalog, guid))],
            ["schemas", "types"] => [Constant(SchemaParser.Types.ToJson(static type => type))],
            ["schemas"] => [Get(schemas.List)],
            ["subjects"] => [Get(subjects.List)],
            ["subjects", var name] =>
                [Query(catalog => subjects.LookUp(catalog, name)), Write("DELETE", catalog => subjects.Delete(catalog, name))],
            ["subjects", var name, "metadata"] => [Get(catalog => subjects.FindByMetadata(catalog, name))],
            ["subjects", var name, "versions"] =>
                [Get(catalog => subjects.ListVersions(catalog, name)), Write("POST", catalog => subjects.Register(catalog, name))],
            ["subjects", var name, "versions", var version] =>
            [
                Get(catalog => subjects.Describe(catalog, name, version)),
                Write("DELETE", catalog => subjects.Delete(catalog, name, version)),
            ],
            ["subjects", var name, "versions", var version, "schema"] => [Get(catalog => subjects.Text(catalog, name, version))],
            ["subjects", var name, "versions", var version, "referencedby"] =>
                [Get(catalog => subjects.ListReferrers(catalog, name, version))],
            ["compatibility", "subjects", var name, "versions"] => [Query(catalog => subjects.Compare(catalog, name, null))],
            ["compatibility", "subjects", var name, "versions", var version] =>
                [Query(catalog => subjects.Compare(catalog, name, version))],
            ["config"] or ["config", _] => OfConfig(request, request.ScopeOf(request.Path.ElementAtOrDefault(1) ?? "")),
            ["mode"] or ["mode", _] => OfMode(request, request.ScopeOf(request.Path.ElementAtOrDefault(1) ?? "")),
            ["contexts"] => [Get(subjects.ListContexts)],

            // Serializers fall back to the subject TOPIC-value only if the topic has no associations.
            ["associations", "resources", _, _] => [Constant(new JsonArray())],
            ["v1", "metadata", "id"] => [Constant(DescribeCluster(clusterId))],
            ["v1", "metadata", "version"] => [Constant(DescribeVersion())],
            [] => [Constant(new JsonObject()), Query(static _ => new(new JsonObject()))],
            _ => throw new RegistryException(RegistryError.NotFound, "HTTP 404 Not Found"),
        };
        return Array.Find(methods, entry => entry.Method == request.Method).Operation
            ?? throw new RegistryException(RegistryError.MethodNotAllowed, "HTTP 405 Method Not Allowed");
    }

    private static (string, Operation)[] OfConfig(RegistryRequest request, string? scope) =>
    [
        Get(catalog => ConfigCommands.Describe(catalog, scope, request.Flag("defaultToGlobal"))),
        Alter("PUT", catalog => request.Read(body => ConfigCommands.Update(catalog, scope, body))),
        Alter("DELETE", catalog => ConfigCommands.Delete(catalog, scope)),
    ];

    private static (string, Operation)[] OfMode(RegistryRequest request, string? scope) =>
    [
        Get(catalog => Modes.Describe(catalog, scope, request.Flag("defaultToGlobal"))),
        Alter("PUT", catalog => Modes.Update(catalog, scope, request.Read(static body => (string?)body["mode"]), request.Flag("force"))),
        Alter("DELETE", catalog => Modes.Delete(catalog, scope)),
    ];

    private static JsonObject DescribeCluster(string clusterId) => new()
    {
        ["id"] = clusterId,
        ["scope"] = new JsonObject { ["path"] = new JsonArray(), ["clusters"] = new JsonObject { ["kafka-cluster"] = clusterId } },
    };

    private static JsonObject DescribeVersion() =>
        new() { ["version"] = typeof(Operation).Assembly.GetName().Version!.ToString(fieldCount: 3), ["commitId"] = "unknown" };

    private static (string, Operation) Get(Func<Catalog, Outcome> read, Freshness freshness = Freshness.Current) =>
        ("GET", new(AclOperation.Read, read, freshness));

    private static (string, Operation) Constant(JsonNode response) => Get(_ => new(response), Freshness.None);

    private static (string, Operation) Query(Func<Catalog, Outcome> read) => ("POST", new(AclOperation.Read, read));

    private static (string, Operation) Write(string method, Func<Catalog, Outcome> decide) => (method, new(AclOperation.Write, decide));

    private static (string, Operation) Alter(string method, Func<Catalog, Outcome> decide) => (method, new(AclOperation.Alter, decide));
}
