namespace KafkaCompatBroker.Network.Sockets;

/// <summary>The load of a network thread at one moment.</summary>
/// <param name="Waiting">Ready connections that it has not served yet.</param>
/// <param name="Working">Time since it last polled for ready connections; zero while it waits for them.</param>
public readonly record struct ThreadLoad(int Waiting, TimeSpan Working);
