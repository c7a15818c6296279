namespace KafkaCompatBroker.Suite;

/// <summary>The suite cannot run; the message tells the user why.</summary>
internal sealed class SuiteException(string message) : Exception(message);
