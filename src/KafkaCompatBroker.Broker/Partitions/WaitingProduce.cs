using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// A Produce request with partitions that wait for the high watermark (acks=-1) or for a sync (acks=1). It is created only if something
/// waits: without followers and flush.messages an append is committed at once. Completes with the last partition or at the deadline,
/// whichever comes first.
/// </summary>
public sealed class WaitingProduce(TimerQueue timers) : WaitingRequest(timers)
{
    internal List<WaitingProducePart> Parts { get; } = [];

    /// <summary>Adds a partition to wait for. Its response gets an error if the commit fails or times out.</summary>
    public void Add(Partition partition, int leaderEpoch, long requiredOffset, ProduceResponse.PartitionProduceResponse response)
    {
        WaitingProducePart part = new(this, partition, response) { LeaderEpoch = leaderEpoch, RequiredOffset = requiredOffset };
        AddPending();
        Parts.Add(part);
        if (!partition.TryPark(part)) part.Committed();
    }

    /// <summary>Waits for the sync of one more partition; as in Apache Kafka, the deadline does not apply to the leader's disk.</summary>
    public void Add(Task<ErrorCode> sync, ProduceResponse.PartitionProduceResponse response)
    {
        AddPending();

        // Of several awaits of one task only the first continues on the thread that completes it; the others go through the thread pool.
        _ = sync.ContinueWith(
            synced =>
            {
                response.ErrorCode = synced.Result;
                CompletePending();
            },
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    protected internal override void OnDue()
    {
        foreach (WaitingProducePart part in Parts)
        {
            if (part.Partition.Unpark(part)) part.Expired();
        }
    }
}

/// <summary>One partition of a <see cref="WaitingProduce"/>.</summary>
internal sealed class WaitingProducePart(
    WaitingProduce owner, Partition partition, ProduceResponse.PartitionProduceResponse response) : ProduceWait
{
    public Partition Partition => partition;

    public ProduceResponse.PartitionProduceResponse Response => response;

    public override void Committed()
    {
        response.ErrorCode = Result;
        owner.CompletePending();
    }

    public void Expired()
    {
        response.ErrorCode = ErrorCode.RequestTimedOut;
        owner.CompletePending();
    }
}
