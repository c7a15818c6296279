using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Backups;

/// <summary>
/// Finds records that a group of a point has yet to read, and that the source has deleted before they were stored. Kafka Streams deletes
/// what it has processed. Its results are then beyond the ends of the point, so a restored group would skip that work.
/// </summary>
public static class PurgedWork
{
    /// <summary>Whether the source has deleted any records meanwhile. A group that had no offset yet may have processed them.</summary>
    public static bool IsPossible(Point read, Point stored) => read.Topics.Zip(stored.Topics)
        .SelectMany(static topic => topic.First.Partitions.Zip(topic.Second.Partitions))
        .Any(static partition => partition.Second.Problem is null && partition.Second.Start > partition.First.Start);

    /// <param name="read">The point as it was read from the source.</param>
    /// <param name="stored">The same point with what was stored.</param>
    public static HashSet<TopicPartition> Find(Point read, Point stored)
    {
        var topics = read.Topics.Zip(stored.Topics).ToDictionary(static pair => pair.First.Name);
        return
        [
            .. from offset in read.Groups.SelectMany(static each => each.Offsets)
               let before = topics[offset.Topic].First.Partitions[offset.Partition]
               let after = topics[offset.Topic].Second.Partitions[offset.Partition]
               // A group below the start has lost those records at the source too.
               where after.Problem is null && before.Start <= offset.Offset && offset.Offset < after.Start
               select offset.Key(),
        ];
    }
}
