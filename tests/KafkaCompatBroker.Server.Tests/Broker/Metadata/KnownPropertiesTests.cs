using System.Text.RegularExpressions;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Broker.Tests.Metadata;

/// <summary>
/// Every property of Kafka is read by a node, refused, or listed as without effect. What differences.md says about the last
/// two kinds is tried with real configurations.
/// </summary>
public partial class KnownPropertiesTests
{
    // Clients, tools and the executable have properties of the same names, or only translate them.
    private static readonly (string Kind, ConfigSchema Schema, IReadOnlyList<string> WithoutEffect)[] Kinds =
    [
        ("broker", ConfigDefinitions.Broker, PropertiesWithoutEffect.Broker),
        ("topic", ConfigDefinitions.Topic, PropertiesWithoutEffect.Topic),
        ("group", ConfigDefinitions.Group, PropertiesWithoutEffect.Group), ("client-metrics", ConfigDefinitions.ClientMetrics, []),
    ];

    private static string Root
    {
        get
        {
            DirectoryInfo? folder = new(AppContext.BaseDirectory);
            while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "KafkaCompatBroker.sln"))) folder = folder.Parent;
            return folder?.FullName ?? throw new DirectoryNotFoundException("KafkaCompatBroker.sln");
        }
    }

    private static IEnumerable<string> WithoutEffect => Kinds.SelectMany(kind => kind.WithoutEffect.Select(name => $"{kind.Kind} {name}"));

    [Fact]
    public void Every_property_is_read_by_a_node_or_refused_or_listed_as_without_effect()
    {
        string[] known = [.. Kinds.SelectMany(kind => kind.Schema.Definitions.Select(definition => $"{kind.Kind} {definition.Name}"))];
        HashSet<string> read = ReadByNodes();

        Assert.Equal("", string.Join(", ", known.Except(read).Except(OnPage("Refused")).Except(WithoutEffect)));
        Assert.Equal("", string.Join(", ", WithoutEffect.Intersect(read)));
        Assert.Equal("", string.Join(", ", WithoutEffect.Except(known)));
    }

    [Fact]
    public void The_page_lists_what_the_check_command_reports_as_without_effect() =>
        Assert.Equal(WithoutEffect.Order(StringComparer.Ordinal), OnPage("Properties without effect").Order(StringComparer.Ordinal));

    [Fact]
    public void The_page_lists_as_refused_exactly_the_properties_that_refuse_a_foreign_class_or_a_switch()
    {
        IEnumerable<string> ofNodes = ConfigDefinitions.Broker.Definitions
            .Where(definition => Unusual(definition) is { } value && IsRefused(definition.Name, value))
            .Select(definition => $"broker {definition.Name}");
        IEnumerable<string> ofTopics = ConfigDefinitions.Topic.Definitions
            .Where(definition => Unusual(definition) is { } value && TopicConfigRules.Check(
                new Dictionary<string, string> { [definition.Name] = value }, new ConfigResolver(Node()), DynamicBrokerConfigs.None)
                is not null)
            .Select(definition => $"topic {definition.Name}");

        Assert.Equal(ofNodes.Concat(ofTopics).Order(StringComparer.Ordinal), OnPage("Refused").Order(StringComparer.Ordinal));
    }

    private static string? Unusual(ConfigDefinition definition) =>
        definition.Type == ConfigType.Boolean ? (definition.Default == "true" ? "false" : "true")
        : NamesClass().IsMatch(definition.Name) ? "com.example.Plugin" : null;

    private static Dictionary<string, string> Node() => new()
    {
        ["process.roles"] = "broker,controller",
        ["node.id"] = "1",
        ["listeners"] = "PLAINTEXT://:9092,CONTROLLER://:9093",
        ["controller.listener.names"] = "CONTROLLER",
    };

    private static bool IsRefused(string name, string value) =>
        Record.Exception(() => BrokerConfig.From(Node().Append(new(name, value)).ToDictionary())) is BrokerConfigException;

    private static HashSet<string> ReadByNodes()
    {
        HashSet<string> literals =
        [
            .. Directory.EnumerateFiles(Path.Combine(Root, "src"), "*.cs", SearchOption.AllDirectories)
                .Where(file => !NotReading().IsMatch(Path.GetRelativePath(Root, file).Replace('\\', '/')))
                .SelectMany(File.ReadLines).Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal))
                .SelectMany(NamesIn),
        ];
        HashSet<string> read = [];
        foreach ((string kind, ConfigSchema schema, _) in Kinds)
        {
            foreach (ConfigDefinition definition in schema.Definitions.Where(definition => literals.Contains(definition.Name)))
            {
                read.Add($"{kind} {definition.Name}");
                if (kind == "topic") read.UnionWith(definition.BrokerSynonyms.Select(synonym => $"broker {synonym.Name}"));
            }
        }

        return read;
    }

    // Security reads its properties by name, because each listener and mechanism may have its own value.
    private static IEnumerable<string> NamesIn(string line) =>
    [
        .. from Match field in DefinitionField().Matches(line)
           let type = typeof(ConfigDefinition).Assembly.GetType($"{typeof(TopicDefinitions).Namespace}.{field.Groups[1]}")
           select (type?.GetField(field.Groups[2].Value)?.GetValue(null) as ConfigDefinition)?.Name ?? "",
        .. Literal().Matches(line).Select(match => match.Groups[1].Value),
    ];

    private static IEnumerable<string> OnPage(string heading)
    {
        string page = File.ReadAllText(Path.Combine(Root, "docs/reference/differences.md"));
        return Row().Matches(page.Split("\n## ").Single(section => section.StartsWith(heading, StringComparison.Ordinal)))
            .SelectMany(row => Name().Matches(row.Groups["names"].Value).Select(name => $"{row.Groups["kind"]} {name.Groups[1]}"));
    }

    // The definitions name every property, and the rules beside them only validate.
    [GeneratedRegex(@"/obj/|/bin/|^src/(core/Metadata/Configs|infrastructure/Client|services/Tools|KafkaCompatBroker(\.Host)?)/")]
    private static partial Regex NotReading();

    [GeneratedRegex(@"\.class(\.name)?$|\.reporters$|^security\.providers$")]
    private static partial Regex NamesClass();

    [GeneratedRegex(@"\b(\w+Definitions)\.(\w+)")]
    private static partial Regex DefinitionField();

    // Not a key that is being assigned.
    [GeneratedRegex("\"([a-z0-9._-]+)\"(?!\\] = )")]
    private static partial Regex Literal();

    [GeneratedRegex(@"^\| (?<kind>broker|topic|group) \|[^|]*\| (?<names>.*) \|$", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Name();
}
