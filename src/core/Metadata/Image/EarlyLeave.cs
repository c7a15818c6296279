namespace KafkaCompatBroker.Metadata.Image;

/// <summary>The rule for a replica with a full or stalled disk that wants to leave the ISR before replica.lag.time.max.ms.</summary>
public static class EarlyLeave
{
    // With one, acks=all would be acknowledged on a single disk where Apache Kafka still waits for all of them.
    private const int OthersMin = 2;

    /// <summary>How many other replicas must stay in the ISR and complete writes.</summary>
    public static int OthersRequired(int minInSyncReplicas) => Math.Max(OthersMin, minInSyncReplicas);

    /// <summary>The other in-sync replicas whose brokers are active and have reported nothing against their directories.</summary>
    public static int[] WritingOthers(MetadataImage image, PartitionImage partition, int brokerId) =>
        Array.FindAll(partition.Isr, id => id != brokerId && image.IsActive(id) && image.ConditionOf(id, partition).IsWriting());
}
