using System.Runtime.InteropServices;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>The requests that describe topics and their logs.</summary>
internal sealed class TopicCalls(ClusterAccess cluster) : ITopicCalls
{
    private const string Throttled = "the fetch is over the quota of this user.";

    // A busy broker may respond without records although it has some.
    private const int EmptyReadsMax = 10;
    private const int EmptyReadPauseMs = 200;

    // From the last listing, until a request to the leader fails. It saves a round trip for each request.
    private Dictionary<TopicPartition, LedPartition> _leaders = [];

    public ListedTopic[] List()
    {
        MetadataResponse.MetadataResponseTopic[] topics = Array.FindAll(cluster.ListTopics(), static topic => topic.Name is not null);
        _leaders = [];
        foreach (LedPartition led in topics.SelectMany(LedPartition.AllOf).Where(static led => led.Leader >= 0)) _leaders[led.Key] = led;
        return topics.ToArray(ToListed);
    }

    public string[] FindUndeleted(IReadOnlyCollection<string> names) => names.Count == 0 ? [] :
    [
        .. names.Except(
            from topic in cluster.Admin.Metadata("metadata", names).Topics
            where topic.ErrorCode == ErrorCode.UnknownTopicOrPartition
            select topic.Name!),
    ];

    public Fetched Read(TopicPartition partition, long offset, int bytesMax) => cluster.Needing(
        $"READ on the topic {partition.Topic}", () => cluster.Admin.Retry("fetch", () => ReadOnce(partition, offset, bytesMax)));

    public Dictionary<long, bool> FindCommitting(IReadOnlyCollection<long> producerIds)
    {
        if (producerIds.Count == 0 || !cluster.Serves(ApiKey.ListTransactions)) return [];
        return cluster.Admin.CallAll(
                "listTransactions", new ListTransactionsRequest { ProducerIdFilters = [.. producerIds] }, static _ => default)
            .SelectMany(static each => each.Response.TransactionStates).GroupBy(static state => state.ProducerId)
            .ToDictionary(static same => same.Key, static same => same.Any(static state => state.TransactionState == "PrepareCommit"));
    }

    public int[] ListCommitHolders()
    {
        if (!cluster.Serves(ApiKey.HoldCommits)) return [];
        int[] brokers = cluster.ListBrokers();
        return brokers.All(id => cluster.Admin.Broker(id).Serves(ApiKey.HoldCommits)) ? brokers : [];
    }

    public Dictionary<int, HoldCommitsResponse> HoldCommits(Dictionary<int, HoldCommitsRequest> requests) => requests.Keys
        .Zip(Task.WhenAll(requests.Select(each => cluster.Partitions.CallAsync(each.Key, each.Value))).GetAwaiter().GetResult())
        .ToDictionary();

    public Dictionary<TopicPartition, (long Offset, ErrorCode Error)> ListOffsets(IReadOnlyList<TopicPartition> partitions, OffsetKind kind)
    {
        long time = kind == OffsetKind.LogStart ? OffsetListing.Earliest : OffsetListing.Latest;
        var listed = cluster.ListOffsets(LeadersOf(partitions), time, isCommitted: kind == OffsetKind.LastStable);
        foreach (ListedOffset failed in listed.Values.Where(static each => each.Error != ErrorCode.None)) _leaders.Remove(failed.Partition);
        return partitions.ToDictionary(
            static partition => partition,
            partition => listed.GetValueOrDefault(partition) is { } each ? (each.Offset, each.Error) : (-1, ErrorCode.LeaderNotAvailable));
    }

    public Dictionary<TopicPartition, OpenTransaction[]> FindOpenTransactions(IReadOnlyCollection<TopicPartition> partitions) =>
        FindOpenTransactions(cluster, cluster.LeadersOf(partitions));

    /// <summary>Asks once, from any thread. A partition whose leader does not tell is left out.</summary>
    public static Dictionary<TopicPartition, OpenTransaction[]> FindOpenTransactions(
        ClusterAccess cluster, IEnumerable<LedPartition> partitions)
    {
        var described =
            from led in partitions.GroupBy(static partition => partition.Leader, static partition => partition.Key)
            from topic in DescribeProducers(cluster, led).Topics
            from partition in topic.Partitions
            where partition.ErrorCode == ErrorCode.None
            let key = new TopicPartition(topic.Name, partition.PartitionIndex)
            select (key, partition.ActiveProducers.Where(static each => each.CurrentTxnStartOffset >= 0).ToArray(each =>
                new OpenTransaction(key, each.CurrentTxnStartOffset, each.ProducerId, (short)each.ProducerEpoch, each.CoordinatorEpoch)));
        return described.ToDictionary();
    }

    public Dictionary<TopicPartition, long> ReadSizes(IEnumerable<TopicPartition> partitions)
    {
        DescribeLogDirsRequest request = PartitionRequests.DescribeLogDirs(partitions);
        if (request.Topics is [] || !cluster.Serves(ApiKey.DescribeLogDirs)) return [];
        var replicas =
            from broker in cluster.Admin.CallAll("describeLogDirs", request, static _ => default)
            from replica in PartitionRequests.ReplicasIn(broker.Response.Results)
            group replica.Log.PartitionSize by replica.Partition;
        return replicas.ToDictionary(static sizes => sizes.Key, static sizes => sizes.Max());
    }

    private static DescribeProducersResponse DescribeProducers(ClusterAccess cluster, IGrouping<int, TopicPartition> led)
    {
        try
        {
            return cluster.Partitions.CallAsync(led.Key, PartitionRequests.DescribeProducers(led)).GetAwaiter().GetResult();
        }
        catch (Exception cause) when (CallFailures.Covers(cause))
        {
            return new();
        }
    }

    private LedPartition[] LeadersOf(IReadOnlyList<TopicPartition> partitions)
    {
        foreach (LedPartition led in cluster.LeadersOf([.. partitions.Where(key => !_leaders.ContainsKey(key))])) _leaders[led.Key] = led;
        return [.. partitions.Select(key => _leaders.GetValueOrDefault(key)).OfType<LedPartition>()];
    }

    private Fetched ReadOnce(TopicPartition partition, long offset, int bytesMax)
    {
        for (int attempt = 1; ; attempt++)
        {
            LedPartition leader = LeadersOf([partition]) is [var led] ? led : throw new ServerErrorException(ErrorCode.LeaderNotAvailable);
            _leaders.Remove(partition);
            FetchResponse.PartitionData data = cluster.Partitions.FetchAsync(new(leader, offset, bytesMax)).GetAwaiter().GetResult();
            if (data.ErrorCode == ErrorCode.OffsetOutOfRange && attempt < EmptyReadsMax)
            {
                offset = Math.Min(Math.Max(offset, OffsetOf(OffsetKind.LogStart)), OffsetOf(OffsetKind.HighWatermark));
                continue;
            }

            if (data.ErrorCode == ErrorCode.ThrottlingQuotaExceeded) throw new ServerErrorException(ErrorCode.RequestTimedOut, Throttled);
            if (data.ErrorCode != ErrorCode.None) throw new ServerErrorException(data.ErrorCode);
            _leaders[partition] = leader;
            Fetched fetched = new(MemoryMarshal.AsMemory(data.Records.GetValueOrDefault()), new(data.LogStartOffset, data.HighWatermark));
            if (!fetched.Batches.IsEmpty || offset >= data.HighWatermark || attempt >= EmptyReadsMax) return fetched;
            Thread.Sleep(EmptyReadPauseMs);
        }

        long OffsetOf(OffsetKind kind) => ListOffsets([partition], kind)[partition] is var (found, error) && error == ErrorCode.None
            ? found : throw new ServerErrorException(error);
    }

    private ListedTopic ToListed(MetadataResponse.MetadataResponseTopic topic)
    {
        bool lacksRead = topic.TopicAuthorizedOperations >= 0 && (topic.TopicAuthorizedOperations & (1 << (int)AclOperation.Read)) == 0;
        ErrorCode error = topic.ErrorCode == ErrorCode.None && lacksRead ? ErrorCode.TopicAuthorizationFailed : topic.ErrorCode;
        string? problem = error == ErrorCode.None ? null : cluster.Explain(error, null, $"READ on the topic {topic.Name}");

        // A partition has more replicas while it is being moved.
        int replicas = topic.Partitions.Select(static each => each.ReplicaNodes.Length).DefaultIfEmpty().Min();
        return new(topic.Name!, topic.TopicId, topic.Partitions.Length, replicas, problem)
        {
            OfflinePartitions = topic.Partitions.Count(static each => each.LeaderId < 0),
            LeaderEpochs = topic.Partitions.Sum(static each => (long)each.LeaderEpoch),
        };
    }
}
