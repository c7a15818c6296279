namespace KafkaCompatBroker.Host.Configuration;

/// <summary>
/// The errors and warnings found while reading a node's configuration. Startup stops at the first error; the check command prints them all.
/// </summary>
internal sealed class Findings
{
    /// <summary>Reasons why the node cannot start, one line each.</summary>
    public List<string> Errors { get; } = [];

    /// <summary>Settings that are ignored or replaced, one line each.</summary>
    public List<string> Warnings { get; } = [];

    /// <inheritdoc cref="KafkaCompatBroker.Configuration.BrokerConfig.Unresolved"/>
    public Dictionary<string, string> Unresolved { get; } = [];

    /// <inheritdoc cref="KafkaCompatBroker.Configuration.BrokerConfig.Overridden"/>
    public HashSet<string> Overridden { get; } = [];
}
