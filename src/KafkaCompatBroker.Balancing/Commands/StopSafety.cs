using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Commands;

/// <summary>The controller quorum as its leader sees it.</summary>
/// <param name="Voters">The ids of all voters.</param>
/// <param name="CaughtUp">Those that have recently had the whole log.</param>
/// <param name="IsDynamic">Whether voters can be removed (KIP-853).</param>
public sealed record QuorumState(IReadOnlyList<int> Voters, IReadOnlyList<int> CaughtUp, bool IsDynamic)
{
    // A voter that follows is caught up twice a second; one that has just stopped must not count for long.
    private const long LagMsMax = 2_000;

    /// <param name="voters">Each voter, and when it last had the whole log by the leader's clock.</param>
    /// <param name="isDynamic">Whether voters can be removed.</param>
    public static QuorumState Of(IReadOnlyList<(int Id, long CaughtUpMs)> voters, bool isDynamic)
    {
        // The leader is always caught up, so the latest time is the present on its clock.
        long nowMs = voters.Select(static voter => voter.CaughtUpMs).DefaultIfEmpty().Max();
        return new(
            voters.ToArray(static voter => voter.Id),
            voters.Where(voter => nowMs - voter.CaughtUpMs <= LagMsMax).ToArray(static voter => voter.Id),
            isDynamic);
    }

    /// <summary>Whether the quorum still has a majority that is caught up after a voter has been removed.</summary>
    public bool KeepsMajorityWithout(int id) => 2 * CaughtUp.Count(voter => voter != id) > Voters.Count - 1;
}

/// <summary>What the stop of a node would harm.</summary>
/// <param name="Partitions">Those that would lose their leader or min.insync.replicas; empty if it is the quorum.</param>
/// <param name="Reason">A clause that names their topics, or explains the quorum.</param>
public sealed record StopHarm(IReadOnlyList<TopicPartition> Partitions, string Reason);

/// <summary>
/// The one rule for whether a node may stop, for maintenance and for /health/stoppable. Other nodes in maintenance count as stopped,
/// because they may stop at any moment.
/// </summary>
/// <param name="image">The metadata.</param>
/// <param name="minInSync">The min.insync.replicas of a topic, not limited by its replication factor.</param>
/// <param name="quorum">The quorum.</param>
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
        HashSet<int> stopped = [id, .. image.Brokers.Keys.Where(image.IsInMaintenance)];
        if (Where("these topics would have too few in-sync replicas:", HasTooFew) is { } ofTopics) return ofTopics;

        int majority = Math.Min((quorum.Voters.Count / 2) + 1, quorum.Voters.Count - 1);
        int others = quorum.CaughtUp.Count(voter => !stopped.Contains(voter));
        if (!quorum.Voters.Contains(id) || others >= majority) return null;
        string count = $"of {quorum.Voters.Count} controllers {majority} are needed, and {others} others";
        return new([], $"the controller quorum would lose its majority: {count} have all metadata and are not in maintenance");

        bool HasTooFew(PartitionImage partition, int needed) => partition.Isr.Count(other => !stopped.Contains(other))
            < Math.Min(needed, partition.Replicas.Length - 1);
    }

    /// <summary>Why a node in maintenance must not stop yet; null when it may.</summary>
    public StopHarm? FindObstacle() => FindAvoidable() ?? Where(
        "it still leads partitions of", (partition, _) =>
            partition.Leader == id && partition.Isr.Any(other => !image.IsInMaintenance(other)));

    internal static string Abridge(IReadOnlyCollection<string> names) =>
        string.Join(", ", names.Take(TopicsNamedMax)) + (names.Count > TopicsNamedMax ? $" and {names.Count - TopicsNamedMax} more" : "");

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
