namespace KafkaCompatBroker.Testing;

/// <summary>What a test throws at an injection point. Any other unexpected failure of a node fails the test.</summary>
public sealed class InjectedFailure(string point) : OutOfMemoryException($"Injected at: {point}");
