using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>Converts between flat lists of partitions and the per-topic arrays of protocol messages.</summary>
public static class PartitionLists
{
    public static IEnumerable<TopicPartition> Of(string topic, IEnumerable<int> numbers) =>
        numbers.Select(number => new TopicPartition(topic, number));

    public static T[] ByTopic<T>(this IEnumerable<TopicPartition> partitions, Func<string, int[], T> make) =>
        partitions.GroupBy(static partition => partition.Topic, static partition => partition.Partition)
            .ToArray(topic => make(topic.Key, [.. topic]));

    /// <summary>The same for partitions that each have a value.</summary>
    public static TTopic[] ByTopic<TValue, TPartition, TTopic>(
        this IEnumerable<KeyValuePair<TopicPartition, TValue>> values, Func<int, TValue, TPartition> makePartition,
        Func<string, TPartition[], TTopic> makeTopic) =>
        values.GroupBy(static each => each.Key.Topic, each => makePartition(each.Key.Partition, each.Value))
            .ToArray(topic => makeTopic(topic.Key, [.. topic]));

    public static IEnumerable<TopicPartition> InOrder(this IEnumerable<TopicPartition> partitions) =>
        partitions.OrderBy(static partition => partition.Topic, StringComparer.Ordinal).ThenBy(static partition => partition.Partition);
}
