using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>Offsets of a replica on this broker that wait for a repair, or that are lost; both ends are inclusive.</summary>
internal readonly record struct DamagedOffsets(TopicPartition Partition, long FirstOffset, long LastOffset, bool IsLost)
{
    /// <summary>All ranges that this broker knows of, sorted by partition.</summary>
    public static List<DamagedOffsets> In(LogStore logs)
    {
        List<DamagedOffsets> all = [];
        foreach (PartitionLog log in logs.Logs)
        {
            if (log.Damage.IsKnown)
            {
                all.AddRange(log.Damage.Ranges.Where(static range => range.NextOffset > range.FirstOffset)
                    .Select(range => new DamagedOffsets(log.TopicPartition, range.FirstOffset, range.LastOffset, IsLost: false)));
            }

            foreach (LostRange lost in log.Damage.Lost)
            {
                all.Add(new(log.TopicPartition, lost.FirstOffset, lost.LastOffset, IsLost: true));
            }
        }

        return [.. all.OrderBy(static range => range.Partition.ToString(), StringComparer.Ordinal)];
    }
}
