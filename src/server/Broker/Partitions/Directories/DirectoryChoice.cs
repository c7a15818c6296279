using System.Collections.Concurrent;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Chooses the log directory of a new replica: the one an administrator requested (KIP-113), else the one the controller assigned
/// (KIP-858), else the one with the fewest logs, avoiding cordoned directories if possible (KIP-1066). Thread-safe. Requested directories
/// are not persisted.
/// </summary>
public sealed class DirectoryChoice(BrokerConfig config, LogStore logs)
{
    private const int PreferredMax = 100_000;
    private const string All = "*";

    // Outweighs a difference of one log but not of two, so a new disk is still filled first.
    private const double RecentLeaderWeight = 1.5;

    private readonly ConcurrentDictionary<TopicPartition, string> _preferred = new();

    /// <summary>Sets the preferred directory of a replica that is not on this broker yet.</summary>
    public void SetPreferred(TopicPartition name, LogDirectory directory)
    {
        if (_preferred.Count < PreferredMax || _preferred.ContainsKey(name)) _preferred[name] = directory.Path;
    }

    /// <summary>
    /// Whether the controller has recorded a directory as cordoned. The controller places replicas by that record, so it is what clients
    /// are shown.
    /// </summary>
    public bool IsRecordedAsCordoned(MetadataImage image, LogDirectory directory) =>
        image.Brokers.GetValueOrDefault(config.NodeId) is { CordonedLogDirs.IsDefaultOrEmpty: false } broker
        && broker.CordonedLogDirs.Contains(directory.Id);

    /// <summary>Whether this broker's configuration cordons a directory. The next heartbeat reports that to the controller.</summary>
    public bool IsCordoned(MetadataImage image, LogDirectory directory)
    {
        if (!RecordVersions.KeepsCordons(image.MetadataVersion)) return false;
        string? text = config.Resolver.UsableValue("cordoned.log.dirs", image.DynamicConfigsOf(config.NodeId));
        return ConfigText.SplitList(text ?? "").Any(path => path == All || DirectoryPath.Of(path) == directory.Path);
    }

    /// <summary>The directory for a replica that is not on the disk; null when none is usable.</summary>
    /// <exception cref="StorageException">
    /// The replica is in an offline directory, and an empty replica elsewhere must not replace it.
    /// </exception>
    public LogDirectory? For(MetadataImage image, TopicPartition name, PartitionImage partition)
    {
        Uuid assigned = partition.Directories[Array.IndexOf(partition.Replicas, config.NodeId)];
        LogDirectory[] usable =
            [.. logs.Directories.Where(directory => !directory.IsOffline && config.LogDirectories.Contains(directory.Path))];
        if (_preferred.TryRemove(name, out string? path) && usable.FirstOrDefault(directory => directory.Path == path) is { } preferred)
        {
            return preferred;
        }

        if (usable.FirstOrDefault(directory => directory.Id == assigned) is { } placed) return placed;

        // A replica that was withdrawn when the broker stopped is in one of its directories too.
        bool wasPlaced = !assigned.IsReserved || assigned == Uuid.LostDirectory;
        if (wasPlaced && logs.Directories.FirstOrDefault(static directory => directory.IsOffline) is { } failed)
        {
            throw failed.Failure!;
        }

        LogDirectory[] open = Array.FindAll(usable, directory => !IsCordoned(image, directory));
        if (open.Length < 2) return open.FirstOrDefault() ?? usable.MinBy(Load);

        // Brokers lead in turn and directories fill in turn, so by the count alone one directory may get all leaders of a topic.
        string?[] recent = partition.Replicas is [int leader, _, ..] && leader == config.NodeId
            ? [.. DirectoriesOfEarlierLeaders(image, name).Take(open.Length - 1)] : [];
        return open.MinBy(directory =>
            (directory.Disk.IsStalled, directory.LogCount + (recent.Contains(directory.Path) ? RecentLeaderWeight : 0)));
    }

    // A stalled directory is the last choice.
    private static (bool, int) Load(LogDirectory directory) => (directory.Disk.IsStalled, directory.LogCount);

    /// <summary>The directories of the topic's lower partitions whose preferred leader is this broker, the nearest first.</summary>
    private IEnumerable<string?> DirectoriesOfEarlierLeaders(MetadataImage image, TopicPartition name)
    {
        TopicImage? topic = image.Topic(name.Topic);
        for (int index = name.Partition - 1; index >= 0; index--)
        {
            if (topic?.Partition(index)?.Replicas[0] == config.NodeId) yield return logs.Find(new(name.Topic, index))?.LogDirectory;
        }
    }
}
