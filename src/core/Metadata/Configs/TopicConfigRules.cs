using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Validates a topic's configs as a whole, in addition to the range of each value.</summary>
public static class TopicConfigRules
{
    /// <summary>Checks the properties that a topic would have.</summary>
    /// <param name="configs">All dynamic properties of the topic after the change.</param>
    /// <param name="inherited">The broker's values, which are the topic's defaults.</param>
    public static ConfigProblem? Check(IReadOnlyDictionary<string, string> configs, ConfigResolver inherited, DynamicBrokerConfigs dynamic)
    {
        foreach ((string name, string text) in configs.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            if (ConfigDefinitions.Topic.Find(name) is not { } definition) return ConfigProblem.Config($"Unknown topic config name: {name}");
            if (definition.Parse(text, out _) is { } reason) return ConfigProblem.Config(reason);
        }

        ConfigValues values = inherited.TopicValues(configs, dynamic);
        if (values.Get(TopicDefinitions.MinCompactionLagMs) > values.Get(TopicDefinitions.MaxCompactionLagMs))
        {
            return ConfigProblem.Config(
                $"conflict topic config setting min.compaction.lag.ms ({values.Get(TopicDefinitions.MinCompactionLagMs)}) "
                + "> max.compaction.lag.ms "
                + $"({values.Get(TopicDefinitions.MaxCompactionLagMs)})");
        }

        return TieredTopicRules.Check(values, inherited.BrokerValues(dynamic)) is { } problem ? ConfigProblem.Config(problem) : null;
    }

    /// <summary>Checks what depends on the former properties. The new ones must have passed <see cref="Check"/>.</summary>
    public static ConfigProblem? CheckChange(
        IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> after, ConfigResolver inherited) =>
        TieredTopicRules.CheckSwitchOff(before, inherited.TopicValues(after, DynamicBrokerConfigs.None)) is { } problem
            ? ConfigProblem.Config(problem) : null;
}
