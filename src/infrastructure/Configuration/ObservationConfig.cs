using System.Collections.Immutable;
using System.Net;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Metadata.Configs;
using Microsoft.Extensions.Logging;
using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Configuration;

/// <summary>The properties of the HTTP endpoints, metrics and logging, which Apache Kafka does not have.</summary>
/// <param name="Host">Host to bind.</param>
/// <param name="Port">Port to bind; null when there is no endpoint.</param>
/// <param name="SeriesMax">Maximum number of series for one metric. Above it, the series of a topic's partitions are summed.</param>
public sealed record ObservationConfig(string Host, int? Port, int SeriesMax)
{
    /// <summary>The name of a node's meter and of its activity source.</summary>
    public const string SourceName = "KafkaCompatBroker";

    // The executable supplies the default; an embedded broker has no endpoint unless it is asked for.
    public static readonly AddedProperty<(string Host, int? Port)?> ListenerProperty = new(
        "http.listener", static text => Address(text),
        "`HOST:PORT` for metrics, health checks and the console; an empty value disables the listener")
    { DefaultNote = "`127.0.0.1:9404`", Scope = PropertyScope.Address };

    public static readonly AddedProperty<(string Host, int? Port)?> MetricsListenerProperty = new(
        "metrics.listener", static text => Address(text), "`HOST:PORT` of a listener that serves only `/metrics`, over plain HTTP")
    { DefaultNote = "the JMX exporter's address", Scope = PropertyScope.Address };

    public static readonly AddedProperty<bool?> MetricsAuthenticationProperty = new(
        "metrics.login.required", static text => Flag(text),
        "Whether metrics and Jolokia require authentication. The default exempts requests from this machine and `metrics.listener`")
    { DefaultNote = "if the cluster is secured" };

    public static readonly AddedProperty<(string, LogLevel)[]?> LevelsProperty = new(
        "log.levels", static text => Array.ConvertAll(Pairs(text), Level), "Log levels at startup, as `LOGGER=LEVEL,...`")
    { DefaultNote = "`root=INFO`" };

    private static readonly AddedProperty<int> Series = new(
        "metrics.series.max", static text => (int)Number(text, 1, int.MaxValue),
        "Maximum number of series per metric. Above this limit, per-partition series are aggregated by topic")
    { Default = "50000" };

    private static readonly AddedProperty<ImmutableArray<(string, string)>> ExtraLabels = new(
        "metrics.labels", ConstantLabels, "Labels to add to every series, such as `env=prod,rack=a`")
    { Default = "", Scope = PropertyScope.Local };

    private static readonly AddedProperty<bool> JvmNames = new(
        "metrics.jvm.names", Flag, "Also export the runtime's metrics under `jvm_*` names")
    { Default = "true" };

    private static readonly AddedProperty<Regex?> IncludedTopics = new(
        "metrics.topics.include", Pattern, "Regular expression for the topics to include in per-topic metrics")
    { DefaultNote = "all" };

    private static readonly AddedProperty<Regex?> ExcludedTopics = new(
        "metrics.topics.exclude", Pattern, "Regular expression for the topics to exclude from per-topic metrics");

    private static readonly AddedProperty<Regex?> IncludedGroups = new(
        "metrics.groups.include", Pattern, "Regular expression for the groups to include in per-group metrics")
    { DefaultNote = "all" };

    private static readonly AddedProperty<Regex?> ExcludedGroups = new(
        "metrics.groups.exclude", Pattern, "Regular expression for the groups to exclude from per-group metrics");

    private static readonly AddedProperty<bool> LogFormat = new(
        "log.format", static text => IsFirst(text, "json", "text"), "`text` or `json`")
    { Default = "text" };

    private static readonly AddedProperty<TimeSpan?> SlowRequests = new(
        "log.slow.request.ms", static text => TimeSpan.FromMilliseconds(Number(text, 0, int.MaxValue)),
        "Log each request that takes at least this long");

    /// <summary>Those of metrics and the log.</summary>
    public static IReadOnlyList<AddedProperty> Properties { get; } =
    [
        MetricsListenerProperty, MetricsAuthenticationProperty, Series, ExtraLabels, JvmNames, IncludedTopics, ExcludedTopics,
        IncludedGroups, ExcludedGroups, LogFormat, LevelsProperty, SlowRequests,
    ];

    /// <summary>The endpoint that serves only /metrics; the port is null when there is none.</summary>
    public (string Host, int? Port) MetricsListener { get; private init; } = ("", null);

    /// <summary>Whether the executable writes its log as JSON.</summary>
    public bool IsLogJson { get; private init; }

    /// <summary>Null when the property is not set: a secured cluster then requires it of other machines.</summary>
    public bool? MetricsRequireAuthentication { get; private init; }

    /// <summary>Labels that every series gets.</summary>
    public ImmutableArray<(string Name, string Value)> Labels { get; private init; } = [];

    public NameFilter Topics { get; private init; } = new();

    public NameFilter Groups { get; private init; } = new();

    /// <summary>Whether runtime metrics are also reported under their JVM names.</summary>
    public bool HasJvmNames { get; private init; } = true;

    public (string Logger, LogLevel Level)[] Levels { get; private init; } = [];

    /// <summary>The duration from which a request is logged as slow; null disables this.</summary>
    public TimeSpan? SlowRequest { get; private init; }

    /// <summary>The console, and additional access to the HTTP endpoint.</summary>
    public ConsoleConfig Console { get; private init; } = new(ConsoleMode.Auto, null, [], IsOnKafkaListeners: false, HasTls: false);

    public AuditConfig Audit { get; private init; } = new(AuditEvents.None, null, 0, 0);

    /// <summary>Whether Prometheus accepts a text as the name of a label.</summary>
    public static bool IsLabelName(string name) =>
        name.Length > 0 && char.IsAsciiLetter(name[0]) && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');

    /// <exception cref="BrokerConfigException">A property is invalid.</exception>
    public static ObservationConfig Read(IReadOnlyDictionary<string, string> properties)
    {
        (string host, int? port) = ListenerProperty.Read(properties) ?? ("", null);
        (string, LogLevel)[] levels = LevelsProperty.Read(properties) ?? [];
        return new(host, port, Series.Read(properties))
        {
            MetricsListener = MetricsListenerProperty.Read(properties) ?? ("", null),
            IsLogJson = LogFormat.Read(properties),
            Levels = levels,
            SlowRequest = SlowRequests.Read(properties),
            Labels = ExtraLabels.Read(properties),
            HasJvmNames = JvmNames.Read(properties),
            MetricsRequireAuthentication = MetricsAuthenticationProperty.Read(properties),
            Topics = new(IncludedTopics.Read(properties), ExcludedTopics.Read(properties)),
            Groups = new(IncludedGroups.Read(properties), ExcludedGroups.Read(properties)),
            Console = ConsoleConfig.Read(properties),
            Audit = AuditConfig.Read(properties, levels),
        };
    }

    private static (string Host, int? Port) Address(string text) => HostAndPort.Parse(text) is var (host, port)
        && (host.Length == 0 || IPAddress.TryParse(host, out _) || Uri.CheckHostName(host) != UriHostNameType.Unknown)
            ? (host, port) : throw new FormatException("expected HOST:PORT, or nothing for no endpoint.");

    private static Regex Pattern(string text) => new($"^(?:{text})\\z", RegexOptions.NonBacktracking | RegexOptions.Singleline);

    private static (string Name, string Value)[] Pairs(string text) => Array.ConvertAll(
        Items(text),
        static pair => pair.Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } name, var value]
            ? (name, value) : throw new FormatException("expected NAME=VALUE, NAME=VALUE, ..."));

    private static (string, LogLevel) Level((string Name, string Value) pair) =>
        (pair.Name, LevelNames.Parse(pair.Value) ?? throw new FormatException($"{pair.Value} is no level."));

    private static ImmutableArray<(string, string)> ConstantLabels(string text)
    {
        (string Name, string Value)[] labels = Pairs(text);
        HashSet<string> names = [];
        return Array.TrueForAll(labels, label => IsLabelName(label.Name) && names.Add(label.Name))
            ? [.. labels] : throw new FormatException("each name must be unique, start with a letter, and have only letters, digits or _.");
    }
}
