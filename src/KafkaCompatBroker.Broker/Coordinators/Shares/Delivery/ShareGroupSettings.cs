using System.Collections.Immutable;
using System.Globalization;
using System.Xml;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>The properties by which a share group reads, as they are now.</summary>
internal sealed class ShareGroupSettings(ClusterView cluster)
{
    /// <summary>As in ListOffsets.</summary>
    public const long End = -1;

    private const long Start = -2;
    private const string ByDuration = "by_duration:";

    public DeliveryLimits LimitsOf(string groupId)
    {
        ImmutableSortedDictionary<string, string> group = Of(groupId);
        ConfigValues broker = cluster.BrokerValues();
        return new(
            Bounded(group, "share.partition.max.record.locks", broker.Int("group.share.partition.max.record.locks"),
                broker.Int("group.share.min.partition.max.record.locks"), broker.Int("group.share.max.partition.max.record.locks")),
            Bounded(group, "share.delivery.count.limit", broker.Int("group.share.delivery.count.limit"),
                broker.Int("group.share.min.delivery.count.limit"), broker.Int("group.share.max.delivery.count.limit")),
            Bounded(group, "share.record.lock.duration.ms", broker.Int("group.share.record.lock.duration.ms"),
                broker.Int("group.share.min.record.lock.duration.ms"), broker.Int("group.share.max.record.lock.duration.ms")),
            !string.Equals(group.GetValueOrDefault("share.renew.acknowledge.enable"), "false", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>How far members may see.</summary>
    public ReadLimit ReadLimitOf(string groupId) =>
        string.Equals(Of(groupId).GetValueOrDefault("share.isolation.level"), "read_committed", StringComparison.OrdinalIgnoreCase)
            ? ReadLimit.LastStableOffset : ReadLimit.HighWatermark;

    /// <summary>
    /// Where a group begins that has read nothing: <see cref="End"/>, the start (-2), or a time in milliseconds since 1970.
    /// </summary>
    public long BeginningOf(string groupId, long nowMs)
    {
        string reset = Of(groupId).GetValueOrDefault("share.auto.offset.reset", "latest");
        if (!reset.StartsWith(ByDuration, StringComparison.Ordinal)) return reset == "earliest" ? Start : End;
        try
        {
            return Math.Max(0, nowMs - (long)XmlConvert.ToTimeSpan(reset[ByDuration.Length..].ToUpperInvariant()).TotalMilliseconds);
        }
        catch (OverflowException)
        {
            // Longer than there are clocks.
            return Start;
        }
    }

    private static int Bounded(ImmutableSortedDictionary<string, string> group, string name, int broker, int least, int most) =>
        int.TryParse(group.GetValueOrDefault(name), NumberStyles.Integer, CultureInfo.InvariantCulture, out int value)
            ? int.Clamp(value, least, int.Max(least, most)) : broker;

    private ImmutableSortedDictionary<string, string> Of(string groupId) =>
        cluster.Image.ConfigsOf(new ConfigResource(ConfigResourceType.Group, groupId));
}
