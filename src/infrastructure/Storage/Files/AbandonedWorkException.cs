namespace KafkaCompatBroker.Storage.Files;

/// <summary>Ends background work on a log that was truncated or closed during one of the work's syncs.</summary>
internal sealed class AbandonedWorkException : Exception;
