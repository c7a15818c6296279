using System.Text.RegularExpressions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Topics;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>kafka-streams-application-reset.sh: lets an application of Kafka Streams begin anew.</summary>
internal static partial class StreamsResetTool
{
    private const string Application = "application-id";
    private const string Inputs = "input-topics";
    private const string Intermediates = "intermediate-topics";
    private const string Internals = "internal-topics";

    private static readonly OptionTable Options = new(
        "Moves the offsets of an application's input topics, to their start unless told otherwise, and deletes its internal topics. "
            + "Local state and output topics stay. Deleting cannot be undone: look at --dry-run first.",
        [
            new(Application, "ID", "REQUIRED: its application.id."),
            new("bootstrap-server", "SERVERS", "The servers to connect to; localhost:9092 unless given."),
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
        Dictionary<string, string> properties = ClientProperties.Read(context, file);
        string servers = given.Value("bootstrap-server") ?? properties.GetValueOrDefault("bootstrap.servers", "localhost:9092");
        using ClusterClient client = new(ClientProperties.Settings(context, servers, properties));
        RequireInactive(context, client, given, group);
        if (given.Has("dry-run"))
            context.Out.WriteLine("----Dry run displays the actions which will be performed when running Streams Reset Tool----");
        List<string> topics = TopicsTool.Find(client, null, withoutInternal: true);
        string[] named = [.. given.Items(Inputs), .. given.Items(Intermediates)];
        if (named.Length == 0) context.Out.WriteLine("No input or intermediate topics specified. Skipping seek.");
        List<string> inferred = [.. topics.Except(named).Where(topic => IsInternal(topic, group))];
        if (given.Items(Internals).Except(inferred).FirstOrDefault() is { } foreign)
            throw new ToolFailure($"ERROR: Invalid topic specified in the --internal-topics option: {foreign}. See a dry run without it.");
        Announce(context.Out, given, topics);
        if (named.Intersect(topics).Any()) MoveOffsets(context, client, given, group);
        List<string> doomed = given.Has(Internals) ? [.. given.Items(Internals).Distinct()] : inferred;
        context.Say($"Deleting {(given.Has(Internals) ? "specified" : "inferred")} internal topics {JavaText.List(doomed)}");
        if (!given.Has("dry-run")) TopicsTool.DeleteTopics(client, doomed);
        context.Out.WriteLine("Done.");
        return named.Except(topics).Any() ? 1 : 0;
    }

    private static void RequireInactive(ToolContext context, ClusterClient client, GivenOptions given, string group)
    {
        // Members of the streams protocol are not described as consumers, and nobody else can remove them.
        if (GroupListing.All(client).Exists(one => one.GroupId == group && one is { GroupType: "streams", GroupState: not "Empty" }))
            throw new ToolFailure($"ERROR: Streams group '{group}' is still active. Stop all instances of the application first.");
        if (GroupCommand.UnlessMissing(() => GroupDescription.Read(client, group)) is not { Members: [_, ..] members }) return;
        if (!given.Has("force"))
        {
            throw new ToolFailure(
                $"ERROR: Consumer group '{group}' is still active and has members: {JavaText.List(members.Select(one => one.Id))}. "
                + "Stop all instances of the application first; --force removes members that have ended without leaving.");
        }

        context.Out.WriteLine($"Force deleting all active members in the group: {group}");
        if (given.Has("dry-run")) return;
        LeaveGroupRequest request = new()
        {
            GroupId = group,
            Members = [.. members.Select(static one => new LeaveGroupRequest.MemberIdentity
            {
                MemberId = one.Id,
                GroupInstanceId = one.InstanceId is "" ? null : one.InstanceId,
            })],
        };
        client.CallCoordinator<LeaveGroupRequest, LeaveGroupResponse>(
            "removeMembersFromConsumerGroup", CoordinatorKind.Group, group, request, static answer => (answer.ErrorCode, null));
    }

    private static void Announce(TextWriter output, GivenOptions given, List<string> topics)
    {
        (string[] inputs, string[] intermediates) = (given.Items(Inputs), given.Items(Intermediates));
        if (intermediates.Length > 0) output.WriteLine($"WARN: `--{Intermediates}` is deprecated and will be removed in a future release");
        if (inputs.Length > 0) output.WriteLine($"Reset-offsets for input topics {JavaText.List(inputs)}");
        if (intermediates.Length > 0) output.WriteLine($"Seek-to-end for intermediate topics {JavaText.List(intermediates)}");
        Skip("input", [.. inputs.Except(topics).Select(static topic => $"Topic: {topic}")]);
        Skip("intermediate", [.. intermediates.Except(topics).Select(static topic => $"Topic:{topic}")]);

        void Skip(string kind, string[] lines)
        {
            if (lines.Length > 0) output.WriteLine($"Following {kind} topics are not found, skipping them\n{string.Join('\n', lines)}");
        }
    }

    private static void MoveOffsets(ToolContext context, ClusterClient client, GivenOptions given, string group)
    {
        TextWriter output = context.Out;
        OffsetTargets targets = new(context, client, given)
        {
            TooLate = one => output.WriteLine(
                $"Partition {one.Partition} from topic {one.Topic} is empty, without a committed record. "
                + "Falling back to latest known offset."),
            Moved = (_, why, offset) => output.WriteLine($"{why}. Value will be set to {offset}"),
        };
        List<TopicPartition> inputs = client.Partitions(given.Items(Inputs));
        if (inputs.Count > 0) output.WriteLine($"Following input topics offsets will be reset to (for consumer group {group})");
        Dictionary<TopicPartition, long> current =
            GroupOffsets.Of(client, group).UnionBy(targets.Ends(inputs), static one => one.Key).ToDictionary();
        Dictionary<TopicPartition, long> offsets = given.Value("from-file") is { } file
            ? targets.WithinLogs(OffsetPlan.Read(file, group, isSingle: true).IntersectBy(inputs, static one => one.Key).ToDictionary())
            : targets.Find(inputs, current) ?? PartitionOffsets.Find(client, inputs, PartitionOffsets.Earliest);
        foreach (TopicPartition one in offsets.Keys.InHashOrder())
            output.WriteLine($"Topic: {one.Topic} Partition: {one.Partition} Offset: {offsets[one]}");
        Dictionary<TopicPartition, long> ends = targets.Ends(client.Partitions(given.Items(Intermediates)));
        if (ends.Count > 0) output.WriteLine($"Following intermediate topics offsets will be reset to end (for consumer group {group})");
        foreach ((TopicPartition one, long end) in ends)
        {
            output.WriteLine($"Topic: {one.Topic}");
            offsets[one] = end;
        }

        if (!given.Has("dry-run")) GroupOffsets.Alter(client, group, offsets);
        output.WriteLine("Done.");
    }

    [GeneratedRegex(@"-(changelog|repartition|(subscription-(registration|response)|"
        + @"KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+)-topic)$")]
    private static partial Regex InternalEnding();
}
