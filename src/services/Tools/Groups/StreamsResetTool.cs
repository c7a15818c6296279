using System.Text.RegularExpressions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Topics;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>kafka-streams-application-reset.sh: resets a Kafka Streams application so that it reprocesses its input.</summary>
internal static partial class StreamsResetTool
{
    private const string Application = "application-id";
    private const string Inputs = "input-topics";
    private const string Intermediates = "intermediate-topics";
    private const string Internals = "internal-topics";

    public static readonly OptionTable Options = new(
        "Moves the offsets of an application's input topics, to their start by default, and deletes its internal topics. "
            + "Local state and output topics stay. Deleting cannot be undone: look at --dry-run first.",
        [
            new(Application, "ID", "REQUIRED: its application.id."),
            new("bootstrap-server", "SERVERS", "Where to connect. By default as --command-config says, else to localhost:9092."),
            Option.Config,
            new("config-file", "FILE", "The former name of --command-config."),
            new(Inputs, "A,B", "The topics whose offsets are moved."),
            new(Intermediates, "A,B", "Topics that it writes and reads: their offsets go to the end."),
            new(Internals, "A,B", "Deletes only these of the internal topics."),
            new("force", null, "First removes members that the group still has."),
            new("dry-run", null, "Says only what would be done."),
            .. OffsetTargets.Options,
        ]);

    /// <summary>Whether Kafka Streams gives such names to the topics that it makes for an application.</summary>
    public static bool IsInternal(string topic, string application) =>
        topic.StartsWith(application + "-", StringComparison.Ordinal) && InternalEnding().IsMatch(topic);

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        string group = given.Required(Application);
        OffsetTargets.Check(given);
        string? file = given.Value(new RenamedOptions(context, given, RenamedOptions.Usual).Name("command-config", "config-file"));

        // This tool has a default server in Apache Kafka, too. Scripts rely on it, so no variable may lead them to another cluster.
        using ClusterClient client = new(ClusterConnection.Read(context, given.Value("bootstrap-server"), file, []).Settings(context));
        List<ListGroupsResponse.ListedGroup> groups = GroupListing.All(client);
        IReadOnlyList<DescribedMember> members = MembersToRemove(client, given, group, groups);
        List<string> topics = TopicsTool.Find(client, null, withoutInternal: true);
        string[] named = [.. given.Items(Inputs), .. given.Items(Intermediates)];
        List<string> topicsToDelete = TopicsToDelete(context, given, [.. topics.Except(named)], groups);
        if (topicsToDelete.Count > 0 && !given.Has("dry-run")) RequireResettableInputs(given, [.. named.Except(topics)]);
        StringWriter report = new() { NewLine = "\n" };
        Dictionary<TopicPartition, long>? offsets = named.Intersect(topics).Any() ? PlanOffsets(context, client, given, report) : null;

        // Everything is checked; the first change comes after this line.
        if (members.Count > 0) RemoveMembers(context, client, given, members);
        if (given.Has("dry-run"))
        {
            context.Out.WriteLine("----Dry run displays the actions which will be performed when running Streams Reset Tool----");
        }

        if (named.Length == 0) context.Out.WriteLine("No input or intermediate topics specified. Skipping seek.");
        Announce(context.Out, given, topics);
        if (offsets is not null)
        {
            context.Out.Write(report);
            if (!given.Has("dry-run")) GroupOffsets.Alter(client, group, offsets);
            context.Out.WriteLine("Done.");
        }

        context.Say($"Deleting {(given.Has(Internals) ? "specified" : "inferred")} internal topics {JavaText.List(topicsToDelete)}");
        if (!given.Has("dry-run")) TopicsTool.DeleteTopics(client, topicsToDelete);
        context.Out.WriteLine("Done.");
        return named.Except(topics).Any() ? 1 : 0;
    }

    private static List<string> TopicsToDelete(
        ToolContext context, GivenOptions given, List<string> topics, List<ListGroupsResponse.ListedGroup> groups)
    {
        string application = given.Required(Application);
        List<string> inferred = topics.FindAll(topic => IsInternal(topic, application));
        if (given.Items(Internals).Except(inferred).FirstOrDefault() is { } foreign)
        {
            throw new ToolFailure($"ERROR: Invalid topic specified in the --internal-topics option: {foreign}. See a dry run without it.");
        }

        if (given.Has(Internals)) return [.. given.Items(Internals).Distinct()];

        // The topics of the application shop-v2 also begin with "shop-".
        foreach (string other in groups.Select(static group => group.GroupId).Where(id => id.Length > application.Length))
        {
            foreach (string topic in inferred.FindAll(name => IsInternal(name, other) && InternalEnding().IsMatch(name, other.Length + 1)))
            {
                context.Log("WARN", $"{topic} may belong to the application {other} and is kept. Name it in --{Internals} to delete it.");
                inferred.Remove(topic);
            }
        }

        return inferred;
    }

    /// <summary>State that is deleted while the input is not read again cannot be rebuilt.</summary>
    private static void RequireResettableInputs(GivenOptions given, string[] missingTopics)
    {
        if (missingTopics.Length > 0)
        {
            throw new ToolFailure($"ERROR: These topics are not found: {JavaText.List(missingTopics)}. Nothing was changed.");
        }

        bool hasInputs = given.Items(Inputs).Length > 0;
        if (!hasInputs && OffsetTargets.Options.Select(static option => option.Name).Append(Inputs).FirstOrDefault(given.Has) is { } unused)
        {
            throw new ToolFailure($"ERROR: --{unused} was given, but no input topic. Nothing was changed.");
        }
    }

    private static IReadOnlyList<DescribedMember> MembersToRemove(
        ClusterClient client, GivenOptions given, string group, List<ListGroupsResponse.ListedGroup> groups)
    {
        // Members of the streams protocol are not described as consumers, and LeaveGroup cannot remove them.
        if (groups.Exists(listed => listed.GroupId == group && listed is { GroupType: "streams", GroupState: not "Empty" }))
        {
            throw new ToolFailure($"ERROR: Streams group '{group}' is still active. Stop all instances of the application first.");
        }

        IReadOnlyList<DescribedMember> members = GroupCommand.UnlessMissing(() => ConsumerGroups.Describe(client, group))?.Members ?? [];
        return members.Count == 0 || given.Has("force") ? members : throw new ToolFailure(
            $"ERROR: Consumer group '{group}' is still active and has members: {JavaText.List(members.Select(member => member.Id))}. "
            + "Stop all instances of the application first; --force removes members that have ended without leaving.");
    }

    private static void RemoveMembers(ToolContext context, ClusterClient client, GivenOptions given, IReadOnlyList<DescribedMember> members)
    {
        string group = given.Required(Application);
        context.Out.WriteLine($"Force deleting all active members in the group: {group}");
        if (given.Has("dry-run")) return;
        LeaveGroupRequest request = new()
        {
            GroupId = group,
            Members = members.ToArray(static member => new LeaveGroupRequest.MemberIdentity
            {
                MemberId = member.Id,
                GroupInstanceId = member.InstanceId is "" ? null : member.InstanceId,
            }),
        };
        client.CallCoordinator(
            "removeMembersFromConsumerGroup", CoordinatorKind.Group, group, request,
            static response => (response.Members.Select(static member => member.ErrorCode).Prepend(response.ErrorCode)
                .FirstOrDefault(static error => error is not (ErrorCode.None or ErrorCode.UnknownMemberId)), null));
    }

    private static void Announce(TextWriter output, GivenOptions given, List<string> topics)
    {
        string[] inputs = given.Items(Inputs);
        string[] intermediates = given.Items(Intermediates);
        if (intermediates.Length > 0) output.WriteLine($"WARN: `--{Intermediates}` is deprecated and will be removed in a future release");
        if (inputs.Length > 0) output.WriteLine($"Reset-offsets for input topics {JavaText.List(inputs)}");
        if (intermediates.Length > 0) output.WriteLine($"Seek-to-end for intermediate topics {JavaText.List(intermediates)}");
        Skip("input", inputs.Except(topics).ToArray(static topic => $"Topic: {topic}"));
        Skip("intermediate", intermediates.Except(topics).ToArray(static topic => $"Topic:{topic}"));

        void Skip(string kind, string[] lines)
        {
            if (lines.Length > 0) output.WriteLine($"Following {kind} topics are not found, skipping them\n{string.Join('\n', lines)}");
        }
    }

    private static Dictionary<TopicPartition, long> PlanOffsets(
        ToolContext context, ClusterClient client, GivenOptions given, TextWriter output)
    {
        string group = given.Required(Application);
        OffsetTargets targets = new(context, client, given)
        {
            TooLate = partition => output.WriteLine(
                $"Partition {partition.Partition} from topic {partition.Topic} is empty, without a committed record. "
                + "Falling back to latest known offset."),
            Moved = (_, why, offset) => output.WriteLine($"{why}. Value will be set to {offset}"),
        };
        List<TopicPartition> inputs = client.Partitions(given.Items(Inputs));
        if (inputs.Count > 0) output.WriteLine($"Following input topics offsets will be reset to (for consumer group {group})");
        Dictionary<TopicPartition, long> current =
            GroupOffsets.Of(client, group).UnionBy(targets.Ends(inputs), static offset => offset.Key).ToDictionary();
        Dictionary<TopicPartition, long> offsets = given.Value("from-file") is { } file
            ? targets.WithinLogs(ReadOffsets(file, group, inputs))
            : targets.Find(inputs, current) ?? PartitionOffsets.Find(client, inputs, PartitionOffsets.Earliest);
        foreach (TopicPartition partition in offsets.Keys.InHashOrder())
        {
            output.WriteLine($"Topic: {partition.Topic} Partition: {partition.Partition} Offset: {offsets[partition]}");
        }

        Dictionary<TopicPartition, long> ends = targets.Ends(client.Partitions(given.Items(Intermediates)));
        if (ends.Count > 0) output.WriteLine($"Following intermediate topics offsets will be reset to end (for consumer group {group})");
        foreach ((TopicPartition partition, long end) in ends)
        {
            output.WriteLine($"Topic: {partition.Topic}");
            offsets[partition] = end;
        }

        return offsets;
    }

    private static Dictionary<TopicPartition, long> ReadOffsets(string file, string group, List<TopicPartition> inputs)
    {
        Dictionary<TopicPartition, long> plan = OffsetPlan.Read(file, group).GetValueOrDefault(group, []);
        return inputs.Except(plan.Keys).ToArray() is [_, ..] missing
            ? throw new ToolFailure($"ERROR: {file} has no offset for {string.Join(", ", missing)}. Nothing was changed.")
            : inputs.ToDictionary(static partition => partition, partition => plan[partition]);
    }

    [GeneratedRegex(@"-(changelog|repartition|(subscription-(registration|response)|"
        + @"KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+)-topic)$")]
    private static partial Regex InternalEnding();
}
