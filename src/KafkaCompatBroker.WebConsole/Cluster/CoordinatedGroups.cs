using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>The groups of one broker with their offsets, in three requests however many they are.</summary>
internal sealed record CoordinatedGroups(
    int Broker, ListGroupsResponse.ListedGroup[] Listed, ILookup<string, CoordinatedGroups.Commit> Commits)
{
    /// <summary>Null when the broker does not answer.</summary>
    public static async Task<CoordinatedGroups?> AskAsync(ClusterLink link, int broker)
    {
        if (await link.TryAskAsync<ListGroupsRequest, ListGroupsResponse>(new(), broker).ConfigureAwait(false) is not { } listed)
            return null;
        ILookup<bool, string> names = listed.Groups.ToLookup(
            static one => one.GroupType.Equals(GroupFacts.Share, StringComparison.OrdinalIgnoreCase), static one => one.GroupId);
        IEnumerable<Commit> commits = names.Contains(false) ? await OfConsumersAsync(link, broker, names[false]).ConfigureAwait(false) : [];
        IEnumerable<Commit> starts = names.Contains(true) ? await OfSharesAsync(link, broker, names[true]).ConfigureAwait(false) : [];
        return new(broker, listed.Groups, commits.Concat(starts).Where(static one => one.Offset >= 0).ToLookup(static one => one.Group));
    }

    private static async Task<IEnumerable<Commit>> OfConsumersAsync(ClusterLink link, int broker, IEnumerable<string> names)
    {
        OffsetFetchRequest request = new()
        {
            Groups = [.. names.Select(static name => new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = name, Topics = null })],
        };
        var answer = await link.TryAskAsync<OffsetFetchRequest, OffsetFetchResponse>(request, broker).ConfigureAwait(false);
        return from one in answer?.Groups ?? []
               from topic in one.Topics
               from partition in topic.Partitions
               where partition.ErrorCode == ErrorCode.None
               select new Commit(one.GroupId, topic.Name, topic.TopicId, partition.PartitionIndex, partition.CommittedOffset);
    }

    private static async Task<IEnumerable<Commit>> OfSharesAsync(ClusterLink link, int broker, IEnumerable<string> names)
    {
        DescribeShareGroupOffsetsRequest request = new()
        {
            Groups =
            [
                .. names.Select(static name =>
                    new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup { GroupId = name, Topics = null }),
            ],
        };
        var answer = await link.TryAskAsync<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(request, broker)
            .ConfigureAwait(false);
        return from one in answer?.Groups ?? []
               from topic in one.Topics
               from partition in topic.Partitions
               where partition.ErrorCode == ErrorCode.None
               select new Commit(one.GroupId, topic.TopicName, topic.TopicId, partition.PartitionIndex, partition.StartOffset);
    }

    /// <summary>Older brokers tell the name of the topic, newer ones its id.</summary>
    public sealed record Commit(string Group, string Topic, Uuid TopicId, int Partition, long Offset);
}
