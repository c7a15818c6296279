using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>The requests that list groups, and read and set their offsets.</summary>
internal sealed class GroupCalls(ClusterAccess cluster) : IGroupCalls, IBrokerConnections
{
    private const string Share = GroupDescription.Share;

    public ListedGroup[] List() => cluster.Admin
        .CallAll("listGroups", new ListGroupsRequest(), static response => (response.ErrorCode, null))
        .SelectMany(each => ToListed(each.Broker, each.Response.Groups)).DistinctBy(static group => group.Id).ToArray();

    public Dictionary<string, FetchedGroup> Fetch(IReadOnlyList<ListedGroup> groups) => new OffsetFetches(cluster).Run(groups);

    public string[] FindReaders(IReadOnlyList<ListedGroup> groups, IReadOnlySet<string> topics) =>
    [
        .. groups.GroupBy(static group => (Broker: group.Coordinator!.Value, group.Type), static group => group.Id)
            .SelectMany(same => ReadAssignments(same.Key.Broker, same.Key.Type, [.. same]))
            .Where(each => each.Topic is { } topic ? topics.Contains(topic) : !groups.First(one => one.Id == each.Group).CommitsElsewhere)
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
        ILookup<string, string> states = (stateless.Length == 0 ? [] : Describe(broker, GroupDescription.Classic, stateless))
            .ToLookup(static group => group.Id, static group => group.State);
        return groups.Select(group => new ListedGroup(group.GroupId, group.ProtocolType == Share)
        {
            Coordinator = broker,
            Type = group.GroupType.ToLowerInvariant(),
            HadMembers = group.ProtocolType is not ("" or Share),
            HasMembers = states[group.GroupId].FirstOrDefault(group.GroupState) is not ("Empty" or "Dead"),
        });
    }

    private GroupDescription[] Describe(int broker, string type, string[] ids) =>
        GroupDescription.DescribeAsync(new(this, Timeout.InfiniteTimeSpan), broker, type, ids).GetAwaiter().GetResult();

    // Unlike the connections of the lanes, this client finds the address of a new broker. It has its own timeouts and retries.
    Task<TResponse> IBrokerConnections.CallAsync<TResponse>(
        int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame) =>
        Task.FromResult(cluster.Admin.CallBroker("describeGroups", brokerId, request));

    /// <summary>A topic of null stands for any: a classic group shows no assignments while it rebalances.</summary>
    private IEnumerable<(string Group, string? Topic)> ReadAssignments(int broker, string type, string[] ids) =>
        from each in Describe(broker, type, ids)
        from topic in each switch
        {
            { Type: Share } => each.Members.SelectMany(static member => member.Subscribed),
            { Type: GroupDescription.Consumer } => each.Members.SelectMany(static member => member.Target).Select(static at => at.Topic),
            { Type: GroupDescription.Streams } =>
                each.SourceTopics.Concat(each.Members.SelectMany(static member => member.Assigned).Select(static at => at.Topic)),
            { ProtocolType: not GroupDescription.Consumer } => [],
            { State: "PreparingRebalance" or "CompletingRebalance" } => [null],
            _ => each.RequireAssignments().Members.SelectMany(static member => member.Assigned).Select(static at => (string?)at.Topic),
        }
        select (each.Id, topic);

    private static void AlterShareOffsets(ClusterClient client, string id, IReadOnlyList<GroupOffset> offsets)
    {
        var request = OffsetRequests.AlterShares(id, offsets.ToDictionary(static each => each.Key(), static each => each.Offset));
        client.CallCoordinator("alterShareGroupOffsets", CoordinatorKind.Group, id, request, ResponseErrors.First);
    }
}
