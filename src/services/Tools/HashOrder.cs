using System.Numerics;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools;

/// <summary>
/// The iteration order of a Java hash table, in which Apache Kafka's tools print much of their output. It is the same from run to run, so
/// scripts compare it with saved output and pick lines by their number.
/// </summary>
internal static class HashOrder
{
    private const int UsualSlots = 16;

    /// <summary>As in a table that was made with <paramref name="slots"/> and filled in the given order.</summary>
    public static List<T> InHashOrder<T>(this IEnumerable<T> items, Func<T, string> key, int slots = UsualSlots) =>
        Arrange([.. items], item => JavaHash.Of(key(item)), slots);

    public static List<T> InHashOrder<T>(this IEnumerable<T> items, Func<T, TopicPartition> key) =>
        Arrange([.. items], item => unchecked((31 * (31 + key(item).Partition)) + JavaHash.Of(key(item).Topic)), UsualSlots);

    public static List<string> InHashOrder(this IEnumerable<string> names) => names.InHashOrder(static name => name);

    public static List<TopicPartition> InHashOrder(this IEnumerable<TopicPartition> all) => all.InHashOrder(static partition => partition);

    private static List<T> Arrange<T>(List<T> items, Func<T, int> hash, int slots)
    {
        // A table doubles when it is more than three quarters full.
        uint mask = BitOperations.RoundUpToPowerOf2((uint)Math.Max(slots, ((items.Count * 4) + 2) / 3)) - 1;
        return [.. items.OrderBy(item => Spread(hash(item)) & mask)];

        static int Spread(int code) => code ^ (code >>> 16);
    }
}
