using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Sets and deletes the offsets of a group.</summary>
internal static class OffsetCalls
{
    /// <summary>Takes the rows of a <see cref="ResetPreview"/>, and commits exactly their offsets.</summary>
    public static async Task<JsonObject> SetAsync(ConsoleCall call)
    {
        call.Session.Cache.Invalidate();
        (ClusterOverview overview, GroupSummary group) = await GroupCalls.FindAsync(call).WithoutHostPool();
        ResetPreview.RequireCurrent(call.Given.Items("offsets"), group, overview.Snapshot);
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
