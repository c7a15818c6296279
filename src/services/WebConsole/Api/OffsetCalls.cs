using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Resets the offsets of a group in two calls, so that exactly the offsets of the preview are committed.</summary>
internal static class OffsetCalls
{
    private enum Target
    {
        Start,
        End,
        Time,
        Offset,
        Shift,
    }

    /// <summary>For all partitions of one topic, or of all topics of the group. Changes nothing.</summary>
    public static async Task<JsonObject> PlanAsync(ConsoleCall call)
    {
        Target target = call.Given.Choice<Target>("to");
        long at = target is Target.Start or Target.End ? 0 : call.Given.Number<long>("at");
        int? index = call.Given.NumberOrNull<int>("partition");
        call.Session.Cache.Invalidate();
        (ClusterOverview overview, GroupSummary group) = await GroupCalls.FindAsync(call).WithoutHostPool();
        var committed = group.Positions.ToDictionary(static position => position.Partition.Key, static position => position.Committed);
        HashSet<string> topics =
            call.Given.TextOrNull("topic") is { Length: > 0 } topic ? [topic] : [.. committed.Keys.Select(static key => key.Topic)];
        List<LedPartition> partitions = overview.Snapshot.Partitions.FindAll(candidate =>
            topics.Contains(candidate.Topic) && (index ?? candidate.Index) == candidate.Index
            && (target != Target.Shift || committed.GetValueOrDefault(candidate.Key) is not null));
        if (partitions.Count == 0) throw RefusedCallException.Invalid("The group has no such partition.");
        var logs = target == Target.Time ? await call.Link.FindRangesAsync(partitions, at).WithoutHostPool() : overview.Snapshot.Ranges;
        var unread = await call.Link.FindUnreadAsync(call.Node.Image, partitions.Select(each => new ReadPosition(each.Key, OffsetIn(each))))
            .WithoutHostPool();
        return new() { ["offsets"] = partitions.OrderBy(static partition => partition.Topic, StringComparer.Ordinal).ToJson(Plan) };

        long OffsetIn(LedPartition partition)
        {
            OffsetRange log = logs.GetValueOrDefault(partition.Key) ?? throw new IOException($"{partition.Key} is not available.");
            long? now = committed.GetValueOrDefault(partition.Key);
            return log.Clamp(target switch
            {
                Target.End => log.End,
                Target.Offset => at,
                Target.Shift => long.CreateSaturating((Int128)now!.Value + at),
                _ => log.Start,
            });
        }

        JsonObject Plan(LedPartition partition)
        {
            long offset = OffsetIn(partition);
            return new()
            {
                ["topic"] = partition.Topic,
                ["partition"] = partition.Index,
                ["committed"] = committed.GetValueOrDefault(partition.Key),
                ["offset"] = offset,
                ["lag"] = unread.TryGetValue(new(partition.Key, offset), out Unread left) ? left.Count : logs[partition.Key].End - offset,
            };
        }
    }

    public static async Task<JsonObject> SetAsync(ConsoleCall call)
    {
        (ClusterOverview overview, GroupSummary group) = await GroupCalls.FindAsync(call).WithoutHostPool();
        KeyValuePair<TopicPartition, long>[] offsets = call.Given.Items("offsets").ToArray(static item =>
            KeyValuePair.Create(new TopicPartition(item.Text("topic"), item.Number<int>("partition")), item.Number<long>("offset")));
        List<ErrorCode> errors = await (group.Type == GroupSummary.Share
            ? StartSharesAsync(call.Link, group, offsets)
            : CommitAsync(call.Link, group, offsets, overview.Snapshot)).WithoutHostPool();
        ErrorCode error = errors.Find(static code => code != ErrorCode.None);
        RefusedCallException.ThrowIfError(
            error,
            error is ErrorCode.UnknownMemberId or ErrorCode.NonEmptyGroup ? "The group has members: stop its consumers first."
            : errors.Contains(ErrorCode.None) ? $"Only some of the offsets were set. {error.Message()}" : null);
        return [];
    }

    /// <summary>Deletes the offsets of a group in one topic.</summary>
    public static async Task<JsonObject> DeleteAsync(ConsoleCall call)
    {
        (_, GroupSummary group) = await GroupCalls.FindAsync(call).WithoutHostPool();
        string name = call.Given.Text("topic");
        ErrorCode[] errors;
        if (group.Type == GroupSummary.Share)
        {
            DeleteShareGroupOffsetsRequest request = new() { GroupId = group.Name, Topics = [new() { TopicName = name }] };
            var response = await call.Link.SendAsync(request, group.Coordinator).WithoutHostPool();
            errors = [response.ErrorCode, .. response.Responses.Select(static topic => topic.ErrorCode)];
        }
        else
        {
            var partitions = (await call.Link.FindTopicAsync(name).WithoutHostPool()).Partitions
                .ToArray(static each => new OffsetDeleteRequest.OffsetDeleteRequestPartition { PartitionIndex = each.PartitionIndex });
            OffsetDeleteRequest request = new() { GroupId = group.Name, Topics = [new() { Name = name, Partitions = partitions }] };
            var response = await call.Link.SendAsync(request, group.Coordinator).WithoutHostPool();
            errors =
                [response.ErrorCode, .. response.Topics.SelectMany(static topic => topic.Partitions, static (_, each) => each.ErrorCode)];
        }

        ErrorCode error = Array.Find(errors, static code => code != ErrorCode.None);
        bool isInUse = error is ErrorCode.GroupSubscribedToTopic or ErrorCode.NonEmptyGroup;
        RefusedCallException.ThrowIfError(error, isInUse ? $"Members of the group may still read {name}: stop them first." : null);
        return [];
    }

    private static async Task<List<ErrorCode>> CommitAsync(
        ClusterLink link, GroupSummary group, KeyValuePair<TopicPartition, long>[] offsets, ClusterSnapshot snapshot)
    {
        var known = snapshot.Topics.ToDictionary(static topic => topic.Name!);
        OffsetCommitRequest request = OffsetRequests.Commit(
            group.Name, offsets.Select(static each => KeyValuePair.Create(each.Key, new CommittedOffset(each.Value))));
        foreach (OffsetCommitRequest.OffsetCommitRequestTopic topic in request.Topics)
        {
            topic.TopicId =
                known.GetValueOrDefault(topic.Name)?.TopicId ?? throw RefusedCallException.Invalid($"There is no topic {topic.Name}.");
        }

        var response = await link.SendAsync(request, group.Coordinator).WithoutHostPool();
        return [.. response.Topics.SelectMany(static topic => topic.Partitions).Select(static partition => partition.ErrorCode)];
    }

    private static async Task<List<ErrorCode>> StartSharesAsync(
        ClusterLink link, GroupSummary group, KeyValuePair<TopicPartition, long>[] offsets)
    {
        var response = await link.SendAsync(OffsetRequests.AlterShares(group.Name, offsets), group.Coordinator).WithoutHostPool();
        return response.ErrorCode != ErrorCode.None ? [response.ErrorCode]
            : [.. response.Responses.SelectMany(static topic => topic.Partitions).Select(static partition => partition.ErrorCode)];
    }
}
