namespace KafkaCompatBroker.Node;

/// <summary>The points in a node's startup at which services start, in their order.</summary>
internal enum StartPhase
{
    /// <summary>The ports are bound, but the Kafka listeners accept no connection yet. HTTP is served from here on.</summary>
    Bound,

    /// <summary>The node has joined the quorum and applied the metadata log that it has.</summary>
    QuorumJoined,

    /// <summary>The broker is registered and its logs are open, but it is still fenced. A controller alone skips this phase.</summary>
    LogsOpen,

    /// <summary>All listeners accept connections, so a service can be a client of its own node.</summary>
    Serving,
}
