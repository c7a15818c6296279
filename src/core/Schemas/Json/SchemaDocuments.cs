using System.Globalization;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>A document, or a part of one that has an $id. References are relative to it.</summary>
/// <param name="Root">The schema that <c>#</c> names.</param>
/// <param name="Address">Only a name: it is never fetched.</param>
/// <param name="IsModern">Whether the draft is 2019-09 or later. A schema without $schema is draft 7.</param>
internal sealed record SchemaResource(JsonTree Root, Uri Address, bool IsModern);

/// <summary>Finds the target of a $ref in the schema and in its registered references, or in a metaschema. Nothing is fetched.</summary>
internal sealed class SchemaDocuments
{
    private const int AddressLengthMax = 2000;

    private static readonly Uri NoAddress = new("registry://schemas/");

    private readonly Dictionary<string, SchemaResource> _byName = [];
    private readonly Dictionary<JsonTree, SchemaResource> _byRoot = [];
    private readonly Dictionary<(JsonTree Root, string Name), JsonTree> _anchors = [];
    private readonly Dictionary<JsonTree, List<(string Name, JsonTree Schema)>> _dynamicAnchors = [];

    public SchemaResource Add(string name, JsonTree root)
    {
        bool isModern = root.StringOf("$schema")?.Contains("/draft/20", StringComparison.Ordinal) == true;
        SchemaResource document = _byName[name] = _byRoot[root] = new(root, Combine(NoAddress, name) ?? NoAddress, isModern);
        _byName[document.Address.AbsoluteUri] = document;
        Index(root, document);
        return _byRoot[root];
    }

    public SchemaResource ResourceOf(JsonTree schema, SchemaResource enclosing) => _byRoot.GetValueOrDefault(schema) ?? enclosing;

    /// <summary>The name of a $recursiveAnchor is empty.</summary>
    public IReadOnlyList<(string Name, JsonTree Schema)> DynamicAnchorsOf(SchemaResource resource) =>
        _dynamicAnchors.GetValueOrDefault(resource.Root) ?? [];

    public (JsonTree Schema, SchemaResource Resource)? Find(string reference, SchemaResource from)
    {
        string[] parts = reference.Split('#', 2);
        SchemaResource? resource = parts[0] == "" ? from
            : _byName.GetValueOrDefault(Combine(from.Address, parts[0])?.AbsoluteUri ?? parts[0]) ?? _byName.GetValueOrDefault(parts[0]);
        if (resource is null && Combine(from.Address, parts[0])?.AbsoluteUri is { } address && Metaschemas.Find(address) is { } metaschema)
        {
            resource = Add(address, metaschema);
        }

        if (resource is null) return _byName.GetValueOrDefault(reference) is { } whole ? (whole.Root, whole) : null;
        string fragment = Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? "");
        JsonTree? target = fragment is "" or ['/', ..] ? resource.Root : _anchors.GetValueOrDefault((resource.Root, fragment));
        foreach (string step in fragment.StartsWith('/') ? fragment.Split('/')[1..] : [])
        {
            if (target is null) return null;
            resource = ResourceOf(target, resource);
            target = target.IsArray && int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out int index)
                ? target.Items.ElementAtOrDefault(index)
                : target[step.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal)];
        }

        return target is null ? null : (target, resource);
    }

    private static Uri? Combine(Uri address, string relative) =>
        Uri.TryCreate(address, relative, out Uri? combined) && combined.AbsoluteUri.Length <= AddressLengthMax ? combined : null;

    private void Index(JsonTree json, SchemaResource resource)
    {
        string[] id = (json.StringOf("$id") ?? json.StringOf("id") ?? "").Split('#', 2);
        if (id[0] != "" && Combine(resource.Address, id[0]) is { } address && (json["$id"] is not null || json == resource.Root))
        {
            resource = _byName[address.AbsoluteUri] = _byRoot[json] = resource with { Root = json, Address = address };
        }

        if ((json.StringOf("$anchor") ?? id.ElementAtOrDefault(1)) is { } anchor) _anchors.TryAdd((resource.Root, anchor), json);
        if (json.StringOf("$dynamicAnchor") is { } name) AddDynamicAnchor(resource.Root, name, json);
        if (json == resource.Root && json["$recursiveAnchor"]?.Text == "true") AddDynamicAnchor(resource.Root, "", json);
        foreach (JsonTree child in json.Items.Concat(json.Members.Values)) Index(child, resource);
    }

    private void AddDynamicAnchor(JsonTree root, string name, JsonTree schema)
    {
        _anchors.TryAdd((root, name), schema);
        _dynamicAnchors.TryAdd(root, []);
        _dynamicAnchors[root].Add((name, schema));
    }
}
