using KafkaCompatBroker.Metadata.Telemetry;

namespace KafkaCompatBroker.Broker.Handlers;

/// <summary>Receives the metrics that clients push (KIP-714). Called on any thread.</summary>
public interface IClientMetricsReceiver
{
    /// <summary>Replaces the values of the client's previous push.</summary>
    void Take(TelemetryClient client, int intervalMs, List<PushedValue> values);

    /// <summary>Counts a push that could not be read.</summary>
    void Drop();
}
