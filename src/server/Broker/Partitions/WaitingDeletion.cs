using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// A DeleteRecords request with partitions that wait for the followers to advance their log start offsets (KIP-107). Completes with the
/// last partition or at the deadline, whichever comes first.
/// </summary>
internal sealed class WaitingDeletion(TimerQueue timers) : WaitingRequest(timers)
{
    private readonly List<WaitingDeletionPart> _parts = [];

    /// <summary>Adds a partition to wait for. Its result becomes REQUEST_TIMED_OUT if the wait times out.</summary>
    public void Add(Partition partition, long requiredOffset, DeleteRecordsResponse.DeleteRecordsPartitionResult response)
    {
        WaitingDeletionPart part = new(this, partition, requiredOffset, response);
        AddPending();
        _parts.Add(part);
        partition.Park(part);
    }

    protected internal override void OnDue()
    {
        foreach (WaitingDeletionPart part in _parts)
        {
            if (part.Partition.Unpark(part)) part.Complete();
        }
    }
}

/// <summary>One partition of a <see cref="WaitingDeletion"/>.</summary>
internal sealed class WaitingDeletionPart(
    WaitingDeletion owner, Partition partition, long requiredOffset, DeleteRecordsResponse.DeleteRecordsPartitionResult result)
{
    public Partition Partition => partition;

    /// <summary>The low watermark that ends the wait.</summary>
    public long RequiredOffset => requiredOffset;

    /// <summary>What the response says. It is a timeout unless the partition ends the wait.</summary>
    public (ErrorCode Error, long LowWatermark) Outcome { get; set; } = (ErrorCode.RequestTimedOut, result.LowWatermark);

    /// <summary>Called without the partition's lock, once.</summary>
    public void Complete()
    {
        (result.ErrorCode, result.LowWatermark) = Outcome;
        owner.CompletePending();
    }
}
