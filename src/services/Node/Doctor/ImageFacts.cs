using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Diagnosis;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Node.Doctor;

/// <summary>Gathers the facts of the whole cluster from this node's metadata, and from what the active controller has said.</summary>
internal static class ImageFacts
{
    /// <param name="cluster">The newest image.</param>
    /// <param name="voters">The ids of the voters.</param>
    /// <param name="behind">Those of them that are known not to follow the metadata log.</param>
    /// <param name="wallClockMs">The Unix time.</param>
    public static ClusterFacts Gather(ClusterView cluster, IReadOnlyList<int> voters, int[] behind, long wallClockMs)
    {
        MetadataImage image = cluster.Image;
        TopicSettingsSource settings = new(cluster.Configs, cluster.NodeId);
        int[] members = [.. image.Brokers.Keys.Union(voters).Order()];
        GroupLists lists = cluster.TopicRules.Groups;
        bool hasGroups = lists.AreGroupsConfigured(image);
        return new(members.ToArray(DescribeMember), image.TopicsByName.Values.ToArray(DescribeTopic))
        {
            HasController = cluster.ActiveControllerId >= 0,
            HasBalancer = !image.IsForeignController(cluster.ActiveControllerId),
            UnusedRules = [.. cluster.TopicRules.Warnings.Concat(cluster.TopicRules.FindUnmatched(image)).Select(Abridge)],
            GroupDenials =
            [
                .. from acl in hasGroups ? image.Acls.Values : []
                   where acl.PermissionType == (sbyte)AclPermission.Deny && GroupSet.IsGroup(acl.Principal)
                   select $"{Acl.Of(acl)}",
            ],
            IgnoredGroups =
            [
                .. lists.Warnings.Select(Abridge),
                .. from acl in hasGroups ? image.Acls.Values : []
                   where acl.Principal == "Group:*"
                   select $"\"{Acl.Of(acl)}\" is only for a group of the name *. For everybody, use {AclNames.AnyUser}",
                .. from id in hasGroups ? image.ForeignNodes().Intersect(members) : []
                   select $"node {id} runs Apache Kafka, and knows no groups" + (id != cluster.ActiveControllerId ? ""
                       : ". It is the active controller, so groups grant no permission to change topics, configs or ACLs"),
            ],
            BackupAgeMs = image.BackupCompleteAtMs() is >= 0 and var backupMs ? wallClockMs - backupMs : null,
        };

        MemberFacts DescribeMember(int id)
        {
            BrokerImage? broker = image.Brokers.GetValueOrDefault(id);
            var features = broker?.Features ?? image.Controllers.GetValueOrDefault(id)?.Features;
            return new(id)
            {
                IsBroker = broker is not null,
                IsFenced = broker is { IsFenced: true },
                Rack = image.IsDraining(id) ? null : broker?.Rack,
                IsVoter = voters.Contains(id),
                IsBehind = behind.Contains(id),
                IsInMaintenance = image.IsInMaintenance(id),
                Release = features is null ? null : ReleaseOf(features.GetValueOrDefault(OwnNodes.Feature)?.Highest),
            };
        }

        TopicFacts DescribeTopic(TopicImage topic) => new(topic.Name, topic.Partitions.ToArray(DescribePartition))
        {
            MinInSync = settings.Of(image, topic.Name).MinInSyncReplicas,
            HasOwnMinimum = image.ConfigsOf(ConfigResource.Topic(topic.Name)).ContainsKey(TopicDefinitions.MinInsyncReplicas.Name),
            MirrorAgeMs = image.MirrorNoteOf(topic.Id) is { IsStopped: false, Source.Kind: MirrorSourceKind.Cluster } note
                ? wallClockMs - (note.CompleteAtMs >= 0 ? note.CompleteAtMs : note.CreatedAtMs) : null,
        };
    }

    private static string Abridge(string warning) => ConfigText.Abridge(warning);

    private static PartitionFacts DescribePartition(PartitionImage partition) =>
        new(partition.Leader, partition.Replicas, partition.Isr, partition.AddingReplicas);

    private static string ReleaseOf(short? level) => level switch
    {
        null => "Apache Kafka",
        < OwnNodes.Level => "an earlier release",
        OwnNodes.Level => $"release {NodeDoctor.Release}",
        _ => "a later release",
    };
}
