using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>kafka-groups.sh: lists groups of all types.</summary>
internal static class GroupsTool
{
    private const int WidthMin = 20;

    private static readonly string[] Heads = ["GROUP", "TYPE", "PROTOCOL"];

    public static readonly OptionTable Options = new(
        "This tool helps to list groups of all types.",
        Option.Server,
        Option.Config,
        new("list", null, "Lists the groups."),
        new("group-type", "TYPE", "Only groups of this type: classic, consumer, share or streams."),
        new("protocol", "PROTOCOL", "Only groups of this protocol."),
        new("consumer", null, "Only groups of consumers, whatever their type."),
        new("share", null, "Only share groups."),
        new("streams", null, "Only streams groups."));

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        ToolConnection.RequireServer(context, given);
        if (!given.Has("list")) throw given.Refuse("Command must include exactly one action: --list.");
        string? type = given.Value("group-type")?.ToLowerInvariant();
        if (type is not (null or "classic" or "consumer" or "share" or "streams"))
        {
            throw new ToolFailure("--group-type must be a valid group type.");
        }

        given.Exclude("consumer", "group-type", "protocol", "share", "streams");
        given.Exclude("share", "group-type", "protocol", "streams");
        given.Exclude("streams", "group-type", "protocol");
        using ClusterClient client = ToolConnection.Connect(context, given, change: null);
        try
        {
            List<string[]> rows =
            [
                .. GroupListing.All(client).Where(group => IsWanted(given, type, group))
                    .Select(static group => new[] { group.GroupId, GroupListing.NameOf(group.GroupType), group.ProtocolType }),
            ];
            int width = rows.SelectMany(static row => row).Aggregate(WidthMin, static (widest, cell) => Math.Max(widest, cell.Length));
            context.Out.WriteLine(string.Join(' ', Heads.Select(head => head.PadRight(width))));
            foreach (string[] row in rows)
            {
                context.Out.WriteLine(context.Printable(string.Concat(row.Select(cell => cell.PadRight(width) + " "))));
            }

            return 0;
        }
        catch (Exception problem) when (ToolFailure.Covers(problem))
        {
            context.Out.WriteLine($"Error while executing groups command : {problem.Message}");
            context.Log("ERROR", problem.Message);
            return 1;
        }
    }

    private static bool IsWanted(GivenOptions given, string? type, ListGroupsResponse.ListedGroup group)
    {
        if (type is not null && group.GroupType != type) return false;
        if (given.Value("protocol") is { } protocol && group.ProtocolType != protocol) return false;
        if (given.Has("consumer")) return group.GroupType == "consumer" || group.ProtocolType is "" or "consumer";
        return !(given.Has("share") && group.GroupType != "share") && !(given.Has("streams") && group.GroupType != "streams");
    }
}
