using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Validates group configs against the bounds that the broker's configs set.</summary>
public static class GroupConfigRules
{
    private const string TaskOffsetInterval = "streams.task.offset.interval.ms";

    // Each group config, followed by the broker configs that hold its minimum and maximum.
    private static readonly (string Name, string Least, string Most)[] Bounds =
    [
        ("consumer.heartbeat.interval.ms", "group.consumer.min.heartbeat.interval.ms", "group.consumer.max.heartbeat.interval.ms"),
        ("consumer.session.timeout.ms", "group.consumer.min.session.timeout.ms", "group.consumer.max.session.timeout.ms"),
        ("consumer.assignment.interval.ms", "group.consumer.min.assignment.interval.ms", "group.consumer.max.assignment.interval.ms"),
        ("share.heartbeat.interval.ms", "group.share.min.heartbeat.interval.ms", "group.share.max.heartbeat.interval.ms"),
        ("share.session.timeout.ms", "group.share.min.session.timeout.ms", "group.share.max.session.timeout.ms"),
        ("share.assignment.interval.ms", "group.share.min.assignment.interval.ms", "group.share.max.assignment.interval.ms"),
        ("share.record.lock.duration.ms", "group.share.min.record.lock.duration.ms", "group.share.max.record.lock.duration.ms"),
        ("share.delivery.count.limit", "group.share.min.delivery.count.limit", "group.share.max.delivery.count.limit"),
        ("share.partition.max.record.locks", "group.share.min.partition.max.record.locks", "group.share.max.partition.max.record.locks"),
        ("streams.heartbeat.interval.ms", "group.streams.min.heartbeat.interval.ms", "group.streams.max.heartbeat.interval.ms"),
        ("streams.session.timeout.ms", "group.streams.min.session.timeout.ms", "group.streams.max.session.timeout.ms"),
        ("streams.assignment.interval.ms", "group.streams.min.assignment.interval.ms", "group.streams.max.assignment.interval.ms"),
    ];

    private static readonly (string Name, string Most)[] Most =
    [
        ("streams.num.standby.replicas", "group.streams.max.standby.replicas"),
        ("streams.num.warmup.replicas", "group.streams.max.warmup.replicas"),
    ];

    private static readonly (string Shorter, string Longer)[] Ordered =
    [
        ("consumer.heartbeat.interval.ms", "consumer.session.timeout.ms"),
        ("share.heartbeat.interval.ms", "share.session.timeout.ms"),
        ("streams.heartbeat.interval.ms", "streams.session.timeout.ms"),
    ];

    /// <summary>Checks the broker's group defaults against its own bounds.</summary>
    /// <returns>Null when they agree, else the reason in one line.</returns>
    public static string? CheckBroker(ConfigValues broker)
    {
        foreach ((string name, string least, string most) in Bounds)
        {
            string standard = "group." + name;
            if (broker.Int(standard) < broker.Int(least)) return $"{standard} must be greater than or equal to {least}";
            if (broker.Int(standard) > broker.Int(most)) return $"{standard} must be less than or equal to {most}";
        }

        int assignors = broker.Get(ShareAndStreamsDefinitions.GroupShareAssignors).Count;
        return assignors == 1 ? null : $"group.share.assignors must contain exactly one assignor, but found {assignors}";
    }

    /// <summary>Checks the properties that a group would have.</summary>
    public static ConfigProblem? Check(IReadOnlyDictionary<string, string> configs, ConfigResolver resolver, DynamicBrokerConfigs dynamic)
    {
        foreach ((string name, string text) in configs.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            if (ConfigDefinitions.Group.Find(name) is not { } definition) return ConfigProblem.Config($"Unknown group config name: {name}");
            if (definition.Parse(text, out _) is { } reason) return ConfigProblem.Config(reason);
        }

        ConfigValues broker = resolver.BrokerValues(dynamic);
        ConfigValues group = resolver.GroupValues(configs, dynamic);
        foreach ((string name, string least, string most) in Bounds)
        {
            if (!configs.ContainsKey(name)) continue;
            int from = broker.Int(least);
            int to = broker.Int(most);
            if (group.Int(name) < from || group.Int(name) > to)
            {
                return ConfigProblem.Config($"{name} must be in the range {from} to {to} inclusive.");
            }
        }

        foreach ((string shorter, string longer) in Ordered)
        {
            if ((configs.ContainsKey(shorter) || configs.ContainsKey(longer)) && group.Int(shorter) >= group.Int(longer))
            {
                return ConfigProblem.Config($"{longer} must be greater than {shorter}");
            }
        }

        foreach ((string name, string most) in Most)
        {
            if (configs.ContainsKey(name) && group.Int(name) > broker.Int(most))
            {
                return ConfigProblem.Config($"{name} must be less than or equal to {broker.Int(most)}");
            }
        }

        int taskOffsetMs = broker.Get(ShareAndStreamsDefinitions.GroupStreamsMinTaskOffsetIntervalMs);
        return configs.ContainsKey(TaskOffsetInterval) && group.Int(TaskOffsetInterval) < taskOffsetMs
            ? ConfigProblem.Config($"{TaskOffsetInterval} must be greater than or equal to {taskOffsetMs}")
            : CheckNames(configs, broker);
    }

    private static ConfigProblem? CheckNames(IReadOnlyDictionary<string, string> configs, ConfigValues broker)
    {
        const string DeadLetters = "errors.deadletterqueue.topic.name", Tags = "streams.rack.aware.assignment.tags";
        string topic = configs.GetValueOrDefault(DeadLetters, "").Trim();
        if (topic.StartsWith("__", StringComparison.Ordinal))
        {
            return ConfigProblem.Config($"{DeadLetters}: DLQ topic name must not start with '__'");
        }

        if (topic != "" && TopicName.FindProblem(topic) is { } problem)
        {
            return ConfigProblem.Config($"{DeadLetters}: DLQ topic name is not valid - {problem}");
        }

        string[] tags = configs.GetValueOrDefault(Tags, "").Split(',', StringSplitOptions.TrimEntries);
        if (tags.Distinct().Count() < tags.Length) return ConfigProblem.Config($"{Tags} must not contain duplicate tag keys.");
        IReadOnlyList<string> known = broker.Get(ShareAndStreamsDefinitions.GroupStreamsAssignors);
        return configs.TryGetValue("streams.assignor.name", out string? assignor) && !known.Contains(assignor.Trim())
            ? ConfigProblem.Config($"streams.assignor.name '{assignor}' is not a registered task assignor. Registered assignors are: "
                + $"[{string.Join(", ", known)}].")
            : null;
    }
}
