using KafkaCompatBroker.Client;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>The requests that list groups, and read and set their offsets.</summary>
internal sealed class GroupCalls(ClusterAccess cluster) : IGroupCalls
{
    private const string Share = "share";

    public ListedGroup[] List() => cluster.Admin
        .CallAll<ListGroupsRequest, ListGroupsResponse>("listGroups", new(), static response => (response.ErrorCode, null))
        .SelectMany(each => ToListed(each.Broker, each.Response.Groups)).DistinctBy(static group => group.Id).ToArray();

    public Dictionary<string, FetchedGroup> Fetch(IReadOnlyList<ListedGroup> groups) =>
        groups.ToDictionary(static group => group.Id, FetchAlone);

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
            HasMembers = states[group.GroupId].FirstOrDefault(group.GroupState) is not ("Empty" or "Dead"),
        });
    }

    private DescribeGroupsResponse Describe(int broker, string[] ids) =>
        cluster.Admin.CallBroker<DescribeGroupsRequest, DescribeGroupsResponse>("describeGroups", broker, new() { Groups = ids });

    private FetchedGroup FetchAlone(ListedGroup group)
    {
        try
        {
            return new(Read(group.Id, group.IsShareGroup, group.Coordinator));
        }
        catch (CommandFailure refusal)
        {
            return new([], refusal);
        }
    }

    private GroupOffset[] Read(string id, bool isShare, int? coordinator) => cluster.Needing(
        $"DESCRIBE on the group {id}",
        () => cluster.Admin.Retry("listGroupOffsets", () =>
        {
            // The known coordinator saves a request, but only the first attempt trusts it.
            int? known = coordinator;
            coordinator = null;
            ServerConnection server = cluster.Admin.Broker(known ?? cluster.Admin.Coordinator(CoordinatorKind.Group, id).NodeId);
            try
            {
                return isShare ? ReadShareOffsets(server, id) : GroupOffsets.Fetch(server, id).ToArray(static each =>
                    new GroupOffset(each.Key.Topic, each.Key.Partition, each.Value.Offset, each.Value.Metadata ?? ""));
            }
            catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.GroupIdNotFound)
            {
                return [];
            }
        }));

    private static GroupOffset[] ReadShareOffsets(ServerConnection coordinator, string id)
    {
        DescribeShareGroupOffsetsResponse response = coordinator.Call<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(
            new() { Groups = [new() { GroupId = id, Topics = null }] });
        List<GroupOffset> offsets = [];
        foreach (DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup group in response.Groups)
        {
            if (group.ErrorCode != ErrorCode.None) throw new ServerErrorException(group.ErrorCode, group.ErrorMessage);
            foreach (var (topic, each) in group.Topics.SelectMany(static topic => topic.Partitions.Select(each => (topic.TopicName, each))))
            {
                if (each.ErrorCode != ErrorCode.None) throw new ServerErrorException(each.ErrorCode, each.ErrorMessage);
                if (each.StartOffset >= 0) offsets.Add(new(topic, each.PartitionIndex, each.StartOffset, ""));
            }
        }

        return [.. offsets];
    }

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
        client.CallCoordinator<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(
            "alterShareGroupOffsets", CoordinatorKind.Group, id, request,
            static response => response.Responses.SelectMany(static topic => topic.Partitions)
                .Select(static each => (each.ErrorCode, each.ErrorMessage)).Prepend((response.ErrorCode, response.ErrorMessage))
                .FirstOrDefault(static result => result.ErrorCode != ErrorCode.None));
    }
}
