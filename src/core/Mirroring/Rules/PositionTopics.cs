using System.Text;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>Finds the topics in which Kafka Connect keeps the positions of its source connectors, whatever their names.</summary>
internal static class PositionTopics
{
    // A connector's name and its source partition. Before Kafka 2.0 they could be wrapped in an envelope.
    private const string ConnectKey = """^(\{"schema":null,"payload":)?\[\s*".*",\s*(\{|null)""";
    private const int KeysRead = 5;

    /// <summary>Null if the topic is compacted, as Connect demands, and has no record that would tell.</summary>
    public static bool? Recognize(PointTopic topic, Func<TopicPartition, LogRead> openLog)
    {
        if (!TopicProperties.IsCompacted(topic.Properties)) return false;
        string[] keys = [.. topic.Keys().Zip(topic.Partitions, ReadKeys).SelectMany(static each => each).OfType<string>().Take(KeysRead)];
        return keys.Length == 0 ? null : keys.Any(static key => Regex.IsMatch(key, ConnectKey));

        IEnumerable<string?> ReadKeys(TopicPartition key, PointPartition partition) => new LogRecords(openLog(key)).Read(
            partition.Start, static (batch, record) => batch.IsControl ? null : Encoding.UTF8.GetString(record.Key), partition.End);
    }
}
