using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Admin;

/// <summary>A member of a group of any type.</summary>
public sealed record DescribedMember(string Id, string? InstanceId, string Host, string ClientId, IReadOnlyList<TopicPartition> Assigned)
{
    public IReadOnlyList<string> Subscribed { get; init; } = [];

    /// <summary>In a consumer group, what the member is to get.</summary>
    public IReadOnlyList<TopicPartition> Target { get; init; } = [];

    /// <summary>In a streams group, its partitions of repartition topics.</summary>
    public IReadOnlyList<TopicPartition> Repartitioned { get; init; } = [];

    public int? Epoch { get; init; }

    /// <summary>In a consumer group, whether it speaks the consumer protocol rather than the classic one.</summary>
    public bool? IsUpgraded { get; init; }

    /// <summary>Why the assignment of a classic member could not be read; null if it could.</summary>
    public WireFormatException? Defect { get; init; }
}

/// <summary>A group as its coordinator describes it. Each type of group has a request of its own.</summary>
public sealed record GroupDescription(
    string Id, string Type, ErrorCode Error, string State, int AuthorizedOperations, IReadOnlyList<DescribedMember> Members)
{
    public const string Classic = "classic", Consumer = "consumer", Share = "share", Streams = "streams";

    public static IReadOnlyList<string> Types { get; } = [Classic, Consumer, Share, Streams];

    /// <summary>What the members of a classic group are. Only consumers have partitions.</summary>
    public string ProtocolType { get; private init; } = Consumer;

    public string Assignor { get; private init; } = "";

    public int? Epoch { get; private init; }

    public int? TargetEpoch { get; private init; }

    /// <summary>The input topics of a streams group.</summary>
    public IReadOnlyList<string> SourceTopics { get; private init; } = [];

    public static async Task<GroupDescription[]> DescribeAsync(
        PartitionClient brokers, int coordinator, string type, string[] ids, bool withOperations = false)
    {
        return type switch
        {
            Consumer => (await SendAsync(new ConsumerGroupDescribeRequest { GroupIds = ids, IncludeAuthorizedOperations = withOperations }))
                .Groups.ToArray(static group => Of(group)),
            Share => (await SendAsync(new ShareGroupDescribeRequest { GroupIds = ids, IncludeAuthorizedOperations = withOperations }))
                .Groups.ToArray(static group => Of(group)),
            Streams => (await SendAsync(new StreamsGroupDescribeRequest { GroupIds = ids, IncludeAuthorizedOperations = withOperations }))
                .Groups.ToArray(static group => Of(group)),
            _ => (await SendAsync(new DescribeGroupsRequest { Groups = ids, IncludeAuthorizedOperations = withOperations }))
                .Groups.ToArray(static group => Of(group)),
        };

        NodeTaskAwaiter<TResponse> SendAsync<TResponse>(IRequestFor<TResponse> request)
            where TResponse : IMessage<TResponse> => brokers.CallAsync(coordinator, request).WithoutHostPool();
    }

    public static GroupDescription Of(DescribeGroupsResponse.DescribedGroup group)
    {
        DescribedMember[] members = group.Members.ToArray(member => Of(member, isConsumer: group.ProtocolType is "" or Consumer));
        return new(group.GroupId, Classic, group.ErrorCode, group.GroupState, group.AuthorizedOperations, members)
        {
            ProtocolType = group.ProtocolType,
            Assignor = group.ProtocolData,
        };
    }

    public static GroupDescription Of(ConsumerGroupDescribeResponse.DescribedGroup group)
    {
        DescribedMember[] members = group.Members.ToArray(static member =>
            new DescribedMember(member.MemberId, member.InstanceId, member.ClientHost, member.ClientId, Partitions(member.Assignment))
            {
                Subscribed = member.SubscribedTopicNames,
                Target = Partitions(member.TargetAssignment),
                Epoch = member.MemberEpoch,
                IsUpgraded = member.MemberType < 0 ? null : member.MemberType == 1,
            });
        return new(group.GroupId, Consumer, group.ErrorCode, group.GroupState, group.AuthorizedOperations, members)
        {
            Assignor = group.AssignorName,
            Epoch = group.GroupEpoch,
            TargetEpoch = group.AssignmentEpoch,
        };

        static TopicPartition[] Partitions(ConsumerGroupDescribeResponse.AssignmentData assignment) =>
            [.. assignment.TopicPartitions.SelectMany(static topic => PartitionLists.Of(topic.TopicName, topic.Partitions))];
    }

    public static GroupDescription Of(ShareGroupDescribeResponse.DescribedGroup group)
    {
        DescribedMember[] members = group.Members.ToArray(static member => new DescribedMember(
            member.MemberId, null, member.ClientHost, member.ClientId,
            [.. member.Assignment.TopicPartitions.SelectMany(static topic => PartitionLists.Of(topic.TopicName, topic.Partitions))])
        {
            Subscribed = member.SubscribedTopicNames,
            Epoch = member.MemberEpoch,
        });
        return new(group.GroupId, Share, group.ErrorCode, group.GroupState, group.AuthorizedOperations, members);
    }

    public static GroupDescription Of(StreamsGroupDescribeResponse.DescribedGroup group)
    {
        var parts = group.Topology?.Subtopologies ?? [];
        string[] sources = [.. parts.SelectMany(static part => part.SourceTopics)];
        DescribedMember[] members = group.Members.ToArray(member =>
        {
            ILookup<bool, TopicPartition> isSource = (
                from tasks in member.Assignment.ActiveTasks
                join part in parts on tasks.SubtopologyId equals part.SubtopologyId
                from topic in part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static source => source.Name))
                from partition in tasks.Partitions
                select new TopicPartition(topic, partition)).ToLookup(partition => sources.Contains(partition.Topic));
            return new DescribedMember(member.MemberId, member.InstanceId, member.ClientHost, member.ClientId, [.. isSource[true]])
            {
                Subscribed = sources,
                Repartitioned = [.. isSource[false]],
            };
        });
        return new(group.GroupId, Streams, group.ErrorCode, group.GroupState, group.AuthorizedOperations, members)
        {
            SourceTopics = sources,
        };
    }

    /// <summary>For a caller that must not take an unreadable assignment for an empty one.</summary>
    public GroupDescription RequireAssignments() =>
        Members.FirstOrDefault(static member => member.Defect is not null)?.Defect is { } defect ? throw defect : this;

    private static DescribedMember Of(DescribeGroupsResponse.DescribedGroupMember member, bool isConsumer)
    {
        DescribedMember described = new(member.MemberId, member.GroupInstanceId, member.ClientHost, member.ClientId, []);
        if (!isConsumer) return described;
        described = described with { Subscribed = ConsumerMessages.ReadSubscription(member.MemberMetadata)?.Topics ?? [] };
        try
        {
            return described with { Assigned = ClassicMessages.ReadAssignment(member.MemberAssignment) };
        }
        catch (WireFormatException defect)
        {
            return described with { Defect = defect };
        }
    }
}
