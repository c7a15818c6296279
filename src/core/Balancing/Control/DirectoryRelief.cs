using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>Decides on a broker which replica leaves a full log directory for another one. The controller sees only their sum.</summary>
public static class DirectoryRelief
{
    /// <summary>
    /// The largest replica of a directory above the limit that fits into the emptiest other one; null when there is none.
    /// </summary>
    public static (TopicPartition Replica, string Directory)? Choose(
        MetadataImage image, ConfigResolver resolver, DescribeLogDirsResponse response)
    {
        T Setting<T>(ConfigDefinition<T> setting) => OwnSettings.ValueOf(setting, resolver, image.ConfigsOf(ConfigResource.AllBrokers));
        var known = response.Results.Where(static directory => directory is { ErrorCode: ErrorCode.None, TotalBytes: > 0 }).ToArray();
        if (known.Length < 2 || Setting(BalanceDefinitions.Mode) is "manual" || OwnNotes.Of(image).ContainsKey(BalanceNotes.Paused))
        {
            return null;
        }

        int limit = Setting(BalanceDefinitions.DiskPercent);
        var source = known.MinBy(directory => RoomBelow(directory, limit))!;
        var target = known.Where(static directory => !directory.IsCordoned).MaxBy(directory => RoomBelow(directory, limit - 5));
        if (target is null || RoomBelow(source, limit) >= 0) return null;
        var fitting =
            from topic in source.Topics
            from log in topic.Partitions
            where log.PartitionSize > 0 && log.PartitionSize <= RoomBelow(target, limit - 5)
            orderby log.PartitionSize descending
            select ((TopicPartition, string)?)(new TopicPartition(topic.Name, log.PartitionIndex), target.LogDir);
        return fitting.FirstOrDefault();
    }

    private static double RoomBelow(DescribeLogDirsResponse.DescribeLogDirsResult directory, int percent) =>
        directory.UsableBytes - (directory.TotalBytes * (100.0 - percent) / 100);
}
