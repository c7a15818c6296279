namespace KafkaCompatBroker.Threading;

public static class MonotonicClock
{
    /// <summary>Milliseconds from an arbitrary start. Setting the system's time does not change them.</summary>
    public static long MonotonicMs(this TimeProvider time) => time.GetTimestamp() / (time.TimestampFrequency / 1000);
}
