namespace KafkaCompatBroker.Network;

/// <summary>What a network thread has before it at one moment.</summary>
/// <param name="Waiting">Connections that it has found ready and not come to yet.</param>
/// <param name="Working">How long ago it last looked for ready ones; zero while it waits for them.</param>
public readonly record struct ThreadLoad(int Waiting, TimeSpan Working);
