using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>One partition of a <see cref="ShareFetchOperation"/>: where it is, and what the last reading found.</summary>
internal sealed class SharedRead(ShareFetchOperation owner, Uuid topicId, int partition) : FetchWait
{
    public Uuid TopicId { get; } = topicId;

    public int Partition { get; } = partition;

    /// <summary>The replica here; null with <see cref="Error"/>.</summary>
    public Partition? Replica { get; set; }

    /// <summary>The group's window; null with <see cref="Error"/>.</summary>
    public SharedPartition? Shared { get; set; }

    public ErrorCode Error { get; set; }

    public IReadOnlyList<AcquiredRange> Acquired { get; set; } = [];

    /// <summary>Whole batches with <see cref="Acquired"/>, kept there by <see cref="Lease"/>.</summary>
    public ReadOnlyMemory<byte> Records { get; set; }

    public IDisposable? Lease { get; set; }

    /// <summary>The first offset that the group may not see yet.</summary>
    public long EndOffset { get; set; }

    /// <summary>Running total of readable bytes at the reading, for parking.</summary>
    public long ReadableBytes { get; set; }

    public override void Wake() => owner.Wake();

    /// <summary>Forgets the last reading.</summary>
    public void Clear()
    {
        Lease?.Dispose();
        (Lease, Records, Acquired, Error) = (null, default, [], ErrorCode.None);
    }
}
