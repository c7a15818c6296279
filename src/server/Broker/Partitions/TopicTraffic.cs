namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>The traffic of one topic, or of all topics, on this broker since it started.</summary>
/// <param name="RecordsIn">Records appended.</param>
/// <param name="BytesIn">Their bytes, as they are in the log.</param>
/// <param name="BytesOut">Bytes of records sent to consumers, not counting followers.</param>
/// <param name="Produces">Append attempts, counted per partition.</param>
/// <param name="Fetches">Fetches, counted per partition, including those of followers.</param>
/// <param name="FailedProduces">Appends that failed with an error which clients are not expected to handle.</param>
/// <param name="IsrShrinks">How often the ISR of a partition that this broker leads has shrunk.</param>
/// <param name="IsrExpands">How often such an ISR has expanded.</param>
/// <param name="FailedFetches">Reads that failed because of a fault of the broker.</param>
/// <param name="BytesRejected">Bytes of batches that were too large.</param>
/// <param name="RecordsConverted">Records whose batch had to be rebuilt.</param>
/// <param name="ReplicationBytesIn">Bytes copied from leaders.</param>
/// <param name="ReplicationBytesOut">Bytes of records sent to followers.</param>
public readonly record struct TopicTraffic(
    long RecordsIn, long BytesIn, long BytesOut, long Produces, long Fetches, long FailedProduces, long IsrShrinks, long IsrExpands,
    long FailedFetches, long BytesRejected, long RecordsConverted, long ReplicationBytesIn, long ReplicationBytesOut)
{
    public static TopicTraffic operator +(TopicTraffic one, TopicTraffic other) => new(
        one.RecordsIn + other.RecordsIn, one.BytesIn + other.BytesIn, one.BytesOut + other.BytesOut, one.Produces + other.Produces,
        one.Fetches + other.Fetches, one.FailedProduces + other.FailedProduces,
        one.IsrShrinks + other.IsrShrinks, one.IsrExpands + other.IsrExpands, one.FailedFetches + other.FailedFetches,
        one.BytesRejected + other.BytesRejected, one.RecordsConverted + other.RecordsConverted,
        one.ReplicationBytesIn + other.ReplicationBytesIn, one.ReplicationBytesOut + other.ReplicationBytesOut);
}
