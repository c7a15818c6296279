using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DeletedTopicFile;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>Decides what is kept of a deleted topic, by delete.topic.keep.ms.</summary>
internal static class DeletedTopics
{
    /// <summary>The description that is kept with each part of a topic; null if nothing is kept.</summary>
    /// <param name="topic">The topic as it was.</param>
    /// <param name="before">An image that still has its properties.</param>
    /// <param name="after">The image with the deletion.</param>
    /// <param name="resolver">This node's properties.</param>
    /// <param name="settings">This node's settings of topics.</param>
    /// <param name="wallClockMs">Unix time.</param>
    public static TopicData? Describe(
        TopicImage topic, MetadataImage before, MetadataImage after, ConfigResolver resolver, TopicSettingsSource settings,
        long wallClockMs)
    {
        long keepMs = OwnSettings.ValueOf(DeletionDefinitions.KeepMs, resolver, after.ConfigsOf(ConfigResource.AllBrokers));
        long expiryWallClockMs = Deadlines.After(wallClockMs, keepMs);
        return keepMs == 0 ? null : new()
        {
            TopicId = topic.Id,
            Name = topic.Name,
            PartitionCount = topic.Partitions.Length,
            ReplicationFactor = topic.Partitions.Select(static partition => partition.Replicas.Length).DefaultIfEmpty().Min(),
            DeletedAtMs = wallClockMs,
            DeadlineMs = expiryWallClockMs,
            PausedMs = settings.PausedMs(before, topic.Name, wallClockMs),
            Configs = before.Topic(topic.Id) is null ? [] : before.ConfigsOf(ConfigResource.Topic(topic.Name))
                .ToArray(static config => new ConfigData { Name = config.Key, Value = config.Value }),
        };
    }

    /// <summary>Whether a replica had all committed records. A restore from another one would silently lack some.</summary>
    public static bool WasComplete(PartitionImage? partition, int brokerId) =>
        partition is not null && (partition.Isr.Contains(brokerId) || partition.EligibleLeaderReplicas.Contains(brokerId));
}
