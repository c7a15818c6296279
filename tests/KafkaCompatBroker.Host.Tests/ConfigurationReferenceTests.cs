using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Host.Tests;

/// <summary>Holds docs/reference/configuration.md current. With UPDATE_DOCS=1, the first test writes its generated parts.</summary>
public sealed partial class ConfigurationReferenceTests
{
    private const string Marker = "<!-- The rest is generated: run ConfigurationReferenceTests with UPDATE_DOCS=1. -->\n";
    private static readonly string Root = typeof(ConfigurationReferenceTests).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(static attribute => attribute.Key == "RepositoryRoot").Value!;

    private static readonly string Page = Path.Combine(Root, "docs", "reference", "configuration.md");

    private static string Handwritten => File.ReadAllText(Page).Split(Marker)[0];

    [Fact]
    public void The_reference_has_every_property_as_it_is_defined()
    {
        string expected = WithAddedProperties(Handwritten) + Marker
            + Section("Node properties", ConfigDefinitions.Broker, PropertiesWithoutEffect.Broker)
            + Section("Topic properties", ConfigDefinitions.Topic, PropertiesWithoutEffect.Topic)
            + Section("Group properties", ConfigDefinitions.Group, PropertiesWithoutEffect.Group)
            + Section("Client metrics properties", ConfigDefinitions.ClientMetrics, []);

        Assert.Equal(expected, GeneratedPage.Current("configuration.md", expected));
    }

    [Fact]
    public void The_reference_has_exactly_the_properties_that_a_node_knows_beyond_those_definitions()
    {
        string[] listed = [.. ListedName().Matches(Handwritten).Select(match => match.Groups[1].Value)];
        IEnumerable<string> inSource = Directory
            .EnumerateFiles(Path.Combine(Root, "src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal))
            .SelectMany(file => Literal().Matches(File.ReadAllText(file))).Select(match => match.Groups[1].Value)
            .Where(name => PropertyCatalog.Contains(name) && !BrokerConfigRules.IsKnown(name));

        Assert.Equal("", string.Join(", ", inSource.Except(listed).Where(name => !name.StartsWith("otel.", StringComparison.Ordinal))));
        Assert.All(listed, name => Assert.True(PropertyCatalog.Contains(name), name));
    }

    /// <summary>Writes the table of each section anew; the text around it stays.</summary>
    private static string WithAddedProperties(string page)
    {
        foreach ((string title, IReadOnlyList<AddedProperty> properties) in
            AddedProperties.Sections.Append(("Tiered storage", TieringProperties.All)))
        {
            page = WithTable(page, title, properties.Select(added => Row(added.Name, added.Default, added.DefaultNote, added.Meaning)));
        }

        page = WithTable(page, "Deleted topics", [Row(DeletionDefinitions.KeepMs)]);
        page = WithTable(page, "Held tombstones", [Row(DeletionDefinitions.TombstoneHoldMaxMs)]);
        return WithTable(page, "Balancing", BalanceDefinitions.All.Select(Row));
    }

    private static string Row(ConfigDefinition setting) => Row(setting.Name, setting.Default, null, setting.Meaning);

    private static string Row(string name, string? standard, string? note, string? meaning)
    {
        if (string.IsNullOrEmpty(standard)) return $"| `{name}` | {note} | {meaning} |\n";
        return $"| `{name}` | `{standard}`{(note is null ? "" : $" ({note})")} | {meaning} |\n";
    }

    private static string WithTable(string page, string title, IEnumerable<string> rows)
    {
        const string Rule = "|---|---|---|\n";
        int start = page.IndexOf(Rule, page.IndexOf($"### {title}\n", StringComparison.Ordinal), StringComparison.Ordinal) + Rule.Length;
        return page[..start] + string.Concat(rows) + page[(page.IndexOf("\n\n", start, StringComparison.Ordinal) + 1)..];
    }

    private static string Section(string title, ConfigSchema schema, IReadOnlyList<string> withoutEffect)
    {
        StringBuilder text = new($"\n## {title}\n");
        if (withoutEffect.Count > 0)
        {
            text.Append("[Properties without effect](differences.md#properties-without-effect) are listed separately.\n");
        }

        foreach (ConfigDefinition definition in schema.Definitions.OrderBy(definition => definition.Name, StringComparer.Ordinal))
        {
            string? status = StatusOf(definition);
            if (status is null ? withoutEffect.Contains(definition.Name) : definition.IsInternal) continue;
            string?[] facts =
            [
                definition.Type.ToString().ToLowerInvariant(), DefaultOf(definition),
                definition.Validator?.Description is { Length: > 0 } range ? $"values `{range}`" : null,
                schema == ConfigDefinitions.Broker ? UpdateOf(definition) : null, definition.IsInternal ? "internal" : null,
            ];
            text.Append($"\n#### {definition.Name}\n{(status is null ? "" : $"**{status}** ")}")
                .Append($"{definition.Documentation.Replace("<", "&lt;", StringComparison.Ordinal)}\n\n")
                .Append($"{string.Join("; ", facts.OfType<string>())}\n");
        }

        return text.ToString();
    }

    private static string? StatusOf(ConfigDefinition definition) =>
        SecurityPluginClasses.Find(new Dictionary<string, string> { [definition.Name] = "com.example.Plugin" }) is not null
            ? "Refused unless the class is one of Kafka's own." : null;

    private static string DefaultOf(ConfigDefinition definition) => definition switch
    {
        { IsRequired: true } => "required",
        { BrokerSynonyms: [var synonym, ..] } => $"default from the node's `{synonym.Name}`",
        { Default: null } => "not set by default",
        { Default: "" } => "empty by default",
        _ => $"default `{definition.Default}`",
    };

    private static string UpdateOf(ConfigDefinition definition) => definition.UpdateMode switch
    {
        ConfigUpdateMode.ClusterWide => "dynamic",
        ConfigUpdateMode.PerBroker => "dynamic for one broker",
        _ => "needs a restart",
    };

    [GeneratedRegex(@"^\| `([a-zA-Z0-9.]+)` \|", RegexOptions.Multiline)]
    private static partial Regex ListedName();

    [GeneratedRegex("\"([a-z][a-zA-Z0-9.]+[a-z0-9])\"")]
    private static partial Regex Literal();
}
