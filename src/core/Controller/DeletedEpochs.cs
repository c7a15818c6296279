using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// The highest leader epochs of deleted topics, where those came from the clock. Java consumers remember an epoch by the topic's name, and
/// commit it with their offsets, so they would wait forever for a new topic of that name to count that far. Nothing of this is stored.
/// </summary>
internal sealed class DeletedEpochs
{
    // Enough for the topics that are created again before their consumers have forgotten them.
    private const int NamesMax = 1_000;

    private readonly OrderedDictionary<string, int> _epochs = new(StringComparer.Ordinal);

    public int? Of(string topic) => _epochs.TryGetValue(topic, out int epoch) ? epoch : null;

    public void Changed(MetadataChanges changes)
    {
        foreach (TopicImage topic in changes.DeletedTopics.Values)
        {
            int highest = topic.Partitions.Select(static partition => partition.LeaderEpoch).DefaultIfEmpty().Max();
            if (highest < ClockEpochs.Lowest) continue;
            _epochs.Remove(topic.Name, out int earlier);
            _epochs.Add(topic.Name, Math.Max(earlier, highest));
            if (_epochs.Count > NamesMax) _epochs.RemoveAt(0);
        }
    }
}
