using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>The size of each partition of a topic that is to be restored, and its number of replicas.</summary>
public sealed record TopicSize(IReadOnlyList<long> PartitionBytes, int ReplicationFactor)
{
    /// <summary>The brokers of each partition; null if the controller chooses them.</summary>
    public int[][]? Placement { get; init; }
}

/// <summary>What a broker can take.</summary>
/// <param name="SpareBytes">For each of its log directories; empty if that is not known.</param>
/// <param name="RestoredBytes">What it already has of the topics, from an interrupted restore.</param>
public sealed record BrokerRoom(int Broker, IReadOnlyList<long> SpareBytes, long RestoredBytes = 0);

public sealed record RoomShortage(int Broker, long NeededBytes, long SpareBytes)
{
    public override string ToString() =>
        $"The copy needs about {CopyReport.Size(NeededBytes)} on broker {Broker}, which has {CopyReport.Size(SpareBytes)} to spare.";
}

/// <summary>Decides whether topics fit on the disks of a cluster.</summary>
public static class DiskRoom
{
    /// <summary>
    /// Topics without a placement are taken together to spread evenly, and each by itself to give a broker its largest partitions. Log
    /// directories may share a volume, so everything must fit into the largest, and its share into the smallest. Null if there is
    /// room.
    /// </summary>
    public static RoomShortage? FindShortage(IReadOnlyList<TopicSize> topics, IReadOnlyList<BrokerRoom> brokers)
    {
        TopicSize[] unplaced = [.. topics.Where(static topic => topic.Placement is null)];
        foreach (BrokerRoom broker in brokers.Where(static broker => broker.SpareBytes.Count > 0))
        {
            long placedBytes = topics.SelectMany(static topic => (topic.Placement ?? []).Zip(topic.PartitionBytes))
                .Sum(partition => partition.First.Contains(broker.Broker) ? partition.Second : 0);
            foreach ((int directories, long spareBytes) in
                ((int, long)[])[(1, broker.SpareBytes.Max()), (broker.SpareBytes.Count, broker.SpareBytes.Min())])
            {
                long places = (long)brokers.Count * directories;
                long evenBytes = unplaced.Sum(topic => topic.PartitionBytes.Sum() * Replicas(topic)) / places;
                long unevenBytes = unplaced.Length == 0 ? 0 : unplaced.Max(topic => topic.PartitionBytes.OrderDescending()
                    .Take((int)(((topic.PartitionBytes.Count * Replicas(topic)) + places - 1) / places)).Sum());
                long neededBytes = Math.Max(evenBytes, unevenBytes) + ((placedBytes - broker.RestoredBytes) / directories);
                if (neededBytes > spareBytes) return new(broker.Broker, neededBytes, spareBytes);
            }
        }

        return null;

        long Replicas(TopicSize topic) => Math.Min(topic.ReplicationFactor, brokers.Count);
    }
}
