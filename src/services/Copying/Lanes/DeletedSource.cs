using System.Runtime.InteropServices;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Lanes;

/// <summary>Reads the logs that brokers keep of deleted topics.</summary>
public sealed class DeletedSource(ClusterAccess cluster, IEnumerable<DeletedTopic> topics) : ILogSource
{
    private const int PartitionsPerFetch = 1_000;

    private readonly Dictionary<Uuid, DeletedTopic> _topics = topics.ToDictionary(static topic => topic.Id);

    public int Lanes { get; } = cluster.ListBrokers().Length;

    /// <summary>Any of the equally good replicas, so that a later attempt can get past one that is damaged or down.</summary>
    public Dictionary<PartitionCopy, SourceLog> Locate(IReadOnlyList<PartitionCopy> copies) => copies.ToDictionary(
        static copy => copy,
        copy =>
        {
            KeptReplica[] replicas = _topics[copy.Topic.Id].BestReplicas(copy.Index);
            (int broker, DescribeDeletedResponse.ReplicaData log) = replicas[Random.Shared.Next(replicas.Length)];
            return new SourceLog(broker, new(log.LogStartOffset, log.EndOffset));
        });

    public LaneReader OpenLane(int lane, int bytesMax) => (copies, frame) =>
    {
        IGrouping<Uuid, PartitionCopy>[] asked = [.. copies.Take(PartitionsPerFetch).GroupBy(static copy => copy.Topic.Id)];
        FetchDeletedRequest request = new()
        {
            MaxBytes = bytesMax,
            Topics = asked.ToArray(topic => new FetchDeletedRequest.TopicData
            {
                TopicId = topic.Key,
                Partitions = topic.ToArray(copy => new FetchDeletedRequest.PartitionData
                {
                    PartitionIndex = copy.Index,
                    FetchOffset = copy.Cursor.FetchOffset,
                    MaxBytes = bytesMax,
                }),
            }),
        };
        var response = cluster.Partitions.CallAsync(lane, request, frame).GetAwaiter().GetResult();
        Dictionary<PartitionCopy, Fetched> fetched = [];
        IEnumerable<FetchDeletedResponse.PartitionResult> results = response.Topics.SelectMany(static topic => topic.Partitions);
        foreach ((PartitionCopy copy, FetchDeletedResponse.PartitionResult result) in asked.SelectMany(static topic => topic).Zip(results))
        {
            Memory<byte> batches = MemoryMarshal.AsMemory(result.Records.GetValueOrDefault());
            string right = $"READ on the topic {copy.Topic.Name}";
            if (result.ErrorCode == ErrorCode.CorruptMessage) copy.Interrupt(cluster.Explain(result.ErrorCode, result.ErrorMessage, right));
            else if (result.ErrorCode != ErrorCode.None) copy.Refuse(cluster, result.ErrorCode, result.ErrorMessage, right);
            else fetched[copy] = new(batches, copy.Source.Range, IsGapToEnd: batches.IsEmpty && copy == copies[0]);
        }

        if (response.ThrottleTimeMs > 0) Thread.Sleep(response.ThrottleTimeMs);
        return fetched;
    };
}
