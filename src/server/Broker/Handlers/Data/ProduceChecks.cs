using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>The checks of a Produce request that Apache Kafka makes before it touches a log.</summary>
internal static class ProduceChecks
{
    private const short ZstdVersion = 7;

    public static bool AllowsZstd(short version) => version >= ZstdVersion;

    /// <summary>
    /// TRANSACTIONAL_ID_AUTHORIZATION_FAILED for transactional records without a transactional id; the request fails as a whole, since
    /// a client that does so is broken.
    /// </summary>
    public static ErrorCode OfRequest(ProduceRequest request)
    {
        if (!string.IsNullOrEmpty(request.TransactionalId)) return ErrorCode.None;

        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            foreach (ProduceRequest.PartitionProduceData partition in topic.PartitionData)
            {
                if (IsTransactional(partition.Records)) return ErrorCode.TransactionalIdAuthorizationFailed;
            }
        }

        return ErrorCode.None;
    }

    /// <summary>INVALID_REQUIRED_ACKS for anything but -1, 0 and 1.</summary>
    public static ErrorCode OfAcks(short acks) => acks is >= -1 and <= 1 ? ErrorCode.None : ErrorCode.InvalidRequiredAcks;

    /// <summary>
    /// INVALID_RECORD unless there is exactly one batch of magic 2 (KIP-98), UNSUPPORTED_COMPRESSION_TYPE for zstd before v7 (KIP-110). The
    /// log makes the same checks, but these errors take precedence over its others and are returned without a log start offset.
    /// </summary>
    public static ErrorCode OfRecords(ReadOnlySpan<byte> records, bool allowsZstd)
    {
        ErrorCode error = RecordBatchValidator.FindOnlyBatch(records, allowsZstd, out _)?.Error ?? ErrorCode.None;
        if (error != ErrorCode.CorruptMessage) return error;

        // The log reports a corrupt first batch. Any bytes after a valid one count as a second batch.
        return RecordBatchView.TryRead(records, out _) == RecordBatchStatus.Corrupt ? ErrorCode.None : ErrorCode.InvalidRecord;
    }

    public static bool IsTransactional(ReadOnlyMemory<byte>? records) =>
        records is { } bytes
        && RecordBatchView.TryRead(bytes.Span, out RecordBatchView batch) == RecordBatchStatus.Ok
        && batch.IsTransactional;
}
