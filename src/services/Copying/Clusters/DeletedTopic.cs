using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Clusters;

public sealed record KeptReplica(int Broker, DescribeDeletedResponse.ReplicaData Log);

/// <summary>What all brokers together keep of one deleted topic.</summary>
public sealed class DeletedTopic(IReadOnlyList<(int Broker, DescribeDeletedResponse.TopicData Data)> parts)
{
    private readonly ILookup<int, KeptReplica> _replicas = parts
        .SelectMany(static part => part.Data.Replicas.Select(log => new KeptReplica(part.Broker, log)))
        .ToLookup(static replica => replica.Log.PartitionIndex);

    public Uuid Id => parts[0].Data.TopicId;

    public string Name => parts[0].Data.Name;

    public int PartitionCount { get; } = parts.Max(static part => part.Data.PartitionCount);

    public long DeletedAtMs => parts.Min(static part => part.Data.DeletedAtMs);

    public long DeadlineMs => parts.Min(static part => part.Data.DeadlineMs);

    public int KeptPartitions => _replicas.Count;

    public int ReplicationFactor => parts.Max(static part => part.Data.ReplicationFactor);

    public long[] PartitionBytes => _replicas.ToArray(static replicas => replicas.Max(static replica => replica.Log.SizeBytes));

    public long SizeBytes => PartitionBytes.Sum();

    public bool HadRemotePart => _replicas.Any(replicas => BestReplicas(replicas.Key)[0].Log.HadRemotePart);

    /// <summary>Asks every broker that runs, newest deletion first. With ids to discard, it removes those topics for good.</summary>
    public static DeletedTopic[] Describe(ClusterAccess cluster, CopyReport report, Func<string, bool> isWanted, Uuid[]? discarded = null)
    {
        DescribeDeletedRequest request =
            new() { TopicIds = discarded, Discard = discarded is not null, IncludeOffsets = discarded is null };
        var responses = cluster.Needing(
            "ALTER on the cluster",
            () => cluster.Admin.CallAll("describeDeleted", request, static response => (response.ErrorCode, response.ErrorMessage)));
        List<(int Broker, DescribeDeletedResponse.TopicData Data)> found = [];
        foreach ((int broker, DescribeDeletedResponse response) in responses)
        {
            foreach (DescribeDeletedResponse.TopicData topic in response.Topics.Where(topic => isWanted(topic.Name)))
            {
                string right = $"{(request.Discard ? "DELETE" : "READ")} on the topic {topic.Name}";
                if (topic.ErrorCode == ErrorCode.None) found.Add((broker, topic));
                else report.Problem($"{topic.Name}: {cluster.Explain(topic.ErrorCode, topic.ErrorMessage, right)}");
            }
        }

        return
        [
            .. found.GroupBy(static part => part.Data.TopicId).Select(static topic => new DeletedTopic([.. topic]))
                .OrderByDescending(static topic => topic.DeletedAtMs),
        ];
    }

    /// <summary>The topics as the point of a backup would have them.</summary>
    public static Point ToPoint(string clusterId, IReadOnlyList<DeletedTopic> topics) =>
        new(clusterId, topics.Max(static topic => topic.DeletedAtMs), topics.ToArray(static topic => topic.ToPointTopic()))
        {
            Groups = topics.SelectMany(static topic => topic.Offsets()).GroupBy(static each => each.Group, static each => each.Offset)
                .ToArray(static group => new PointGroup(group.Key, IsShareGroup: false, [.. group.DistinctBy(static each => each.Key())])),
        };

    /// <summary>The longest replicas of the highest epoch, and of those the ones that begin first. Empty if none is kept.</summary>
    public KeptReplica[] BestReplicas(int partition) =>
    [
        .. _replicas[partition].GroupBy(static each => (each.Log.LastEpoch, each.Log.EndOffset, -each.Log.LogStartOffset))
            .MaxBy(static equal => equal.Key)?.AsEnumerable() ?? [],
    ];

    private IEnumerable<(string Group, GroupOffset Offset)> Offsets() =>
        from offset in parts.SelectMany(static part => part.Data.Offsets)
        orderby offset.CommittedOffset descending
        select (offset.GroupId, new GroupOffset(Name, offset.PartitionIndex, offset.CommittedOffset, offset.Metadata));

    private PointTopic ToPointTopic()
    {
        PointPartition[] partitions = Enumerable.Range(0, Math.Max(1, PartitionCount)).ToArray(index => BestReplicas(index) switch
        {
            [var best, ..] => new PointPartition(best.Log.LogStartOffset, best.Log.EndOffset) { CompleteAtMs = DeletedAtMs },
            _ => new(0, 0) { Problem = "No broker that runs has kept a replica." },
        });
        DescribeDeletedResponse.ConfigData[] configs = parts.Select(static part => part.Data.Configs).MaxBy(static all => all.Length)!;
        return new(Name, Id, partitions)
        {
            Properties = configs.ToDictionary(static each => each.Name, static each => each.Value),
            ReplicationFactor = ReplicationFactor,
            PausedMs = parts.Max(static part => part.Data.PausedMs),
        };
    }
}
