using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Moves past all epochs and producer ids that lost metadata records may have handed out. A producer id that is used again has its batches
/// dropped as duplicates, and a leader epoch that goes back makes replicas truncate the wrong records.
/// </summary>
public static class AcceptedLoss
{
    /// <summary>
    /// One lost record has raised an epoch by at most one, or has allocated one block of producer ids. If it has skipped blocks, the
    /// brokers report the ids that were used (<see cref="UsedNumbersCommand"/>).
    /// </summary>
    public static IEnumerable<IMessage> Records(MetadataImage image, int undoneCount)
    {
        if (undoneCount == 0 || image.MetadataVersion == 0) yield break;

        long nextProducerId = image.NextProducerId + ((long)undoneCount * BrokerCommands.ProducerIdBlockSize);
        yield return new ProducerIdsRecord { BrokerId = -1, BrokerEpoch = -1, NextProducerId = nextProducerId };
        foreach (PartitionRecord partition in ImageRecords.Of(image).OfType<PartitionRecord>())
        {
            partition.LeaderEpoch += undoneCount;
            partition.PartitionEpoch += undoneCount;
            yield return partition;
        }
    }
}
