namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>What went through a topic, or all of them, on this broker since it started.</summary>
/// <param name="RecordsIn">Records appended.</param>
/// <param name="BytesIn">Their bytes, as they are in the log.</param>
/// <param name="BytesOut">Bytes of records that consumers got; followers are left out.</param>
/// <param name="Produces">Partitions that appends asked for.</param>
/// <param name="Fetches">Partitions that fetches asked for, those of followers included.</param>
/// <param name="FailedProduces">Appends that failed for a reason that the broker has to answer for.</param>
/// <param name="IsrShrinks">How often partitions led here lost an in-sync replica.</param>
/// <param name="IsrExpands">How often they got one.</param>
/// <param name="FailedFetches">Reads that failed for a reason that the broker has to answer for.</param>
/// <param name="BytesRejected">Bytes of batches that were too large.</param>
/// <param name="RecordsConverted">Records whose batch had to be made anew.</param>
/// <param name="ReplicationBytesIn">Bytes copied from leaders.</param>
/// <param name="ReplicationBytesOut">Bytes of records that followers got.</param>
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
