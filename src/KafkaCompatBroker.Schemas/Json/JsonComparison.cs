using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>
/// Whether a reader's schema accepts every document of a writer's. The question is undecidable in practice, so whatever cannot be shown
/// to be accepted is reported.
/// </summary>
internal sealed class JsonComparison(Comparison comparison)
{
    private const string OpenObjectRemedy =
        "Set \"additionalProperties\": false from the first version on, or set the compatibilityPolicy of the subject to LENIENT";

    private static readonly string[][] ComparedForEquality = [["not"], ["if", "then", "else"], ["propertyNames"], ["contains"]];
    private static readonly string[] DependOnWholeSchema = ["unevaluatedProperties", "unevaluatedItems", "$dynamicRef"];

    private readonly List<Incompatibility> _found = [];
    private readonly JsonValidator _validator = new(comparison.Count);
    private readonly Dictionary<string, Incompatibility> _refused = [];

    /// <summary>Pairs that are accepted or in progress. A failure removes the later ones, which may have relied on it.</summary>
    private readonly OrderedDictionary<string, bool> _assumed = [];

    private int _depth;

    public IReadOnlyList<Incompatibility> Check(SchemaNode reader, SchemaNode writer)
    {
        try
        {
            if (!AreEquivalent(reader, writer)) Compare(reader, [writer], "#");
        }
        catch (InvalidPayloadException problem)
        {
            _found.Add(TooComplexException.Incompatibility with { Description = problem.Message.TrimEnd('.') });
        }

        return [.. _found.DistinctBy(static found => (found.ErrorType, found.Path))];
    }

    private static string Join(string path, string step) => Excerpt.Of($"{path}/{Excerpt.Of(step)}", 1000);

    private void Count(int steps) => comparison.Count(steps, _depth);

    private bool AreEquivalent(SchemaNode? reader, SchemaNode? writer) => NodeEquivalence.AreEquivalent(reader, writer, comparison);

    private bool IsLenient => comparison.Policy == CompatibilityPolicy.Lenient;

    private void Compare(SchemaNode reader, List<SchemaNode> writers, string path)
    {
        string key = $"{reader.Id}:{string.Join(',', writers.Select(static writer => writer.Id))}";
        if (_refused.TryGetValue(key, out Incompatibility? known)) _found.Add(known);
        if (known is not null || !_assumed.TryAdd(key, true)) return;
        (int before, int assumed) = (_found.Count, _assumed.Count - 1);
        foreach (WrittenValues written in WrittenValues.Split(writers, comparison)) Compare(reader, written, path);
        if (_found.Count == before) return;
        _refused[key] = _found[before];
        while (_assumed.Count > assumed) _assumed.RemoveAt(_assumed.Count - 1);
    }

    /// <summary>Runs a comparison, and returns its problems instead of reporting them.</summary>
    private List<Incompatibility> Try(Action compare)
    {
        int before = _found.Count;
        compare();
        List<Incompatibility> problems = _found[before..];
        _found.RemoveRange(before, problems.Count);
        return problems;
    }

    private void Compare(SchemaNode reader, WrittenValues written, string path)
    {
        comparison.Count(1 + written.Nodes.Count * (1 + reader.Children.Count + reader.Required.Count), _depth += 2);
        if (ListedValues(written) is { } values)
        {
            if (values.Find(value => _validator.FindProblem(reader, value) is not null) is { } lost)
            {
                string errorType = reader.Types.HasFlag(written.Type) ? "ENUM_ARRAY_NARROWED" : TypeError(reader, written);
                Narrowed(errorType, path, $"allows {lost.Describe()}");
            }
        }
        else if (!reader.Types.HasFlag(written.Type))
        {
            Narrowed(TypeError(reader, written), path, $"allows the type {SchemaNode.NameOf(written.Type)}");
        }
        else
        {
            CompareAssertions(reader, written, path);
            if (written.Type == JsonTypes.Object) CompareProperties(reader, written, path);
            if (written.Type == JsonTypes.Array) CompareItems(reader, written, path);
            foreach (SchemaNode part in reader.AllOf) Compare(part, written, path);
            CompareBranches(reader.AnyOf, "anyOf", written, path);
            CompareBranches(reader.OneOf, "oneOf", written, path);
            CompareForEquality(reader, written, path);
        }

        _depth -= 2;
    }

    private static string TypeError(SchemaNode reader, WrittenValues written) =>
        written.Nodes.All(node => (node.Types & reader.Types) != JsonTypes.None) ? "TYPE_NARROWED" : "TYPE_CHANGED";

    private List<JsonTree>? ListedValues(WrittenValues written) =>
        written.Listed?.Where(value => written.Nodes.All(node => _validator.FindProblem(node, value) is null)).ToList();

    private void CompareAssertions(SchemaNode reader, WrittenValues written, string path)
    {
        IReadOnlyList<SchemaNode> nodes = written.Nodes;
        if (reader.Values is not null) Stricter("enum");
        if (written.Type is JsonTypes.Integer or JsonTypes.Fraction)
        {
            foreach (NumberBound bound in reader.Bounds.Where(bound => !nodes.Any(node => node.Bounds.Exists(own => own.Implies(bound)))))
            {
                Stricter(bound.Keyword);
            }

            IEnumerable<ExactNumber?> steps =
                [.. nodes.Select(node => node.MultipleOf), written.Type == JsonTypes.Integer ? ExactNumber.One : null];
            if (reader.MultipleOf is { } divisor && !steps.Any(step => step?.IsMultipleOf(divisor) == true)) Stricter("multipleOf");
        }

        foreach ((string min, string max, _) in SchemaNode.CountKeywords.Where(keywords => keywords.Type == written.Type))
        {
            if (reader.Counts.GetValueOrDefault(min) > written.Least(min)) Stricter(min);
            if (reader.Counts.GetValueOrDefault(max, long.MaxValue) < written.Most(max)) Stricter(max);
        }

        bool isString = written.Type == JsonTypes.String;
        if (isString && reader.Pattern is { } pattern && !nodes.Any(node => node.Pattern?.Text == pattern.Text)) Stricter("pattern");
        if (isString && reader.Format is { } format && !nodes.Any(node => node.Format == format)) Stricter("format");
        if (written.Type == JsonTypes.Array && reader.HasUniqueItems && !nodes.Any(node => node.HasUniqueItems)) Stricter("uniqueItems");

        void Stricter(string keyword) => Report(
            $"{System.Text.Json.JsonNamingPolicy.SnakeCaseUpper.ConvertName(keyword)}_NARROWED",
            Join(path, keyword),
            $"The {keyword} of the {comparison.Reader} schema excludes values that the {comparison.Writer} allows",
            comparison.IsReaderNew ? $"Remove the {keyword}, or make it no stricter than before" : $"Keep the {keyword} as it was");
    }

    private void CompareProperties(SchemaNode reader, WrittenValues written, string path)
    {
        foreach (string name in reader.Required.Where(name => !written.Requires(name)))
        {
            if (reader.Properties.GetValueOrDefault(name)?.HasDefault == true) continue;
            string change = $"The property '{Excerpt.Of(name)}' is required only in the {comparison.Reader} schema";
            string remedy = comparison.IsReaderNew ? "Make it optional, or give it a default" : "Keep it required";
            Report("REQUIRED_ATTRIBUTE_ADDED", Join($"{path}/required", name), change, remedy);
        }

        HashSet<(string Name, string Needed)> dependencies = [.. written.Nodes.SelectMany(static node => node.DependentRequired)];
        Count(dependencies.Count + reader.DependentRequired.Count);
        foreach ((string name, string needed) in reader.DependentRequired.Except(dependencies)
            .Where(pair => !written.Requires(pair.Needed)))
        {
            Narrowed(
                "DEPENDENCY_ARRAY_EXTENDED", Join(path, "dependencies"), $"allows '{Excerpt.Of(name)}' without '{Excerpt.Of(needed)}'");
        }

        foreach (string name in reader.Properties.Keys.Union(written.Nodes.SelectMany(static node => node.Properties.Keys)))
        {
            Count(written.Nodes.Count + name.Length / 64);
            CompareProperty(reader, written, name, Join($"{path}/properties", name));
        }

        foreach ((JsonPattern pattern, SchemaNode schema) in reader.PatternProperties)
        {
            List<SchemaNode> same =
                [.. PatternsOf(written.Nodes).Where(entry => entry.Pattern.Text == pattern.Text).Select(entry => entry.Schema)];
            if (same.Count > 0) Compare(schema, same, Join($"{path}/patternProperties", pattern.Text));
            else CompareUndeclared(schema, written, [], Join($"{path}/patternProperties", pattern.Text));
        }

        if (reader["additionalProperties"] is not { } additional) return;
        CompareUndeclared(
            additional, written, [.. PatternsOf([reader]).Select(entry => entry.Pattern.Text)], Join(path, "additionalProperties"));
    }

    private List<(JsonPattern Pattern, SchemaNode Schema)> PatternsOf(IEnumerable<SchemaNode> nodes)
    {
        List<(JsonPattern Pattern, SchemaNode Schema)> patterns = [.. nodes.SelectMany(static node => node.PatternProperties)];
        Count(patterns.Count);
        return patterns;
    }

    private void CompareProperty(SchemaNode reader, WrittenValues written, string name, string path)
    {
        List<SchemaNode> writers = written.SchemasOf(name, Count);
        if (IsLenient && writers.Count == 0 && !written.Requires(name)) return;
        List<Incompatibility> problems = Try(() => reader.SchemasOf(name, Count).ForEach(schema => Compare(schema, writers, path)));
        if (problems.Count == 0) return;
        string change = $"The property '{Excerpt.Of(name)}' is declared only in the";
        if (!written.Declares(name))
        {
            change += $" {comparison.Reader} schema, and documents of the {comparison.Writer} may hold other values under that name";
            Report("PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", path, change, OpenObjectRemedy);
        }
        else if (!reader.Properties.ContainsKey(name))
        {
            change += $" {comparison.Writer} schema, and the {comparison.Reader} does not allow it as an additional property";
            string remedy = comparison.IsReaderNew ? "Keep the property" : "Leave it out, or use the level BACKWARD";
            Report("PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL", path, change, remedy);
        }
        else
        {
            _found.AddRange(problems.Take(SchemaLimits.Incompatibilities));
        }
    }

    /// <summary>Compares the properties that the writer does not name. All nodes apply, so one that limits them is enough.</summary>
    private void CompareUndeclared(SchemaNode reader, WrittenValues written, HashSet<string> handledPatterns, string path)
    {
        SchemaNode? limiting = written.Nodes.FirstOrDefault(static node => node["additionalProperties"] is not null);
        foreach ((JsonPattern pattern, SchemaNode schema) in PatternsOf(limiting is null ? written.Nodes : [limiting]))
        {
            if (!handledPatterns.Contains(pattern.Text)) Compare(reader, [schema], path);
        }

        if (limiting is null && IsLenient) return;
        if (Try(() => Compare(reader, limiting is null ? [] : [limiting["additionalProperties"]!], path)).Count == 0) return;
        string errorType = reader.Types == JsonTypes.None ? "ADDITIONAL_PROPERTIES_REMOVED" : "ADDITIONAL_PROPERTIES_NARROWED";
        Report(errorType, path, $"Only the {comparison.Writer} schema allows these additional properties", OpenObjectRemedy);
    }

    private void CompareItems(SchemaNode reader, WrittenValues written, string path)
    {
        // The index after the longest prefix stands for all later items.
        int prefix = written.Nodes.Append(reader).Max(static node => node.PrefixItems.Count);
        for (int index = 0; index <= prefix && index < written.Most("maxItems"); index++)
        {
            Count(written.Nodes.Count);
            if (reader.SchemaOf(index) is not { } schema) continue;
            Compare(schema, written.SchemasOf(index), Join(path, index < prefix ? $"items/{index}" : "items"));
        }
    }

    private void CompareBranches(List<SchemaNode> branches, string keyword, WrittenValues written, string path)
    {
        List<Incompatibility>? closest = null;
        foreach (SchemaNode branch in branches.Where(branch => !WasExcluded(branch)))
        {
            List<Incompatibility> problems = Try(() => Compare(branch, written, path));
            if (problems.Count > 0)
            {
                if (problems.Count < (closest?.Count ?? int.MaxValue) && !IsDisjoint(branch, written)) closest = problems;
                continue;
            }

            if (keyword == "oneOf" && branches.Exists(other => other != branch && !IsDisjoint(other, written) && !WasExcluded(other)))
            {
                string change = $"A document of the {comparison.Writer} schema may match several branches of the {comparison.Reader}";
                const string Remedy = "Use anyOf, or give each branch a required property with its own const";
                Report("ONE_OF_OVERLAPS", Join(path, keyword), change, Remedy);
            }

            return;
        }

        string type = SchemaNode.NameOf(written.Type);
        if (closest is not null) _found.AddRange(closest);
        else if (branches.Count > 0) Narrowed("SUM_TYPE_NARROWED", Join(path, keyword), $"has a branch for this {type}");

        bool WasExcluded(SchemaNode branch) => written.Excluded.Any(excluded => AreEquivalent(branch, excluded));
    }

    /// <summary>Whether no written value can match a branch: by its type, its constants, or a property that one side requires.</summary>
    private bool IsDisjoint(SchemaNode branch, WrittenValues written) => WrittenValues.Split([branch], comparison).TrueForAll(other =>
        AreDisjoint(written, other)
            || (written.Type == JsonTypes.Object && written.Nodes.Concat(other.Nodes).SelectMany(node => node.Required)
            .Any(name => IsDisjointIn(name, written, other))));

    private bool IsDisjointIn(string name, WrittenValues written, WrittenValues other)
    {
        List<SchemaNode> writers = written.SchemasOf(name, Count);
        if (IsLenient && writers.Count == 0 && !written.Requires(name)) return true;
        List<WrittenValues> others = WrittenValues.Split(other.SchemasOf(name, Count), comparison);
        return WrittenValues.Split(writers, comparison).TrueForAll(left => others.TrueForAll(right => AreDisjoint(left, right)));
    }

    private bool AreDisjoint(WrittenValues left, WrittenValues right)
    {
        Count(1);
        return left.Type != right.Type || Avoids(left, right) || Avoids(right, left);

        bool Avoids(WrittenValues listed, WrittenValues other) =>
            ListedValues(listed)?.TrueForAll(value => other.Nodes.Any(node => _validator.FindProblem(node, value) is not null)) == true;
    }

    private void CompareForEquality(SchemaNode reader, WrittenValues written, string path)
    {
        IEnumerable<string[]> groups =
            [.. ComparedForEquality, .. reader.DependentSchemas.Keys.Select(name => (string[])[$"dependentSchemas/{name}"])];
        foreach (string[] keywords in groups.Where(keywords => reader[keywords[0]] is not null))
        {
            if (written.Nodes.Any(node => keywords.All(keyword => AreEquivalent(reader[keyword], node[keyword]))
                && (keywords[0] != "contains" || ContainsLimits(node) == ContainsLimits(reader))))
            {
                continue;
            }

            Changed(keywords[0]);
        }

        string? whole = reader.UnresolvedReference is null ? Array.Find(DependOnWholeSchema, reader.Children.ContainsKey) : "$ref";
        if (whole is not null && !written.Nodes.Any(node => AreEquivalent(reader, node))) Changed(whole);

        static (long, long) ContainsLimits(SchemaNode node) =>
            (node.Counts.GetValueOrDefault("minContains", 1), node.Counts.GetValueOrDefault("maxContains", long.MaxValue));

        void Changed(string keyword) => Report(
            "NOT_COMPARABLE",
            Join(path, keyword),
            $"A schema with \"{Excerpt.Of(keyword)}\" can only be compared for equality, and the two differ",
            "Keep this part as it was, or use another subject");
    }

    private void Narrowed(string errorType, string path, string what) => Report(
        errorType,
        path,
        $"Only the {comparison.Writer} schema {what}",
        comparison.IsReaderNew
            ? "Allow it in the new schema too, or add another property" : "Do not allow more than before, or add another property");

    private void Report(string errorType, string path, string change, string remedy)
    {
        Count(10);
        _found.Add(new Incompatibility(errorType, path, $"{change} (path '{path}')", remedy));
    }
}
