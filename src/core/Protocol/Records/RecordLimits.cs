namespace KafkaCompatBroker.Protocol.Records;

/// <summary>Limits on the resources that reading records may use.</summary>
public static class RecordLimits
{
    /// <summary>
    /// Maximum decompressed size of one batch: 1 GiB. Kafka's clients fill a batch by its compressed size, 16 KiB by default, and no codec
    /// expands that to more than half of this limit.
    /// </summary>
    public const long ExpandedBytesMax = 1L << 30;

    /// <summary>Bytes expanded at a time: one LZ4 block as Kafka's clients write them.</summary>
    public const int ExpansionWindowBytes = 64 * 1024;

    /// <summary>
    /// Maximum number of record errors in a response. A batch may hold a million invalid records, but a producer only needs the first ones.
    /// </summary>
    public const int RecordErrorsMax = 1_000;
}
