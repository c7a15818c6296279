using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Commands;

/// <summary>What the stop of a node would harm.</summary>
/// <param name="Partitions">Those that would lose their leader or min.insync.replicas; empty if it is the quorum.</param>
/// <param name="Reason">A clause that names their topics, or explains the quorum.</param>
public sealed record StopHarm(IReadOnlyList<TopicPartition> Partitions, string Reason);

/// <summary>
/// The one rule for whether a node may stop, for maintenance and for /health/stoppable. Other nodes in maintenance count as stopped,
/// because they may stop at any moment.
/// </summary>
/// <param name="minInSync">The min.insync.replicas of a topic, not limited by its replication factor.</param>
/// <param name="id">The node.</param>
public sealed class StopSafety(MetadataImage image, Func<TopicImage, int> minInSync, QuorumState quorum, int id)
{
    private const int TopicsNamedMax = 10;

    /// <summary>What the stop harms however long one waits; null for nothing.</summary>
    public StopHarm? FindUnavoidable()
    {
        StopHarm? ofTopics =
            Where("these topics have no replica to spare:", static (partition, needed) => partition.Replicas.Length <= needed);
        if (ofTopics is not null) return ofTopics;
        return quorum.Voters.Contains(id) && quorum.Voters.Count < 3 ? new([], "the controller quorum has no voter to spare") : null;
    }

    /// <summary>What the stop would harm now, but not when the other nodes are in sync; null for nothing.</summary>
    public StopHarm? FindAvoidable()
    {
        HashSet<int> stopped = [id, .. image.Brokers.Keys.Concat(quorum.Voters).Where(image.IsInMaintenance)];
        if (Where("these topics would have too few in-sync replicas:", HasTooFew) is { } ofTopics)
        {
            PartitionImage[] partitions = ofTopics.Partitions.ToArray(each => image.Topic(each.Topic)!.Partitions[each.Partition]);
            IEnumerable<int> missing = partitions.SelectMany(partition => partition.Replicas.Except(partition.Isr.Except(stopped)));
            return ofTopics with { Reason = ofTopics.Reason + Explain(missing) };
        }

        int majority = Math.Min((quorum.Voters.Count / 2) + 1, quorum.Voters.Count - 1);
        int others = quorum.CaughtUp.Count(voter => !stopped.Contains(voter));
        if (!quorum.Voters.Contains(id) || others >= majority) return null;
        string count = $"of {quorum.Voters.Count} controllers {majority} are needed, and {others} others";
        string causes = Explain(quorum.Voters.Except(quorum.CaughtUp.Except(stopped)));
        return new([], $"the controller quorum would lose its majority: {count} have all metadata and are not in maintenance{causes}");

        bool HasTooFew(PartitionImage partition, int needed) => partition.Isr.Count(other => !stopped.Contains(other))
            < Math.Min(needed, partition.Replicas.Length - 1);
    }

    /// <summary>Why a node in maintenance must not stop yet; null when it may.</summary>
    public StopHarm? FindObstacle() => FindAvoidable() ?? Where(
        "it still leads partitions of", (partition, _) =>
            partition.Leader == id && partition.Isr.Any(other => !image.IsInMaintenance(other)));

    internal static string Abridge(IReadOnlyCollection<string> names) =>
        string.Join(", ", names.Take(TopicsNamedMax)) + (names.Count > TopicsNamedMax ? $" and {names.Count - TopicsNamedMax} more" : "");

    private string Explain(IEnumerable<int> missing) => string.Concat(missing.Except([id]).Order().Select(other =>
        image.IsInMaintenance(other) ? $"; node {other} is in maintenance, which kafka-broker nodes resume {other} ends"
        : $"; node {other} is down or behind"));

    private StopHarm? Where(string beginning, Func<PartitionImage, int, bool> isAffected)
    {
        List<TopicPartition> affected = [];
        foreach (TopicImage topic in image.TopicsByName.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            int? needed = null;
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                if (!partition.Replicas.Contains(id)) continue;
                if (isAffected(partition, needed ??= minInSync(topic))) affected.Add(new(topic.Name, index));
            }
        }

        string[] topics = [.. affected.Select(static partition => partition.Topic).Distinct()];
        return affected.Count == 0 ? null : new(affected, $"{beginning} {Abridge(topics)}");
    }
}
