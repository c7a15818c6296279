using System.Collections;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.Formatting;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>
/// The properties of one node: a file or the built-in defaults, then KAFKA_* variables, then overrides; the later wins, and any
/// may take its value from a provider.
/// </summary>
internal static class NodeProperties
{
    private const string JaasProperty = "java.security.auth.login.config";

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="FormatException">The file is not in Java properties syntax.</exception>
    public static Dictionary<string, string> Load(
        string? file, IEnumerable<KeyValuePair<string, string>> overrides, IDictionary environment)
    {
        var fromEnvironment = EnvironmentProperties.From(environment);
        // A node whose roles come from the environment is described there as a whole, as in a container: the single node's
        // listeners and quorum would contradict it.
        var properties = file is not null ? JavaProperties.ReadFile(file)
            : fromEnvironment.ContainsKey("process.roles") ? new(StringComparer.Ordinal)
            : SingleNode();
        var isSingleNode = file is null && properties.Count > 0;
        foreach (var (key, value) in fromEnvironment.Concat(overrides))
        {
            properties[key] = value;
            isSingleNode &= key is not ("controller.quorum.bootstrap.servers" or "controller.quorum.voters");
        }

        // The built-in bootstrap server means this node, also when its controller listener is moved to another port.
        if (isSingleNode) properties.TryAdd(InitialQuorum.Property, InitialQuorum.Standalone);

        // Java would read its log-in modules from the file of this property.
        if (JaasFile(environment["KAFKA_OPTS"] as string) is { } logInModules)
        {
            properties.TryAdd(JaasProperty, logInModules);
        }

        if (LevelsOfImage(environment) is { Length: > 0 } levels)
        {
            properties.TryAdd(ObservationConfig.LevelsProperty, levels);
        }

        if (environment["KAFKA_LOG4J_OPTS"] is string log4j)
        {
            var ofFile = new Log4jFile($"{log4j} {environment["KAFKA_OPTS"]}", name => environment[name] as string).ReadLevels();
            properties[ObservationConfig.LevelsProperty] =
                $"{Understood(string.Join(',', ofFile))},{properties.GetValueOrDefault(ObservationConfig.LevelsProperty)}".Trim(',');
        }

        return ConfigProviders.Resolve(properties, environment);
    }

    /// <summary>The file of login modules that a Java machine would be told of.</summary>
    public static string? JaasFile(string? javaOptions) => JavaOptions.Find(javaOptions, JaasProperty)?.TrimStart('=');

    private static string LevelsOfImage(IDictionary environment) =>
        Understood($"{KafkaLoggers.Root}={environment["KAFKA_LOG4J_ROOT_LOGLEVEL"]},{environment["KAFKA_LOG4J_LOGGERS"]}");

    // What log4j would not understand it leaves out, too.
    private static string Understood(string levels) => string.Join(
        ',',
        levels.Split(',').Where(
            static pair => pair.Split('=', StringSplitOptions.TrimEntries) is [not "", var level] && LevelNames.Parse(level) is not null));

    private static Dictionary<string, string> SingleNode() => new(StringComparer.Ordinal)
    {
        ["process.roles"] = "broker,controller",
        ["node.id"] = "1",
        ["controller.quorum.bootstrap.servers"] = "localhost:9093",
        ["controller.listener.names"] = "CONTROLLER",
        ["listeners"] = "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
        ["advertised.listeners"] = "PLAINTEXT://localhost:9092",
        ["log.dirs"] = Path.GetFullPath("data"),
        ["offsets.topic.replication.factor"] = "1",
        ["transaction.state.log.replication.factor"] = "1",
        ["transaction.state.log.min.isr"] = "1",
        ["share.coordinator.state.topic.replication.factor"] = "1",
        ["share.coordinator.state.topic.min.isr"] = "1",
        ["group.initial.rebalance.delay.ms"] = "0",
    };
}
