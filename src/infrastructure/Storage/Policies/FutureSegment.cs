namespace KafkaCompatBroker.Storage.Policies;

/// <summary>A log's oldest segment whose largest timestamp is in the future. retention.ms keeps it and all later ones.</summary>
public sealed record FutureSegment(long BaseOffset, long NextOffset, long TimestampMs)
{
    /// <summary>Kafka accepts records that are up to an hour ahead by default, so that much is ordinary.</summary>
    public const long ToleranceMs = 3_600_000;

    /// <summary>Null if the timestamp is an ordinary one.</summary>
    public static FutureSegment? Of(long baseOffset, long nextOffset, long timestampMs, long wallClockMs) =>
        timestampMs > wallClockMs + ToleranceMs ? new(baseOffset, nextOffset, timestampMs) : null;
}
