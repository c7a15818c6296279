using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>The effective configuration of a topic, in the form that logs and partitions use.</summary>
/// <param name="Log">The configuration of the log.</param>
/// <param name="MinInSyncReplicas">min.insync.replicas.</param>
/// <param name="ThrottledLeaders">The replicas of this broker that are throttled while they lead.</param>
/// <param name="ThrottledFollowers">Those that are throttled while they follow.</param>
public sealed record TopicSettings(
    LogConfig Log, int MinInSyncReplicas, ThrottledReplicas ThrottledLeaders, ThrottledReplicas ThrottledFollowers)
{
    private const string KeepProducersCodec = "producer";

    /// <summary>In which roles a throttle applies to this broker's replica of a partition.</summary>
    public ThrottledRoles ThrottledRolesOf(int partition) =>
        (ThrottledLeaders.Contains(partition) ? ThrottledRoles.Leader : ThrottledRoles.None)
        | (ThrottledFollowers.Contains(partition) ? ThrottledRoles.Follower : ThrottledRoles.None);

    /// <param name="values">The effective properties of the topic.</param>
    /// <param name="broker">The effective properties of the broker.</param>
    /// <param name="isInternal">Internal topics are never tiered.</param>
    public static TopicSettings Of(ConfigValues values, ConfigValues broker, int brokerId, bool isInternal = false)
    {
        IReadOnlyList<string> policies = values.Get(TopicDefinitions.CleanupPolicy);
        (CompressionType? codec, int? level) = Compression(values);
        bool hasTieredStorage = broker.Get(RemoteStorageDefinitions.RemoteLogStorageSystemEnable);

        // A tiered topic cannot be given the policy compact, but a default may change under it. Its remote records must outlast that.
        bool isTiered = hasTieredStorage && !isInternal && values.Get(TopicDefinitions.RemoteStorageEnable);
        LogConfig log = new()
        {
            SegmentBytes = values.Get(TopicDefinitions.InternalSegmentBytes) ?? values.Get(TopicDefinitions.SegmentBytes),
            SegmentMs = values.Get(TopicDefinitions.SegmentMs),
            SegmentJitterMs = values.Get(TopicDefinitions.SegmentJitterMs),
            IndexBytesMax = values.Get(TopicDefinitions.SegmentIndexBytes),
            IndexIntervalBytes = values.Get(TopicDefinitions.IndexIntervalBytes),
            RetentionMs = values.Get(TopicDefinitions.RetentionMs),
            RetentionBytes = values.Get(TopicDefinitions.RetentionBytes),
            FileDeleteDelayMs = values.Get(TopicDefinitions.FileDeleteDelayMs),
            FlushMessages = values.Get(TopicDefinitions.FlushMessages),
            FlushMs = values.Get(TopicDefinitions.FlushMs),
            IsDeleted = policies.Contains("delete"),
            IsCompacted = policies.Contains("compact") && !isTiered,
            MinCleanableDirtyRatio = values.Get(TopicDefinitions.MinCleanableDirtyRatio),
            MinCompactionLagMs = values.Get(TopicDefinitions.MinCompactionLagMs),
            MaxCompactionLagMs = values.Get(TopicDefinitions.MaxCompactionLagMs),
            DeleteRetentionMs = values.Get(TopicDefinitions.DeleteRetentionMs),
            MessageBytesMax = values.Get(TopicDefinitions.MaxMessageBytes),
            ExpandedRecordBytesMax = values.Get(TopicDefinitions.MaxDecompressedMessageBytes),
            TimestampType = values.Get(TopicDefinitions.MessageTimestampType) == "LogAppendTime"
                ? TimestampType.LogAppendTime : TimestampType.CreateTime,
            TimestampBeforeMaxMs = values.Get(TopicDefinitions.MessageTimestampBeforeMaxMs),
            TimestampAfterMaxMs = values.Get(TopicDefinitions.MessageTimestampAfterMaxMs),
            Compression = codec,
            CompressionLevel = level,
            ProducerExpirationMs = broker.Get(TransactionDefinitions.ProducerIdExpirationMs),
            ProducerExpirationCheckMs = broker.Get(TransactionDefinitions.ProducerIdExpirationCheckIntervalMs),
            VerifiesTransactions = broker.Get(TransactionDefinitions.TransactionPartitionVerificationEnable),
            Tiering = isTiered ? Tiering(values) : null,
            DeletesRemoteOnDisable = hasTieredStorage && values.Get(TopicDefinitions.RemoteLogDeleteOnDisable),
        };
        return new(
            log,
            values.Get(TopicDefinitions.MinInsyncReplicas),
            ThrottledReplicas.Of(values.Get(TopicDefinitions.LeaderReplicationThrottledReplicas), brokerId),
            ThrottledReplicas.Of(values.Get(TopicDefinitions.FollowerReplicationThrottledReplicas), brokerId));
    }

    private static TieredLogConfig Tiering(ConfigValues values)
    {
        long localMs = Inherit(TopicDefinitions.LocalRetentionMs, -2, values.Get(TopicDefinitions.RetentionMs));
        long localBytes = Inherit(TopicDefinitions.LocalRetentionBytes, -2, values.Get(TopicDefinitions.RetentionBytes));
        return new TieredLogConfig
        {
            LocalRetentionMs = localMs,
            LocalRetentionBytes = localBytes,
            IsCopyDisabled = values.Get(TopicDefinitions.RemoteLogCopyDisable),
            InheritsCompaction = values.Get(TopicDefinitions.CleanupPolicy).Contains("compact"),
            CopyLagMs = Inherit(TopicDefinitions.RemoteCopyLagMs, -1, localMs),
            CopyLagBytes = Inherit(TopicDefinitions.RemoteCopyLagBytes, -1, localBytes),
        };

        long Inherit(ConfigDefinition<long> property, long marker, long inherited) =>
            values.Get(property) is var own && own != marker ? own : inherited;
    }

    private static (CompressionType? Codec, int? Level) Compression(ConfigValues values)
    {
        string codec = values.Get(TopicDefinitions.CompressionType) ?? KeepProducersCodec;
        return codec switch
        {
            "gzip" => (CompressionType.Gzip, values.Get(TopicDefinitions.CompressionGzipLevel)),
            "snappy" => (CompressionType.Snappy, null),
            "lz4" => (CompressionType.Lz4, values.Get(TopicDefinitions.CompressionLz4Level)),
            "zstd" => (CompressionType.Zstd, values.Get(TopicDefinitions.CompressionZstdLevel)),
            "uncompressed" => (CompressionType.None, null),
            _ => (null, null),
        };
    }
}
