using KafkaCompatBroker.Client;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>The requests that list groups, and read and set their offsets.</summary>
internal sealed class GroupCalls(ClusterAccess cluster) : IGroupCalls
{
    private const string Share = "share";

    public ListedGroup[] List() => cluster.Admin
        .CallAll("listGroups", new ListGroupsRequest(), static response => (response.ErrorCode, null))
        .SelectMany(each => ToListed(each.Broker, each.Response.Groups)).DistinctBy(static group => group.Id).ToArray();

    public Dictionary<string, FetchedGroup> Fetch(IReadOnlyList<ListedGroup> groups) => new OffsetFetches(cluster).Run(groups);

    public string[] FindReaders(IReadOnlyList<ListedGroup> groups, IReadOnlySet<string> topics) =>
    [
        .. groups.GroupBy(static group => (Broker: group.Coordinator!.Value, group.Type), static group => group.Id)
            .SelectMany(same => ReadAssignments(same.Key.Broker, same.Key.Type, [.. same]))
            .Where(each => each.Topic is { } topic ? topics.Contains(topic) : !groups.First(group => group.Id == each.Group).HasOffsets)
            .Select(static each => each.Group).Distinct(),
    ];

    public void Commit(PointGroup group)
    {
        IReadOnlyList<GroupOffset> changes = group.Offsets;
        if (changes.Count == 0) return;
        cluster.Needing($"READ on the group {group.Id} and on its topics", () => cluster.Admin.Retry("commitOffsets", () =>
        {
            try
            {
                if (group.IsShareGroup) AlterShareOffsets(cluster.Admin, group.Id, changes);
                else GroupOffsets.Commit(cluster.Admin, group.Id, changes.ToDictionary(static each => each.Key(), Committed), null, null);
                return changes.Count;
            }
            catch (ServerErrorException refusal) when (refusal.Code is ErrorCode.UnknownTopicOrPartition)
            {
                // The coordinator has not yet learned of a new topic.
                throw new ServerErrorException(ErrorCode.CoordinatorLoadInProgress, refusal.Message);
            }
            catch (ServerErrorException refusal) when (refusal.Code is ErrorCode.GroupIdNotFound)
            {
                throw new ServerErrorException(refusal.Code, "a group of another type has this id. Delete that group here.");
            }
            catch (ServerErrorException refusal) when (refusal.Code
                is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration or ErrorCode.RebalanceInProgress or ErrorCode.NonEmptyGroup)
            {
                throw new ServerErrorException(ErrorCode.NonEmptyGroup, "the group has members.");
            }
        }));

        // A leader epoch of the source means nothing here.
        static CommittedOffset Committed(GroupOffset offset) => new(offset.Offset) { Metadata = offset.Metadata };
    }

    private IEnumerable<ListedGroup> ToListed(int broker, ListGroupsResponse.ListedGroup[] groups)
    {
        // Before Kafka 2.6 the list has no states.
        string[] stateless = groups.Where(static group => string.IsNullOrEmpty(group.GroupState)).ToArray(static group => group.GroupId);
        ILookup<string, string> states = (stateless.Length == 0 ? [] : Describe(broker, stateless).Groups)
            .ToLookup(static group => group.GroupId, static group => group.GroupState);
        return groups.Select(group => new ListedGroup(group.GroupId, group.ProtocolType == Share)
        {
            Coordinator = broker,
            Type = group.GroupType.ToLowerInvariant(),
            HadMembers = group.ProtocolType is not ("" or Share),
            HasMembers = states[group.GroupId].FirstOrDefault(group.GroupState) is not ("Empty" or "Dead"),
        });
    }

    private DescribeGroupsResponse Describe(int broker, string[] ids) =>
        cluster.Admin.CallBroker("describeGroups", broker, new DescribeGroupsRequest { Groups = ids });

    /// <summary>A topic of null stands for any: a classic group shows no assignments while it rebalances.</summary>
    private IEnumerable<(string Group, string? Topic)> ReadAssignments(int broker, string type, string[] ids) => type switch
    {
        Share =>
            from each in cluster.Admin.CallBroker(
                "describeGroups", broker, new ShareGroupDescribeRequest { GroupIds = ids }).Groups
            from topic in each.Members.SelectMany(static member => member.SubscribedTopicNames)
            select (each.GroupId, topic),
        "consumer" =>
            from each in cluster.Admin.CallBroker(
                "describeGroups", broker, new ConsumerGroupDescribeRequest { GroupIds = ids }).Groups
            from topic in each.Members.SelectMany(static member => member.TargetAssignment.TopicPartitions)
            select (each.GroupId, topic.TopicName),
        "streams" =>
            from each in cluster.Admin.CallBroker(
                "describeGroups", broker, new StreamsGroupDescribeRequest { GroupIds = ids }).Groups
            from topic in (each.Topology?.Subtopologies ?? []).SelectMany(static part => part.SourceTopics)
            select (each.GroupId, topic),
        _ =>
            from each in Describe(broker, ids).Groups
            where each.ProtocolType == "consumer"
            from topic in each.GroupState is "PreparingRebalance" or "CompletingRebalance" ? [null] : each.Members
                .SelectMany(static member => ClassicMessages.ReadAssignment(member.MemberAssignment)).Select(static at => (string?)at.Topic)
            select (each.GroupId, topic),
    };

    private static void AlterShareOffsets(ClusterClient client, string id, IReadOnlyList<GroupOffset> offsets)
    {
        AlterShareGroupOffsetsRequest request = new()
        {
            GroupId = id,
            Topics = offsets.GroupBy(static offset => offset.Topic)
                .ToArray(static topic => new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic
                {
                    TopicName = topic.Key,
                    Partitions = topic.ToArray(static offset => new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition
                    {
                        PartitionIndex = offset.Partition,
                        StartOffset = offset.Offset,
                    }),
                }),
        };
        client.CallCoordinator(
            "alterShareGroupOffsets", CoordinatorKind.Group, id, request,
            static response => response.Responses.SelectMany(static topic => topic.Partitions)
                .Select(static each => (each.ErrorCode, each.ErrorMessage)).Prepend((response.ErrorCode, response.ErrorMessage))
                .FirstOrDefault(static result => result.ErrorCode != ErrorCode.None));
    }
}
