using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Metadata.Audit;

/// <summary>
/// Describes the committed records of one controller command for the audit log. Working from records means that no command can omit its
/// lines. The cluster's routine (registrations, fencing, ISR changes, failovers, producer ids) is left out.
/// </summary>
public static class MetadataAudit
{
    private const string Hidden = "[hidden]";

    /// <param name="before">The image that the command was decided on.</param>
    /// <param name="api">The client's request; null when the controller or a broker acted by itself.</param>
    public static IEnumerable<AuditedAction> Describe(MetadataImage before, IReadOnlyList<IMessage> records, ApiKey? api)
    {
        ILookup<Uuid, PartitionRecord> partitions = records.OfType<PartitionRecord>().ToLookup(static record => record.TopicId);
        ILookup<string, ConfigRecord> ofNewTopics = records.OfType<ConfigRecord>().Where(record => IsOfNewTopic(before, record))
            .ToLookup(static record => record.ResourceName);
        ILookup<Uuid, string> newTopics = records.OfType<TopicRecord>().ToLookup(static topic => topic.TopicId, static topic => topic.Name);
        foreach (IMessage record in records)
        {
            AuditedAction? action = record switch
            {
                TopicRecord topic => CreateTopic(topic, [.. partitions[topic.TopicId]], ofNewTopics[topic.Name]),
                RemoveTopicRecord removed =>
                    new("delete-topic", $"topic:{before.Topic(removed.TopicId)?.Name}", ("id", removed.TopicId.ToString())),
                PartitionRecord added when before.Topic(added.TopicId) is { } topic && added.PartitionId == topic.Partitions.Length =>
                    new("create-partitions", $"topic:{topic.Name}",
                        ("old", added.PartitionId), ("new", added.PartitionId + partitions[topic.Id].Count())),
                PartitionChangeRecord change => ChangePartition(before, change, api),
                ConfigRecord note when IsOfMirror(note) => ChangeMirror(before, note, newTopics),
                ConfigRecord config => IsOfNewTopic(before, config) ? null : AlterConfig(before, config),
                ClientQuotaRecord quota => new("alter-quota", $"quota:{EntityOf(quota)}",
                    ("name", quota.Key), ("new", quota.Remove ? null : quota.Value)),
                FeatureLevelRecord feature => new("update-feature", $"feature:{feature.Name}",
                    ("old", before.Features.GetValueOrDefault(feature.Name)), ("new", feature.FeatureLevel)),
                UnregisterBrokerRecord broker => new("unregister-broker", $"broker:{broker.BrokerId}"),
                UnregisterControllerRecord controller => new("unregister-controller", $"controller:{controller.ControllerId}"),
                _ => DescribeSecurity(before, record),
            };
            if (action is not null) yield return action;
        }
    }

    private static AuditedAction? DescribeSecurity(MetadataImage before, IMessage record) => record switch
    {
        AccessControlEntryRecord acl => Acl("create-acl", acl),
        RemoveAccessControlEntryRecord removed when before.Acls.TryGetValue(removed.Id, out var acl) => Acl("delete-acl", acl),
        UserScramCredentialRecord user => new("set-credential", $"user:{user.Name}", ("mechanism", MechanismOf(user.Mechanism))),
        RemoveUserScramCredentialRecord user => new("delete-credential", $"user:{user.Name}", ("mechanism", MechanismOf(user.Mechanism))),
        DelegationTokenRecord token => new(
            before.DelegationTokens.ContainsKey(token.TokenId) ? "set-token-expiry" : "create-token", $"token:{token.TokenId}",
            ("owner", token.Owner), ("expiresMs", token.ExpirationTimestamp)),
        RemoveDelegationTokenRecord token =>
            new("delete-token", $"token:{token.TokenId}", ("owner", before.DelegationTokens.GetValueOrDefault(token.TokenId)?.Owner)),
        _ => null,
    };

    private static bool IsOfNewTopic(MetadataImage before, ConfigRecord record) =>
        record.ResourceType == (sbyte)ConfigResourceType.Topic && before.Topic(record.ResourceName) is null;

    private static AuditedAction CreateTopic(TopicRecord topic, PartitionRecord[] partitions, IEnumerable<ConfigRecord> configs) => new(
        "create-topic", $"topic:{topic.Name}",
        [
            ("id", topic.TopicId.ToString()), ("partitions", partitions.Length),
            ("replicationFactor", partitions.FirstOrDefault()?.Replicas.Length),
            .. configs.Select(static config => (config.Name, (object?)config.Value)),
        ]);

    private static bool IsOfMirror(ConfigRecord record) =>
        new ConfigResource((ConfigResourceType)record.ResourceType, record.ResourceName) == OwnNotes.Resource
        && MirrorNotes.Includes(record.Name);

    // The time of a mirror's last complete copy changes every few seconds, and a note is removed only with its topic.
    private static AuditedAction? ChangeMirror(MetadataImage before, ConfigRecord record, ILookup<Uuid, string> newTopics)
    {
        if (MirrorNotes.TopicIdOf(record.Name) is not { } id)
        {
            return new(record.Value is null ? "forget-backup" : "record-backup", "cluster:backup", ("new", record.Value));
        }

        if (record.Value is null || MirrorNote.Parse(record.Value) is not { } note) return null;
        string? action = note.IsStopped ? "stop-mirror" : newTopics.Contains(id) ? "create-mirror" : null;
        return action is null ? null : new(
            action, $"topic:{before.Topic(id)?.Name ?? newTopics[id].FirstOrDefault()}", ("source", note.Source.Description));
    }

    private static AuditedAction AlterConfig(MetadataImage before, ConfigRecord record)
    {
        ConfigResource resource = new((ConfigResourceType)record.ResourceType, record.ResourceName);
        string? old = before.ConfigsOf(resource).GetValueOrDefault(record.Name);
        if (resource == OwnNotes.Resource) return new("balance", $"balancer:{record.Name}", ("old", old), ("new", record.Value));
        bool isSecret = resource.Type == ConfigResourceType.Broker && ConfigResolver.DefinitionOf(record.Name).IsSensitive;
        string type = resource.Type == ConfigResourceType.ClientMetrics ? "client-metrics" : resource.Type.ToString().ToLowerInvariant();
        return new("alter-config", $"{type}:{(resource.Name.Length > 0 ? resource.Name : "<default>")}",
            ("name", record.Name), ("old", Shown(old)), ("new", Shown(record.Value)));

        string? Shown(string? value) => isSecret && value is not null ? Hidden : value;
    }

    private static AuditedAction? ChangePartition(MetadataImage before, PartitionChangeRecord change, ApiKey? api)
    {
        if (before.Topic(change.TopicId) is not { } topic || topic.Partition(change.PartitionId) is not { } old) return null;
        string resource = $"topic:{topic.Name}";
        if (api == ApiKey.ElectLeaders)
        {
            return new("elect-leader", resource, ("partition", change.PartitionId), ("old", old.Leader), ("new", change.Leader));
        }

        if (change is { Replicas: null, AddingReplicas: null, RemovingReplicas: null }) return null;
        int[] target = [.. (change.Replicas ?? old.Replicas).Except(change.RemovingReplicas ?? old.RemovingReplicas)];
        int[] previous = [.. old.Replicas.Except(old.RemovingReplicas)];

        // The completion of a reassignment leaves its target as it was.
        return api is null && target.SequenceEqual(previous)
            ? null : new("reassign", resource, ("partition", change.PartitionId), ("old", previous), ("new", target));
    }

    private static AuditedAction Acl(string action, AccessControlEntryRecord acl) => new(
        action, $"{AclNames.Of((AclResourceType)acl.ResourceType).ToLowerInvariant()}:{acl.ResourceName}",
        ("pattern", ((AclPatternType)acl.PatternType).ToString().ToUpperInvariant()), ("principal", acl.Principal), ("host", acl.Host),
        ("operation", AclNames.Of((AclOperation)acl.Operation)),
        ("permission", ((AclPermission)acl.PermissionType).ToString().ToUpperInvariant()));

    private static string EntityOf(ClientQuotaRecord quota) =>
        string.Join(',', quota.Entity.Select(static part => $"{part.EntityType}={part.EntityName ?? "<default>"}"));

    private static string MechanismOf(sbyte number) => number == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
}
