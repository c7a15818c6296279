using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>The inputs of a decision: the current image, this node's settings, and the source of new topic ids.</summary>
internal sealed record ControllerContext(
    MetadataImage Image, ControllerSettings Settings, Func<Uuid> NewTopicId, CollidingNames Names, CollidingNames DirectoryNames)
{
    public TopicRules Rules { get; init; } = TopicRules.None;

    /// <summary>The time in Unix milliseconds.</summary>
    public long WallClockMs { get; init; }

    public required BrokerSessions Sessions { get; init; }

    public required ReplicaAdmission Replicas { get; init; }

    public required ReportedLogs Logs { get; init; }

    /// <summary>By broker, the replicas that may have missed tombstones. Brokers repeat the report, so it is not persisted.</summary>
    public required Dictionary<int, (long BrokerEpoch, HashSet<TopicIdPartition> Replicas)> MissedTombstones { get; init; }

    public required RecoveryReasons Reasons { get; init; }

    public required DeletedEpochs DeletedEpochs { get; init; }

    /// <summary>The client's principal, which a rule may exempt; null when a node acts by itself.</summary>
    public Principal? Principal { get; init; }

    /// <summary>This node's properties; also the defaults of topics.</summary>
    public ConfigResolver Resolver => Settings.Resolver;

    /// <summary>Dynamic broker properties that topics inherit on this node.</summary>
    public DynamicBrokerConfigs Dynamic => Image.DynamicConfigsOf(Settings.NodeId);

    /// <summary>The dynamic defaults that a replica may inherit. All brokers without any of their own count as one.</summary>
    public IEnumerable<DynamicBrokerConfigs> DynamicOfBrokers => Image.Brokers.Keys.Select(Image.DynamicConfigsOf)
        .DistinctBy(static dynamic => dynamic.OfBroker.Count == 0 ? null : dynamic.OfBroker).DefaultIfEmpty(Dynamic);

    /// <summary>The rule that replicas on these brokers would break by their defaults, unlike a partition that exists; or null.</summary>
    public string? CheckNewReplicas(string topic, PartitionImage existing, IEnumerable<int> brokers)
    {
        if (Rules.IsEmpty) return null;
        return brokers.Except(existing.Replicas)
            .Select(added => Rules.CheckConfigs(topic, Principal, ValuesOn(existing.Replicas[0]), ValuesOn(added)))
            .OfType<string>().FirstOrDefault();

        ConfigValues ValuesOn(int broker) =>
            Resolver.TopicValues(Image.ConfigsOf(ConfigResource.Topic(topic)), Image.DynamicConfigsOf(broker));
    }

    /// <summary>min.insync.replicas of a topic, not above its replication factor.</summary>
    public int MinInSyncReplicas(string topic, int replicationFactor) =>
        MinInSyncReplicas(Image.ConfigsOf(ConfigResource.Topic(topic)), replicationFactor);

    /// <summary>The same for a topic with these properties.</summary>
    public int MinInSyncReplicas(IReadOnlyDictionary<string, string> topicConfigs, int replicationFactor)
    {
        // Brokers skip an invalid value too, and eligible leaders are safe only if both count alike.
        int? least = In(topicConfigs) ?? In(Image.ConfigsOf(ConfigResource.AllBrokers)) ?? In(Resolver.StaticConfigs);
        return Math.Min(least ?? 1, replicationFactor);

        static int? In(IReadOnlyDictionary<string, string> configs) =>
            configs.TryGetValue("min.insync.replicas", out string? text) && int.TryParse(ConfigText.Trim(text), out int count) && count > 0
                ? count : null;
    }

    /// <summary>How the leader of a topic's partitions is chosen when nobody has requested an election.</summary>
    public ElectionKind ElectionOf(string topic) => AllowsUncleanElection(topic) ? ElectionKind.Unclean : ElectionKind.Online;

    /// <summary>unclean.leader.election.enable of a topic.</summary>
    public bool AllowsUncleanElection(string topic)
    {
        string? text = Image.ConfigsOf(ConfigResource.Topic(topic)).GetValueOrDefault("unclean.leader.election.enable")
            ?? Resolver.BrokerValue("unclean.leader.election.enable", Dynamic);
        return bool.TryParse(text?.Trim(), out bool isAllowed) && isAllowed;
    }
}
