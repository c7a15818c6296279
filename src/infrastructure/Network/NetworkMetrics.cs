using System.Diagnostics.Metrics;
using KafkaCompatBroker.Network.Limits;

namespace KafkaCompatBroker.Network;

/// <summary>Instruments of the network on the broker's one meter.</summary>
internal sealed class NetworkMetrics(Meter meter)
{
    public GuardedCounter BytesReceived { get; } = new(meter.CreateCounter<long>("network.bytes.received", "By"));

    public GuardedCounter BytesSent { get; } = new(meter.CreateCounter<long>("network.bytes.sent", "By"));

    public GuardedCounter ConnectionsActive { get; } = new(meter.CreateUpDownCounter<long>("network.connections.active"));

    public GuardedCounter ConnectionsAccepted { get; } = new(meter.CreateCounter<long>("network.connections.accepted"));

    public GuardedCounter ConnectionsClosed { get; } = new(meter.CreateCounter<long>("network.connections.closed"));

    public GuardedCounter ConnectionsRefused { get; } = new(meter.CreateCounter<long>("network.connections.refused"));

    public GuardedCounter AcceptFailures { get; } = new(meter.CreateCounter<long>("network.accept.failures"));

    public GuardedCounter ReadPauses { get; } = new(meter.CreateCounter<long>("network.read.pauses"));
}
