using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>One partition of a <see cref="ShareFetchOperation"/>: its replica, and the result of the last read.</summary>
internal sealed class SharedRead(ShareFetchOperation owner, Uuid topicId, int partition) : FetchWait
{
    public Uuid TopicId { get; } = topicId;

    public int Partition { get; } = partition;

    /// <summary>The local replica; null if <see cref="Error"/> is set.</summary>
    public Partition? Replica { get; set; }

    /// <summary>The group's window; null if <see cref="Error"/> is set.</summary>
    public SharedPartition? Shared { get; set; }

    public ErrorCode Error { get; set; }

    public IReadOnlyList<AcquiredRange> Acquired { get; set; } = [];

    /// <summary>The whole batches that contain <see cref="Acquired"/>; <see cref="Lease"/> keeps their memory valid.</summary>
    public ReadOnlyMemory<byte> Records { get; set; }

    public IDisposable? Lease { get; set; }

    /// <summary>The first offset that the group may not see yet.</summary>
    public long EndOffset { get; set; }

    /// <summary>The running total of readable bytes at the last read, for parking.</summary>
    public long ReadableBytes { get; set; }

    public override void Wake() => owner.Wake();

    /// <summary>Discards the result of the last read.</summary>
    public void Clear()
    {
        Lease?.Dispose();
        Lease = null;
        Records = default;
        Acquired = [];
        Error = ErrorCode.None;
    }
}
