namespace KafkaCompatBroker;

/// <summary>Thrown when a broker cannot start or a topic cannot be created. The message gives the reason.</summary>
public sealed class KafkaBrokerException : Exception
{
    internal KafkaBrokerException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
