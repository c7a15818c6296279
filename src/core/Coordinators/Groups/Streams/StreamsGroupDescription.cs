using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupDescribeResponse;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>What StreamsGroupDescribe shows.</summary>
internal static class StreamsGroupDescription
{
    private const sbyte NotRequested = 0;
    private const sbyte NotStored = 1;
    private const sbyte Available = 3;

    /// <returns>GROUP_ID_NOT_FOUND when there is no group of that name, or one of another kind.</returns>
    public static DescribedGroup Of(StreamsGroups context, string groupId, bool withNodes)
    {
        if (context.Find(groupId) is not { } group)
        {
            GroupError error = GroupError.NotFound(context.Table, groupId, StreamsGroup.Type);
            return new() { GroupId = groupId, ErrorCode = error.Code, ErrorMessage = error.Message };
        }

        return new()
        {
            GroupId = groupId,
            GroupState = group.StateName,
            GroupEpoch = group.Epoch,
            AssignmentEpoch = group.TargetEpoch,
            AssignorName = context.Assignor.Name,
            Topology = group.Topology is { } topology ? Of(topology, group.LastResolved) : null,
            TopologyDescription = withNodes ? group.SoftState.Description : null,
            TopologyDescriptionStatus = !withNodes ? NotRequested : group.SoftState.Description is null ? NotStored : Available,
            Members = group.Members.ToArray(member => Of(group, member)),
        };
    }

    private static TopologyData Of(StreamsGroupTopologyValue topology, ResolvedTopology? resolved) => new()
    {
        Epoch = topology.Epoch,
        Subtopologies = topology.Subtopologies.OrderBy(static part => part.SubtopologyId, StringComparer.Ordinal)
            .ToArray(part => new Subtopology
            {
                SubtopologyId = part.SubtopologyId,
                SourceTopics = [.. part.SourceTopics.Order(StringComparer.Ordinal)],
                RepartitionSinkTopics = [.. part.RepartitionSinkTopics.Order(StringComparer.Ordinal)],
                StateChangelogTopics = Of(part.StateChangelogTopics, resolved?.Parts.GetValueOrDefault(part.SubtopologyId)),
                RepartitionSourceTopics = Of(part.RepartitionSourceTopics, resolved?.Parts.GetValueOrDefault(part.SubtopologyId)),
            }),
    };

    /// <summary>Internal topics are shown with their required partition count once that is known.</summary>
    private static TopicInfo[] Of(StreamsGroupTopologyValue.TopicInfo[] topics, ResolvedSubtopology? resolved) =>
        topics.OrderBy(static topic => topic.Name, StringComparer.Ordinal).ToArray(topic => new TopicInfo
        {
            Name = topic.Name,
            Partitions = resolved?.InternalPartitions.GetValueOrDefault(topic.Name) ?? topic.Partitions,
            ReplicationFactor = topic.ReplicationFactor,
            TopicConfigs = topic.TopicConfigs.ToArray(static config => new KeyValue { Key = config.Key, Value = config.Value }),
        });

    private static Member Of(StreamsGroup group, StreamsMember member)
    {
        TaskOffsets offsets = group.SoftState.OffsetsOf(member.MemberId);
        return new()
        {
            MemberId = member.MemberId,
            MemberEpoch = member.Epoch,
            InstanceId = member.InstanceId,
            RackId = member.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            TopologyEpoch = member.TopologyEpoch,
            ProcessId = member.ProcessId,
            UserEndpoint = member.Endpoint is { } endpoint ? new() { Host = endpoint.Host, Port = endpoint.Port } : null,
            ClientTags = member.Tags.All.ToArray(static tag => new KeyValue { Key = tag.Key, Value = tag.Value }),
            TaskOffsets = Of(offsets.Reached),
            TaskEndOffsets = Of(offsets.Ends),
            Assignment = Of(member.Assigned),
            TargetAssignment = Of(group.Target(member.MemberId) ?? StreamsTasks.None),
        };
    }

    private static TaskOffset[] Of(IReadOnlyDictionary<(string Subtopology, int Partition), long> offsets) =>
        offsets.OrderBy(static task => task.Key).ToArray(static task => new TaskOffset
        {
            SubtopologyId = task.Key.Subtopology,
            Partition = task.Key.Partition,
            Offset = task.Value,
        });

    private static AssignmentData Of(StreamsTasks tasks) => new()
    {
        ActiveTasks = Of(tasks.Active),
        StandbyTasks = Of(tasks.Standby),
        WarmupTasks = Of(tasks.Warmup),
    };

    private static TaskIds[] Of(TaskSet tasks) => tasks.BySubtopology().ToArray(static part => new TaskIds
    {
        SubtopologyId = part.Subtopology,
        Partitions = part.Tasks.ToArray(static task => task.Partition),
    });
}
