using System.Net;

namespace KafkaCompatBroker.Network;

/// <summary>Where a connection came in and from.</summary>
internal sealed record ConnectionOrigin(ListenerOptions Listener, IPEndPoint Local, IPEndPoint Remote)
{
    /// <summary>The unauthenticated connections of its listener; null where nobody authenticates.</summary>
    public UnauthenticatedConnections? Unauthenticated { get; init; }
}
