namespace KafkaCompatBroker.Protocol.Types;

/// <summary>Adds configured times to a clock. The largest value means "for ever", and a plain sum with it is in the past.</summary>
public static class Deadlines
{
    /// <summary>The time <paramref name="periodMs"/> after <paramref name="startMs"/>, or the largest time if that is beyond it.</summary>
    public static long After(long startMs, long periodMs) => long.CreateSaturating((Int128)startMs + periodMs);

    /// <summary>A period to compare with, from zero to the longest that a TimeSpan holds.</summary>
    public static TimeSpan Span(long periodMs) =>
        TimeSpan.FromMilliseconds(Math.Clamp(periodMs, 0, long.MaxValue / TimeSpan.TicksPerMillisecond));

    /// <summary>A wait of at most the 24 days that every timer takes. With 0 a loop would not yield, and -1 is for ever.</summary>
    public static TimeSpan Wait(long periodMs) => Span(Math.Clamp(periodMs, 1, int.MaxValue));
}
