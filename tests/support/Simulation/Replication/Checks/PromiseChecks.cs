using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Replication.Checks;

/// <summary>What a producer attempted in one transaction, and whether the outcome was acknowledged.</summary>
internal sealed class AttemptedTransaction
{
    public List<(TopicPartition Name, long Value)> Writes { get; } = [];

    public bool WantsCommit { get; set; }

    public bool IsAcknowledged { get; set; }
}

/// <summary>Compares what was acknowledged to clients with what is committed.</summary>
internal sealed class PromiseChecks(ClusterHistory history)
{
    private readonly List<AttemptedTransaction> _transactions = [];
    private readonly Dictionary<(ProducerClaim Producer, long DecidedMs), WriteMarkers> _decisions = [];
    private readonly Dictionary<(int Epoch, int Partition), string> _owners = [];

    /// <summary>How many writes were acknowledged.</summary>
    public int Count { get; private set; }

    /// <summary>An acknowledged write must be committed, at the offset in the response if there is one.</summary>
    public void Acknowledged(TopicPartition name, long value, long offset = -1)
    {
        Count++;
        if (history.Swarm.Settings.ElectsUnclean) return;
        if (history.Replicas.Committed(name).All.FindLast(batch => batch.Value == value && (offset < 0 || batch.Offset == offset)) is null)
        {
            throw new InvariantViolation("AcknowledgedIsCommitted", $"{name} has not committed value {value} (offset {offset})");
        }
    }

    public AttemptedTransaction Begin()
    {
        _transactions.Add(new AttemptedTransaction());
        return _transactions[^1];
    }

    /// <summary>Every coordinator sends the markers that the first one has.</summary>
    public void Decided(WriteMarkers markers)
    {
        if (_decisions.TryAdd((markers.Producer, markers.DecidedMs), markers)) return;
        WriteMarkers first = _decisions[(markers.Producer, markers.DecidedMs)];
        history.Note(Situation.MarkersOfEarlierCoordinator, first.CoordinatorEpoch != markers.CoordinatorEpoch);
        if (first.IsCommit != markers.IsCommit) throw new InvariantViolation("OneOutcome", $"{markers} after {first}");
    }

    /// <summary>One owner for a partition in an epoch.</summary>
    public void Owns(string member, int epoch, int partition)
    {
        if (!_owners.TryAdd((epoch, partition), member) && _owners[(epoch, partition)] != member)
        {
            throw new InvariantViolation("OneOwner", $"partition {partition} has two in epoch {epoch}");
        }
    }

    /// <summary>Each transaction is visible as a whole or not at all, as acknowledged to its producer.</summary>
    public void CheckTransactions()
    {
        HashSet<long> visible =
            [.. history.Partitions.SelectMany(name => history.Replicas.Committed(name).Visible).Select(batch => batch.Value)];
        foreach (AttemptedTransaction transaction in _transactions)
        {
            int seen = transaction.Writes.Count(write => visible.Contains(write.Value));
            bool isCommitted = transaction.WantsCommit && (transaction.IsAcknowledged || seen > 0);
            if (seen != (isCommitted ? transaction.Writes.Count : 0))
            {
                throw new InvariantViolation("Atomic", $"{seen} of {string.Join(' ', transaction.Writes)} seen; commit: {isCommitted}");
            }
        }
    }
}
