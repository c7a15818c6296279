namespace KafkaCompatBroker.Configuration;

/// <summary>
/// The node cannot start because its configuration is invalid. The message is one line for the operator, with the key, the value and what
/// is allowed.
/// </summary>
public sealed class BrokerConfigException(string message, string? property = null) : Exception(message)
{
    /// <summary>The property at fault, if the others can be checked without it.</summary>
    public string? Property => property;
}
