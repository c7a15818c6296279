namespace KafkaCompatBroker;

/// <summary>Thrown when a broker cannot start or rejects an operation, such as creating a topic. The message says why.</summary>
public sealed class KafkaBrokerException : Exception
{
    internal KafkaBrokerException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
