using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Moves past the leader epochs and producer ids that a broker has found in its logs, but that the metadata has not handed out: it was
/// rolled back, or the segments come from elsewhere. No leader and no ISR changes, because a higher epoch does not prove a better log.
/// </summary>
internal static class UsedNumbersCommand
{
    // Clients and the replicas that are down may have seen later numbers than this broker.
    private const int EpochMargin = 1_000;
    private const long ProducerIdMargin = 1_000L * BrokerCommands.ProducerIdBlockSize;

    public static IEnumerable<IMessage> Records(MetadataImage image, ReportReplicasRequest request)
    {
        foreach (ReportReplicasRequest.EpochData used in request.HigherEpochs)
        {
            if (image.Topic(used.TopicId) is not { } topic || topic.Partition(used.PartitionIndex) is not { } partition
                || partition.LeaderEpoch != used.LeaderEpoch || !partition.Replicas.Contains(request.BrokerId)
                || used.UsedEpoch < partition.LeaderEpoch || used.UsedEpoch > UsedNumbers.EpochMax)
            {
                continue;
            }

            PartitionRecord raised =
                ImageRecords.Partition(topic, used.PartitionIndex, RecordVersions.KeepsDirectories(image.MetadataVersion));
            raised.LeaderEpoch = used.UsedEpoch + EpochMargin;
            raised.PartitionEpoch++;
            yield return raised;
        }

        if (request.UsedProducerId >= image.NextProducerId && request.UsedProducerId <= UsedNumbers.ProducerIdMax)
        {
            long nextProducerId = request.UsedProducerId + ProducerIdMargin;
            yield return new ProducerIdsRecord { BrokerId = -1, BrokerEpoch = -1, NextProducerId = nextProducerId };
        }
    }
}
