namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>
/// Tracks commits of transactions that have no records yet. Because of a race between its threads, the Java client may send the commit
/// before the first records, which would begin the transaction, and a success would tell it that they are committed. After a retriable
/// error it sends the records first.
/// </summary>
internal sealed class EarlyCommits
{
    private readonly HashSet<string> _ids = new(StringComparer.Ordinal);

    /// <summary>Whether the client should retry, because its transaction may be about to begin.</summary>
    public bool IsFirst(TransactionState state) => state.IsIdle && _ids.Add(state.TransactionalId);

    /// <summary>Called when the state of the transactional id has changed.</summary>
    public void Forget(string transactionalId) => _ids.Remove(transactionalId);
}
