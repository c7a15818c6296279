using System.Net;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Network.Transports;

namespace KafkaCompatBroker.Network;

/// <summary>One listener: a name, an address and what differs from <see cref="NetworkOptions"/>.</summary>
public sealed record ListenerOptions
{
    /// <summary>Kafka's listener name (<c>PLAINTEXT</c>, <c>INTERNAL</c>, ...); a label for the network, nothing more.</summary>
    public required string Name { get; init; }

    /// <summary>Host to bind: a name, an IPv4 or IPv6 address; null or empty for all. See <see cref="ListeningSockets"/>.</summary>
    public string? Host { get; init; }

    /// <summary>Port to bind; 0 lets the kernel choose (see <see cref="TcpListenerLoop.LocalEndPoint"/>).</summary>
    public required int Port { get; init; }

    /// <summary>Whether another listener has the same port in the other address family (KIP-797).</summary>
    public bool SharesPort { get; init; }

    /// <summary>Whether this is a controller listener. Its connections are counted separately from those of clients.</summary>
    public bool IsOfController { get; init; }

    /// <summary>
    /// Whether this is an inter-broker listener that clients do not use. Its connections are admitted beyond the broker-wide limits, and
    /// idle connections of other listeners are closed to make room.
    /// </summary>
    public bool IsProtected { get; init; }

    /// <summary>
    /// Whether its connections are exempt from <see cref="NetworkOptions.ConnectionsMax"/>, as HTTP connections are. They do not count
    /// against clients or controllers, and a shutdown does not wait for them.
    /// </summary>
    public bool IsAuxiliary { get; init; }

    /// <summary>Limits of its connections until they have authenticated; null on a listener without authentication.</summary>
    public UnauthenticatedLimits? Unauthenticated { get; init; }

    /// <summary>
    /// Limits of the connections for which the handler chooses an <see cref="IStreamHandler"/>, such as HTTP. From their first bytes on
    /// they are auxiliary, and use nothing of what the listener's other connections have. Null if they get no limits of their own.
    /// </summary>
    public UnauthenticatedLimits? OtherFraming { get; init; }

    /// <summary>Connections of this listener (<c>listener.name.NAME.max.connections</c>).</summary>
    public int ConnectionsMax { get; init; } = int.MaxValue;

    /// <summary>New connections a second on this listener (<c>listener.name.NAME.max.connection.creation.rate</c>).</summary>
    public int ConnectionsPerSecondMax { get; init; } = int.MaxValue;

    /// <summary>Replaces <see cref="NetworkOptions.FrameBytesMax"/> on this listener.</summary>
    public int? FrameBytesMax { get; init; }

    /// <summary>Makes the byte source and sink of an accepted socket; null is plaintext. TLS enters here.</summary>
    public ITransportFactory? Transports { get; init; }
}

/// <summary>Wraps an accepted socket into a transport (plaintext, TLS).</summary>
public interface ITransportFactory
{
    /// <param name="remote">Its peer.</param>
    /// <param name="onReadinessLoop">The socket's plaintext transport, not yet started; null where .NET's threads serve sockets.</param>
    ITransport Create(System.Net.Sockets.Socket socket, EndPoint remote, ITransport? onReadinessLoop);
}
