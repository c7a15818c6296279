using System.Collections;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>
/// The properties of one node: a file or the built-in defaults, then KAFKA_* variables, then overrides; the later wins, and any
/// may take its value from a provider.
/// </summary>
internal static class NodeProperties
{
    private const string Providers = "config.providers";

    /// <param name="options">The file and the overrides.</param>
    /// <param name="environment">The variables.</param>
    /// <param name="findings">
    /// Collects errors and warnings. Even after an error, the returned properties are as complete as possible.
    /// </param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="FormatException">The file is not in Java properties syntax.</exception>
    public static Dictionary<string, string> Load(HostOptions options, IDictionary environment, Findings findings)
    {
        var stronger = EnvironmentProperties.From(environment);
        var properties = options.PropertiesFile is { } file ? JavaProperties.ReadFile(file) : BuiltIn(stronger);
        bool isSingleNode = options.PropertiesFile is null && properties.ContainsKey("process.roles");
        string[] weakerDirectories =
            [.. options.PropertiesFile is null ? [] : LogDirectoryChoice.NamedIn(properties), .. LogDirectoryChoice.NamedIn(stronger)];
        foreach (var (key, value) in stronger) properties[key] = value;
        foreach (var (key, value) in options.Overrides) properties[key] = value;
        RegistryVariables.Apply(properties, environment, findings);
        PastedSecrets.Remove(properties, findings);
        AddJavaOptions(properties, environment, findings);
        var provided = Provide(properties, environment, findings);
        foreach (var (name, text) in properties.Where(pair => provided[pair.Key] != pair.Value)) findings.Unresolved[name] = text;
        properties = provided.ToDictionary(pair => pair.Key, pair => ConfigText.Trim(pair.Value), StringComparer.Ordinal);

        if (isSingleNode) SingleNode.Complete(properties, findings);
        if (options.DefaultLogDirectory is { } directory) LogDirectoryChoice.ApplyDefault(properties, directory, findings);
        if (options.AutoFormat) LogDirectoryChoice.RefuseHiddenData(properties, weakerDirectories, findings);
        LocalController.Complete(properties);
        ZooKeeperNode.Apply(properties, options.AutoFormat, findings);
        HashSet<string> strongerNames = [.. options.Overrides.Select(pair => pair.Key)];
        var listeners = ListenerNames.Of(properties).Keys;
        foreach (var name in stronger.Keys.Except(strongerNames).ToArray())
        {
            var repaired = ListenerNames.Repair(name, listeners);
            if (!properties.Remove(name, out var value) || !strongerNames.Add(repaired)) continue;
            properties[repaired] = value;
            if (findings.Unresolved.Remove(name, out var text)) findings.Unresolved[repaired] = text;
        }

        findings.Overridden.UnionWith(strongerNames);
        BitnamiVariables bitnami = new(environment);
        bitnami.Apply(properties, findings);
        BitnamiTls.Apply(bitnami, properties, strongerNames, findings);
        new BitnamiUsers(bitnami, properties).Apply(findings);
        JavaAgents.Apply(properties, environment, findings);
        return properties;
    }

    private static Dictionary<string, string> BuiltIn(Dictionary<string, string> fromEnvironment)
    {
        // A node whose roles come from the environment is described there as a whole, as in a container: the single node's
        // listeners and quorum would contradict it.
        if (fromEnvironment.ContainsKey("process.roles")) return new(StringComparer.Ordinal);
        return fromEnvironment.GetValueOrDefault(ZooKeeperNode.Property, "").Length == 0 ? SingleNode.Defaults()
            : new(StringComparer.Ordinal) { ["listeners"] = "PLAINTEXT://localhost:9092", ["log.dirs"] = SingleNode.LogDirectory };
    }

    /// <summary>Tries each provider alone first, so that every class which is not built in is named.</summary>
    private static Dictionary<string, string> Provide(Dictionary<string, string> properties, IDictionary environment, Findings findings)
    {
        foreach (var provider in ListenerNames.Items(properties, Providers))
        {
            var alone = properties.Where(pair => ConfigProviders.Owns(pair.Key)).Append(new(Providers, provider)).ToDictionary();
            if (TryResolve(alone) is null) properties.Remove($"{Providers}.{provider}.class");
        }

        return TryResolve(properties) ?? properties;

        Dictionary<string, string>? TryResolve(Dictionary<string, string> unresolved)
        {
            try
            {
                return ConfigProviders.Resolve(unresolved, environment);
            }
            catch (BrokerConfigException cause)
            {
                findings.Errors.Add(cause.Message);
                return null;
            }
        }
    }

    private static void AddJavaOptions(Dictionary<string, string> properties, IDictionary environment, Findings findings)
    {
        foreach (var (name, value) in JavaOptions.ForSecurity(environment, isServer: true))
        {
            // A property may name the JAAS file, too, and is the more specific setting.
            if (name != JavaOptions.JaasFile || !properties.ContainsKey(name)) properties[name] = value;
        }

        if (LevelsOfImage(environment) is { Length: > 0 } levels)
        {
            properties.TryAdd(ObservationConfig.LevelsProperty.Name, levels);
        }

        if (environment["KAFKA_LOG4J_OPTS"] is string log4j)
        {
            var ofFile = new Log4jFile($"{log4j} {environment["KAFKA_OPTS"]}", name => environment[name] as string, findings).ReadLevels();
            properties[ObservationConfig.LevelsProperty.Name] =
                $"{KeepValidLevels(string.Join(',', ofFile))},{properties.GetValueOrDefault(ObservationConfig.LevelsProperty.Name)}".Trim(
                    ',');
        }
    }

    private static string LevelsOfImage(IDictionary environment) =>
        KeepValidLevels($"{KafkaLoggers.Root}={environment["KAFKA_LOG4J_ROOT_LOGLEVEL"]},{environment["KAFKA_LOG4J_LOGGERS"]}");

    // Drops invalid entries, as log4j does.
    private static string KeepValidLevels(string levels) => string.Join(
        ',',
        levels.Split(',').Where(
            static pair => pair.Split('=', StringSplitOptions.TrimEntries) is [not "", var level] && LevelNames.Parse(level) is not null));
}
