using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Reassignment;
using KafkaCompatBroker.Tools.Setup;
using Config = KafkaCompatBroker.Protocol.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>A topic as the cluster has it.</summary>
/// <param name="ReplicationFactor">Once its reassignments are complete; null if its partitions differ.</param>
internal sealed record ExistingTopic(int Partitions, int? ReplicationFactor)
{
    /// <summary>The properties that it sets itself.</summary>
    public Dictionary<string, string> Own { get; init; } = [];

    /// <summary>The value that each property would have if the topic did not set it.</summary>
    public Dictionary<string, string> Inherited { get; init; } = [];

    public bool IsMoving { get; init; }

    /// <summary>Why <c>apply</c> cannot change it; null if it can.</summary>
    public string? Obstacle { get; init; }

    /// <summary>A reassignment sets and removes these.</summary>
    public static bool IsThrottle(string property) => property.EndsWith(".throttled.replicas", StringComparison.Ordinal);
}

/// <summary>What a cluster has of the things that a file of <c>apply</c> can name.</summary>
/// <param name="Acls">Null if the cluster has no authorizer.</param>
internal sealed record ClusterState(
    Dictionary<string, ExistingTopic> Topics, Acl[]? Acls, Dictionary<QuotaEntity, Dictionary<string, double>> Quotas)
{
    /// <summary>Stands for a default that the caller may not read.</summary>
    public const string Unknown = "unknown";

    private const string RetentionMs = "retention.ms";
    private const int TopicsAtOnce = 500;

    /// <inheritdoc cref="LateRecords.FindTopics"/>
    public HashSet<string> WithLateRecords { get; init; } = [];

    /// <summary>Whether everybody may perhaps use a resource without ACLs.</summary>
    public Lazy<bool> MayBeOpen { get; init; } = new(false);

    /// <param name="file">Only what it names is read, so that a team needs no permissions for the rest. Null reads all.</param>
    public static ClusterState Read(ClusterAccess cluster, ClusterFile? file) => new(
        file is { Topics: [] } ? [] : ReadTopics(cluster, file?.Topics.ToDictionary(static topic => topic.Name)),
        file is { Users: [] } ? [] : cluster.Settings.ReadAcls(),
        (file is { Quotas: [] } ? [] : cluster.Settings.ReadQuotas())
            .GroupBy(static quota => new QuotaEntity(quota.Entity.Select(static part => (part.Type, part.Name))))
            .ToDictionary(static same => same.Key, static same => same.ToDictionary(static each => each.Name, static each => each.Value)));

    private static Dictionary<string, ExistingTopic> ReadTopics(ClusterAccess cluster, Dictionary<string, WantedTopic>? wanted)
    {
        var listed = cluster.ListTopics().Where(topic => wanted?.ContainsKey(topic.Name!) != false)
            .ToDictionary(static topic => topic.Name!);
        var moves = UnlessDenied(() => new ClusterMoves(cluster.Admin).Ongoing()) ?? [];
        HashSet<string> copied = !cluster.Mirrors.AreServed() ? []
            : [.. from note in UnlessDenied(cluster.Mirrors.Describe)?.Topics ?? [] where !note.IsStopped select note.Name];
        Dictionary<string, ExistingTopic> topics = [];
        string? defaultRetention = null;
        foreach (string[] some in listed.Keys.Chunk(TopicsAtOnce))
        {
            DescribeConfigsRequest request = ConfigRequests.Describe(ConfigResourceType.Topic, some);
            request.IncludeSynonyms = true;
            foreach (var result in cluster.Admin.Call("describeConfigs", request).Results)
            {
                string name = result.ResourceName;
                if (result.ErrorCode == ErrorCode.UnknownTopicOrPartition) continue;
                int[] factors = listed[name].Partitions.ToArray(partition => partition.ReplicaNodes
                    .Except(moves.GetValueOrDefault(new(name, partition.PartitionIndex))?.RemovingReplicas ?? []).Count());
                topics[name] = new(factors.Length, factors.Distinct().ToArray() is [var factor] ? factor : null)
                {
                    IsMoving = listed[name].Partitions.Any(partition => moves.ContainsKey(new(name, partition.PartitionIndex))),
                    Own = result.Configs.Where(IsOwn).ToDictionary(static config => config.Name, static config => config.Value ?? ""),
                    Inherited = result.Configs.ToDictionary(static config => config.Name, InheritedValueOf),
                    Obstacle = copied.Contains(name) ? $"{name} is being mirrored or restored, and gets its properties from its source."
                        : result.ErrorCode == ErrorCode.None ? null
                        : cluster.Explain(result.ErrorCode, result.ErrorMessage, $"DESCRIBE_CONFIGS on the topic {name}"),
                };

                // The synonyms omit log.retention.hours and log.retention.minutes.
                if (topics[name].Own.ContainsKey(RetentionMs) && wanted?[name].Properties.ContainsKey(RetentionMs) == false
                    && !result.Configs.Any(static config => config is { Name: RetentionMs, Synonyms.Length: > 1 }))
                {
                    topics[name].Inherited[RetentionMs] = defaultRetention ??= ReadDefaultRetention(cluster.Admin);
                }
            }
        }

        return topics;
    }

    private static string ReadDefaultRetention(ClusterClient client)
    {
        int id = client.Describe().Brokers[0].BrokerId;
        try
        {
            return BrokerProperties.Describe(client.Broker(id), $"{id}").ValueOf("log.retention.ms") ?? Unknown;
        }
        catch (ToolFailure)
        {
            return Unknown;
        }
    }

    private static bool IsOwn(Config config) => (ConfigSource)config.ConfigSource == ConfigSource.DynamicTopic;

    // The synonyms are in the order of their precedence, and in the units of the brokers' properties.
    private static string InheritedValueOf(Config config)
    {
        if (!IsOwn(config) || ConfigDefinitions.Topic.Find(config.Name) is not { } definition) return config.Value ?? "";
        IEnumerable<string> values =
            from synonym in config.Synonyms
            from ofBroker in definition.BrokerSynonyms
            where ofBroker.Name == synonym.Name && synonym.Value is not null && (ConfigSource)synonym.Source != ConfigSource.DynamicTopic
            select ofBroker.Convert(synonym.Value!);
        return values.FirstOrDefault() ?? definition.Default ?? "";
    }

    // These need DESCRIBE on the cluster, which the owner of some topics may lack.
    private static T? UnlessDenied<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception refusal) when (
            refusal is CommandFailure { IsDenied: true } or ServerErrorException { Code: ErrorCode.ClusterAuthorizationFailed })
        {
            return null;
        }
    }
}
