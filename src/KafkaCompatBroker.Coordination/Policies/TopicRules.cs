using System.Globalization;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Coordination.Configs.Rules;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordination.Policies;

/// <summary>
/// The rules that topics must obey when they are created, changed or deleted. Each check returns the message for POLICY_VIOLATION, or null.
/// The principal is the client's; it is null when a node acts by itself. Immutable.
/// </summary>
public sealed class TopicRules
{
    private const string MessagePrefix = "Rule '";

    private readonly TopicRule[] _rules;
    private readonly object? _source;

    private TopicRules(TopicRule[] rules, List<string> warnings, object? source) => (_rules, Warnings, _source) = (rules, warnings, source);

    public static TopicRules None { get; } = new([], [], null);

    public bool IsEmpty => _rules.Length == 0;

    /// <summary>What is set but has no effect. A controller of Apache Kafka stores rules without checking them.</summary>
    public IReadOnlyList<string> Warnings { get; }

    public static bool IsProperty(string name) => name.StartsWith(TopicRule.Prefix, StringComparison.Ordinal);

    /// <summary>Whether an error message is one of a rule.</summary>
    public static bool IsViolation(string? message) => message?.StartsWith(MessagePrefix, StringComparison.Ordinal) == true;

    /// <summary>The rules of a node's properties and the cluster's dynamic defaults; this instance if the defaults are the same.</summary>
    public TopicRules Update(ConfigResolver properties, MetadataImage image)
    {
        IReadOnlyDictionary<string, string> dynamic = image.ConfigsOf(ConfigResource.AllBrokers);
        if (ReferenceEquals(dynamic, _source)) return this;
        List<TopicRule> rules = [];
        List<string> warnings = [];
        foreach (var settings in dynamic.Concat(properties.StaticConfigs).Where(static setting => IsProperty(setting.Key))
            .DistinctBy(static setting => setting.Key).GroupBy(static setting => TopicRule.NameIn(setting.Key))
            .OrderBy(static settings => settings.Key, StringComparer.Ordinal))
        {
            try
            {
                rules.Add(settings.Aggregate(
                    new TopicRule(settings.Key), static (partial, setting) => partial.With(setting.Key, setting.Value.Trim())));
            }
            catch (FormatException problem)
            {
                warnings.Add($"Rule '{settings.Key}' is invalid and not enforced: {problem.Message}.");
            }
        }

        return new([.. rules], warnings, dynamic);
    }

    public string? CheckDeleteRecords(string topic, string? principal) =>
        CheckOperation(topic, principal, TopicRule.DeleteRecords, "deleting records of");

    public string? CheckReplicationFactor(string topic, string? principal, int factor) =>
        Check(topic, principal, name => name == Requirement.ReplicationFactor ? Print(factor) : null);

    internal string? CheckDelete(string topic, string? principal) => CheckOperation(topic, principal, TopicRule.Delete, "deleting");

    internal string? CheckPartitions(string topic, string? principal, int count) =>
        Check(topic, principal, name => name == Requirement.Partitions ? Print(count) : null);

    internal string? CheckCreate(string topic, string? principal, int partitions, int factor, Func<ConfigValues> configs)
    {
        if (IsEmpty) return null;
        if (RulesFor(topic, principal).FirstOrDefault(rule => rule.AllowedNames?.Pattern.Matches(topic) == false) is { } naming)
        {
            return $"{MessagePrefix}{naming.Name}' requires a name that matches {naming.AllowedNames!.Value.Text}, but it is '{topic}'.";
        }

        ConfigValues values = configs();
        return CheckPartitions(topic, principal, partitions) ?? CheckReplicationFactor(topic, principal, factor)
            ?? Check(topic, principal, name => ValueOf(values, name));
    }

    /// <summary>Checks only the values that change, so that a topic that already breaks a rule can be changed in other ways.</summary>
    internal string? CheckConfigs(string topic, string? principal, ConfigValues before, ConfigValues after) =>
        Check(topic, principal, name => ChangedValue(before, after, name));

    /// <summary>Checks new broker defaults against the topics that inherit them.</summary>
    internal string? CheckDefaults(MetadataImage image, string? principal, ConfigValues before, ConfigValues after)
    {
        if (!_rules.SelectMany(static rule => rule.Requirements)
            .Any(requirement => ChangedValue(before, after, requirement.Property) is { } value && !requirement.Holds(value)))
        {
            return null;
        }

        return image.TopicsByName.Keys.Order(StringComparer.Ordinal)
            .Select(topic => Check(topic, principal, name =>
                image.ConfigsOf(ConfigResource.Topic(topic)).ContainsKey(name) ? null : ChangedValue(before, after, name)))
            .FirstOrDefault(static violation => violation is not null);
    }

    private static string Print(int number) => number.ToString(CultureInfo.InvariantCulture);

    // A local retention of -2 means the same as the whole retention.
    private static string? ValueOf(ConfigValues values, string name) =>
        name.StartsWith("local.retention.", StringComparison.Ordinal) && values.Printed(name) == "-2"
            ? values.Printed(name["local.".Length..]) : values.Printed(name);

    private static string? ChangedValue(ConfigValues before, ConfigValues after, string name) =>
        ValueOf(after, name) is var value && value != ValueOf(before, name) ? value : null;

    /// <param name="valueOf">The value that a property would have; null for one that is not to be checked.</param>
    private string? Check(string topic, string? principal, Func<string, string?> valueOf)
    {
        foreach (TopicRule rule in RulesFor(topic, principal))
        {
            foreach (Requirement requirement in rule.Requirements)
            {
                if (valueOf(requirement.Property) is not { } value || requirement.Holds(value)) continue;
                return $"{MessagePrefix}{rule.Name}' requires {requirement.Text}, but topic '{topic}' would have "
                    + $"{requirement.Property}={value}{(requirement.IsUnlimited(value) ? " (unlimited)" : "")}.";
            }
        }

        return null;
    }

    private string? CheckOperation(string topic, string? principal, string operation, string description) =>
        RulesFor(topic, principal).FirstOrDefault(rule => rule.RefusedOperations.Contains(operation)) is { } refusing
            ? $"{MessagePrefix}{refusing.Name}' forbids {description} topic '{topic}'." : null;

    private IEnumerable<TopicRule> RulesFor(string topic, string? principal) =>
        IsEmpty || TopicName.IsInternal(topic) ? [] : _rules.Where(rule => rule.AppliesTo(topic, principal));
}
