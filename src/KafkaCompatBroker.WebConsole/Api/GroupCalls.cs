using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Lists, shows and deletes groups of every type.</summary>
internal static class GroupCalls
{
    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        ClusterPicture picture = await call.LookAsync().ConfigureAwait(false);
        ListPage<GroupFacts> page = new(
            call.Given, picture.Survey.Groups.Values, static one => one.Name, static (one, column) => column == "lag" ? one.Lag : null);
        var details = page.Rows.ToDictionary(static one => one.Name, one => GroupDetails.AskAsync(call.Link, one));
        return await page.ToJsonAsync(
            async row => await SummarizeAsync(call, picture, row, await details[row.Name].ConfigureAwait(false)).ConfigureAwait(false),
            call.Cancellation).ConfigureAwait(false);
    }

    /// <summary>The group, and a page of its partitions.</summary>
    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        (ClusterPicture picture, GroupFacts group) = await FindAsync(call).ConfigureAwait(false);
        GroupDetails? details = await GroupDetails.AskAsync(call.Link, group).ConfigureAwait(false);
        ListPage<GroupPosition> page = new(
            call.Given, group.Positions.OrderBy(static one => one.Partition.Index), static one => one.Partition.Topic,
            static (one, column) => column == "lag" ? one.Lag : null);
        JsonObject answer = await page.ToJsonAsync(async one => new JsonObject
        {
            ["topic"] = one.Partition.Topic,
            ["partition"] = one.Partition.Index,
            ["committed"] = one.Committed,
            ["end"] = one.Log?.End,
            ["lag"] = one.Lag,
            ["lagMs"] = await call.Session.Watch.Times.FindLagMsAsync(one, picture.Survey).ConfigureAwait(false),
        }, call.Cancellation).ConfigureAwait(false);
        answer["group"] = await SummarizeAsync(call, picture, group, details).ConfigureAwait(false);
        answer["may"] = (details?.Rights ?? default).ToJson();
        answer["members"] = (details?.Members ?? []).ToJson(static one => new JsonObject
        {
            ["id"] = one.Id,
            ["instanceId"] = one.InstanceId,
            ["clientId"] = one.ClientId,
            ["host"] = one.Host.TrimStart('/'),
            ["assigned"] = one.Assigned.ToJson(
                static part => new JsonObject { ["topic"] = part.Topic, ["partitions"] = part.Partitions.Order().ToJson() }),
        });
        return answer;
    }

    public static async Task<JsonObject> DeleteAsync(ConsoleCall call)
    {
        (_, GroupFacts group) = await FindAsync(call).ConfigureAwait(false);
        var answer = await call.Link.AskAsync<DeleteGroupsRequest, DeleteGroupsResponse>(
            new() { GroupsNames = [group.Name] }, group.Coordinator).ConfigureAwait(false);
        RefusedCallException.ThrowIfError(answer.Results[0].ErrorCode, answer.Results[0].ErrorMessage);
        return [];
    }

    public static async Task<JsonObject> RemoveMemberAsync(ConsoleCall call)
    {
        (_, GroupFacts group) = await FindAsync(call).ConfigureAwait(false);
        LeaveGroupRequest.MemberIdentity member = new()
        {
            MemberId = call.Given.Text("member"),
            GroupInstanceId = call.Given.TextOrNull("instanceId"),
            Reason = "removed in the console",
        };
        var answer = await call.Link.AskAsync<LeaveGroupRequest, LeaveGroupResponse>(
            new() { GroupId = group.Name, Members = [member] }, group.Coordinator).ConfigureAwait(false);
        RefusedCallException.ThrowIfError(answer.ErrorCode);
        RefusedCallException.ThrowIfError(answer.Members[0].ErrorCode);
        return [];
    }

    /// <summary>The group that a call names.</summary>
    public static async Task<(ClusterPicture Picture, GroupFacts Group)> FindAsync(ConsoleCall call)
    {
        string name = call.Given.TextOrNull("group") ?? "";
        ClusterPicture picture = await call.LookAsync().ConfigureAwait(false);
        return picture.Survey.Groups.TryGetValue(name, out GroupFacts? group) ? (picture, group)
            : throw new RefusedCallException(HttpStatusCode.NotFound, $"There is no group {name} that you may see.");
    }

    private static async Task<JsonObject> SummarizeAsync(ConsoleCall call, ClusterPicture picture, GroupFacts group, GroupDetails? details)
    {
        GroupPosition? worst = group.Positions.MaxBy(static one => one.Lag);
        return new()
        {
            ["name"] = group.Name,
            ["type"] = group.Type,
            ["state"] = group.State,
            ["coordinator"] = group.Coordinator,
            ["members"] = details?.Members.Count,
            ["topics"] = group.Positions.Select(static one => one.Partition.Topic).Distinct().Order(StringComparer.Ordinal).ToJson(),
            ["lag"] = group.Lag,
            ["lagMs"] = await call.Session.Watch.Times.FindLagMsAsync(worst, picture.Survey).ConfigureAwait(false),
            ["trend"] = picture.TrendOf(group.Name).ToJson(),
        };
    }
}
