using KafkaCompatBroker.Client;
using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.LocalClients;

/// <summary>The state and the members of a group of any type.</summary>
/// <param name="Type">classic, consumer, share or streams.</param>
/// <param name="State">The state, as the coordinator names it.</param>
/// <param name="Members">The members.</param>
internal sealed record GroupDescription(string Type, string State, IReadOnlyList<GroupDescription.Member> Members)
{
    public const string ShareType = "share";

    /// <summary>False for classic groups with another protocol, such as those of Kafka Connect.</summary>
    public bool AssignsPartitions { get; private init; } = true;

    /// <summary>Null if the group does not exist.</summary>
    public static async Task<GroupDescription?> FindAsync(LocalClient client, string group)
    {
        if (client.CoordinatorPartition(TopicName.GroupMetadata, group) is not { } partition) return null;
        int coordinator = client.LeaderOf(partition);
        // Each type of group has its own API, which does not find groups of the other types.
        var classic = (await SendAsync(new DescribeGroupsRequest { Groups = [group] })).Groups[0];
        if (Exists(classic.ErrorCode)) return Of(classic);
        var consumer = (await SendAsync(new ConsumerGroupDescribeRequest { GroupIds = [group] })).Groups[0];
        if (Exists(consumer.ErrorCode)) return Of(consumer);
        var share = (await SendAsync(new ShareGroupDescribeRequest { GroupIds = [group] })).Groups[0];
        if (Exists(share.ErrorCode)) return Of(share);
        var streams = (await SendAsync(new StreamsGroupDescribeRequest { GroupIds = [group] })).Groups[0];
        return Exists(streams.ErrorCode) ? Of(streams) : null;

        NodeTaskAwaiter<TResponse> SendAsync<TResponse>(IRequestFor<TResponse> request)
            where TResponse : IMessage<TResponse> =>
            client.SendAsync(request, coordinator).WithoutHostPool();

        bool Exists(ErrorCode error)
        {
            // UNSUPPORTED_VERSION means that this type of group is disabled.
            if (error is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion) return false;
            LocalClient.Check(error, $"The coordinator of group {group}");
            return true;
        }
    }

    public override string ToString() =>
        $"The {Type} group is {State} with {Members.Count} member(s).{string.Concat(Members.Select(static member => $"\n  {member}"))}";

    private static GroupDescription Of(DescribeGroupsResponse.DescribedGroup group)
    {
        bool isOfConsumers = group.ProtocolType == ConsumerProtocol.Type;
        IEnumerable<Member> members =
            from member in @group.Members
            let subscription = isOfConsumers ? ConsumerProtocol.ReadSubscription(member.MemberMetadata) : null
            let assignment = isOfConsumers ? ConsumerProtocol.ReadAssignment(member.MemberAssignment) : null
            let assigned = assignment?.AssignedPartitions.SelectMany(static topic => PartitionLists.Of(topic.Topic, topic.Partitions))
            select new Member(member.ClientId, subscription?.Topics ?? [], [.. assigned ?? []]);
        return new("classic", group.GroupState, [.. members]) { AssignsPartitions = isOfConsumers };
    }

    private static GroupDescription Of(ConsumerGroupDescribeResponse.DescribedGroup group) => new("consumer", group.GroupState,
    [
        .. group.Members.Select(static member => new Member(
            member.ClientId, member.SubscribedTopicNames,
            [.. member.Assignment.TopicPartitions.SelectMany(static topic => PartitionLists.Of(topic.TopicName, topic.Partitions))])),
    ]);

    private static GroupDescription Of(ShareGroupDescribeResponse.DescribedGroup group) => new(ShareType, group.GroupState,
    [
        .. group.Members.Select(static member => new Member(
            member.ClientId, member.SubscribedTopicNames,
            [.. member.Assignment.TopicPartitions.SelectMany(static topic => PartitionLists.Of(topic.TopicName, topic.Partitions))])),
    ]);

    private static GroupDescription Of(StreamsGroupDescribeResponse.DescribedGroup group)
    {
        var subtopologies = group.Topology?.Subtopologies ?? [];
        string[] sources = [.. subtopologies.SelectMany(static subtopology => subtopology.SourceTopics)];
        IEnumerable<Member> members =
            from member in @group.Members
            let assigned =
                from tasks in member.Assignment.ActiveTasks
                join subtopology in subtopologies on tasks.SubtopologyId equals subtopology.SubtopologyId
                from topic in subtopology.SourceTopics
                from partition in tasks.Partitions
                select new TopicPartition(topic, partition)
            select new Member(member.ClientId, sources, [.. assigned]);
        return new("streams", group.GroupState, [.. members]);
    }

    public sealed record Member(string ClientId, string[] Topics, TopicPartition[] Assigned)
    {
        public override string ToString() =>
            $"client {ClientId}: subscribed to [{string.Join(", ", Topics)}], assigned [{string.Join(", ", Assigned.InOrder())}]";
    }
}
