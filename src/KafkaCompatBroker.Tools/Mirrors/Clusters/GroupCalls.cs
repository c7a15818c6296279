using KafkaCompatBroker.Client;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Mirrors.Clusters;

/// <summary>Reads and sets the offsets of groups, and the start offsets of share groups.</summary>
internal static class GroupCalls
{
    /// <summary>The beginning of every problem that concerns offsets.</summary>
    public const string OffsetsProblem = "The offsets of";

    private const string Share = "share";

    /// <summary>
    /// The groups that the filter accepts and that have offsets. Offsets in an open transaction are not waited for: the committed ones
    /// before them can only repeat work.
    /// </summary>
    public static List<PointGroup> ReadAll(
        ClusterAccess cluster, CopyFilter filter, IEnumerable<PointGroup> known, List<string> problems, Action<string> warn)
    {
        List<PointGroup> groups = [];
        foreach ((string id, bool isShare, int? coordinator) in FindAll(cluster, known).DistinctBy(static group => group.Id))
        {
            if (!filter.HasGroup(id)) continue;
            try
            {
                GroupOffset[] offsets = Read(cluster, id, isShare, coordinator);
                if (offsets.Length > 0) groups.Add(new(id, isShare, offsets));
            }
            catch (ToolFailure refusal) when (coordinator is null && refusal.Code == ErrorCode.GroupAuthorizationFailed)
            {
                warn($"The group {id} is not in this point: it was deleted, or the user lacks DESCRIBE on it.");
            }
            catch (ToolFailure refusal)
            {
                problems.Add($"{OffsetsProblem} the group {id} cannot be read; groups.exclude leaves it out. {refusal.Message}");
            }
        }

        groups.Sort(static (left, right) => string.CompareOrdinal(left.Id, right.Id));
        return groups;
    }

    /// <summary>Those of the groups that have members.</summary>
    public static string[] WithMembers(ClusterAccess cluster, IReadOnlySet<string> ids)
    {
        return [.. List(cluster).Where(each => ids.Contains(each.Group.GroupId) && StateOf(each) is not ("Empty" or "Dead"))
            .Select(static each => each.Group.GroupId)];

        // Before Kafka 2.6 the list has no states.
        string? StateOf((int Coordinator, ListGroupsResponse.ListedGroup Group) each) => each.Group.GroupState is { Length: > 0 } state
            ? state : cluster.Admin.CallBroker<DescribeGroupsRequest, DescribeGroupsResponse>(
                "describeGroups", each.Coordinator, new() { Groups = [each.Group.GroupId] }).Groups.FirstOrDefault()?.GroupState;
    }

    /// <summary>The offsets of a group that are higher in a cluster than in a point, each with the point's.</summary>
    public static IEnumerable<(GroupOffset Ours, long Theirs)> Ahead(ClusterAccess cluster, PointGroup group) =>
        from ours in Read(cluster, @group.Id, @group.IsShareGroup)
        join theirs in @group.Offsets on ours.Key() equals theirs.Key()
        where ours.Offset > theirs.Offset
        select (ours, theirs.Offset);

    /// <summary>Sets those offsets of a group that <see cref="OffsetChanges"/> chooses, and returns their number.</summary>
    /// <param name="cluster">The destination.</param>
    /// <param name="group">The group at the source.</param>
    /// <param name="earlier">Its offsets when they were last applied; null sets every offset that differs.</param>
    /// <exception cref="ToolFailure">The cluster refuses it.</exception>
    public static int Apply(ClusterAccess cluster, PointGroup group, IEnumerable<GroupOffset>? earlier)
    {
        GroupOffset[] ours = Read(cluster, group.Id, group.IsShareGroup);
        GroupOffset[] changes = earlier is null ? [.. group.Offsets.Except(ours)] : OffsetChanges.Plan(group.Offsets, earlier, ours);
        return Commit(cluster, group, changes);
    }

    /// <summary>Commits once more what the destination has for the partitions of a group, so that it does not expire.</summary>
    /// <exception cref="ToolFailure">The cluster refuses it.</exception>
    public static void Renew(ClusterAccess cluster, PointGroup group)
    {
        if (group.IsShareGroup) return;
        IEnumerable<TopicPartition> partitions = group.Offsets.Select(static offset => offset.Key());
        Commit(cluster, group, [.. Read(cluster, group.Id, isShare: false).IntersectBy(partitions, static offset => offset.Key())]);
    }

    private static int Commit(ClusterAccess cluster, PointGroup group, GroupOffset[] changes)
    {
        if (changes.Length == 0) return 0;
        return cluster.Needing($"READ on the group {group.Id} and on its topics", () => cluster.Admin.Retry("commitOffsets", () =>
        {
            try
            {
                if (group.IsShareGroup) AlterShareOffsets(cluster.Admin, group.Id, changes);
                else GroupOffsets.Commit(cluster.Admin, group.Id, changes.ToDictionary(static each => each.Key(), Committed), null, null);
                return changes.Length;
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

    // No broker lists a group while its coordinator moves. The second listing is made when the groups of the first have been read.
    private static IEnumerable<(string Id, bool IsShare, int? Coordinator)> FindAll(ClusterAccess cluster, IEnumerable<PointGroup> known) =>
        Enumerable.Range(0, 2).SelectMany(_ => List(cluster))
            .Select(static each => (each.Group.GroupId, each.Group.ProtocolType == Share, (int?)each.Coordinator))
            .Concat(known.Select(static group => (group.Id, group.IsShareGroup, (int?)null)));

    private static IEnumerable<(int Coordinator, ListGroupsResponse.ListedGroup Group)> List(ClusterAccess cluster) => cluster.Admin
        .CallAll<ListGroupsRequest, ListGroupsResponse>("listGroups", new(), static response => (response.ErrorCode, null))
        .SelectMany(static each => each.Response.Groups.Select(group => (each.Broker, Group: group)))
        .DistinctBy(static each => each.Group.GroupId);

    private static GroupOffset[] Read(ClusterAccess cluster, string id, bool isShare, int? coordinator = null) => cluster.Needing(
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

    private static void AlterShareOffsets(ClusterClient client, string id, GroupOffset[] offsets)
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
