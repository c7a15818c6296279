using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>Reads the offsets of many groups in few round trips. A group that this fails for is asked for alone, with retries.</summary>
internal sealed class OffsetFetches(ClusterAccess cluster)
{
    private const int GroupsPerRequest = 1_000;

    // Before Kafka 3.0 a request names one group.
    private const int RequestsAtOnce = 32;

    private readonly Dictionary<string, FetchedGroup> _fetched = [];

    public Dictionary<string, FetchedGroup> Run(IReadOnlyList<ListedGroup> groups)
    {
        foreach (ListedGroup[] some in groups.Where(static group => !group.IsShareGroup).Chunk(GroupsPerRequest))
        {
            cluster.Admin.Attempt(() =>
            {
                foreach (IGrouping<int, string> same in ByCoordinator(some)) FetchTogether(same.Key, [.. same]);
            });
        }

        return groups.ToDictionary(static group => group.Id, group => _fetched.GetValueOrDefault(group.Id) ?? FetchAlone(group));
    }

    private static FetchedGroup ToFetched(Dictionary<TopicPartition, CommittedOffset> offsets) =>
        new(offsets.ToArray(
            static each => new GroupOffset(each.Key.Topic, each.Key.Partition, each.Value.Offset, each.Value.Metadata ?? "")))
        {
            HasLeaderEpochs = offsets.Values.Any(static offset => offset.LeaderEpoch >= 0),
        };

    private ILookup<int, string> ByCoordinator(ListedGroup[] groups)
    {
        List<(int Broker, string Id)> found =
            [.. from each in groups where each.Coordinator >= 0 select (each.Coordinator!.Value, each.Id)];
        string[] others = [.. from each in groups where each.Coordinator is null select each.Id];
        found.AddRange(cluster.Admin.TryFindCoordinators(others).Select(static each => (each.NodeId, each.Key)));
        return found.ToLookup(static each => each.Broker, static each => each.Id);
    }

    private void FetchTogether(int broker, string[] ids)
    {
        ServerConnection server = cluster.Admin.Broker(broker);
        if (server.VersionOf(ApiKey.OffsetFetch) >= GroupOffsets.SeveralGroupsLowest)
        {
            foreach (var group in server.Call(OffsetRequests.Fetch(ids), GroupOffsets.NamesHighest).Groups)
            {
                if (group.ErrorCode == ErrorCode.None) _fetched[group.GroupId] = ToFetched(GroupOffsets.Read(new() { Groups = [group] }));
            }

            return;
        }

        foreach (string[] some in ids.Chunk(RequestsAtOnce))
        {
            var calls = some.Select(id => cluster.Partitions.CallAsync(broker, new OffsetFetchRequest { GroupId = id, Topics = null }));
            foreach ((string id, OffsetFetchResponse response) in some.Zip(Task.WhenAll(calls).GetAwaiter().GetResult()))
            {
                if (response.ErrorCode == ErrorCode.None) _fetched[id] = ToFetched(GroupOffsets.Read(response));
            }
        }
    }

    private FetchedGroup FetchAlone(ListedGroup group)
    {
        try
        {
            return Read(group.Id, group.IsShareGroup, group.Coordinator);
        }
        catch (CommandFailure refusal)
        {
            return new([], refusal);
        }
    }

    private FetchedGroup Read(string id, bool isShare, int? coordinator) => cluster.Needing(
        $"DESCRIBE on the group {id}",
        () => cluster.Admin.Retry("listGroupOffsets", () =>
        {
            // The known coordinator saves a request, but only the first attempt trusts it.
            int? known = coordinator;
            coordinator = null;
            ServerConnection server = cluster.Admin.Broker(known ?? cluster.Admin.Coordinator(CoordinatorKind.Group, id).NodeId);
            try
            {
                return isShare ? ReadShareOffsets(server, id) : ToFetched(GroupOffsets.Fetch(server, id));
            }
            catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.GroupIdNotFound)
            {
                return new([]);
            }
        }));

    private static FetchedGroup ReadShareOffsets(ServerConnection coordinator, string id)
    {
        DescribeShareGroupOffsetsResponse response = coordinator.Call(OffsetRequests.DescribeShares([id]));
        if (ResponseErrors.First(response) is (not ErrorCode.None and var code, var text)) throw new ServerErrorException(code, text);
        ShareOffset[] found = [.. OffsetRequests.Read(response).Where(static each => each.StartOffset >= 0)];
        return new(found.ToArray(static each => new GroupOffset(each.Partition.Topic, each.Partition.Partition, each.StartOffset, "")))
        {
            Lags = found.Where(static each => each.Lag >= 0).ToDictionary(static each => each.Partition, static each => each.Lag),
        };
    }
}
