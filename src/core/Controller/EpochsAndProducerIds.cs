using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Keeps leader epochs and producer ids from being used twice after metadata was lost. A producer id that is used again has its batches
/// dropped as duplicates, and a leader epoch that goes back makes replicas truncate the wrong records. Two ways are needed.
/// <see cref="RaisePastUndone"/> acts before any broker is up, and covers what only clients have seen, but the node must know of the loss.
/// <see cref="RaisePastReported"/> needs no such knowledge, but covers only what the logs of live brokers show.
/// </summary>
internal static class EpochsAndProducerIds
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

    /// <summary>
    /// One lost record has raised an epoch by one or to the clock, or has allocated one block of producer ids. If it has skipped blocks,
    /// the brokers report the ids that were used.
    /// </summary>
    public static IEnumerable<IMessage> RaisePastUndone(ControllerContext context, int undoneCount, RollbackEvidence rollback)
    {
        // A restored directory does not show how many records came after it.
        MetadataImage image = context.Image;
        int margin = rollback == RollbackEvidence.None ? undoneCount : Math.Max(undoneCount, EpochMargin);
        if (margin == 0 || image.MetadataVersion == 0) yield break;

        long nextProducerId = image.NextProducerId + ((long)margin * BrokerCommands.ProducerIdBlockSize);
        yield return new ProducerIdsRecord { BrokerId = -1, BrokerEpoch = -1, NextProducerId = nextProducerId };
        foreach (PartitionRecord partition in ImageRecords.Of(image).OfType<PartitionRecord>())
        {
            // The clock replaces the margin, which would be the same at a second restore of the same copy.
            int byClock = TieredEpochs.ByClock(context, partition.TopicId, partition.PartitionId);
            partition.LeaderEpoch = byClock > partition.LeaderEpoch ? byClock + undoneCount : partition.LeaderEpoch + margin;
            partition.PartitionEpoch += margin;
            yield return partition;
        }
    }

    /// <summary>No leader and no ISR changes: the segments may come from elsewhere, so a higher epoch proves no better log.</summary>
    public static IEnumerable<IMessage> RaisePastReported(ControllerContext context, ReportReplicasRequest request)
    {
        MetadataImage image = context.Image;
        foreach (ReportReplicasRequest.EpochData used in request.HigherEpochs)
        {
            if (image.Topic(used.TopicId) is not { } topic || topic.Partition(used.PartitionIndex) is not { } partition
                || partition.LeaderEpoch != used.LeaderEpoch || !partition.Replicas.Contains(request.BrokerId)
                || used.UsedEpoch < partition.LeaderEpoch || used.UsedEpoch > UsedNumbers.EpochMax)
            {
                continue;
            }

            PartitionRecord raised = ImageRecords.Partition(topic.Id, used.PartitionIndex, partition, image.MetadataVersion);
            int byClock = TieredEpochs.ByClock(context, topic.Id, used.PartitionIndex);
            raised.LeaderEpoch = byClock > used.UsedEpoch ? byClock : used.UsedEpoch + EpochMargin;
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
