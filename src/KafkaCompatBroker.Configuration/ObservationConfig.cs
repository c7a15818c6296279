using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Configuration;

/// <summary>The properties of the HTTP endpoints, metrics and logging, which Apache Kafka does not have.</summary>
/// <param name="Host">Host to bind.</param>
/// <param name="Port">Port to bind; null when there is no endpoint.</param>
/// <param name="SeriesMax">Maximum number of series for one metric. Above it, the series of a topic's partitions are summed.</param>
public sealed record ObservationConfig(string Host, int? Port, int SeriesMax)
{
    /// <summary>HOST:PORT of the HTTP endpoint; an empty value disables it.</summary>
    public const string ListenerProperty = "http.listener";

    /// <summary>HOST:PORT of an additional endpoint that serves only /metrics, like the JMX exporter's.</summary>
    public const string MetricsListenerProperty = "metrics.listener";

    /// <summary>Maximum number of series for one metric.</summary>
    public const string SeriesProperty = "metrics.series.max";

    /// <summary>Whether metrics and MBeans require authentication.</summary>
    public const string MetricsAuthenticationProperty = "metrics.login.required";

    /// <summary>LOGGER=LEVEL, ...: the levels with which the node starts.</summary>
    public const string LevelsProperty = "log.levels";

    /// <summary>The name of a node's meter and of its activity source.</summary>
    public const string SourceName = "KafkaCompatBroker";

    private const int SeriesMaxDefault = 50_000;

    /// <summary>The endpoint that serves only /metrics; the port is null when there is none.</summary>
    public (string Host, int? Port) MetricsListener { get; private init; } = ("", null);

    /// <summary>Whether the executable writes its log as JSON.</summary>
    public bool IsLogJson { get; private init; }

    /// <summary>
    /// Null when the property is not set: metrics then require no authentication, and a node with an authorizer logs a warning.
    /// </summary>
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

    /// <summary>Whether a property is one of these. Those of OpenTelemetry are read by the executable.</summary>
    public static bool Owns(string property) => property.StartsWith("otel.", StringComparison.Ordinal) || ConsoleConfig.Owns(property)
        || AuditConfig.Owns(property)
        || property is ListenerProperty or SeriesProperty or LevelsProperty or "log.format" or "log.slow.request.ms"
            or MetricsListenerProperty or MetricsAuthenticationProperty or "metrics.labels" or "metrics.jvm.names"
            or "metrics.topics.include" or "metrics.topics.exclude" or "metrics.groups.include" or "metrics.groups.exclude";

    /// <summary>Whether Prometheus accepts a text as the name of a label.</summary>
    public static bool IsLabelName(string name) =>
        name.Length > 0 && char.IsAsciiLetter(name[0]) && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');

    /// <summary>Reads the properties and removes them, because no tool of Apache Kafka knows them.</summary>
    /// <exception cref="BrokerConfigException">A property is invalid.</exception>
    public static ObservationConfig Take(Dictionary<string, string> properties)
    {
        (string host, int? port) = Read(ListenerProperty, Address, ("", null));
        ObservationConfig config = new(host, port, Read(SeriesProperty, static text => Number(text, 1), SeriesMaxDefault))
        {
            MetricsListener = Read(MetricsListenerProperty, Address, ("", null)),
            IsLogJson = Read("log.format", static text => IsFirst(text, "json", "text"), false),
            Levels = Read(LevelsProperty, static text => Array.ConvertAll(Pairs(text), Level), []),
            SlowRequest = Read<TimeSpan?>("log.slow.request.ms", static text => TimeSpan.FromMilliseconds(Number(text, 0)), null),
            Labels = Read("metrics.labels", ConstantLabels, []),
            HasJvmNames = Read("metrics.jvm.names", static text => IsFirst(text, "true", "false"), true),
            MetricsRequireAuthentication = Read<bool?>(MetricsAuthenticationProperty, static text => IsFirst(text, "true", "false"), null),
            Topics = Filter("metrics.topics"),
            Groups = Filter("metrics.groups"),
            Console = ConsoleConfig.Read(properties),
        };
        config = config with { Audit = AuditConfig.Take(properties, config) };
        foreach (string name in properties.Keys.Where(Owns).ToList()) properties.Remove(name);
        return config;

        NameFilter Filter(string of) => new(Read<Regex?>($"{of}.include", Pattern, null), Read<Regex?>($"{of}.exclude", Pattern, null));

        T Read<T>(string name, Func<string, T> parse, T otherwise)
        {
            try
            {
                return properties.GetValueOrDefault(name)?.Trim() is { Length: > 0 } text ? parse(text) : otherwise;
            }
            catch (Exception cause) when (cause is FormatException or ArgumentException or NotSupportedException)
            {
                throw new BrokerConfigException($"{name}={properties[name]}: {cause.Message}");
            }
        }
    }

    private static (string Host, int? Port) Address(string text)
    {
        int colon = text.LastIndexOf(':');
        string host = colon < 0 ? "" : text[..colon].Trim().Trim('[', ']');
        return colon >= 0 && ushort.TryParse(text.AsSpan(colon + 1).Trim(), CultureInfo.InvariantCulture, out ushort port)
            && (host.Length == 0 || IPAddress.TryParse(host, out _) || Uri.CheckHostName(host) != UriHostNameType.Unknown)
            ? (host, port) : throw new FormatException("expected HOST:PORT, or nothing for no endpoint.");
    }

    private static int Number(string text, int least) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number >= least
            ? number : throw new FormatException($"expected a number of at least {least}.");

    private static bool IsFirst(string text, string first, string second)
    {
        string word = text.ToLowerInvariant();
        return word == first || word == second ? word == first : throw new FormatException($"expected {first} or {second}.");
    }

    private static Regex Pattern(string text) => new($"^(?:{text})\\z", RegexOptions.NonBacktracking | RegexOptions.Singleline);

    private static (string Name, string Value)[] Pairs(string text) => Array.ConvertAll(
        text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
        static pair => pair.Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } name, var value]
            ? (name, value) : throw new FormatException("expected NAME=VALUE, NAME=VALUE, ..."));

    private static (string, LogLevel) Level((string Name, string Value) pair) =>
        (pair.Name, LevelNames.Parse(pair.Value) ?? throw new FormatException($"{pair.Value} is no level."));

    private static ImmutableArray<(string, string)> ConstantLabels(string text)
    {
        (string Name, string Value)[] labels = Pairs(text);
        HashSet<string> names = [];
        return Array.TrueForAll(labels, label => IsLabelName(label.Name) && names.Add(label.Name))
            ? [.. labels] : throw new FormatException("each name must come once, begin with a letter and go on with letters, digits or _.");
    }
}
