namespace KafkaCompatBroker.Quorum;

/// <summary>The node cannot take part in its quorum as it is configured and formatted; the message is one line for the operator.</summary>
public sealed class QuorumException(string message) : Exception(message)
{
    /// <summary>Whether the cause is that the quorum has lost committed records that this node has applied.</summary>
    public bool IsAheadOfController { get; init; }
}
