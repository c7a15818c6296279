using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using Described = KafkaCompatBroker.Protocol.Messages.StreamsGroupDescribeResponse.DescribedGroup;
using Node = KafkaCompatBroker.Protocol.Messages.StreamsGroupDescribeResponse.TopologyDescriptionNode;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>What kafka-streams-groups --describe prints.</summary>
internal static class StreamsReports
{
    private const sbyte SourceNode = 1;
    private const sbyte SinkNode = 3;

    public static void Print(GroupCommand command, Described group)
    {
        if (command.Given.Has("topology")) PrintTopology(command.Context, group);
        else if (command.Given.Has("state")) PrintState(command, group);
        else if (command.Given.Has("members")) PrintMembers(command, group);
        else PrintOffsets(command, group);
    }

    private static void SayIfEmpty(GroupCommand command, Described group)
    {
        if (group.Members.Length == 0) command.PrintError($"Streams group '{group.GroupId}' has no active members.");
    }

    private static void PrintState(GroupCommand command, Described group)
    {
        SayIfEmpty(command, group);
        TextTable table = new(
            Column.Names("GROUP"), new("COORDINATOR (ID)", 25, Grows: true), new("STATE", 25),
            new("GROUP-EPOCH", 15, IsShown: command.IsVerbose), new("TARGET-ASSIGNMENT-EPOCH", 25, IsShown: command.IsVerbose),
            new("#MEMBERS", 0));
        table.Add(
            group.GroupId, command.CoordinatorOf(group.GroupId), group.GroupState, $"{group.GroupEpoch}", $"{group.AssignmentEpoch}",
            $"{group.Members.Length}");
        table.Write(command.Context);
    }

    private static void PrintMembers(GroupCommand command, Described group)
    {
        if (group.Members.Length == 0) return;
        bool isVerbose = command.IsVerbose;
        TextTable table = new(
            Column.Names("GROUP"), new("TARGET-ASSIGNMENT-EPOCH", 25, IsShown: isVerbose), new("TOPOLOGY-EPOCH", 14, IsShown: isVerbose),
            Column.Names("MEMBER"), new("MEMBER-PROTOCOL", 15, IsShown: isVerbose), new("MEMBER-EPOCH", 15, IsShown: isVerbose),
            Column.Names("PROCESS"), Column.Names("CLIENT-ID"), new("ASSIGNMENTS", 0));
        foreach (StreamsGroupDescribeResponse.Member member in group.Members)
        {
            table.Add(
                group.GroupId, $"{group.AssignmentEpoch}", TextTable.Cell(group.Topology?.Epoch), member.MemberId,
                member.IsClassic ? "classic" : "streams", $"{member.MemberEpoch}", member.ProcessId, member.ClientId,
                Tasks("", member.Assignment) + (isVerbose ? Tasks("TARGET-", member.TargetAssignment) : ""));
        }

        table.Write(command.Context);
    }

    private static string Tasks(string prefix, StreamsGroupDescribeResponse.AssignmentData assignment)
    {
        return Of("ACTIVE", assignment.ActiveTasks) + Of("STANDBY", assignment.StandbyTasks) + Of("WARMUP", assignment.WarmupTasks);

        string Of(string role, StreamsGroupDescribeResponse.TaskIds[] tasks) => tasks.Length == 0 ? ""
            : $"{prefix}{role}: "
                + string.Concat(tasks.Select(static task => $"{task.SubtopologyId}:[{string.Join(',', task.Partitions)}]; "));
    }

    private static void PrintOffsets(GroupCommand command, Described group)
    {
        HashSet<TopicPartition> partitions =
        [
            .. from tasks in @group.Members.SelectMany(static member => member.Assignment.ActiveTasks)
               join part in @group.Topology?.Subtopologies ?? [] on tasks.SubtopologyId equals part.SubtopologyId
               from topic in part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static topic => topic.Name))
               from partition in PartitionLists.Of(topic, tasks.Partitions)
               select partition,
        ];

        // A task reads only those of its topics that have a partition of its number.
        partitions.IntersectWith(command.Client.Partitions(partitions.Select(static partition => partition.Topic)));
        if (partitions.Count == 0) return;
        Dictionary<TopicPartition, CommittedOffset> committed = GroupOffsets.Committed(command.Client, group.GroupId);
        Dictionary<TopicPartition, long> starts = PartitionOffsets.Find(command.Client, partitions, PartitionOffsets.Earliest);
        Dictionary<TopicPartition, long> ends = PartitionOffsets.Find(command.Client, partitions, PartitionOffsets.Latest);
        bool isVerbose = command.IsVerbose;
        TextTable table = new(
            Column.Names("GROUP"), Column.Names("TOPIC"), new("PARTITION", 10), new("CURRENT-OFFSET", 15, IsShown: isVerbose),
            new("LEADER-EPOCH", 15, IsShown: isVerbose), new("LOG-END-OFFSET", 15, IsShown: isVerbose),
            new("OFFSET-LAG", isVerbose ? 15 : 0));
        foreach (TopicPartition topicPartition in partitions.InOrder())
        {
            CommittedOffset? offset = committed.TryGetValue(topicPartition, out CommittedOffset known) ? known : null;
            table.Add(
                group.GroupId, topicPartition.Topic, $"{topicPartition.Partition}", TextTable.Cell(offset?.Offset),
                TextTable.CellUnlessNegative(offset?.LeaderEpoch), $"{ends[topicPartition]}",
                    $"{ends[topicPartition] - (offset?.Offset ?? starts[topicPartition])}");
        }

        table.Write(command.Context);
    }

    private static void PrintTopology(ToolContext context, Described group)
    {
        StreamsGroupDescribeResponse.TopologyDescriptionData topology = group.TopologyDescription
            ?? throw new ToolFailure($"The broker has no topology description of the streams group '{group.GroupId}'.");
        context.Out.WriteLine("Topologies:");
        foreach (var part in topology.Subtopologies) PrintNodes(context, part.SubtopologyId, part.Nodes);
        int number = topology.Subtopologies.Length;
        foreach (var store in topology.GlobalStores)
        {
            PrintNodes(context, $"{number++} for global store (will not generate tasks)", [store.Source, store.Processor]);
        }
    }

    private static void PrintNodes(ToolContext context, string title, Node[] nodes)
    {
        Line($"   Sub-topology: {title}");
        foreach (Node node in nodes)
        {
            Line(node.NodeType switch
            {
                SourceNode => $"    Source: {node.Name} (topics: [{Names(node.SourceTopics, "")}])",
                SinkNode => $"    Sink: {node.Name} (topic: {node.SinkTopic ?? "null"})",
                _ => $"    Processor: {node.Name} (stores: [{Names(node.Stores, "")}])",
            });
            IEnumerable<string> before = nodes.Where(other => other.Successors.Contains(node.Name)).Select(static node => node.Name);
            if (node.NodeType != SinkNode) Line($"      --> {Names(node.Successors, "none")}");
            if (node.NodeType != SourceNode) Line($"      <-- {Names(before, "none")}");
        }

        context.Out.WriteLine();

        void Line(string text) => context.Out.WriteLine(context.Printable(text));
    }

    private static string Names(IEnumerable<string> names, string none) =>
        string.Join(", ", names.Order(StringComparer.Ordinal).DefaultIfEmpty(none));
}
