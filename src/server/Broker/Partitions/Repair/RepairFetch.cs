using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>
/// One Fetch request of a repair. The caller sends it and sets <see cref="Response"/>, which stays null if none is received.
/// </summary>
internal sealed class RepairFetch(int brokerId, PartitionLog log, long offset, bool readsCommitted)
{
    private const int BytesMax = 1024 * 1024;

    public int BrokerId => brokerId;

    public FetchRequest Request { get; } =
        new PartitionFetch(new(log.TopicPartition.Topic, log.TopicId, log.TopicPartition.Partition, brokerId), offset, BytesMax)
        {
            IsRepair = true,
            IsReadCommitted = readsCommitted,
        }.CreateRequest();

    /// <summary>
    /// Whether a fetch is that of a repair. If it fails for want of the offset, the log start offset of its response is the next one that
    /// the replica may have, which saves a request for each offset in between. Apache Kafka responds with -1.
    /// </summary>
    public static bool IsRepair(in FetchParameters parameters, FetchedPartition requested)
        => parameters.ReplicaId == FetchParameters.DebuggingConsumerId && requested.FollowerLogStartOffset >= 0;

    public FetchResponse? Response { get; set; }

    /// <summary>The part of the response for the partition; an error where it has none.</summary>
    public FetchResponse.PartitionData Result =>
        Response is null ? new() { ErrorCode = ErrorCode.NetworkException } : PartitionFetch.ResultOf(Response);
}
