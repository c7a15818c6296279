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

    private const ulong SkippedBlocksMax = 1 << 20;

    /// <summary>
    /// Where the next block of producer ids begins. A broker that is down has not reported the ids in its logs, and nothing shows whether
    /// the metadata was rolled back. So blocks are skipped, and a random number of them, because the lost metadata may have skipped too.
    /// </summary>
    public static long NextProducerId(ControllerContext context, int requestingBroker)
    {
        MetadataImage image = context.Image;
        bool lacksReport = image.Brokers.Values.Any(broker =>
            broker.Id != requestingBroker && (broker.IsFenced || !context.Sessions.HasRead(broker.Id, 0))
            && image.TopicsById.Values.Any(topic => topic.Partitions.Any(partition => partition.Replicas.Contains(broker.Id))));
        if (!lacksReport || image.NextProducerId > UsedNumbers.ProducerIdMax) return image.NextProducerId;

        long blocks = (long)(context.NewTopicId().Low % SkippedBlocksMax);
        return image.NextProducerId + ProducerIdMargin + (blocks * BrokerCommands.ProducerIdBlockSize);
    }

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
