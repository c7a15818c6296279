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
    /// <param name="later">The groups as they are after the copy. One that had no offset in the point had yet to read all records.</param>
    public static HashSet<TopicPartition> Find(Point read, Point stored, IReadOnlyList<PointGroup> later)
    {
        Dictionary<TopicPartition, PointPartition> before = read.AllPartitions();
        Dictionary<TopicPartition, PointPartition> after = stored.AllPartitions();
        var first =
            Positions(later).Where(each => before.ContainsKey(each.Key)).Select(each => each with { Next = before[each.Key].Start });
        return
        [
            .. from position in Positions(read.Groups).UnionBy(first, static each => (each.Group, each.Key))
               let key = position.Key

               // A group below the start has lost those records at the source too.
               where after[key].Problem is null && before[key].Start <= position.Next && position.Next < after[key].Start
               select key,
        ];

        static IEnumerable<(string Group, TopicPartition Key, long Next)> Positions(IEnumerable<PointGroup> groups) =>
            groups.SelectMany(static group => group.Offsets.Select(offset => (group.Id, offset.Key(), offset.Offset)));
    }
}
