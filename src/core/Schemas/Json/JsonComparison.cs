using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>
/// Whether a reader's schema accepts every document of a writer's. The question is undecidable in practice, so whatever cannot be shown
/// to be accepted is reported. The one exception is that of Confluent's registry: a branch may be added to a oneOf.
/// </summary>
internal sealed class JsonComparison(Comparison comparison)
{
    private const string OpenObjectRemedy =
        "Set \"additionalProperties\": false from the first version on, or set the compatibilityPolicy of the subject to LENIENT";

    private static readonly string[] ComparedForEquality = ["not", "if", "propertyNames", "contains"];
    private static readonly string[] DependOnWholeSchema = ["unevaluatedProperties", "unevaluatedItems"];

    private readonly List<Incompatibility> _found = [];
    private readonly ValueOverlap _overlap = new(comparison);
    private readonly Dictionary<string, Incompatibility> _refused = [];
    private readonly NodeEquivalence _equivalence = new(comparison);

    /// <summary>The branch of each choice that matched last. Versions mostly keep the order, so the search goes on from there.</summary>
    private readonly Dictionary<List<SchemaNode>, int> _lastMatches = [];

    /// <summary>Pairs that are accepted or in progress. A failure removes the later ones, which may have relied on it.</summary>
    private readonly OrderedDictionary<string, bool> _assumed = [];

    /// <summary>The first problem of each pair that is done. Shared definitions would otherwise be compared once for each way.</summary>
    private readonly Dictionary<(SchemaNode, WrittenValues), Incompatibility?> _done = [];

    private bool _isLenient = comparison.Policy == CompatibilityPolicy.Lenient;
    private int _depth;

    private OneOfOverlap OneOfOverlap =>
        field ??= new(comparison, _overlap, _equivalence, (reader, writer) => Try(() => Compare(reader, [writer], "#")).Count == 0);

    public IReadOnlyList<Incompatibility> Check(SchemaNode reader, SchemaNode writer)
    {
        try
        {
            Compare(reader, [writer], "#");
        }
        catch (InvalidPayloadException problem)
        {
            _found.Add(TooComplexException.Incompatibility with { Description = problem.Message.TrimEnd('.') });
        }

        return [.. _found.DistinctBy(static found => (found.ErrorType, found.Path))];
    }

    private static string Join(string path, string step) => Excerpt.Of($"{path}/{Excerpt.Of(step)}", 1000);

    private void Count(int steps) => comparison.Count(steps, _depth);

    private bool AreEquivalent(SchemaNode? reader, SchemaNode? writer) => _equivalence.AreEquivalent(reader, writer);

    /// <summary>For a comparison that sees only some of the writer's nodes: the others may declare more properties.</summary>
    private void Strictly(Action compare)
    {
        bool wasLenient = _isLenient;
        _isLenient = false;
        compare();
        _isLenient = wasLenient;
    }

    private void Compare(SchemaNode reader, List<SchemaNode> writers, string path)
    {
        if (writers.Exists(writer => AreEquivalent(reader, writer))) return;
        string key = $"{_isLenient}:{reader.Id}:{string.Join(',', writers.Select(static writer => writer.Id))}";
        if (_refused.TryGetValue(key, out Incompatibility? known)) _found.Add(known);
        if (known is not null || !_assumed.TryAdd(key, true)) return;
        int before = _found.Count;
        int assumed = _assumed.Count - 1;
        if (!AcceptsWithoutSplitting(reader, writers, path))
        {
            // Where the writer allows anything, one problem says it all.
            int problemsMax = writers.Count == 0 ? 1 : SchemaLimits.Incompatibilities;
            foreach (WrittenValues written in WrittenValues.Split(writers, comparison))
            {
                Compare(reader, written, path);
                if (_found.Count - before >= problemsMax) break;
            }
        }

        if (_found.Count == before) return;
        _refused[key] = _found[before];
        while (_assumed.Count > assumed) _assumed.RemoveAt(_assumed.Count - 1);
    }

    /// <summary>The branches of several choices multiply. They need no look if the choices are unchanged, or do not matter.</summary>
    private bool AcceptsWithoutSplitting(SchemaNode reader, List<SchemaNode> writers, string path)
    {
        List<WrittenValues> whole = WrittenValues.ByType(writers, comparison);
        List<SchemaNode> choices = whole.Count == 0 ? [] : [.. whole[0].Nodes.Where(static node => node.IsChoice)];
        bool mayHelp = choices is [var only]
            ? WrittenValues.ByType([reader], comparison) is [var read, ..] && read.Nodes.Any(node => AreEquivalent(node, only))
            : choices.Count > 1;
        return mayHelp && whole.TrueForAll(written => Try(() => Strictly(() => Compare(reader, written, path))).Count == 0);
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
        if (_equivalence.IndexOf(reader, written.Nodes) >= 0) return;
        if (_done.TryGetValue((reader, written), out Incompatibility? known))
        {
            if (known is not null) _found.Add(known);
            return;
        }

        int before = _found.Count;
        comparison.Count(1 + written.Nodes.Count, _depth += 2);
        if (_overlap.ListedValues(written) is { } values)
        {
            if (values.Find(value => !_overlap.Accepts(reader, value)) is { } lost)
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
            foreach (SchemaNode part in reader.AllOf)
            {
                if (part != reader["$ref"] || !AcceptsSameDefinition(reader, written, path)) Compare(part, written, path);
            }

            CompareBranches(reader.AnyOf, "anyOf", written, path);
            CompareBranches(reader.OneOf, "oneOf", written, path);
            CompareForEquality(reader, written, path);
        }

        _done[(reader, written)] = _found.ElementAtOrDefault(before);
        _depth -= 2;
    }

    private static string TypeError(SchemaNode reader, WrittenValues written) =>
        written.Nodes.All(node => (node.Types & reader.Types) != JsonTypes.None) ? "TYPE_NARROWED" : "TYPE_CHANGED";

    /// <summary>Whether the old version of a definition is accepted by the new one. This pair is compared once for all its uses.</summary>
    private bool AcceptsSameDefinition(SchemaNode reader, WrittenValues written, string path)
    {
        if (written.Nodes.FirstOrDefault(node => node.Reference == reader.Reference)?["$ref"] is not { } definition) return false;
        Action compare = () => Compare(reader["$ref"]!, [definition], path);
        _depth++;
        bool seesAllProperties = written.Nodes.All(node => node == definition || node.Properties.Count == 0);
        bool accepts = Try(seesAllProperties ? compare : () => Strictly(compare)).Count == 0;
        _depth--;
        return accepts;
    }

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
        if (written.Type == JsonTypes.Array && reader.HasUniqueItems && !nodes.Any(node => node.HasUniqueItems)) Stricter("uniqueItems");

        void Stricter(string keyword) => Report(
            $"{System.Text.Json.JsonNamingPolicy.SnakeCaseUpper.ConvertName(keyword)}_NARROWED",
            Join(path, keyword),
            $"The {keyword} of the {comparison.Reader} schema excludes values that the {comparison.Writer} allows",
            comparison.IsReaderNew ? $"Remove the {keyword}, or make it no stricter than before" : $"Keep the {keyword} as it was");
    }

    private void CompareProperties(SchemaNode reader, WrittenValues written, string path)
    {
        Count(written.Nodes.Sum(node => reader.Required.Count + reader.NameSteps + (reader.Children.Count > 0 ? node.NameSteps : 0)));
        foreach (string name in reader.Required.Where(name => !written.Requires(name)))
        {
            if (reader.Properties.GetValueOrDefault(name)?.HasDefault == true) continue;
            string change = $"The property '{Excerpt.Of(name)}' is required only in the {comparison.Reader} schema";
            string remedy = comparison.IsReaderNew ? "Make it optional, or give it a default" : "Keep it required";
            Report("REQUIRED_ATTRIBUTE_ADDED", Join($"{path}/required", name), change, remedy);
        }

        HashSet<(string Name, string Needed)> dependencies = [];
        foreach (SchemaNode node in reader.DependentRequired.Count > 0 ? written.Nodes : [])
        {
            Count(node.NameSteps + node.DependentRequired.Count + reader.DependentRequired.Count);
            dependencies.UnionWith(node.DependentRequired);
        }

        foreach ((string name, string needed) in reader.DependentRequired.Except(dependencies)
            .Where(pair => !written.Requires(pair.Needed)))
        {
            Narrowed(
                "DEPENDENCY_ARRAY_EXTENDED", Join(path, "dependencies"), $"allows '{Excerpt.Of(name)}' without '{Excerpt.Of(needed)}'");
        }

        bool limitsOthers = reader.PatternProperties.Count > 0 || reader["additionalProperties"] is not null;
        foreach (string name in reader.Properties.Keys.Union(limitsOthers ? written.Nodes.SelectMany(node => node.Properties.Keys) : []))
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
        if (_isLenient && writers.Count == 0 && !written.Requires(name)) return;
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

        if (limiting is null && _isLenient) return;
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
        if (branches.Count == 0) return;

        // A branch that is unchanged is found without a search.
        int match = written.Nodes.Select(node => _equivalence.IndexOf(node, branches)).FirstOrDefault(static index => index >= 0, -1);
        List<Incompatibility>? closest = null;
        for (int offset = 0; match < 0 && offset < branches.Count; offset++)
        {
            int index = (_lastMatches.GetValueOrDefault(branches) + offset) % branches.Count;
            List<Incompatibility> problems = Try(() => Compare(branches[index], written, path));
            if (problems.Count == 0) match = index;
            else if (problems.Count < (closest?.Count ?? int.MaxValue) && MayMatch(branches[index])) closest = problems;
        }

        if (match < 0)
        {
            if (closest is not null) _found.AddRange(closest);
            else Narrowed("SUM_TYPE_NARROWED", Join(path, keyword), $"has a branch for this {SchemaNode.NameOf(written.Type)}");
            return;
        }

        _lastMatches[branches] = match;
        if (keyword == "oneOf" && OneOfOverlap.MayMatchAnother(branches, branches[match], written, _isLenient))
        {
            string change = $"A document of the {comparison.Writer} schema may match several branches of the {comparison.Reader}";
            Report("ONE_OF_OVERLAPS", Join(path, keyword), change, "Use anyOf, or give each branch a required property with its own const");
        }

        bool MayMatch(SchemaNode branch) => !_overlap.IsDisjoint(branch, written, _isLenient);
    }

    private void CompareForEquality(SchemaNode reader, WrittenValues written, string path)
    {
        IEnumerable<string> keywords = ComparedForEquality.Concat(reader.DependentSchemas.Keys.Select(name => $"dependentSchemas/{name}"));
        foreach (string keyword in keywords.Where(reader.Children.ContainsKey))
        {
            Count(written.Nodes.Count * (1 + keyword.Length / 64));
            List<SchemaNode> same = [.. written.Nodes.Where(node => AreEquivalent(reader[keyword], node[keyword])
                && (keyword != "contains" || ContainsLimits(node) == ContainsLimits(reader)))];
            if (same.Count == 0) Changed(keyword);

            // Under one condition, its consequences are compared as any other schema.
            foreach (string branch in keyword == "if" && same.Count > 0 ? (string[])["then", "else"] : [])
            {
                if (reader[branch] is not { } own) continue;
                Strictly(() => Compare(own, [.. same.Select(node => node[branch]).OfType<SchemaNode>()], Join(path, branch)));
            }
        }

        string? whole = reader.UnresolvedReference is null ? Array.Find(DependOnWholeSchema, reader.Children.ContainsKey) : "$ref";
        if (whole is not null) Changed(whole);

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
