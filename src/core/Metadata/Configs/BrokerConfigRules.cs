using KafkaCompatBroker.Metadata.Configs.Definitions;
using static KafkaCompatBroker.Metadata.Configs.ConfigProblem;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Validates the properties file and dynamic changes to a running broker (KIP-226).</summary>
public static class BrokerConfigRules
{
    private const string Reporters = "metric.reporters";
    private const string OwnReporter = "org.apache.kafka.common.metrics.JmxReporter";
    private const int CodecsMax = 4;
    private const string Providers = "config.providers";
    private const string ListenerPrefix = "listener.name.";

    // TLS stores and keys can be changed only per listener: a change for all listeners at once could not be validated for each one.
    private static readonly string[] OnlyOfListeners =
    [
        "ssl.key.password", "ssl.keystore.certificate.chain", "ssl.keystore.key", "ssl.keystore.location", "ssl.keystore.password",
        "ssl.keystore.type", "ssl.truststore.certificates", "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.type",
    ];

    private static readonly string[] ListenerLimits = ["max.connections", "max.connection.creation.rate", "num.network.threads"];

    private static readonly string[] ThreadCounts =
    [
        "background.threads", "log.cleaner.threads", "num.io.threads", "num.network.threads",
        "num.recovery.threads.per.data.dir", "num.replica.fetchers",
    ];

    /// <summary>Checks every known property of a properties file; unknown ones are allowed.</summary>
    /// <returns>One line for each bad value, in order of names.</returns>
    public static IReadOnlyList<string> CheckStatic(IReadOnlyDictionary<string, string> configs)
    {
        var problems = new List<string>();
        foreach ((string name, string text) in configs.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            if ((ConfigDefinitions.Broker.Find(name) ?? OwnSettings.Find(name)) is not { } definition) continue;
            if (string.IsNullOrWhiteSpace(text) && DeletionDefinitions.Find(name) is not null) continue;
            string? reason = text.Contains('\0') ? $"{name} holds a NUL character" : definition.Parse(text, out _);
            if (reason is not null) problems.Add(reason.Contains(name) ? reason : $"{name}: {reason}");
        }

        return problems;
    }

    /// <summary>Checks the dynamic properties that one broker, or all of them, would have.</summary>
    /// <param name="configs">All dynamic properties of that resource after the change.</param>
    /// <param name="isOneBroker">False for the default of all brokers.</param>
    /// <param name="current">The values before the change; null where the properties file of the broker is not known.</param>
    public static ConfigProblem? CheckDynamic(IReadOnlyDictionary<string, string> configs, bool isOneBroker, ConfigValues? current) =>
        CheckApplicable(configs, isOneBroker) ?? CheckAdvisable(configs) ?? (current is null ? null : CheckThreads(configs, current));

    /// <summary>Why a dynamic value cannot be applied; null if it can. A controller of Apache Kafka stores values unchecked.</summary>
    public static string? FindUnusable(string name, string text, bool isOneBroker) =>
        CheckApplicable(new Dictionary<string, string> { [name] = text }, isOneBroker)?.Message;

    private static ConfigProblem? CheckApplicable(IReadOnlyDictionary<string, string> configs, bool isOneBroker)
    {
        string[] names = [.. configs.Keys.Order(StringComparer.Ordinal)];
        string[] fixedNames = [.. names.Where(static name => IsKnown(name) && ModeOf(name) == ConfigUpdateMode.ReadOnly)];
        if (fixedNames.Length > 0)
        {
            return Request($"Cannot update these configs dynamically: [{string.Join(", ", fixedNames)}]");
        }

        string[] ofListeners = [.. names.Where(OnlyOfListeners.Contains)];
        if (ofListeners.Length > 0)
        {
            return Request(
                $"These security configs can be dynamically updated only per-listener using the listener prefix: "
                + $"[{string.Join(", ", ofListeners)}]");
        }

        if (isOneBroker && Array.Find(names, static name => OwnSettings.Find(name) is not null) is { } setting)
        {
            return Request($"{setting} applies to the whole cluster: set it as the default of all brokers");
        }

        string[] perBroker = isOneBroker
            ? [] : [.. names.Where(static name => IsKnown(name) && ModeOf(name) == ConfigUpdateMode.PerBroker)];
        if (perBroker.Length > 0)
        {
            return Request(
                $"Cannot update these configs at default cluster level, broker id must be specified: [{string.Join(", ", perBroker)}]");
        }

        foreach (string name in names)
        {
            if (IsKnown(name) && CheckValue(ConfigResolver.DefinitionOf(name), configs[name]) is { } reason)
            {
                return Request(reason);
            }
        }

        if (SecurityPluginClasses.Find(configs) is { } missing) return Request(missing);
        return CheckReporters(configs) ?? CheckProviders(configs);
    }

    /// <summary>Checks the constraints between values.</summary>
    public static ConfigProblem? CheckTogether(ConfigValues values)
    {
        string? problem = CheckCleaner(values) ?? CheckLogTime("log.retention.ms", values.Get(LogDefinitions.LogRetentionMs))
            ?? CheckLogTime("log.retention.ms", values.Get(LogDefinitions.LogRetentionMinutes))
            ?? CheckLogTime("log.retention.ms", values.Get(LogDefinitions.LogRetentionHours))
            ?? CheckLogTime("log.roll.ms", values.Get(LogDefinitions.LogRollMs))
            ?? CheckLogTime("log.roll.jitter.ms", values.Get(LogDefinitions.LogRollJitterMs));
        if (problem is not null) return Request(problem);
        foreach (string codec in (string[])["offsets.topic.compression.codec", "share.coordinator.state.topic.compression.codec"])
        {
            int id = values.Int(codec);
            if (id is < 0 or > CodecsMax) return Request($"{codec}: Unknown compression type id: {id}", codec);
        }

        ConfigDefinition<IReadOnlyList<string>> protocols = GroupCoordinatorDefinitions.GroupCoordinatorRebalanceProtocols;
        if (!values.Get(protocols).Contains("classic"))
        {
            return Request($"{protocols.Name}: Disabling the 'classic' protocol is not supported.", protocols.Name);
        }

        if (values.Get(ReplicationDefinitions.ReplicaFetchWaitMaxMs) > values.Get(ReplicationDefinitions.ReplicaLagTimeMaxMs))
        {
            return Request("replica.fetch.wait.max.ms should always be less than or equal to replica.lag.time.max.ms to prevent frequent "
                + "changes in ISR");
        }

        if (values.Get(ReplicationDefinitions.ReplicaSocketTimeoutMs) < values.Get(ReplicationDefinitions.ReplicaFetchWaitMaxMs))
        {
            return Request(
                "replica.socket.timeout.ms should always be at least replica.fetch.wait.max.ms to prevent unnecessary socket timeouts");
        }

        if (CheckConnections(values) is { } ofConnections) return ofConnections;
        return (CheckEarlyListeners(values) ?? GroupConfigRules.CheckBroker(values)) is { } other ? Request(other) : null;
    }

    /// <returns>Null when each thread of the cleaner has enough memory, else the reason in one line.</returns>
    public static string? CheckCleaner(ConfigValues values)
    {
        const long BytesPerCleanerLeast = 1024 * 1024;
        int cleaners = values.Get(LogDefinitions.LogCleanerThreads);
        return cleaners > 0 && values.Get(LogDefinitions.LogCleanerDedupeBufferSize) / cleaners <= BytesPerCleanerLeast
            ? "log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread." : null;
    }

    private static string? CheckLogTime(string name, long? time) => (name, time) switch
    {
        ("log.retention.ms", 0) => "log.retention.ms must be unlimited (-1) or, greater than or equal to 1",
        ("log.roll.ms", < 1) => "log.roll.ms must be greater than or equal to 1",
        ("log.roll.jitter.ms" or "log.flush.interval.ms", < 0) => $"{name} must be greater than or equal to 0",
        _ => null,
    };

    private static string? CheckEarlyListeners(ConfigValues values)
    {
        ListenerAddress.TryParse(values.Get(NetworkDefinitions.Listeners), areBound: true, out List<ListenerAddress> bound);
        string? unknown = values.Get(NetworkDefinitions.EarlyStartListeners).Except(
            values.Get(ControllerDefinitions.ControllerListenerNames), StringComparer.OrdinalIgnoreCase)
            .Except(bound.Select(static listener => listener.Name), StringComparer.OrdinalIgnoreCase).FirstOrDefault();
        return unknown is null
            ? null
            : $"early.start.listeners contains listener {unknown}, but this is not contained in listeners or controller.listener.names";
    }

    private static ConfigProblem? CheckConnections(ConfigValues values)
    {
        if (values.Get(NetworkDefinitions.MaxConnectionsPerIp) == 0
            && string.IsNullOrEmpty(values.Get(NetworkDefinitions.MaxConnectionsPerIpOverrides)))
        {
            return Request("max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set.");
        }

        if (values.Get(NetworkDefinitions.QueuedMaxRequestBytes) is > 0 and var queued
            && queued < values.Get(NetworkDefinitions.SocketRequestMaxBytes))
        {
            return Request("queued.max.request.bytes must be larger or equal to socket.request.max.bytes");
        }

        ConfigDefinition<int> delay = SecurityDefinitions.ConnectionFailedAuthenticationDelayMs;
        return values.Get(NetworkDefinitions.ConnectionsMaxIdleMs) is >= 0 and var idleMs && idleMs <= values.Get(delay)
            ? Request($"{delay.Name}={values.Get(delay)} should always be less than connections.max.idle.ms={idleMs} to prevent failed "
                + "authentication responses from timing out", delay.Name)
            : null;
    }

    /// <summary>True for a property of Kafka, with or without a listener's prefix, and for one of <see cref="OwnSettings"/>.</summary>
    public static bool IsKnown(string name) => ConfigResolver.DefinitionOf(name).Type != ConfigType.Unknown;

    private static ConfigUpdateMode ModeOf(string name) =>
        name.StartsWith(ListenerPrefix, StringComparison.Ordinal)
            && !ConfigResolver.DefinitionOf(name).Synonyms.Any(ListenerLimits.Contains)
            ? ConfigUpdateMode.PerBroker : ConfigResolver.DefinitionOf(name).UpdateMode;

    // Paths and host names end at a NUL character, and .NET throws for one.
    private static string? CheckValue(ConfigDefinition definition, string text) => ConfigText.Trim(text).Contains('\0')
        ? $"{definition.Name} holds a NUL character"
        : definition.Parse(text, out object? value) ?? CheckLogTime(definition.Name, value as long?);

    // What a request may not set, although a node obeys it once it is stored.
    private static ConfigProblem? CheckAdvisable(IReadOnlyDictionary<string, string> configs)
    {
        foreach ((string name, string text) in configs.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            ConfigDefinition definition = ConfigResolver.DefinitionOf(name);
            definition.Read(text, out object? value);

            // With a limit of 0, no client could connect to undo the change.
            if (value is 0 && definition.Synonyms.Append(name).Any(ListenerLimits.Contains))
            {
                return Request($"Invalid value 0 for configuration {name}: Value must be at least 1");
            }

            if (value is string[] list && definition.Validator is { DropsRepeats: true } && list.Length < ConfigText.SplitList(text).Length)
            {
                return Request($"Configuration '{name}' values must not be duplicated.");
            }
        }

        return null;
    }

    // Values sent by a client are never resolved from the node's files or environment variables.
    private static ConfigProblem? CheckProviders(IReadOnlyDictionary<string, string> configs) =>
        configs.GetValueOrDefault(Providers, "").Trim().Length > 0
            ? Request($"{Providers} can only be set in the properties file") : null;

    // JVM classes cannot be loaded. One named in a properties file from Kafka is ignored; one set dynamically is rejected.
    private static ConfigProblem? CheckReporters(IReadOnlyDictionary<string, string> configs) =>
        ConfigText.SplitList(configs.GetValueOrDefault(Reporters) ?? "").FirstOrDefault(static name => name != OwnReporter) is { } unknown
            ? Request($"{Reporters} cannot be changed: there is no class {unknown}")
            : null;

    /// <summary>Checks that the cordoned directories are directories of the broker (KIP-1066).</summary>
    /// <param name="values">The broker's own values, not another's.</param>
    /// <returns>Null when they are, else the reason in one line.</returns>
    public static string? CheckCordons(ConfigValues values)
    {
        IReadOnlyList<string> cordoned = values.Get(LogDefinitions.CordonedLogDirs);
        if (cordoned.Contains("*"))
        {
            return cordoned.Count == 1 ? null : "When cordoned.log.dirs is set to *, it must not contain other values";
        }

        IReadOnlyList<string> own = values.Get(LogDefinitions.LogDirs) is { Count: > 0 } several
            ? several : values.Get(LogDefinitions.LogDir);
        string[] missing = [.. cordoned.ExceptBy(own.Select(DirectoryPath.Of), DirectoryPath.Of)];
        return missing.Length > 0
            ? $"All entries in cordoned.log.dirs must be present in log.dirs or log.dir. Missing entries : {string.Join(", ", missing)}"
            : null;
    }

    private static ConfigProblem? CheckThreads(IReadOnlyDictionary<string, string> configs, ConfigValues current)
    {
        foreach (string name in ThreadCounts)
        {
            if (!configs.TryGetValue(name, out string? text) || !int.TryParse(text.Trim(), out int wanted)) continue;
            int now = current.Int(name);
            string? bound = wanted < 1 ? "value should be at least 1"
                : wanted < now / 2 ? $"value should be at least half the current value {now}"
                : wanted > (long)now * 2 ? $"value should not be greater than double the current value {now}" : null;
            if (bound is not null)
            {
                return Request($"Dynamic thread count update validation failed for {name}={wanted}, {bound}");
            }
        }

        return null;
    }
}
