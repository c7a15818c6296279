namespace KafkaCompatBroker.Protocol.Types;

/// <summary>Adds configured times to a clock. The largest value means "for ever", and a plain sum with it is in the past.</summary>
public static class Deadlines
{
    /// <summary>The time <paramref name="periodMs"/> after <paramref name="nowMs"/>, or the largest time if that is beyond it.</summary>
    public static long After(long nowMs, long periodMs) => long.CreateSaturating((Int128)nowMs + periodMs);
}
