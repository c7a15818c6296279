using System.Globalization;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>Finds the topics that would keep less after a change of the dynamic defaults.</summary>
internal sealed class RetentionChange(ClusterClient client, BrokerProperties brokers, Dictionary<string, string> changes)
{
    private const string Policy = "log.cleanup.policy";
    private const int TopicsAtOnce = 500;
    private const int TopicsNamedMax = 50;

    // Each limit, and the cleanup policy under which it deletes.
    private static readonly Dictionary<string, string> Limits = new()
    {
        ["log.retention.ms"] = "delete",
        ["log.retention.bytes"] = "delete",
        ["log.cleaner.delete.retention.ms"] = "compact",
    };

    /// <summary>A sentence for each property that takes records from topics.</summary>
    public string[] Describe()
    {
        string[] shortened = [.. changes.Keys.Where(name => CurrentOf(name).Any(current => KeepsLess(name, current, changes[name])))];
        if (shortened is []) return [];
        Dictionary<string, Dictionary<string, string>?> topics = ReadTopics();
        return
        [
            .. from name in shortened
               let affected = topics.Keys.Where(topic => Follows(name, topics[topic])).Order(StringComparer.Ordinal).ToArray()
               where affected.Length > 0
               let more = affected.Length > TopicsNamedMax ? $" and {affected.Length - TopicsNamedMax} more" : ""
               select $"{name}={changes[name]} keeps less than {string.Join(" or ", CurrentOf(name))}, so records can be deleted for good "
                   + $"from the topics that follow it: {string.Join(", ", affected.Take(TopicsNamedMax))}{more}",
        ];
    }

    public static bool KeepsLess(string name, string current, string next) => name == Policy
        ? PropertyValues.Items(next).Except(PropertyValues.Items(current)).Any()
        : Limits.ContainsKey(name) && LimitOf(next) < LimitOf(current);

    /// <summary>A policy that comes from a config provider may be any.</summary>
    public static bool MayInclude(string policy, string part) =>
        ConfigProviders.MayHaveVariable(policy) || PropertyValues.Items(policy).Contains(part);

    /// <summary>A negative limit is none. So is one that a broker does not tell, to be safe.</summary>
    public static long LimitOf(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long limit) && limit >= 0 ? limit : long.MaxValue;

    private IEnumerable<string> CurrentOf(string name) =>
        brokers.ByNode.Values.Select(each => each.WithoutOwnDynamic.ValueOf(name) ?? "").Distinct();

    /// <param name="name">A dynamic default.</param>
    /// <param name="own">The topic's own properties; null if the user may not read them.</param>
    private bool Follows(string name, Dictionary<string, string>? own)
    {
        if (own is null) return true;
        if (own.ContainsKey(NodeConfiguration.TopicPropertyOf(name)!.Name)) return false;
        IEnumerable<string> policies =
            (own.GetValueOrDefault("cleanup.policy") ?? changes.GetValueOrDefault(Policy)) is { } policy ? [policy] : CurrentOf(Policy);
        return name == Policy || policies.Any(each => MayInclude(each, Limits[name]));
    }

    private Dictionary<string, Dictionary<string, string>?> ReadTopics()
    {
        HashSet<string> names = [.. client.Metadata("listTopics").Topics.Select(static topic => topic.Name!)];

        // The logs also show topics that this user may not describe.
        bool areAllKnown = true;
        foreach (int id in brokers.ByNode.Keys)
        {
            DescribeLogDirsResponse logs = client.CallBroker("describeLogDirs", id, PartitionRequests.DescribeLogDirs(partitions: null));
            names.UnionWith(logs.Results.SelectMany(static directory => directory.Topics).Select(static topic => topic.Name));
            areAllKnown &= logs.ErrorCode == ErrorCode.None;
        }

        Dictionary<string, Dictionary<string, string>?> topics = names.Chunk(TopicsAtOnce)
            .SelectMany(some => client.Call("describeConfigs", ConfigRequests.Describe(ConfigResourceType.Topic, some)).Results)
            .Where(static result => result.ErrorCode != ErrorCode.UnknownTopicOrPartition)
            .ToDictionary(static result => result.ResourceName, static result => result.ErrorCode != ErrorCode.None ? null : result.Configs
                .Where(static config => config.ConfigSource == (sbyte)ConfigSource.DynamicTopic)
                .ToDictionary(static config => config.Name, static config => config.Value ?? ""));
        if (!areAllKnown) topics["(any that this user may not describe)"] = null;
        return topics;
    }
}
