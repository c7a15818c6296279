using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Lists, shows and deletes groups of every type.</summary>
internal static class GroupCalls
{
    // Consumers that use assign() are no members, and show only by their commits.
    private const long RecentCommitMs = 60_000;

    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        ClusterOverview overview = await call.GetOverviewAsync().WithoutHostPool();
        if (overview.Snapshot.WithoutOffsets is [var broker, ..]) throw OffsetsMissing(broker);
        ListPage<GroupSummary> page = new(
            call.Given, overview.Snapshot.Groups.Values, static summary => summary.Name,
            static (summary, column) => column switch { "lag" => summary.Lag, "lagMs" => summary.Worst?.BehindMs, _ => null });
        var details = page.Rows.ToDictionary(static summary => summary.Name, summary => call.Link.TryDescribeAsync(summary));
        JsonObject response = await page.ToJsonAsync(
            async row => await SummarizeAsync(call, overview, row, await details[row.Name].WithoutHostPool()).WithoutHostPool(),
            call.Cancellation).WithoutHostPool();
        return response.WithMissingParts(call, overview.Snapshot);
    }

    /// <summary>The group, and a page of its partitions.</summary>
    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        (ClusterOverview overview, GroupSummary group) = await FindAsync(call).WithoutHostPool();
        GroupDescription? details = await call.Link.TryDescribeAsync(group).WithoutHostPool();
        ListPage<GroupPosition> page = new(
            call.Given, group.Positions.OrderBy(static position => position.Partition.Index), static position => position.Partition.Topic,
            static (position, column) => column switch { "lag" => position.Lag, "lagMs" => position.BehindMs, _ => null });
        var blockers = await OpenTransactions.FindAsync(call.Link, overview.Snapshot, page.Rows, call.Node.WallClockMs).WithoutHostPool();
        var owners = (details?.Members ?? [])
            .SelectMany(static member => member.Assigned.Concat(member.Repartitioned), static (member, name) => (name, member))
            .ToLookup(static pair => pair.name, static pair => pair.member);
        HashSet<TopicPartition> stuck = [.. FindStuck(group, details, overview.Snapshot.AtMs)];
        JsonObject response = await page.ToJsonAsync(async position => LagSum.Of([position]).AddTo(new()
        {
            ["topic"] = position.Partition.Topic,
            ["partition"] = position.Partition.Index,
            ["committed"] = position.Committed,
            ["next"] = position.Next,
            ["start"] = position.Log?.Start,
            ["end"] = position.Log?.End,
            ["lagMs"] = await call.Session.Cache.Times.FindLagMsAsync(position, overview.Snapshot).WithoutHostPool(),
            ["movedAt"] = position.MovedMs,
            ["isStuck"] = stuck.Contains(position.Partition.Key) && !blockers.ContainsKey(position.Partition.Key),
            ["members"] = owners[position.Partition.Key].ToJson(static member => new JsonObject
            {
                ["id"] = member.Id,
                ["clientId"] = member.ClientId,
                ["host"] = member.Host.TrimStart('/'),
            }),
            ["transaction"] = blockers.GetValueOrDefault(position.Partition.Key),
        }), call.Cancellation).WithoutHostPool();
        response["group"] = await SummarizeAsync(call, overview, group, details).WithoutHostPool();
        response["topicIds"] = TopicIds.Of(call.Node.Image, group.Positions.Select(static position => position.Partition.Topic));
        response["may"] = new AuthorizedOperations(details?.AuthorizedOperations ?? 0).ToJson();
        response["members"] = (details?.Members ?? []).ToJson(static member => new JsonObject
        {
            ["id"] = member.Id,
            ["instanceId"] = member.InstanceId,
            ["clientId"] = member.ClientId,
            ["host"] = member.Host.TrimStart('/'),
            ["assigned"] = member.Assigned.Concat(member.Repartitioned).GroupBy(static each => each.Topic, static each => each.Partition)
                .ToJson(static topic => new JsonObject { ["topic"] = topic.Key, ["partitions"] = topic.Order().ToJson() }),
        });
        return response.WithMissingParts(call, overview.Snapshot);
    }

    public static async Task<JsonObject> DeleteAsync(ConsoleCall call)
    {
        (_, GroupSummary group) = await FindAsync(call).WithoutHostPool();
        await call.Link.SendCheckedAsync(new DeleteGroupsRequest { GroupsNames = [group.Name] }, group.Coordinator).WithoutHostPool();
        return [];
    }

    public static async Task<JsonObject> RemoveMemberAsync(ConsoleCall call)
    {
        (_, GroupSummary group) = await FindAsync(call).WithoutHostPool();
        LeaveGroupRequest.MemberIdentity member = new()
        {
            MemberId = call.Given.Text("member"),
            GroupInstanceId = call.Given.TextOrNull("instanceId"),
            Reason = "removed in the console",
        };
        var response = await call.Link.SendAsync(
            new LeaveGroupRequest { GroupId = group.Name, Members = [member] }, group.Coordinator).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.ErrorCode);
        RefusedCallException.ThrowIfError(response.Members[0].ErrorCode);
        return [];
    }

    /// <summary>The group that a call names.</summary>
    public static async Task<(ClusterOverview Picture, GroupSummary Group)> FindAsync(ConsoleCall call)
    {
        string name = call.Given.TextOrNull("group") ?? "";
        ClusterOverview overview = await call.GetOverviewAsync().WithoutHostPool();
        GroupSummary group = overview.Snapshot.Groups.GetValueOrDefault(name) ?? throw (overview.Snapshot.HasAllGroups
            ? new RefusedCallException(HttpStatusCode.NotFound, $"There is no group {name} that you may see.")
            : new RefusedCallException(HttpStatusCode.ServiceUnavailable, $"The coordinator of {name} may be down, or is still loading."));
        return overview.Snapshot.WithoutOffsets.Contains(group.Coordinator) ? throw OffsetsMissing(group.Coordinator) : (overview, group);
    }

    // Its groups would look as if they had never committed.
    private static RefusedCallException OffsetsMissing(int broker) => new(
        HttpStatusCode.ServiceUnavailable,
        $"Broker {broker} did not return the offsets of its groups. Try again. If that does not help, its log says whether it needs more "
        + "memory; kafka-broker consumer-groups can still describe a single group.");

    // A consumer that keeps crashing keeps its group in rebalances, during which no partition has an owner.
    private static IEnumerable<TopicPartition> FindStuck(GroupSummary group, GroupDescription? details, long wallClockMs)
    {
        var still = group.Positions.Where(position => position.StandsStill(wallClockMs)).Select(static position => position.Partition.Key);
        return details is not { Members.Count: > 0 } ? []
            : group.State != "Stable" ? still
            : still.Intersect(details.Members.SelectMany(static member => member.Assigned.Concat(member.Repartitioned)));
    }

    // Null if the coordinator does not tell the times. An idle consumer may commit the same offset again and again.
    private static bool? HasRecentCommit(GroupSummary group, long wallClockMs) =>
        group.Type == GroupSummary.Share ? false
        : group.Positions.Any(at => wallClockMs - Math.Max(at.MovedMs ?? -1, at.CommittedMs) < RecentCommitMs) ? true
        : group.Positions.Any(static at => at is { Committed: not null, MovedMs: null }) ? null : false;

    private static async Task<JsonObject> SummarizeAsync(
        ConsoleCall call, ClusterOverview overview, GroupSummary group, GroupDescription? details) => group.Sum.AddTo(new()
        {
            ["name"] = group.Name,
            ["type"] = group.Type,
            ["state"] = group.State,
            ["isStuck"] = FindStuck(group, details, overview.Snapshot.AtMs).Any(),
            ["isBeyondEnd"] = group.Positions.Any(static position => position.Committed > position.Log?.End),
            ["coordinator"] = group.Coordinator,
            ["members"] = details?.Members.Count,
            ["topics"] =
                group.Positions.Select(static position => position.Partition.Topic).Distinct().Order(StringComparer.Ordinal).ToJson(),
            ["hasRecentCommit"] = HasRecentCommit(group, overview.Snapshot.AtMs),
            ["lagMs"] = await call.Session.Cache.Times.FindLagMsAsync(group.Worst, overview.Snapshot).WithoutHostPool(),
            ["trend"] = overview.TrendOf(group.Name).ToJson(),
        });
}
