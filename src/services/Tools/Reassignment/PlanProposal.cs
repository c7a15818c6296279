using KafkaCompatBroker.Client;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using Node = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseBroker;

namespace KafkaCompatBroker.Tools.Reassignment;

/// <summary>Proposes brokers for the partitions of topics, as the controller places new ones.</summary>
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
        PlacementBroker[] usable = Describe([.. moves.Brokers().Where(broker => brokers.Contains(broker.NodeId))], ignoresRacks);
        foreach (int unknown in brokers.Except(usable.Select(static broker => broker.Id)))
        {
            context.Log("WARN", $"Broker {unknown} is not among those that run, and gets no replicas.");
        }

        if (usable.Length == 0)
        {
            throw new ToolFailure($"{NoBroker}\n{new ServerErrorException(ErrorCode.InvalidReplicationFactor, NoBroker).WithName}\n");
        }

        Dictionary<TopicPartition, int[]> proposed = [];
        foreach (IGrouping<string, KeyValuePair<TopicPartition, int[]>> topic in present.GroupBy(static assignment => assignment.Key.Topic))
        {
            int factor = topic.First().Value.Length;
            if (factor > usable.Length)
            {
                throw new ToolFailure(
                    $"The target replication factor of {factor} cannot be reached because only {usable.Length} broker(s) are registered "
                    + "or some brokers have all their log directories cordoned.");
            }

            ReplicaPlacer placer = new(usable, topic.Key);
            foreach (TopicPartition name in topic.Select(static assignment => assignment.Key).OrderBy(static name => name.Partition))
            {
                proposed[name] = placer.Place(name.Partition, factor, minInSyncReplicas: factor);
            }
        }

        context.Out.WriteLine($"Current partition replica assignment\n{ReassignPartitionsTool.Describe(moves, present)}\n");
        context.Out.WriteLine(
            $"Proposed partition reassignment configuration\n{ReassignmentPlan.Write(proposed, new Dictionary<ReplicaPlace, string>())}");
    }

    private static PlacementBroker[] Describe(Node[] brokers, bool ignoresRacks)
    {
        int without = brokers.Count(static broker => broker.Rack is null);
        if (!ignoresRacks && without > 0 && without < brokers.Length)
        {
            throw new ToolFailure(
                "Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack "
                    + "information.");
        }

        return brokers.ToArray(broker => new PlacementBroker(broker.NodeId, ignoresRacks ? null : broker.Rack));
    }

    private static IEnumerable<T> Repeated<T>(IEnumerable<T> items) => items.GroupBy(static item => item)
        .Where(static same => same.Count() > 1).Select(static same => same.Key);
}
