using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// A Produce request with partitions that wait for the high watermark (acks=-1) or for a sync (acks=1). It is created only if something
/// waits: without followers and flush.messages an append is committed at once. Completes with the last partition or at the deadline,
/// whichever comes first.
/// </summary>
public sealed class WaitingProduce(TimerQueue timers) : WaitingRequest(timers)
{
    private volatile bool _isDue;

    internal List<WaitingProducePart> Parts { get; } = [];

    internal bool IsDue => _isDue;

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
        sync.ThenInline(() =>
        {
            response.ErrorCode = sync.Result;
            CompletePending();
        });
    }

    protected internal override void OnDue()
    {
        _isDue = true;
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
        if (Result == ErrorCode.NotLeaderOrFollower && TryParkInNextEpoch()) return;
        response.ErrorCode = Result;
        owner.CompletePending();
    }

    public void Expired()
    {
        response.ErrorCode = ErrorCode.RequestTimedOut;
        owner.CompletePending();
    }

    /// <summary>
    /// A reassignment that removes a follower raises the leader epoch and keeps the leader. No other broker has led in between, so the
    /// records are still in the log and the produce can go on waiting.
    /// </summary>
    private bool TryParkInNextEpoch()
    {
        if (!partition.IsServingLeader) return false;
        LeaderEpoch++;
        if (!partition.TryPark(this))
        {
            LeaderEpoch--;
            return false;
        }

        // The deadline may have passed while this part was not parked.
        if (owner.IsDue && partition.Unpark(this)) Expired();
        return true;
    }
}
