using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>
/// Which options of the group tools go together. Beyond Apache Kafka's rules, an action that deletes or resets refuses every option that
/// seems to narrow it but would not.
/// </summary>
internal static class GroupOptionRules
{
    public const string AllInternalTopics = "delete-all-internal-topics";
    public const string InternalTopic = "delete-internal-topic";

    private static readonly string[] Views = ["members", "offsets", "state", "topology"];

    /// <exception cref="UsageException">The options do not fit the action.</exception>
    public static void Check(ToolContext context, GivenOptions given, string action, string kind)
    {
        string topic = kind == GroupCommand.Streams ? "input-topic" : "topic";
        ToolConnection.RequireServer(context, given);
        given.Exclude("group", "all-groups", "list");
        given.Exclude(topic, "list", "describe");
        if (action != "describe") given.Exclude(action, "members", "offsets", "verbose", "topology");
        if (action is not ("list" or "describe")) given.Exclude(action, "state", "type");
        if (action is "describe" or "delete" or "reset-offsets" && !given.Has("group") && !given.Has("all-groups"))
        {
            throw given.Refuse($"Option [{action}] takes one of these options: [all-groups], [group]");
        }

        if (action == "describe") CheckDescribe(given);
        if (action is "delete" or "delete-offsets") CheckDeletion(given, action, kind, topic);
        if (action == "reset-offsets") CheckReset(given, kind, topic);
        if (kind == GroupCommand.Streams) CheckStreams(given, action);
    }

    private static void CheckDescribe(GivenOptions given)
    {
        if (Views.Count(given.Has) > 1)
        {
            throw given.Refuse("Option [describe] takes at most one of these options: [members], [offsets], [state]");
        }

        if (given.Value("state") is not null) throw given.Refuse("Option [describe] does not take a value for [state]");
    }

    private static void CheckDeletion(GivenOptions given, string action, string kind, string topic)
    {
        given.Exclude(action, ["dry-run", .. OffsetTargets.Options.ToArray(static option => option.Name)]);
        if (action == "delete" && (given.Has(topic) || (kind != GroupCommand.Consumer && given.Has($"all-{topic}s"))))
        {
            throw given.Refuse($"Option [delete] does not support topic-specific offset deletion: use [delete-offsets] with [{topic}]");
        }

        if (action == "delete-offsets" && !(given.Has("group") && (given.Has(topic) || given.Has("all-input-topics"))))
        {
            throw given.Refuse($"Option [delete-offsets] takes the following options: [group], [{topic}]");
        }
    }

    private static void CheckReset(GivenOptions given, string kind, string topic)
    {
        given.Exclude("dry-run", "execute");
        given.Exclude(topic, $"all-{topic}s");
        OffsetTargets.Check(given);
        if (kind != GroupCommand.Consumer && !given.Has("dry-run") && !given.Has("execute"))
        {
            throw given.Refuse("Option [reset-offsets] takes the option: [execute] or [dry-run]");
        }

        if (kind != GroupCommand.Share) return;
        if (!given.Has("group")) throw given.Refuse("Option [reset-offsets] takes the option: [group]");
        given.Exclude("from-file", "topic", "all-topics");
        if (!OffsetTargets.Options.Any(option => given.Has(option.Name))) throw OffsetTargets.Missing(given);
    }

    private static void CheckStreams(GivenOptions given, string action)
    {
        given.Exclude("input-topic", "all-input-topics");
        given.Exclude(AllInternalTopics, "list", "describe", "delete-offsets", "dry-run");
        given.Exclude(InternalTopic, "list", "describe", "delete-offsets", "delete", "dry-run", AllInternalTopics);
        if (action != "reset-offsets") given.Exclude(action, "dry-run", "execute");
    }
}
