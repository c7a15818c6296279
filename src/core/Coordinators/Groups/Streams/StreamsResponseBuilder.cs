using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupHeartbeatResponse;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// Builds the StreamsGroupHeartbeat response: the member's tasks when it may not know them, and the endpoints for interactive queries.
/// </summary>
internal static class StreamsResponseBuilder
{
    /// <summary>From this version on, the response carries the recovery lag settings and reports missing client tags.</summary>
    private const short FirstVersionWithRecovery = 1;

    /// <param name="update">The result of the heartbeat.</param>
    /// <param name="client">The sender.</param>
    /// <param name="request">The heartbeat.</param>
    /// <param name="owned">The tasks that it names.</param>
    public static StreamsHeartbeatResult Of(
        StreamsUpdate update, GroupClient client, StreamsGroupHeartbeatRequest request, StreamsTasks? owned, long nowMs)
    {
        StreamsGroups context = update.Context;
        StreamsGroup group = update.Group;
        StreamsMember after = update.After;
        bool hasNewTasks = after.Assigned != update.Before.Assigned;
        if (after.Endpoint != update.Before.Endpoint || (hasNewTasks && after.Endpoint is not null)) group.SoftState.EndpointsEpoch++;
        bool knowsRecovery = client.ApiVersion >= FirstVersionWithRecovery;
        bool sendsTasks = request.MemberEpoch == 0 || hasNewTasks || group.SoftState.ShouldResendAssignment(after, owned, nowMs);
        if (update.Resolved.Problem is { } problem) update.Statuses.Add(problem.Status.With(problem.Detail));
        if (group.SoftState.ShutdownRequester is { } requester)
        {
            update.Statuses.Add(StreamsStatus.ShutdownApplication.With(
                $"Streams group member {requester} encountered a fatal error and requested a shutdown for the entire application."));
        }

        if (knowsRecovery && MissingTags(context, group.GroupId, after) is { Length: > 0 } missing)
        {
            update.Statuses.Add(StreamsStatus.MissingClientTags.With(
                $"Missing required client tags for rack-aware standby assignment: [{missing}]. Configure them via 'client.tag.<tagKey>' "
                + "in your Streams config."));
        }

        return new StreamsHeartbeatResult(
            new StreamsGroupHeartbeatResponse
            {
                MemberId = after.MemberId,
                MemberEpoch = after.Epoch,
                HeartbeatIntervalMs = context.HeartbeatIntervalMs(group.GroupId),
                TaskOffsetIntervalMs = knowsRecovery ? context.TaskOffsetIntervalMs(group.GroupId) : 0,
                AcceptableRecoveryLag = knowsRecovery ? context.AcceptableRecoveryLag(group.GroupId) : -1,
                Status = [.. update.Statuses],
                ActiveTasks = sendsTasks ? Tasks(after.Assigned.Active) : null,
                StandbyTasks = sendsTasks ? Tasks(after.Assigned.Standby) : null,
                WarmupTasks = sendsTasks ? Tasks(after.Assigned.Warmup) : null,
                TopologyDescriptionRequired = knowsRecovery && context.Table.Settings.StreamsKeepDescriptions
                    && after.TopologyEpoch == update.Topology.Epoch && TopologyDescriptions.ShouldRequest(group, nowMs),
                EndpointInformationEpoch = context.Find(group.GroupId) is null ? 0 : group.SoftState.EndpointsEpoch,
                PartitionsByUserEndpoint = request.EndpointInformationEpoch == group.SoftState.EndpointsEpoch
                    ? null : Endpoints(update),
            },
            update.Resolved.Missing);
    }

    private static string MissingTags(StreamsGroups context, string groupId, StreamsMember member) =>
        string.Join(", ", context.ConfigsOf(groupId).RackTags.Where(tag => member.Tags[tag] is null));

    private static TaskIds[] Tasks(TaskSet tasks) => [.. tasks.BySubtopology().Select(static part => new TaskIds
    {
        SubtopologyId = part.Subtopology, Partitions = [.. part.Tasks.Select(static task => task.Partition)],
    })];

    private static EndpointToPartitions[] Endpoints(StreamsUpdate update) =>
        [.. update.Members.Where(static member => member.Endpoint is not null)
            .Select(member => new EndpointToPartitions
            {
                UserEndpoint = new() { Host = member.Endpoint!.Value.Host, Port = member.Endpoint.Value.Port },
                ActivePartitions = Partitions(update.Topology, member.Assigned.Active, update.Context.Table.Image),
                StandbyPartitions =
                    Partitions(update.Topology, member.Assigned.Standby.And(member.Assigned.Warmup.All), update.Context.Table.Image),
            })];

    /// <summary>The partitions that tasks read; a topic may have fewer than there are tasks.</summary>
    private static TopicPartition[] Partitions(StreamsGroupTopologyValue topology, TaskSet tasks, MetadataImage image) =>
        [.. tasks.BySubtopology().SelectMany(part =>
            (Array.Find(topology.Subtopologies, known => known.SubtopologyId == part.Subtopology)?.Sources() ?? [])
                .Select(topic => new TopicPartition
                {
                    Topic = topic,
                    Partitions = [.. part.Tasks.Select(static task => task.Partition)
                        .Where(partition => partition < (image.Topic(topic)?.Partitions.Length ?? 0))],
                })).Where(static topic => topic.Partitions.Length > 0)];
}
