using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using Node = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseBroker;

namespace KafkaCompatBroker.Tools.Reassignment;

/// <summary>Proposes brokers for the partitions of topics: leaders in turn, and the replicas of a partition on different racks.</summary>
internal static class PlanProposal
{
    private const string NoBroker = "All brokers are currently fenced, or have all their log directories cordoned.";

    public static void Print(ToolContext context, ClusterMoves moves, string file, GivenOptions given)
    {
        int[] brokers = given.Required("broker-list").Split(',', StringSplitOptions.TrimEntries).ToArray(text =>
            int.TryParse(text, out int id) ? id : throw new ToolFailure($"For input string: \"{text}\""));
        if (brokers.Distinct().Count() < brokers.Length)
        {
            throw new ToolFailure($"Broker list contains duplicate entries: [{string.Join(", ", Repeated(brokers))}]");
        }

        string[] topics = (Json.ReadList(file, "topics") ?? []).ToArray(static element => element.Field("topic").Text());
        if (topics.Distinct().Count() < topics.Length)
        {
            throw new ToolFailure($"List of topics to reassign contains duplicate entries: [{string.Join(", ", Repeated(topics))}]");
        }

        Dictionary<TopicPartition, int[]> present = moves.Replicas(topics);
        bool ignoresRacks = given.Has("disable-rack-aware");
        List<Node> ring = Ring([.. moves.Brokers().Where(broker => brokers.Contains(broker.NodeId))], ignoresRacks);
        foreach (int unknown in brokers.Except(ring.Select(static broker => broker.NodeId)))
        {
            context.Log("WARN", $"Broker {unknown} is not among those that run, and gets no replicas.");
        }

        if (ring.Count == 0)
        {
            throw new ToolFailure($"{NoBroker}\n{new ServerErrorException(ErrorCode.InvalidReplicationFactor, NoBroker).WithName}\n");
        }

        Dictionary<TopicPartition, int[]> proposed = [];
        foreach (IGrouping<string, KeyValuePair<TopicPartition, int[]>> topic in present.GroupBy(static assignment => assignment.Key.Topic))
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
            {
                // Where racks differ in size, the ring ends with neighbours of one rack.
                IEnumerable<Node> turned = Enumerable.Range(start + partition.Partition, ring.Count).Select(at => ring[at % ring.Count]);
                proposed[partition] = [.. RackByRack(turned, ignoresRacks).Take(factor).Select(static broker => broker.NodeId)];
            }
        }

        context.Out.WriteLine($"Current partition replica assignment\n{ReassignPartitionsTool.Describe(moves, present)}\n");
        context.Out.WriteLine(
            $"Proposed partition reassignment configuration\n{ReassignmentPlan.Write(proposed, new Dictionary<ReplicaPlace, string>())}");
    }

    /// <summary>Orders the brokers so that neighbours are on different racks as far as possible.</summary>
    private static List<Node> Ring(Node[] brokers, bool ignoresRacks)
    {
        int without = brokers.Count(static broker => broker.Rack is null);
        if (!ignoresRacks && without > 0 && without < brokers.Length)
        {
            throw new ToolFailure(
                "Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack "
                    + "information.");
        }

        return [.. RackByRack(brokers.OrderBy(static broker => broker.NodeId), ignoresRacks)];
    }

    private static IEnumerable<Node> RackByRack(IEnumerable<Node> brokers, bool ignoresRacks) =>
        brokers.GroupBy(broker => ignoresRacks ? null : broker.Rack).SelectMany(static rack => rack.Index())
            .OrderBy(static indexed => indexed.Index).Select(static indexed => indexed.Item);

    private static IEnumerable<T> Repeated<T>(IEnumerable<T> items) => items.GroupBy(static item => item)
        .Where(static same => same.Count() > 1).Select(static same => same.Key);
}
