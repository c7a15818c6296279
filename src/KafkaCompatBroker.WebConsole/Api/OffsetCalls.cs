using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Resets the offsets of a group in two calls, so that exactly those are set that the visitor has seen.</summary>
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
        call.Session.Watch.Outdate();
        (ClusterPicture picture, GroupFacts group) = await GroupCalls.FindAsync(call).ConfigureAwait(false);
        var committed = group.Positions.ToDictionary(static one => one.Partition.Key, static one => (long?)one.Committed);
        HashSet<string> topics =
            call.Given.TextOrNull("topic") is { Length: > 0 } topic ? [topic] : [.. committed.Keys.Select(static one => one.Topic)];
        List<LedPartition> partitions = picture.Survey.Partitions.FindAll(one =>
            topics.Contains(one.Topic) && (index ?? one.Index) == one.Index && (target != Target.Shift || committed.ContainsKey(one.Key)));
        if (partitions.Count == 0) throw RefusedCallException.Invalid("The group has no such partition.");
        var logs = target == Target.Time ? await call.Link.FindRangesAsync(partitions, at).ConfigureAwait(false) : picture.Survey.Ranges;
        return new() { ["offsets"] = partitions.OrderBy(static one => one.Topic, StringComparer.Ordinal).ToJson(Plan) };

        JsonObject Plan(LedPartition partition)
        {
            OffsetRange log = logs.GetValueOrDefault(partition.Key) ?? throw new IOException($"{partition.Key} is not available.");
            long? now = committed.GetValueOrDefault(partition.Key);
            long offset = log.Clamp(target switch
            {
                Target.End => log.End,
                Target.Offset => at,
                Target.Shift => long.CreateSaturating((Int128)now!.Value + at),
                _ => log.Start,
            });
            return new()
            {
                ["topic"] = partition.Topic,
                ["partition"] = partition.Index,
                ["committed"] = now,
                ["offset"] = offset,
                ["lag"] = log.End - offset,
            };
        }
    }

    public static async Task<JsonObject> SetAsync(ConsoleCall call)
    {
        (ClusterPicture picture, GroupFacts group) = await GroupCalls.FindAsync(call).ConfigureAwait(false);
        ILookup<string, (int, long)> offsets = call.Given.Items("offsets")
            .ToLookup(static one => one.Text("topic"), static one => (one.Number<int>("partition"), one.Number<long>("offset")));
        List<ErrorCode> errors = await (group.Type == GroupFacts.Share
            ? StartSharesAsync(call.Link, group, offsets) : CommitAsync(call.Link, group, offsets, picture.Survey)).ConfigureAwait(false);
        ErrorCode error = errors.Find(static one => one != ErrorCode.None);
        RefusedCallException.ThrowIfError(
            error,
            error is ErrorCode.UnknownMemberId or ErrorCode.NonEmptyGroup ? "The group has members: stop its consumers first."
            : errors.Contains(ErrorCode.None) ? $"Only some of the offsets were set. {error.Message()}" : null);
        return [];
    }

    private static async Task<List<ErrorCode>> CommitAsync(
        ClusterLink link, GroupFacts group, ILookup<string, (int Partition, long Offset)> offsets, Survey survey)
    {
        var known = survey.Topics.ToDictionary(static topic => topic.Name!);
        var topics = offsets.Select(topic => new OffsetCommitRequest.OffsetCommitRequestTopic
        {
            Name = topic.Key,
            TopicId = known.GetValueOrDefault(topic.Key)?.TopicId ?? throw RefusedCallException.Invalid($"There is no topic {topic.Key}."),
            Partitions =
            [
                .. topic.Select(static one =>
                    new OffsetCommitRequest.OffsetCommitRequestPartition { PartitionIndex = one.Partition, CommittedOffset = one.Offset }),
            ],
        });
        var answer = await link.AskAsync<OffsetCommitRequest, OffsetCommitResponse>(
            new() { GroupId = group.Name, Topics = [.. topics] }, group.Coordinator).ConfigureAwait(false);
        return [.. answer.Topics.SelectMany(static topic => topic.Partitions).Select(static one => one.ErrorCode)];
    }

    private static async Task<List<ErrorCode>> StartSharesAsync(
        ClusterLink link, GroupFacts group, ILookup<string, (int Partition, long Offset)> offsets)
    {
        var topics = offsets.Select(static topic => new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic
        {
            TopicName = topic.Key,
            Partitions =
            [
                .. topic.Select(static one => new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition
                {
                    PartitionIndex = one.Partition,
                    StartOffset = one.Offset,
                }),
            ],
        });
        var answer = await link.AskAsync<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(
            new() { GroupId = group.Name, Topics = [.. topics] }, group.Coordinator).ConfigureAwait(false);
        return answer.ErrorCode != ErrorCode.None ? [answer.ErrorCode]
            : [.. answer.Responses.SelectMany(static topic => topic.Partitions).Select(static one => one.ErrorCode)];
    }
}
