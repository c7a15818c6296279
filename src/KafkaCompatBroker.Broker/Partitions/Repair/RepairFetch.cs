using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>One Fetch of a repair. The caller sends it and sets <see cref="Response"/>, or leaves that null when none came.</summary>
internal sealed class RepairFetch(int brokerId, Partition partition, long offset, bool readsCommitted)
{
    private const int BytesMax = 1024 * 1024;

    public int BrokerId => brokerId;

    public FetchRequest Request { get; } = new()
    {
        // Every replica serves the debugging consumer, Apache Kafka's too, and none takes its offset for the progress of a follower.
        ReplicaState = new() { ReplicaId = FetchParameters.DebuggingConsumerId },
        MaxBytes = BytesMax,
        IsolationLevel = readsCommitted ? (sbyte)1 : (sbyte)0,
        SessionEpoch = -1,
        Topics =
        [
            new()
            {
                Topic = partition.Name.Topic,
                TopicId = partition.TopicId,
                Partitions = [new() { Partition = partition.Name.Partition, FetchOffset = offset, PartitionMaxBytes = BytesMax }],
            },
        ],
    };

    public FetchResponse? Response { get; set; }

    /// <summary>The part of the response for the partition; an error where it has none.</summary>
    public FetchResponse.PartitionData Result => Response is { ErrorCode: ErrorCode.None, Responses: [{ Partitions: [var result] }] }
        ? result
        : new() { ErrorCode = Response is { ErrorCode: not ErrorCode.None } failed ? failed.ErrorCode : ErrorCode.NetworkException };
}
