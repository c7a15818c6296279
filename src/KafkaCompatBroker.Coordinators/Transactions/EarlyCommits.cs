namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>
/// Tracks commits of transactions that have no records yet. Because of a race between its threads, the Java client may send the commit
/// before the first records, which would begin the transaction, and it treats INVALID_TXN_STATE as fatal. After a retriable error it sends
/// the records first. A client that really has no records gets INVALID_TXN_STATE on the retry.
/// </summary>
internal sealed class EarlyCommits
{
    private readonly HashSet<string> _ids = new(StringComparer.Ordinal);

    /// <summary>Whether the client should retry, because its transaction may be about to begin.</summary>
    public bool IsFirst(TransactionState state, in ProducerClaim claim) =>
        state.IsIdle && claim.ProducerEpoch == state.ProducerEpoch
        && !_ids.Remove(claim.TransactionalId) && _ids.Add(claim.TransactionalId);

    /// <summary>Called when the state of the transactional id has changed.</summary>
    public void Forget(string transactionalId) => _ids.Remove(transactionalId);
}
