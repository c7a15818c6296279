using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>Validates a document. A method returns the first problem, or null. Formats are annotations and are not checked.</summary>
/// <param name="count">Counts steps at a depth, and throws when either exceeds its limit.</param>
internal sealed class JsonValidator(Action<int, int> count)
{
    private readonly ValuePath _path = new();
    private int _depth;

    public string? FindProblem(SchemaNode node, JsonTree value) => Check(node, value, evaluated: []);

    /// <summary>
    /// Adds the names or indexes that the schema has covered to <paramref name="evaluated"/>, for the unevaluated keywords.
    /// </summary>
    private string? Check(SchemaNode node, JsonTree value, HashSet<string> evaluated)
    {
        count(1 + value.Text.Length / 64 + value.Members.Count + value.Items.Count, ++_depth);
        HashSet<string> own = [];
        string? problem = CheckType(node, value) ?? CheckCounts(node, value)
            ?? (value.IsNumber ? CheckNumber(node, value) : value.IsObject ? CheckObject(node, value, own)
                : value.IsArray ? CheckArray(node, value, own) : CheckPattern(node, value))
            ?? CheckApplicators(node, value, own) ?? CheckUnevaluated(node, value, own);
        if (problem is null) evaluated.UnionWith(own);
        _depth--;
        return problem;
    }

    private static string? First<T>(IEnumerable<T> items, Func<T, string?> check) =>
        items.Select(check).FirstOrDefault(static problem => problem is not null);

    private void Count(int steps) => count(steps, _depth);

    private string Problem(string problem)
    {
        Count(_path.Depth);
        return _path.Describe(problem);
    }

    private string KeyOf(JsonTree value)
    {
        string key = SchemaNode.KeyOf(value);
        Count(key.Length / 8);
        return key;
    }

    private string? CheckType(SchemaNode node, JsonTree value)
    {
        if (node.UnresolvedReference is { } reference)
        {
            throw new InvalidPayloadException($"The schema uses '{Excerpt.Of(reference)}', which is not among its references.");
        }

        if (node.Types == JsonTypes.None) return Problem("is not allowed by the schema");
        if (!node.Types.HasFlag(SchemaNode.TypeOf(value)))
        {
            return Problem($"must be {SchemaNode.NamesOf(node.Types)}, not {value.Describe()}");
        }

        return node.Values is not { } values || values.ContainsKey(KeyOf(value)) ? null
            : Problem(
                $"must be one of {Excerpt.OfList(values.Values.Select(static allowed => allowed.Describe()))}, not {value.Describe()}");
    }

    private string? CheckCounts(SchemaNode node, JsonTree value)
    {
        if (node.Counts.Count == 0 || !(value.IsString || value.IsArray || value.IsObject)) return null;
        (string min, string max, _) = Array.Find(SchemaNode.CountKeywords, keywords => keywords.Type == SchemaNode.TypeOf(value));
        int size = value.Text.EnumerateRunes().Count() + value.Items.Count + value.Members.Count;
        string? keyword = size < node.Counts.GetValueOrDefault(min) ? min : size > node.Counts.GetValueOrDefault(max, size) ? max : null;
        return keyword is null ? null : Problem($"has the size {size}, and its {keyword} is {node.Counts[keyword]}");
    }

    private string? CheckNumber(SchemaNode node, JsonTree value)
    {
        if (node.Bounds.Count == 0 && node.MultipleOf is null) return null;
        if (ExactNumber.Parse(value.Text) is not { } number) throw _path.Reject("has too many digits");
        if (node.Bounds.Find(bound => !bound.Allows(number)) is { } broken)
        {
            return Problem($"is {value.Describe()}, and its {broken.Keyword} is {broken.Literal}");
        }

        return node.MultipleOf is { } step && !number.IsMultipleOf(step) ? Problem("does not match its multipleOf") : null;
    }

    private string? CheckPattern(SchemaNode node, JsonTree value) => value.IsString && node.Pattern?.IsMatch(value.Text, Count) == false
        ? Problem($"must match the pattern '{Excerpt.Of(node.Pattern.Text)}'") : null;

    private string? CheckObject(SchemaNode node, JsonTree value, HashSet<string> evaluated)
    {
        Count(node.NameSteps + node.Required.Count + node.DependentRequired.Count + node.DependentSchemas.Count);
        IEnumerable<string> needed = from pair in node.DependentRequired where value[pair.Name] is not null select pair.Needed;
        if (node.Required.Concat(needed).FirstOrDefault(name => value[name] is null) is { } missing)
        {
            return Problem($"lacks the required property '{Excerpt.Of(missing)}'");
        }

        return First(value.Members.Keys, name => First(node.SchemasOf(name, Count), schema => Member(schema, value, name, evaluated)))
            ?? (node["propertyNames"] is { } names ? First(value.Members.Keys, name => NameProblem(names, name)) : null)
            ?? First(node.DependentSchemas, pair => value[pair.Key] is null ? null : Check(pair.Value, value, evaluated));
    }

    private string? NameProblem(SchemaNode names, string name) => FindProblem(names, JsonTree.String(name)) is null
        ? null : Problem($"has the property '{Excerpt.Of(name)}', which propertyNames does not allow");

    private string? CheckArray(SchemaNode node, JsonTree value, HashSet<string> evaluated)
    {
        IEnumerable<int> indexes = Enumerable.Range(0, value.Items.Count);
        if (First(indexes, index => node.SchemaOf(index) is { } schema ? Item(schema, value, index, evaluated) : null) is { } problem)
        {
            return problem;
        }

        if (node.HasUniqueItems && value.Items.DistinctBy(KeyOf).Count() < value.Items.Count) return Problem("must have unique items");
        if (node["contains"] is not { } wanted) return null;
        int matches = indexes.Count(index => Item(wanted, value, index, evaluated) is null);
        return matches < node.Counts.GetValueOrDefault("minContains", 1) || matches > node.Counts.GetValueOrDefault("maxContains", matches)
            ? Problem($"has {matches} items that match \"contains\"") : null;
    }

    private string? CheckApplicators(SchemaNode node, JsonTree value, HashSet<string> evaluated)
    {
        SchemaNode? conditional = node["if"] is { } condition ? node[Check(condition, value, evaluated) is null ? "then" : "else"] : null;
        return First(node.AllOf.Append(conditional), part => part is null ? null : Check(part, value, evaluated))
            ?? Alternatives(node.AnyOf, "anyOf") ?? Alternatives(node.OneOf, "oneOf")
            ?? (node["not"] is { } excluded && FindProblem(excluded, value) is null ? Problem("matches what \"not\" excludes") : null);

        string? Alternatives(List<SchemaNode> branches, string keyword)
        {
            if (branches.Count == 0) return null;
            List<string> problems = [.. branches.Select(branch => Check(branch, value, evaluated)).OfType<string>()];
            return (branches.Count - problems.Count) switch
            {
                0 => Problem($"matches no branch of {keyword}. {Excerpt.Of(string.Join(' ', problems.Take(3)), 400).TrimEnd('.')}"),
                > 1 when keyword == "oneOf" => Problem("matches several branches of oneOf"),
                _ => null,
            };
        }
    }

    private string? CheckUnevaluated(SchemaNode node, JsonTree value, HashSet<string> evaluated) =>
        node[value.IsObject ? "unevaluatedProperties" : "unevaluatedItems"] is not { } schema ? null
            : First(value.Members.Keys, name => evaluated.Contains(name) ? null : Member(schema, value, name, evaluated))
                ?? First(
                    value.Items.Index(), item => evaluated.Contains($"{item.Index}") ? null : Item(schema, value, item.Index, evaluated));

    private string? Member(SchemaNode schema, JsonTree owner, string name, HashSet<string> evaluated)
    {
        Count(name.Length / 64);
        _path.Enter(name);
        return Leave(FindProblem(schema, owner[name]!), name, evaluated);
    }

    private string? Item(SchemaNode schema, JsonTree owner, int index, HashSet<string> evaluated)
    {
        _path.Enter(index);
        return Leave(FindProblem(schema, owner.Items[index]), $"{index}", evaluated);
    }

    private string? Leave(string? problem, string key, HashSet<string> evaluated)
    {
        _path.Leave();
        if (problem is null) evaluated.Add(key);
        return problem;
    }
}
