using System.Collections;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.Host.Export;
using KafkaCompatBroker.Host.Logging;
using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Host;

/// <summary>
/// All that the executable reads from a node's properties and variables, for <c>start</c> and <c>check</c> alike. It collects the errors,
/// and binds, locks and writes nothing. The node's own phase follows: <see cref="Node.StartCheck"/>.
/// </summary>
internal sealed class NodeSetup
{
    public const string DefaultHttpListener = "127.0.0.1:9404";

    // Without these the other properties describe another node, and further findings would mislead.
    private static readonly string[] Structural = ["process.roles", "node.id", "listener.security.protocol.map", "listeners"];

    private readonly HostOptions _options;
    private readonly IDictionary _environment;

    public NodeSetup(HostOptions options, IDictionary environment)
    {
        (_options, _environment) = (options, environment);
        Properties = NodeProperties.Load(options, environment, Findings);
        Topics = new(Properties, Findings);
        Zone = LogTimeZone.Find(environment, Findings.Warnings);
        Findings.Warnings.AddRange(IgnoredProperties.Warnings(Properties));
        Otlp = new(Properties, environment);
        Findings.Warnings.AddRange(Otlp.Warnings.Distinct());
        if (Otlp.Problem is { } problem) Findings.Warnings.Add($"Nothing is sent by OTLP: {problem}");
        Properties.TryAdd(ObservationConfig.ListenerProperty.Name, DefaultHttpListener);
        if (ReadConfig() is not { } config) return;

        Config = config with
        {
            InstallationId = AcceptedProperties.ReadInstallationId(options.PropertiesFile),
            Unresolved = Findings.Unresolved,
            Overridden = Findings.Overridden,
        };
        try
        {
            RemoteStores.Read(Config, Findings)?.CheckVariables(environment);
        }
        catch (BrokerConfigException cause)
        {
            Findings.Errors.Add(cause.Message);
        }

        Served = options.DefaultLogDirectory is { } directory ? new(Config, directory) : null;
        DiskRefusal = Directories.FindFailure() ?? Served?.FindRefusal() ?? FindFormatRefusal();
        if (DiskRefusal is not null) return;
        Unreadable = [.. Directories.Offline.Select(static state => (state.Path, state.Problem!.TrimEnd('.')))];
        Findings.Warnings.AddRange(Unreadable.Select(static each =>
            $"The log directory {each.Path} cannot be read, so the node starts with it offline: {each.Problem}"));
    }

    public Findings Findings { get; } = new();

    /// <summary>Without those that were refused.</summary>
    public Dictionary<string, string> Properties { get; }

    /// <summary>Null if an error leaves no node to describe.</summary>
    public BrokerConfig? Config { get; }

    public InitialTopics Topics { get; }

    public TimeZoneInfo? Zone { get; }

    public OtlpSettings Otlp { get; }

    /// <summary>Null without --default-log-dir.</summary>
    public ServedMarker? Served { get; }

    /// <summary>Why the node cannot start on its directories, or must not format the empty ones; null if nothing is in the way.</summary>
    public string? DiskRefusal { get; }

    /// <summary>The log directories that will be offline.</summary>
    public (string Path, string Problem)[] Unreadable { get; } = [];

    public DataDirectories Directories => new(Config!, Properties);

    private string? ClusterId => _environment["CLUSTER_ID"] as string ?? _environment["KAFKA_CLUSTER_ID"] as string;

    private string[] FirstUsers => [.. new BitnamiUsers(new BitnamiVariables(_environment), Properties).ScramCredentials()];

    public void Format(TimeProvider time) => Directories.Format(ClusterId, time, scramCredentials: FirstUsers);

    private string? FindFormatRefusal()
    {
        if (!_options.AutoFormat || Directories.Unformatted.Count == 0) return null;
        try
        {
            Directories.CheckFormat(ClusterId, TimeProvider.System, FirstUsers);
            return null;
        }
        catch (FormatFailure cause)
        {
            return cause.Message;
        }
    }

    /// <summary>Drops each rejected property and continues without it; null if an error cannot be bypassed that way.</summary>
    private BrokerConfig? ReadConfig()
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            try
            {
                return BrokerConfig.From(Properties);
            }
            catch (BrokerConfigException cause)
            {
                Findings.Errors.Add(cause.Message);
                string[] invalid = isFirst ? DropInvalid() : [];
                if (invalid.Intersect(Structural).Any() || (invalid is [] && !Drop(cause.Property))) return null;
            }
        }

        bool Drop(string? name) => name is not null && Properties.Remove(name);
    }

    private string[] DropInvalid()
    {
        List<string> dropped = [];
        foreach ((string name, string value) in Properties.OrderBy(pair => pair.Key, StringComparer.Ordinal).ToArray())
        {
            Dictionary<string, string> alone = new() { [name] = value };
            if ((BrokerConfigRules.CheckStatic(alone) is [var bad] ? bad : SecurityPluginClasses.Find(alone)) is not { } refusal) continue;
            Findings.Errors.Add(refusal);
            Properties.Remove(name);
            dropped.Add(name);
        }

        return [.. dropped];
    }
}
