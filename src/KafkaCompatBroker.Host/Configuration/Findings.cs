namespace KafkaCompatBroker.Host.Configuration;

/// <summary>What was found while a node's configuration was read. A start stops at the first refusal; check prints them all.</summary>
internal sealed class Findings
{
    /// <summary>Reasons why the node cannot start, one line each.</summary>
    public List<string> Refusals { get; } = [];

    /// <summary>Settings that are ignored or replaced, one line each.</summary>
    public List<string> Warnings { get; } = [];
}
