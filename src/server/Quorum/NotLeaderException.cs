namespace KafkaCompatBroker.Quorum;

/// <summary>The records were not appended, or not committed while this node was the leader. Clients get NOT_CONTROLLER.</summary>
public sealed class NotLeaderException(string message, Exception? cause = null) : Exception(message, cause);
