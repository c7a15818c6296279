namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>The arguments of a command are wrong.</summary>
internal sealed class UsageFailure(string message) : Exception(message);
