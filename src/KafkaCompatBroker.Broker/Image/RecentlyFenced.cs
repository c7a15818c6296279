using System.Collections.Concurrent;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Broker.Image;

/// <summary>The brokers that were fenced recently. Thread-safe.</summary>
public sealed class RecentlyFenced(TimeProvider time)
{
    // How long Apache Kafka keeps listing a killed broker with the default session timeout.
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(9);

    private readonly ConcurrentDictionary<int, long> _fencedAt = [];

    /// <summary>
    /// Call this once the node has caught up. Brokers that are already fenced count as just fenced: they may have been fenced together with
    /// this node.
    /// </summary>
    public void SubscribeTo(MetadataPublisher publisher) => publisher.Subscribe(Begin, Note);

    public bool Contains(int brokerId) => _fencedAt.TryGetValue(brokerId, out long at) && time.GetElapsedTime(at) < Retention;

    private void Begin(MetadataImage image)
    {
        foreach (BrokerImage broker in image.Brokers.Values)
        {
            if (broker.IsFenced) _fencedAt[broker.Id] = time.GetTimestamp();
        }
    }

    private void Note(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        foreach (int id in changes.ChangedBrokers)
        {
            if (after.Brokers.GetValueOrDefault(id) is not { } broker) _fencedAt.TryRemove(id, out _);
            else if (broker.IsFenced && before.Brokers.GetValueOrDefault(id) is { IsFenced: false }) _fencedAt[id] = time.GetTimestamp();
        }
    }
}
