using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client.Partitions;

/// <summary>A fetch of one partition, without a fetch session. It builds the request and reads the response.</summary>
/// <param name="Partition">The partition, and the broker that is asked.</param>
/// <param name="Offset">The first offset.</param>
/// <param name="BytesMax">The limit of the response, which has at least one batch.</param>
public sealed record PartitionFetch(LedPartition Partition, long Offset, int BytesMax)
{
    /// <summary>The replica id with which every replica serves a consumer, in Apache Kafka too.</summary>
    public const int DebuggingConsumerId = -2;

    public bool IsReadCommitted { get; init; }

    /// <summary>How long the broker waits for a first record.</summary>
    public int WaitMsMax { get; init; }

    /// <summary>The epoch of the batch before the offset, so that the response tells if the log diverges; -1 for no check.</summary>
    public int LastFetchedEpoch { get; init; } = -1;

    /// <summary>
    /// A repair reads from followers too. It also names a log start offset, which no other consumer does, and is recognized by that.
    /// </summary>
    public bool IsRepair { get; init; }

    public FetchRequest CreateRequest() => new()
    {
        ReplicaState = new() { ReplicaId = IsRepair ? DebuggingConsumerId : -1 },
        MaxWaitMs = WaitMsMax,
        MinBytes = WaitMsMax > 0 ? 1 : 0,
        MaxBytes = BytesMax,
        IsolationLevel = IsReadCommitted ? (sbyte)1 : (sbyte)0,
        SessionEpoch = -1,
        Topics = [new() { Topic = Partition.Topic, TopicId = Partition.TopicId, Partitions = [CreateEntry()] }],
    };

    /// <summary>The partition's part of a response. An error of the whole response becomes the partition's.</summary>
    public static FetchResponse.PartitionData ResultOf(FetchResponse response) => response switch
    {
        { ErrorCode: not ErrorCode.None } => new() { ErrorCode = response.ErrorCode },
        { Responses: [{ Partitions: [var result] }] } => result,

        // A broker responds to a fetch that is over its quota without any partition.
        _ => new() { ErrorCode = ErrorCode.ThrottlingQuotaExceeded },
    };

    internal FetchRequest.FetchPartition CreateEntry() => new()
    {
        Partition = Partition.Index,
        CurrentLeaderEpoch = Partition.LeaderEpoch,
        FetchOffset = Offset,
        LastFetchedEpoch = LastFetchedEpoch,
        LogStartOffset = IsRepair ? 0 : -1,
        PartitionMaxBytes = BytesMax,
    };
}
