using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>The groups of one broker with their offsets, in three requests however many they are.</summary>
internal sealed record CoordinatedGroups(
    int Broker, ListGroupsResponse.ListedGroup[] Listed, ILookup<string, CoordinatedGroups.Commit> Commits)
{
    /// <summary>False if the broker did not return the committed offsets, as when they do not fit into its memory.</summary>
    public required bool HasOffsets { get; init; }

    /// <summary>False also while the broker loads groups, or cannot read the state of a share group.</summary>
    public required bool IsComplete { get; init; }

    /// <summary>Null when the broker does not respond.</summary>
    /// <param name="image">With it, a broker of ours is also asked for the lag, and for the assigned partitions without a commit.</param>
    public static async Task<CoordinatedGroups?> SendAsync(ClusterLink link, int broker, MetadataImage? image)
    {
        bool measuresLag = image?.IsOwnBroker(broker) == true;
        if (await link.TrySendAsync(new ListGroupsRequest(), broker).WithoutHostPool() is not { } listed)
        {
            return null;
        }

        ILookup<bool, string> names = listed.Groups.ToLookup(
            static entry => entry.GroupType.Equals(GroupSummary.Share, StringComparison.OrdinalIgnoreCase), static entry => entry.GroupId);
        DescribeShareGroupOffsetsResponse? shares = !names.Contains(true) ? new()
            : await link.TrySendAsync(OffsetRequests.DescribeShares(names[true]), broker).WithoutHostPool();
        IEnumerable<Commit> known = OffsetRequests.Read(shares ?? new()).Select(each =>
            new Commit(each.Group, each.Partition.Topic, each.TopicId, each.Partition.Partition, each.StartOffset)
            {
                ShareLag = measuresLag ? each.Lag : -1,
            });
        ILookup<bool, Commit> hasStart = WithAddedPartitions(known, image).ToLookup(static share => share.Offset >= 0);
        DescribeLagResponse? measured = measuresLag && (names.Contains(false) || hasStart.Contains(false))
            ? await link.TrySendAsync(LagRequestFor(hasStart[false]), broker).WithoutHostPool() : null;
        IEnumerable<Commit>? commits = !names.Contains(false) ? []
            : measured is not null ? CommitsOf(measured) : await OfConsumersAsync(link, broker, names[false]).WithoutHostPool();
        long[] starts = measured?.ShareStarts ?? [];
        IEnumerable<Commit> begun = hasStart[false].Select(
            (share, at) => at < starts.Length ? share with { Offset = starts[at], IsUnacknowledged = true } : share);
        return new(broker, listed.Groups, (commits ?? []).Concat(hasStart[true]).Concat(begun).ToLookup(static commit => commit.Group))
        {
            HasOffsets = commits is not null,
            IsComplete = listed.ErrorCode == ErrorCode.None && commits is not null && shares is not null && !shares.Groups.Any(HasFailed),
        };
    }

    // A share group learns of an added partition only while it has members.
    private static IEnumerable<Commit> WithAddedPartitions(IEnumerable<Commit> shares, MetadataImage? image) =>
        shares.GroupBy(static share => (share.Group, share.TopicId)).SelectMany(topic => topic.Concat(
            Enumerable.Range(0, image?.Topic(topic.Key.TopicId)?.Partitions.Length ?? 0).Except(topic.Select(static each => each.Partition))
                .Select(index => new Commit(topic.Key.Group, topic.First().Topic, topic.Key.TopicId, index, -1))));

    private static bool HasFailed(DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup group) =>
        group.ErrorCode.IsRetriable() || group.Topics.Any(static topic => topic.Partitions.Any(each => each.ErrorCode.IsRetriable()));

    private static DescribeLagRequest LagRequestFor(IEnumerable<Commit> shares) => new()
    {
        Shares = shares.ToArray(static share =>
            new DescribeLagRequest.ShareData { GroupId = share.Group, TopicId = share.TopicId, PartitionIndex = share.Partition }),
    };

    private static IEnumerable<Commit> CommitsOf(DescribeLagResponse response) =>
        from measured in response.Groups
        from topic in measured.Topics
        from partition in topic.Partitions
        select new Commit(measured.GroupId, topic.Name, Uuid.Zero, partition.PartitionIndex, partition.CommittedOffset, partition);

    private static async Task<IEnumerable<Commit>?> OfConsumersAsync(ClusterLink link, int broker, IEnumerable<string> names)
    {
        if (await link.TrySendAsync(OffsetRequests.Fetch(names), broker).WithoutHostPool() is not { } response) return null;
        return from fetched in response.Groups
               from topic in fetched.Topics
               from partition in topic.Partitions
               where partition.ErrorCode == ErrorCode.None && partition.CommittedOffset >= 0
               select new Commit(fetched.GroupId, topic.Name, topic.TopicId, partition.PartitionIndex, partition.CommittedOffset);
    }

    /// <summary>Older brokers return the name of the topic, newer ones its id.</summary>
    public sealed record Commit(
        string Group, string Topic, Uuid TopicId, int Partition, long Offset, DescribeLagResponse.PartitionData? Measured = null)
    {
        /// <summary>The lag of a share group as its broker counts it; -1 for other groups, and if it is not known.</summary>
        public long ShareLag { get; init; } = -1;

        /// <summary>Whether it is a share group that has never acknowledged a record of the partition.</summary>
        public bool IsUnacknowledged { get; init; }

        public TopicPartition Key => new(Topic, Partition);

        /// <summary>The start offset of a share group stays behind the records that were acknowledged last, so its lag decides.</summary>
        public long PositionIn(OffsetRange? log) =>
            Offset == OffsetListing.Earliest ? log?.Start ?? -1
            : ShareLag < 0 || log is null ? Offset : Math.Max(Offset, log.End - ShareLag);
    }
}
