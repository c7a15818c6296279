using System.Diagnostics.Metrics;

namespace KafkaCompatBroker.Network.Limits;

/// <summary>A counter that drops a measurement if a host's listener throws. The exception would end a thread of the broker.</summary>
public sealed class GuardedCounter(Instrument<long> instrument)
{
    public void Add(long delta, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (!instrument.Enabled) return;
        try
        {
            (instrument as Counter<long>)?.Add(delta, tags);
            (instrument as UpDownCounter<long>)?.Add(delta, tags);
        }
        catch (Exception)
        {
            // The listener's fault is the host's to find.
        }
    }
}
