namespace KafkaCompatBroker.Replication;

/// <summary>
/// The offset below which every assigned replica of a partition has the records on its disk. A replica that has just joined the ISR may
/// have them only in its page cache, and one that has lost power stays in the ISR until it is fenced. So a high watermark counts only
/// after later observations have shown the same complete ISR. Pure and not thread-safe.
/// </summary>
public sealed class ReplicatedEnd
{
    /// <summary>Observations are counted instead of time, because a paused process or stale metadata confirms nothing.</summary>
    public const int Confirmations = 10;

    private readonly Queue<long> _unconfirmed = new();
    private int _partitionEpoch = -1;
    private long _offset;

    /// <summary>Call it at regular intervals, and only with current metadata.</summary>
    public void Observe(in PartitionAssignment assignment, long highWatermark)
    {
        if (assignment.PartitionEpoch != _partitionEpoch)
        {
            // A replica may have been added, or may have returned with an empty disk.
            (_partitionEpoch, _offset) = (assignment.PartitionEpoch, 0);
            _unconfirmed.Clear();
        }

        if (assignment.Isr.Count < assignment.Replicas.Count) return;
        _unconfirmed.Enqueue(highWatermark);
        if (_unconfirmed.Count > Confirmations) _offset = _unconfirmed.Dequeue();
    }

    /// <summary>The offset under the newest assignment, which need not have been observed yet.</summary>
    public long Under(in PartitionAssignment assignment) => assignment.PartitionEpoch == _partitionEpoch ? _offset : 0;
}
