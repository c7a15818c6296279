namespace KafkaCompatBroker.Metadata.Configs.Rules;

/// <summary>One rule for topics: the properties <c>policy.NAME.*</c>.</summary>
internal sealed record TopicRule(string Name)
{
    public const string Prefix = "policy.";
    public const string Delete = "delete";
    public const string DeleteRecords = "delete-records";

    /// <summary>The topics that the rule applies to; null for all.</summary>
    public NamePattern? Topics { get; private init; }

    public (NamePattern Pattern, string Text)? AllowedNames { get; private init; }

    public Requirement[] Requirements { get; private init; } = [];

    public string[] RefusedOperations { get; private init; } = [];

    public string[] ExemptPrincipals { get; private init; } = [];

    /// <summary>Whether the rule refuses the deletion of records, or sets a lower bound on their retention.</summary>
    public bool ProtectsRecords => RefusedOperations.Contains(DeleteRecords)
        || Array.Exists(Requirements, static each => each.Property is "retention.ms" or "retention.bytes" && !each.Holds("0"));

    /// <summary>Why a valid regular expression was probably meant as something else; null if it was not, or is no pattern.</summary>
    public static string? FindPatternMistake(string property, string text) =>
        FindImpossiblePattern(property, text) ?? (IsPattern(property) && PatternMistakes.LooksLikeGlob(text)
            ? "it is a regular expression, in which * repeats the character before it; write .* for any text" : null);

    /// <summary>The rule's name in a property that begins with <see cref="Prefix"/>; empty if it has none.</summary>
    public static string NameIn(string property) => property[Prefix.Length..Math.Max(Prefix.Length, property.LastIndexOf('.'))];

    /// <summary>The definition of a property of a rule; null for any other property.</summary>
    public static ConfigDefinition? FindDefinition(string property) => property.StartsWith(Prefix, StringComparison.Ordinal)
        ? new(property, ConfigType.String, null, ConfigImportance.Medium, ConfigUpdateMode.ClusterWide, new Validator())
        {
            Meaning = "One property of a topic rule: policy.RULE.topics, .name, .require, .refuse or .except.",
        }
        : null;

    /// <summary>Adds one property. An empty value counts as not set, so that it can override one of the properties file.</summary>
    /// <exception cref="FormatException">The name or the value is invalid.</exception>
    public TopicRule With(string property, string text) => (Name.Length > 0 ? property[(property.LastIndexOf('.') + 1)..] : "") switch
    {
        "topics" => this with { Topics = text.Length == 0 ? null : new(text) },
        "name" => this with { AllowedNames = text.Length == 0 ? null : (new(text), text) },
        "require" => this with { Requirements = Array.ConvertAll(Split(text, ';'), static item => new Requirement(item)) },
        "refuse" => this with { RefusedOperations = Array.ConvertAll(Split(text, ',', ';'), ParseOperation) },
        "except" => this with { ExemptPrincipals = Array.ConvertAll(Split(text, ';'), ParsePrincipal) },
        _ => throw new FormatException("a rule has the properties policy.RULE.topics, .name, .require, .refuse and .except"),
    };

    public bool AppliesTo(string topic, Predicate<string>? namesClient) =>
        (namesClient is null || !Array.Exists(ExemptPrincipals, namesClient)) && Topics?.Matches(topic) != false;

    private static bool IsPattern(string property) => property[(property.LastIndexOf('.') + 1)..] is "topics" or "name";

    private static string? FindImpossiblePattern(string property, string text) =>
        IsPattern(property) && PatternMistakes.HasQuotesOrSeparators(text.Trim())
            ? "no topic name has quotes, commas, semicolons or blanks; write one regular expression, with | between alternatives" : null;

    private static string[] Split(string text, params char[] separators) =>
        text.Split(separators, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static string ParseOperation(string text) =>
        text is Delete or DeleteRecords ? text : throw new FormatException($"expected {Delete} or {DeleteRecords}, not '{text}'");

    private static string ParsePrincipal(string text) => text.Split(':', 2) switch
    {
        ["User", { Length: > 0 }] => text,
        ["Group", _] => AclGroupProperties.IsOne("Group", text) ? text
            : throw new FormatException($"expected single groups, separated by semicolons, not '{text}'"),
        [{ Length: > 0 }, { Length: > 0 }] =>
            throw new FormatException($"'{text}' would exempt nobody, because the types are User and Group"),
        _ => throw new FormatException($"expected principals such as User:admin, separated by semicolons, not '{text}'"),
    };

    private sealed class Validator : ConfigValidator
    {
        public override string Description => "";

        public override string? Check(ConfigDefinition definition, object? value)
        {
            if (value is not string text) return null;
            try
            {
                _ = new TopicRule(NameIn(definition.Name)).With(definition.Name, text);
                return FindImpossiblePattern(definition.Name, text) is { } mistake ? definition.Invalid(text, mistake) : null;
            }
            catch (FormatException problem)
            {
                return definition.Invalid(text, problem.Message);
            }
        }
    }
}
