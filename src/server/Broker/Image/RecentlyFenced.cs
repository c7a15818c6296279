using System.Collections.Concurrent;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Broker.Image;

/// <summary>The brokers that were fenced recently. Thread-safe.</summary>
public sealed class RecentlyFenced(TimeProvider time)
{
    // How long Apache Kafka keeps listing a killed broker with the default session timeout.
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(9);

    private readonly ConcurrentDictionary<int, (long At, bool HasFailed)> _fenced = [];

    /// <summary>
    /// Call this once the node has caught up. Brokers that are already fenced count as just fenced: they may have been fenced together with
    /// this node.
    /// </summary>
    public void SubscribeTo(MetadataPublisher publisher) => publisher.Subscribe(Begin, Note);

    /// <param name="brokerId">The broker.</param>
    /// <param name="onlyFailed">Leaves out a broker that has stopped in order, or has led nothing.</param>
    public bool Contains(int brokerId, bool onlyFailed) =>
        _fenced.TryGetValue(brokerId, out var fenced) && (fenced.HasFailed || !onlyFailed) && time.GetElapsedTime(fenced.At) < Retention;

    // A broker that leads nothing stops without the state of a controlled shutdown.
    private static bool Leads(MetadataImage image, int brokerId) =>
        image.TopicsById.Values.Any(topic => topic.Partitions.Any(partition => partition.Leader == brokerId));

    private void Begin(MetadataImage image)
    {
        foreach (BrokerImage broker in image.Brokers.Values)
        {
            if (broker.IsFenced) _fenced[broker.Id] = (time.GetTimestamp(), !broker.IsInControlledShutdown);
        }
    }

    private void Note(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        foreach (int id in changes.ChangedBrokers)
        {
            if (after.Brokers.GetValueOrDefault(id) is not { } broker)
            {
                _fenced.TryRemove(id, out _);
            }
            else if (broker.IsFenced && before.Brokers.GetValueOrDefault(id) is { IsFenced: false })
            {
                _fenced[id] = (time.GetTimestamp(), !broker.IsInControlledShutdown && Leads(before, id));
            }
        }
    }
}
