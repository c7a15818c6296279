using System.Net;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>This broker's connections to other brokers, one for each, opened on demand. Thread-safe.</summary>
/// <param name="listener">The inter-broker listener.</param>
/// <param name="clientId">The client id in this broker's requests.</param>
/// <param name="image">Returns the metadata with the brokers' endpoints.</param>
/// <param name="receiveBufferBytes">The socket receive buffer size; the system default when not positive.</param>
public sealed class PeerConnections(PeerListener listener, string clientId, Func<MetadataImage> image, int receiveBufferBytes = -1)
    : IBrokerConnections, IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, NodeConnection> _connections = [];
    private bool _isDisposed;

    /// <summary>Gives an address to use instead of a broker's registered one, or null. TLS verifies the registered name.</summary>
    public Func<int, DnsEndPoint?>? Shortcut { get; init; }

    /// <inheritdoc cref="NodeConnection.ThreadName"/>
    public string? ThreadName { get; init; }

    public Task<TResponse> CallAsync<TResponse>(int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame = null)
        where TResponse : IMessage<TResponse> => listener.IsIntroductionOptional
            ? CallAsUserOrNodeAsync(brokerId, request, timeout, frame) : Connection(brokerId).CallAsync(request, timeout, frame);

    /// <inheritdoc cref="NodeConnection.FetchAsync"/>
    public ValueTask<FetchResponse> FetchAsync(int brokerId, FetchRequest request, TimeSpan timeout, PooledFrame frame) =>
        Connection(brokerId).FetchAsync(request, timeout, frame);

    /// <inheritdoc cref="WatchedPeer.Responded"/>
    public void Responded(int brokerId, ApiKey api, ErrorCode error)
    {
        WatchedPeer? peer;
        lock (_lock) peer = _connections.GetValueOrDefault(brokerId)?.Peer;
        peer?.Responded(api, error);
    }

    /// <summary>Closes a connection that is no longer needed. One that fails closes itself.</summary>
    public void Drop(int brokerId)
    {
        lock (_lock)
        {
            if (_connections.Remove(brokerId, out NodeConnection? connection)) connection.Dispose();
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            foreach (NodeConnection connection in _connections.Values) connection.Dispose();
            _connections.Clear();
        }
    }

    private async Task<TResponse> CallAsUserOrNodeAsync<TResponse>(
        int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame)
        where TResponse : IMessage<TResponse>
    {
        NodeConnection connection = Connection(brokerId);
        try
        {
            return await connection.CallAsync(request, timeout, frame).WithoutHostPool();
        }
        catch (IOException) when (connection.AwaitsAcceptance)
        {
            return await Connection(brokerId).CallAsync(request, timeout, frame).WithoutHostPool();
        }
    }

    private IOException NoListener(int brokerId)
    {
        if (listener.Faults is { } faults && image().Brokers.GetValueOrDefault(brokerId)?.Endpoints is [var other, ..])
        {
            faults.Note(new(faults, "broker", brokerId, new(other.Host, other.Port)), null, PeerFault.NoListener(listener.Name));
        }

        return new($"Broker {brokerId} has no listener {listener.Name}.");
    }

    private NodeConnection Connection(int brokerId)
    {
        NodeEndpoint? endpoint = image().Brokers.GetValueOrDefault(brokerId)?.EndpointOf(listener.Name);
        DnsEndPoint address = Shortcut?.Invoke(brokerId) ?? (endpoint is { } registered
            ? new(registered.Host, registered.Port) : throw NoListener(brokerId));
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_connections.TryGetValue(brokerId, out NodeConnection? known))
            {
                if (!known.IsBroken && known.Address.Equals(address)) return known;
                known.Dispose();
            }

            return _connections[brokerId] = new(address, clientId, listener.Security, receiveBufferBytes)
            {
                CertifiedHost = endpoint?.Host,
                Link = listener.Link,
                Peer = listener.Faults is { } faults ? new(faults, "broker", brokerId, address) : null,
                Introduction = listener.IsIntroductionOptional && known is { AwaitsAcceptance: true } ? null : listener.Introduction,
                ThreadName = ThreadName,
            };
        }
    }
}
