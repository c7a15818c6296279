namespace KafkaCompatBroker.Metadata.Audit;

/// <summary>How a request over HTTP has ended.</summary>
public enum AuditOutcome
{
    Success,

    /// <summary>The change was sent, and may still take effect.</summary>
    Unknown,

    Denied,
}
