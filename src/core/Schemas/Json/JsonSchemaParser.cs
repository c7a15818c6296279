using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>Builds the nodes of a schema of draft 4, 6, 7, 2019-09 or 2020-12. Unknown keywords are annotations.</summary>
internal sealed class JsonSchemaParser(SchemaDocuments documents, SchemaOrigin origin, WorkBudget budget)
{
    /// <summary>Enough to reach the constant that tells the branches of a oneOf apart, through a reference and an allOf.</summary>
    private const int ShapeLevels = 6;

    private static readonly string[] SubschemaKeywords = ["additionalProperties", "propertyNames", "contains", "not", "if", "then", "else"];

    private static readonly string[] AssertionKeywords =
    [
        "type", "enum", "const", "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "minLength", "maxLength",
        "pattern", "minItems", "maxItems", "uniqueItems", "minContains", "maxContains", "minProperties", "maxProperties", "required",
    ];

    private readonly Dictionary<(JsonTree Json, DynamicScope Scope), SchemaNode> _nodes = [];
    private readonly List<SchemaNode> _all = [];

    /// <summary>Targets of references wait here, so that a long chain of them needs no stack.</summary>
    private readonly Queue<Source> _pending = [];

    public IEnumerable<string> PropertyNames => _all.SelectMany(static node => node.Properties.Keys);

    public SchemaNode Parse(SchemaResource root)
    {
        SchemaNode node = NodeOf(root.Root, root, new DynamicScope(documents, budget), "#", depth: 0);
        while (_pending.TryDequeue(out Source? source)) Fill(source);
        SetShapes();
        return node;
    }

    /// <summary>A schema gets a node for each dynamic scope in which it is reached, so every reference has one target.</summary>
    private SchemaNode NodeOf(JsonTree json, SchemaResource enclosing, DynamicScope scope, string place, int depth)
    {
        if (depth > SchemaLimits.Depth) throw new InvalidSchemaException($"The schema has more than {SchemaLimits.Depth} levels.");
        budget.Charge(1 + place.Length / 64);
        SchemaResource resource = documents.ResourceOf(json, enclosing);
        scope = scope.Enter(resource);
        scope.Count(1 + place.Length / 64);
        if (_nodes.TryGetValue((json, scope), out SchemaNode? node)) return node;
        node = _nodes[(json, scope)] = NewNode();
        _pending.Enqueue(new Source(node, json, resource, scope, Excerpt.Of(place, 300), depth));
        return node;
    }

    private SchemaNode NewNode()
    {
        budget.Charge(30);
        _all.Add(new SchemaNode(_all.Count));
        return _all[^1];
    }

    private void SetShapes()
    {
        foreach (SchemaNode node in _all)
        {
            node.Shape = HashCode.Combine(node.Assertions);
            IEnumerable<string> names = node.Children.Keys.Concat(node.Required).Concat(node.DependentRequired.Select(pair => pair.Name));
            node.NameSteps = (int)Math.Min(names.Sum(static name => (long)name.Length / 64), SchemaLimits.Steps);
        }

        for (int level = 0; level < ShapeLevels; level++)
        {
            budget.Charge(_all.Count);
            List<int> shapes = _all.ConvertAll(static node =>
                node.Children.Aggregate(node.Shape, static (sum, child) => sum + HashCode.Combine(child.Key, child.Value.Shape)));
            foreach (SchemaNode node in _all) node.Shape = shapes[node.Id];
        }
    }

    private void Fill(Source source)
    {
        SchemaNode node = source.Node;
        JsonTree json = source.Json;
        if (!json.IsObject && !json.IsBoolean) throw source.Reject("schema", "an object or a Boolean");
        if (json.Text == "false")
        {
            node.Types = JsonTypes.None;
            node.Assertions = "false";
        }

        node.HasDefault = json["default"] is not null;
        foreach (string keyword in (string[])["definitions", "$defs"])
        {
            foreach ((string name, JsonTree definition) in json[keyword]?.Members.Where(member => member.Value.IsObject) ?? [])
            {
                NodeOf(definition, source.Resource, source.Scope, $"{source.Place}/{keyword}/{name}", source.Depth + 1);
            }
        }

        node.Reference = json.StringOf("$ref");
        if (Reference(source, "$ref") is { } target) node.AllOf.Add(node.Children["$ref"] = target);

        // Up to draft 7, a $ref replaces the keywords beside it.
        if (json["$ref"] is not null && !source.Resource.IsModern) return;
        ReadTypeAndValues(source);
        ReadLimits(source);
        ReadObjectKeywords(source);
        ReadApplicators(source);
        node.Assertions += string.Concat(AssertionKeywords.Where(keyword => json[keyword] is not null)
            .Where(keyword => source.Resource.IsModern || keyword is not ("minContains" or "maxContains"))
            .Select(keyword => $"{keyword}={SchemaNode.KeyOf(json[keyword]!)};"));
        budget.Charge(node.Assertions.Length / 2);
        source.Scope.Count(node.Assertions.Length / 64);
    }

    private SchemaNode? Reference(Source source, string keyword)
    {
        if (source.Get(keyword, static value => value.IsString, "a string")?.Text is not { } reference) return null;
        if (documents.Find(reference, source.Resource) is var (schema, resource))
        {
            string anchor = reference[(reference.IndexOf('#', StringComparison.Ordinal) + 1)..];
            bool isDynamic = keyword == "$dynamicRef" ? schema.StringOf("$dynamicAnchor") == anchor
                : keyword == "$recursiveRef" && schema["$recursiveAnchor"]?.Text == "true";
            if (isDynamic && source.Scope.Find(anchor) is { } outermost) (schema, resource) = outermost;
            return NodeOf(schema, resource, source.Scope, reference, depth: 0);
        }

        source.Node.Assertions += source.Node.UnresolvedReference = reference;
        return origin == SchemaOrigin.Stored ? null : throw new InvalidSchemaException(
            $"The {keyword} '{Excerpt.Of(reference)}' at {source.Place} was not found. Addresses are never fetched: register that schema "
            + "under a subject, and add a reference with this name.");
    }

    private static void ReadTypeAndValues(Source source)
    {
        SchemaNode node = source.Node;
        if (source.Json["type"] is { } type)
        {
            node.Types = JsonTypes.None;
            foreach (JsonTree name in type.IsArray ? type.Items : [type])
            {
                JsonTypes named =
                    SchemaNode.Each(JsonTypes.All).FirstOrDefault(known => name.IsString && SchemaNode.NameOf(known) == name.Text);
                if (named == JsonTypes.None) throw source.Reject("type", $"{SchemaNode.NamesOf(JsonTypes.All)} or integer");
                node.Types |= named == JsonTypes.Fraction ? named | JsonTypes.Integer : named;
            }
        }

        IEnumerable<JsonTree>? values = source.Get("enum", static value => value.IsArray, "an array")?.Items;
        if (source.Json["const"] is { } only)
        {
            values = values is null || values.Select(SchemaNode.KeyOf).Contains(SchemaNode.KeyOf(only)) ? [only] : [];
        }

        node.Values = values?.DistinctBy(SchemaNode.KeyOf).ToDictionary(SchemaNode.KeyOf);
        node.Pattern = source.Get("pattern", static value => value.IsString, "a string") is { } pattern ? new(pattern.Text) : null;
        node.HasUniqueItems = source.Get("uniqueItems", static value => value.IsBoolean, "a Boolean")?.Text == "true";
    }

    private static void ReadLimits(Source source)
    {
        foreach ((string plain, string exclusive) in ((string, string)[])[("minimum", "exclusiveMinimum"), ("maximum", "exclusiveMaximum")])
        {
            // In draft 4 the exclusive keyword is a Boolean that changes the plain one.
            AddBound(plain, plain == "maximum", isExclusive: source.Json[exclusive]?.Text == "true");
            if (source.Json[exclusive]?.IsBoolean == false) AddBound(exclusive, plain == "maximum", isExclusive: true);
        }

        source.Node.MultipleOf = source.Number("multipleOf");
        if (source.Node.MultipleOf is { Sign: <= 0 }) throw source.Reject("multipleOf", "greater than 0");
        IEnumerable<string> counts = SchemaNode.CountKeywords.SelectMany(static pair => (string[])[pair.Min, pair.Max]);
        foreach (string keyword in source.Resource.IsModern ? counts.Concat(["minContains", "maxContains"]) : counts)
        {
            if (source.Number(keyword) is not { } count) continue;
            if (!count.IsInteger || count.Sign < 0) throw source.Reject(keyword, "an integer that is not negative");
            source.Node.Counts[keyword] = (long)Math.Min(source.Json[keyword]!.AsDouble, long.MaxValue);
        }

        void AddBound(string keyword, bool isUpper, bool isExclusive)
        {
            if (source.Number(keyword) is not { } value) return;
            source.Node.Bounds.Add(new NumberBound(keyword, source.Json[keyword]!.Describe(), value, isUpper, isExclusive));
        }
    }

    private void ReadObjectKeywords(Source source)
    {
        SchemaNode node = source.Node;
        if (source.Json["required"] is { } required) node.Required.UnionWith(source.Names("required", required));
        foreach ((string name, JsonTree schema) in source.Members("properties"))
        {
            node.Properties[name] = Child(source, $"properties/{name}", schema);
        }

        foreach ((string pattern, JsonTree schema) in source.Members("patternProperties"))
        {
            node.PatternProperties.Add((new JsonPattern(pattern), Child(source, $"patternProperties/{pattern}", schema)));
        }

        foreach (string keyword in source.Resource.IsModern ? ["dependentRequired", "dependentSchemas"] : (string[])["dependencies"])
        {
            foreach ((string name, JsonTree value) in source.Members(keyword))
            {
                if (value.IsArray) node.DependentRequired.AddRange(source.Names(keyword, value).Select(needed => (name, needed)));
                else node.DependentSchemas[name] = Child(source, $"dependentSchemas/{name}", value);
            }

            if (node.DependentRequired.Count > 0 && source.Json[keyword] is { } all) node.Assertions += SchemaNode.KeyOf(all);
        }
    }

    private void ReadApplicators(Source source)
    {
        SchemaNode node = source.Node;
        JsonTree json = source.Json;
        bool isModern = source.Resource.IsModern;
        foreach (string keyword in isModern ? [.. SubschemaKeywords, "unevaluatedProperties", "unevaluatedItems"] : SubschemaKeywords)
        {
            if (json[keyword] is { } schema) Child(source, keyword, schema);
        }

        if (isModern && (Reference(source, "$dynamicRef") ?? Reference(source, "$recursiveRef")) is { } target)
        {
            node.AllOf.Add(node.Children["$dynamicRef"] = target);
        }

        AddBranches("allOf", "allOf", node.AllOf, node);
        foreach (string keyword in ((string[])["anyOf", "oneOf"]).Where(json.Members.ContainsKey))
        {
            // With a node of its own, a choice is seen to be unchanged when the keywords beside it have changed.
            SchemaNode choice = node.Children[keyword] = NewNode();
            node.AllOf.Add(choice);
            AddBranches(keyword, keyword, keyword == "anyOf" ? choice.AnyOf : choice.OneOf, choice);
        }

        // Where no subschema evaluates properties, the two keywords mean the same. After additionalProperties none is left.
        bool isPlain = node.AllOf.Count + node.DependentSchemas.Count == 0 && node["if"] is null;
        if ((isPlain || node["additionalProperties"] is not null)
            && node.Children.Remove("unevaluatedProperties", out SchemaNode? unevaluated))
        {
            node.Children.TryAdd("additionalProperties", unevaluated);
        }

        // Before 2020-12, an array in "items" is the prefix, and "additionalItems" the rest.
        bool isTuple = json["items"]?.IsArray == true;
        if (isTuple || isModern) AddBranches(isTuple ? "items" : "prefixItems", "prefixItems", node.PrefixItems, node);
        if (json[isTuple ? "additionalItems" : "items"] is { } rest) Child(source, "items", rest);

        void AddBranches(string keyword, string place, List<SchemaNode> branches, SchemaNode owner)
        {
            JsonTree? list =
                source.Get(keyword, value => value.Items.Count > 0 || (value.IsArray && keyword == "items"), "a non-empty array");
            Source parent = source with { Node = owner };
            branches.AddRange((list?.Items ?? []).Select((branch, index) => Child(parent, $"{place}/{index}", branch)));
        }
    }

    private SchemaNode Child(Source parent, string place, JsonTree json) =>
        parent.Node.Children[place] = NodeOf(json, parent.Resource, parent.Scope, $"{parent.Place}/{place}", parent.Depth + 1);

    private sealed record Source(SchemaNode Node, JsonTree Json, SchemaResource Resource, DynamicScope Scope, string Place, int Depth)
    {
        public JsonTree? Get(string keyword, Func<JsonTree, bool> isValid, string expected) =>
            Json[keyword] is not { } value ? null : isValid(value) ? value : throw Reject(keyword, expected);

        public ExactNumber? Number(string keyword) => Get(keyword, static value => value.IsNumber, "a number") is { } number
            ? ExactNumber.Parse(number.Text) ?? throw Reject(keyword, "a number of fewer digits") : null;

        public IEnumerable<KeyValuePair<string, JsonTree>> Members(string keyword) =>
            Get(keyword, static value => value.IsObject, "an object")?.Members.AsEnumerable() ?? [];

        public IEnumerable<string> Names(string keyword, JsonTree list) => list.IsArray && list.Items.All(static name => name.IsString)
            ? list.Items.Select(static name => name.Text) : throw Reject(keyword, "an array of property names");

        public InvalidSchemaException Reject(string keyword, string expected) => new($"The {keyword} at {Place} must be {expected}.");
    }
}
