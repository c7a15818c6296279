namespace KafkaCompatBroker.Tiering.Metadata;

/// <summary>__remote_log_metadata cannot be read or written now.</summary>
internal sealed class MetadataUnavailableException(string message, bool isBrief = false) : IOException(message)
{
    /// <summary>The topic is being created, or its leader is changing. That is not worth a warning.</summary>
    public bool IsBrief { get; } = isBrief;
}
