using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>Properties of a topic.</summary>
public static class TopicDefinitions
{
    public static readonly ConfigDefinition<IReadOnlyList<string>> CleanupPolicy =
        new("cleanup.policy", "delete", Medium, ClusterWide, ListOf("compact", "delete"))
        {
            BrokerSynonyms = [new("log.cleanup.policy")],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<int?> CompressionGzipLevel =
        new("compression.gzip.level", "-1", Medium, ClusterWide, BetweenOr(1, 9, -1)) { BrokerSynonyms = [new("compression.gzip.level")] };
    public static readonly ConfigDefinition<int?> CompressionLz4Level =
        new("compression.lz4.level", "9", Medium, ClusterWide, Between(1, 17)) { BrokerSynonyms = [new("compression.lz4.level")] };
    public static readonly ConfigDefinition<string?> CompressionType =
        new("compression.type", "producer", Medium, ClusterWide, OneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"))
        {
            BrokerSynonyms = [new("compression.type")],
        };
    public static readonly ConfigDefinition<int?> CompressionZstdLevel =
        new("compression.zstd.level", "3", Medium, ClusterWide, Between(-131_072, 22)) { BrokerSynonyms = [new("compression.zstd.level")] };
    public static readonly ConfigDefinition<long> DeleteRetentionMs =
        new("delete.retention.ms", "86400000", Medium, ClusterWide, AtLeast(0))
        {
            BrokerSynonyms = [new("log.cleaner.delete.retention.ms")],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<bool> ErrorsDeadletterqueueGroupEnable =
        new("errors.deadletterqueue.group.enable", "false", Medium, ClusterWide, null);
    public static readonly ConfigDefinition<long> FileDeleteDelayMs =
        new("file.delete.delay.ms", "60000", Medium, ClusterWide, AtLeast(0)) { BrokerSynonyms = [new("log.segment.delete.delay.ms")] };
    public static readonly ConfigDefinition<long> FlushMessages =
        new("flush.messages", "9223372036854775807", Medium, ClusterWide, AtLeast(1))
        {
            BrokerSynonyms = [new("log.flush.interval.messages")],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<long> FlushMs =
        new("flush.ms", "9223372036854775807", Medium, ClusterWide, AtLeast(0))
        {
            BrokerSynonyms = [new("log.flush.interval.ms"), new("log.flush.scheduler.interval.ms")],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<IReadOnlyList<string>> FollowerReplicationThrottledReplicas =
        new("follower.replication.throttled.replicas", "", Medium, ClusterWide, ThrottledReplicas);
    public static readonly ConfigDefinition<int> IndexIntervalBytes =
        new("index.interval.bytes", "4096", Medium, ClusterWide, AtLeast(0)) { BrokerSynonyms = [new("log.index.interval.bytes")] };
    public static readonly ConfigDefinition<int?> InternalSegmentBytes =
        new("internal.segment.bytes", null, Medium, ClusterWide, null) { IsInternal = true };
    public static readonly ConfigDefinition<IReadOnlyList<string>> LeaderReplicationThrottledReplicas =
        new("leader.replication.throttled.replicas", "", Medium, ClusterWide, ThrottledReplicas);
    public static readonly ConfigDefinition<long> LocalRetentionBytes =
        new("local.retention.bytes", "-2", Medium, ClusterWide, AtLeast(-2)) { BrokerSynonyms = [new("log.local.retention.bytes")] };
    public static readonly ConfigDefinition<long> LocalRetentionMs =
        new("local.retention.ms", "-2", Medium, ClusterWide, AtLeast(-2)) { BrokerSynonyms = [new("log.local.retention.ms")] };
    public static readonly ConfigDefinition<long> MaxCompactionLagMs =
        new("max.compaction.lag.ms", "9223372036854775807", Medium, ClusterWide, AtLeast(1))
        {
            BrokerSynonyms = [new("log.cleaner.max.compaction.lag.ms")],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<int> MaxDecompressedMessageBytes =
        new("max.decompressed.message.bytes", "2147483639", Medium, ClusterWide, Between(1, 2_147_483_639))
        {
            BrokerSynonyms = [new("max.decompressed.message.bytes")],
        };
    public static readonly ConfigDefinition<int> MaxMessageBytes =
        new("max.message.bytes", "1048588", Medium, ClusterWide, AtLeast(0)) { BrokerSynonyms = [new("message.max.bytes")] };
    public static readonly ConfigDefinition<long> MessageTimestampAfterMaxMs =
        new("message.timestamp.after.max.ms", "3600000", Medium, ClusterWide, AtLeast(0))
        {
            BrokerSynonyms = [new("log.message.timestamp.after.max.ms")],
        };
    public static readonly ConfigDefinition<long> MessageTimestampBeforeMaxMs =
        new("message.timestamp.before.max.ms", "9223372036854775807", Medium, ClusterWide, AtLeast(0))
        {
            BrokerSynonyms = [new("log.message.timestamp.before.max.ms")],
        };
    public static readonly ConfigDefinition<string?> MessageTimestampType =
        new("message.timestamp.type", "CreateTime", Medium, ClusterWide, OneOf("CreateTime", "LogAppendTime"))
        {
            BrokerSynonyms = [new("log.message.timestamp.type")],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<double> MinCleanableDirtyRatio =
        new("min.cleanable.dirty.ratio", "0.5", Medium, ClusterWide, Fraction(0, 1))
        {
            BrokerSynonyms = [new("log.cleaner.min.cleanable.ratio")],
        };
    public static readonly ConfigDefinition<long> MinCompactionLagMs =
        new("min.compaction.lag.ms", "0", Medium, ClusterWide, AtLeast(0))
        {
            BrokerSynonyms = [new("log.cleaner.min.compaction.lag.ms")],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<int> MinInsyncReplicas =
        new("min.insync.replicas", "1", Medium, ClusterWide, AtLeast(1))
        {
            BrokerSynonyms = [new("min.insync.replicas")],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<long> RemoteCopyLagBytes =
        new("remote.copy.lag.bytes", "-1", Medium, ClusterWide, AtLeast(-1)) { BrokerSynonyms = [new("log.remote.copy.lag.bytes")] };
    public static readonly ConfigDefinition<long> RemoteCopyLagMs =
        new("remote.copy.lag.ms", "0", Medium, ClusterWide, AtLeast(-1)) { BrokerSynonyms = [new("log.remote.copy.lag.ms")] };
    public static readonly ConfigDefinition<bool> RemoteLogCopyDisable = new("remote.log.copy.disable", "false", Medium, ClusterWide, null);
    public static readonly ConfigDefinition<bool> RemoteLogDeleteOnDisable =
        new("remote.log.delete.on.disable", "false", Medium, ClusterWide, null);
    public static readonly ConfigDefinition<bool> RemoteStorageEnable = new("remote.storage.enable", "false", Medium, ClusterWide, null);
    public static readonly ConfigDefinition<long> RetentionBytes =
        new("retention.bytes", "-1", Medium, ClusterWide, null) { BrokerSynonyms = [new("log.retention.bytes")], MustMatch = true };
    public static readonly ConfigDefinition<long> RetentionMs =
        new("retention.ms", "604800000", Medium, ClusterWide, AtLeast(-1))
        {
            BrokerSynonyms = [new("log.retention.ms"), new("log.retention.minutes", 60_000), new("log.retention.hours", 3_600_000)],
            MustMatch = true,
        };
    public static readonly ConfigDefinition<int> SegmentBytes =
        new("segment.bytes", "1073741824", Medium, ClusterWide, AtLeast(1_048_576)) { BrokerSynonyms = [new("log.segment.bytes")] };
    public static readonly ConfigDefinition<int> SegmentIndexBytes =
        new("segment.index.bytes", "10485760", Medium, ClusterWide, AtLeast(4)) { BrokerSynonyms = [new("log.index.size.max.bytes")] };
    public static readonly ConfigDefinition<long> SegmentJitterMs =
        new("segment.jitter.ms", "0", Medium, ClusterWide, AtLeast(0))
        {
            BrokerSynonyms = [new("log.roll.jitter.ms"), new("log.roll.jitter.hours", 3_600_000)],
        };
    public static readonly ConfigDefinition<long> SegmentMs =
        new("segment.ms", "604800000", Medium, ClusterWide, AtLeast(1))
        {
            BrokerSynonyms = [new("log.roll.ms"), new("log.roll.hours", 3_600_000)],
        };

    internal static readonly ConfigDefinition[] All =
    [
        CleanupPolicy, CompressionGzipLevel, CompressionLz4Level, CompressionType, CompressionZstdLevel, DeleteRetentionMs,
        ErrorsDeadletterqueueGroupEnable, FileDeleteDelayMs, FlushMessages, FlushMs, FollowerReplicationThrottledReplicas,
        IndexIntervalBytes, InternalSegmentBytes, LeaderReplicationThrottledReplicas, LocalRetentionBytes, LocalRetentionMs,
        MaxCompactionLagMs, MaxDecompressedMessageBytes, MaxMessageBytes, MessageTimestampAfterMaxMs, MessageTimestampBeforeMaxMs,
        MessageTimestampType, MinCleanableDirtyRatio, MinCompactionLagMs, MinInsyncReplicas, RemoteCopyLagBytes, RemoteCopyLagMs,
        RemoteLogCopyDisable, RemoteLogDeleteOnDisable, RemoteStorageEnable, RetentionBytes, RetentionMs, SegmentBytes, SegmentIndexBytes,
        SegmentJitterMs, SegmentMs,
        new("preallocate", ConfigType.Boolean, "false", Medium, ClusterWide, null) { BrokerSynonyms = [new("log.preallocate")] },
        new("unclean.leader.election.enable", ConfigType.Boolean, "false", Medium, ClusterWide,
            null) { BrokerSynonyms = [new("unclean.leader.election.enable")], MustMatch = true },
    ];
}
