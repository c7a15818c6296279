namespace KafkaCompatBroker.Tests;

/// <summary>Tests that change or watch the whole process, and so run alone.</summary>
[CollectionDefinition(nameof(WholeProcess), DisableParallelization = true)]
public sealed class WholeProcess;
