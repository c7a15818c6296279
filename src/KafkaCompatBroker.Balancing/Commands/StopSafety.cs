using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Balancing.Commands;

/// <summary>The controller quorum as its leader sees it.</summary>
/// <param name="Voters">The ids of all voters.</param>
/// <param name="CaughtUp">Those that have recently had the whole log.</param>
/// <param name="IsDynamic">Whether voters can be removed (KIP-853).</param>
public sealed record QuorumState(IReadOnlyList<int> Voters, IReadOnlyList<int> CaughtUp, bool IsDynamic)
{
    /// <summary>Whether the quorum still has a majority that is caught up after a voter has been removed.</summary>
    public bool KeepsMajorityWithout(int id) => 2 * CaughtUp.Count(voter => voter != id) > Voters.Count - 1;
}

/// <summary>Decides whether a node may stop. Other nodes in maintenance count as stopped, because they may stop at any moment.</summary>
internal static class StopSafety
{
    private const int TopicsNamedMax = 10;

    /// <summary>What a stop of this node harms however long one waits; null for nothing.</summary>
    public static string? FindUnavoidable(BalanceView view, QuorumState quorum, int id) =>
        TopicsWhere(view, id, static (partition, needed) => partition.Replicas.Length <= needed) is { } topics
            ? $"these topics have no replica to spare: {topics}"
            : quorum.Voters.Contains(id) && quorum.Voters.Count < 3 ? "the controller quorum has no voter to spare" : null;

    /// <summary>What a stop of this node would harm now, but not when the other nodes are in sync; null for nothing.</summary>
    public static string? FindAvoidable(BalanceView view, QuorumState quorum, int id)
    {
        HashSet<int> stopped = [id, .. view.Image.Brokers.Keys.Where(view.Image.IsInMaintenance)];
        string? topics = TopicsWhere(view, id, (partition, needed) => partition.Isr.Count(other => !stopped.Contains(other))
            < Math.Min(needed, partition.Replicas.Length - partition.AddingReplicas.Length - 1));
        if (topics is not null) return $"these topics would have too few in-sync replicas: {topics}";
        int majority = Math.Min((quorum.Voters.Count / 2) + 1, quorum.Voters.Count - 1);
        return quorum.Voters.Contains(id) && quorum.CaughtUp.Count(voter => !stopped.Contains(voter)) < majority
            ? "the controller quorum would lose its majority" : null;
    }

    /// <summary>Why a node in maintenance must not stop yet; null when it may.</summary>
    public static string? FindObstacle(BalanceView view, QuorumState quorum, int id) => FindAvoidable(view, quorum, id)
        ?? (TopicsWhere(view, id, (partition, _) =>
            partition.Leader == id && partition.Isr.Any(other => !view.Image.IsInMaintenance(other)))
            is { } topics ? $"it still leads partitions of {topics}" : null);

    public static string Abridge(IReadOnlyCollection<string> names) =>
        string.Join(", ", names.Take(TopicsNamedMax)) + (names.Count > TopicsNamedMax ? $" and {names.Count - TopicsNamedMax} more" : "");

    private static string? TopicsWhere(BalanceView view, int id, Func<PartitionImage, int, bool> isAffected)
    {
        string[] names =
        [
            .. from topic in view.Image.TopicsByName.Values
               let needed = view.MinInSync(topic)
               where topic.Partitions.Any(partition => partition.Replicas.Contains(id) && isAffected(partition, needed))
               select topic.Name,
        ];
        Array.Sort(names, StringComparer.Ordinal);
        return names.Length == 0 ? null : Abridge(names);
    }
}
