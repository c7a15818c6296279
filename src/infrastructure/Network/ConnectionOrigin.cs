using System.Net;
using KafkaCompatBroker.Network.Limits;

namespace KafkaCompatBroker.Network;

/// <summary>The listener and the addresses of a connection.</summary>
internal sealed record ConnectionOrigin(ListenerOptions Listener, IPEndPoint Local, IPEndPoint Remote)
{
    /// <summary>The unauthenticated connections of its listener; null on a listener without authentication.</summary>
    public UnauthenticatedConnections? Unauthenticated { get; init; }

    /// <summary>How the connection is counted once it turns out to have <see cref="ListenerOptions.OtherFraming"/>.</summary>
    public ConnectionOrigin? WithOtherFraming { get; init; }
}
