namespace KafkaCompatBroker.Replication;

/// <summary>The state that a follower reports in a fetch request.</summary>
/// <param name="ReplicaId">Broker id of the follower.</param>
/// <param name="Offset">The fetch offset: everything below it is in the follower's log.</param>
/// <param name="NowMs">When the fetch came, in milliseconds.</param>
/// <param name="BrokerEpoch">The follower's broker epoch, -1 when it sends none (KIP-903).</param>
/// <param name="IsEligible">
/// Whether the broker may join the ISR: it is not fenced, not shutting down, and its broker epoch is not stale.
/// </param>
public readonly record struct IncomingFetch(
    int ReplicaId, long Offset, long LogStartOffset, long NowMs, long BrokerEpoch = -1, bool IsEligible = true);
