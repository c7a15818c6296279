using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Reassignment;

/// <summary>Proposes brokers for the partitions of topics: leaders in turn, and the replicas of a partition on different racks.</summary>
internal static class PlanProposal
{
    public static void Print(ToolContext context, ClusterMoves moves, string file, GivenOptions given)
    {
        int[] brokers = [.. given.Required("broker-list").Split(',', StringSplitOptions.TrimEntries).Select(one =>
            int.TryParse(one, out int id) ? id : throw given.Refuse($"Cannot parse argument '{one}' of option broker-list"))];
        if (brokers.Distinct().Count() < brokers.Length)
            throw new ToolFailure($"Broker list contains duplicate entries: [{string.Join(", ", Repeated(brokers))}]");
        string[] topics = [.. Json.ReadFile(file).Field("topics").Items().Select(static one => one.Field("topic").Text())];
        if (topics.Distinct().Count() < topics.Length)
            throw new ToolFailure($"List of topics to reassign contains duplicate entries: [{string.Join(", ", Repeated(topics))}]");
        Dictionary<TopicPartition, int[]> present = moves.Replicas(topics);
        List<int> ring = Ring([.. moves.Brokers().Where(one => brokers.Contains(one.NodeId))], given.Has("disable-rack-aware"));
        Dictionary<TopicPartition, int[]> proposed = [];
        foreach (IGrouping<string, KeyValuePair<TopicPartition, int[]>> topic in present.GroupBy(static one => one.Key.Topic))
        {
            int factor = topic.First().Value.Length;
            if (factor > ring.Count)
            {
                throw new ToolFailure(
                    $"The target replication factor of {factor} cannot be reached because only {ring.Count} broker(s) are registered "
                    + "or some brokers have all their log directories cordoned.");
            }

            int start = Random.Shared.Next(ring.Count);
            foreach ((TopicPartition partition, int[] _) in topic)
                proposed[partition] = [.. Enumerable.Range(start + partition.Partition, factor).Select(at => ring[at % ring.Count])];
        }

        context.Out.WriteLine($"Current partition replica assignment\n{ReassignPartitionsTool.Describe(moves, present)}\n");
        context.Out.WriteLine(
            $"Proposed partition reassignment configuration\n{ReassignmentPlan.Write(proposed, new Dictionary<ReplicaPlace, string>())}");
    }

    /// <summary>The brokers so that neighbours are on different racks as far as that can be.</summary>
    private static List<int> Ring(MetadataResponse.MetadataResponseBroker[] brokers, bool ignoresRacks)
    {
        int without = brokers.Count(static one => one.Rack is null);
        if (!ignoresRacks && without > 0 && without < brokers.Length)
        {
            throw new ToolFailure(
                "Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack "
                    + "information.");
        }

        return
        [
            .. brokers.GroupBy(one => ignoresRacks ? null : one.Rack).SelectMany(static rack => rack.OrderBy(static one => one.NodeId)
                .Select(static (one, turn) => (one, turn))).OrderBy(static one => one.turn)
                    .ThenBy(static one => one.one.Rack, StringComparer.Ordinal)
                .Select(static one => one.one.NodeId),
        ];
    }

    private static IEnumerable<T> Repeated<T>(IEnumerable<T> items) => items.GroupBy(static one => one)
        .Where(static one => one.Count() > 1).Select(static one => one.Key);
}
