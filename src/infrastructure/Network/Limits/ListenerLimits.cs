namespace KafkaCompatBroker.Network.Limits;

/// <summary>The connection limits of one listener.</summary>
/// <param name="ConnectionsMax">Open at once (<c>listener.name.NAME.max.connections</c>).</param>
/// <param name="ConnectionsPerSecondMax">New ones a second (<c>listener.name.NAME.max.connection.creation.rate</c>).</param>
public sealed record ListenerLimits(int ConnectionsMax, int ConnectionsPerSecondMax);
