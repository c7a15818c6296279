using System.Globalization;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>The current configuration of a share group. Thread-safe.</summary>
internal sealed class ShareGroupSettings(ClusterView cluster, string groupId)
{
    /// <summary>As in ListOffsets.</summary>
    public const long End = -1;

    /// <summary>As in ListOffsets.</summary>
    public const long Start = -2;

    private const int FirstVersionWithDeadLetters = 2;

    private volatile Known? _known;

    public DeliveryLimits Limits => Current.Limits;

    /// <summary>How far members may read.</summary>
    public ReadLimit ReadLimit => Current.ReadLimit;

    /// <summary>The group's dead-letter topic; empty if it has none.</summary>
    public string DeadLetterTopic => Text("errors.deadletterqueue.topic.name");

    /// <summary>Whether dead letters have the key and value of their records.</summary>
    public bool CopiesDeadLetters => Is("errors.deadletterqueue.copy.record.enable", "true");

    private Known Current => _known is { } known && ReferenceEquals(known.Image, cluster.Image) ? known : _known = Read(cluster.Image);

    /// <summary>
    /// Where a group without a start offset begins: <see cref="End"/>, <see cref="Start"/>, or a Unix time in milliseconds.
    /// </summary>
    public long Beginning(long wallClockMs)
    {
        string reset = Text("share.auto.offset.reset");
        if (reset is "" or "latest") return End;

        // An invalid value skips no records.
        return OffsetResetDuration.MillisecondsOf(reset) is { } ms ? Math.Max(0, wallClockMs - ms) : Start;
    }

    private Known Read(MetadataImage image)
    {
        ConfigValues broker = cluster.BrokerValues();
        DeliveryLimits limits = new(
            Bounded("share.partition.max.record.locks", broker.Get(ShareAndStreamsDefinitions.GroupSharePartitionMaxRecordLocks),
                broker.Get(ShareAndStreamsDefinitions.GroupShareMinPartitionMaxRecordLocks),
                broker.Get(ShareAndStreamsDefinitions.GroupShareMaxPartitionMaxRecordLocks)),
            Bounded("share.delivery.count.limit", broker.Get(ShareAndStreamsDefinitions.GroupShareDeliveryCountLimit),
                broker.Get(ShareAndStreamsDefinitions.GroupShareMinDeliveryCountLimit),
                broker.Get(ShareAndStreamsDefinitions.GroupShareMaxDeliveryCountLimit)),
            Bounded("share.record.lock.duration.ms", broker.Get(ShareAndStreamsDefinitions.GroupShareRecordLockDurationMs),
                broker.Get(ShareAndStreamsDefinitions.GroupShareMinRecordLockDurationMs),
                broker.Get(ShareAndStreamsDefinitions.GroupShareMaxRecordLockDurationMs)),
            !Is("share.renew.acknowledge.enable", "false"))
        {
            HasDeadLetters = DeadLetterTopic.Length > 0
                && image.Features.GetValueOrDefault(FeatureNames.Share) >= FirstVersionWithDeadLetters
                && broker.Get(ShareAndStreamsDefinitions.GroupShareDlqManagerClassName)
                    is not ("" or "org.apache.kafka.server.share.dlq.NoOpShareGroupDLQManager"),
        };

        // An invalid level shows no aborted records.
        bool readsAll = Text("share.isolation.level") is "" or "read_uncommitted";
        return new(image, limits, readsAll ? ReadLimit.HighWatermark : ReadLimit.LastStableOffset);
    }

    private int Bounded(string name, int broker, int least, int most) =>
        int.TryParse(Text(name), NumberStyles.Integer, CultureInfo.InvariantCulture, out int value)
            ? int.Clamp(value, least, int.Max(least, most)) : broker;

    private bool Is(string name, string value) => string.Equals(Text(name), value, StringComparison.OrdinalIgnoreCase);

    private string Text(string name) =>
        cluster.Image.ConfigsOf(new ConfigResource(ConfigResourceType.Group, groupId)).GetValueOrDefault(name, "").Trim();

    private sealed record Known(MetadataImage Image, DeliveryLimits Limits, ReadLimit ReadLimit);
}
