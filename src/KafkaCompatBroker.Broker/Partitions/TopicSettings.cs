using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Remote;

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
    /// <param name="brokerId">The broker.</param>
    /// <param name="isInternal">Internal topics are never tiered.</param>
    public static TopicSettings Of(ConfigValues values, ConfigValues broker, int brokerId, bool isInternal = false)
    {
        IReadOnlyList<string> policies = values.List("cleanup.policy");
        (CompressionType? codec, int? level) = Compression(values);
        bool hasTieredStorage = broker.Boolean("remote.log.storage.system.enable");

        // A tiered topic cannot be given the policy compact, but a default may change under it. Its remote records must outlast that.
        bool isTiered = hasTieredStorage && !isInternal && values.Boolean("remote.storage.enable");
        LogConfig log = new()
        {
            SegmentBytes = values.IntOrNull("internal.segment.bytes") ?? values.Int("segment.bytes"),
            SegmentMs = values.Long("segment.ms"),
            SegmentJitterMs = values.Long("segment.jitter.ms"),
            IndexBytesMax = values.Int("segment.index.bytes"),
            IndexIntervalBytes = values.Int("index.interval.bytes"),
            RetentionMs = values.Long("retention.ms"),
            RetentionBytes = values.Long("retention.bytes"),
            FileDeleteDelayMs = values.Long("file.delete.delay.ms"),
            FlushMessages = values.Long("flush.messages"),
            FlushMs = values.Long("flush.ms"),
            IsDeleted = policies.Contains("delete"),
            IsCompacted = policies.Contains("compact") && !isTiered,
            MinCleanableDirtyRatio = values.Double("min.cleanable.dirty.ratio"),
            MinCompactionLagMs = values.Long("min.compaction.lag.ms"),
            MaxCompactionLagMs = values.Long("max.compaction.lag.ms"),
            DeleteRetentionMs = values.Long("delete.retention.ms"),
            MessageBytesMax = values.Int("max.message.bytes"),
            ExpandedRecordBytesMax = values.Int("max.decompressed.message.bytes"),
            TimestampType = values.Text("message.timestamp.type") == "LogAppendTime"
                ? TimestampType.LogAppendTime : TimestampType.CreateTime,
            TimestampBeforeMaxMs = values.Long("message.timestamp.before.max.ms"),
            TimestampAfterMaxMs = values.Long("message.timestamp.after.max.ms"),
            Compression = codec,
            CompressionLevel = level,
            ProducerExpirationMs = broker.Int("producer.id.expiration.ms"),
            ProducerExpirationCheckMs = broker.Int("producer.id.expiration.check.interval.ms"),
            VerifiesTransactions = broker.Boolean("transaction.partition.verification.enable"),
            Tiering = isTiered ? Tiering(values) : null,
            DeletesRemoteOnDisable = hasTieredStorage && values.Boolean("remote.log.delete.on.disable"),
        };
        return new(
            log,
            values.Int("min.insync.replicas"),
            ThrottledReplicas.Of(values.List("leader.replication.throttled.replicas"), brokerId),
            ThrottledReplicas.Of(values.List("follower.replication.throttled.replicas"), brokerId));
    }

    private static TieredLogConfig Tiering(ConfigValues values)
    {
        long localMs = Inherit("local.retention.ms", -2, values.Long("retention.ms"));
        long localBytes = Inherit("local.retention.bytes", -2, values.Long("retention.bytes"));
        return new TieredLogConfig
        {
            LocalRetentionMs = localMs,
            LocalRetentionBytes = localBytes,
            IsCopyDisabled = values.Boolean("remote.log.copy.disable"),
            InheritsCompaction = values.List("cleanup.policy").Contains("compact"),
            CopyLagMs = Inherit("remote.copy.lag.ms", -1, localMs),
            CopyLagBytes = Inherit("remote.copy.lag.bytes", -1, localBytes),
        };

        long Inherit(string name, long marker, long inherited) => values.Long(name) is var own && own != marker ? own : inherited;
    }

    private static (CompressionType? Codec, int? Level) Compression(ConfigValues values)
    {
        string codec = values.Text("compression.type") ?? KeepProducersCodec;
        return codec switch
        {
            "gzip" => (CompressionType.Gzip, values.IntOrNull("compression.gzip.level")),
            "snappy" => (CompressionType.Snappy, null),
            "lz4" => (CompressionType.Lz4, values.IntOrNull("compression.lz4.level")),
            "zstd" => (CompressionType.Zstd, values.IntOrNull("compression.zstd.level")),
            "uncompressed" => (CompressionType.None, null),
            _ => (null, null),
        };
    }
}
