using KafkaCompatBroker.Network.Transports;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>A socket that can be awaited, with one call at a time in each direction. Disposing it ends the calls that wait.</summary>
internal interface IAsyncSocket : IDisposable
{
    /// <inheritdoc cref="ITransport.HasPeerClosed"/>
    bool HasPeerClosed => false;

    void Start();

    /// <summary>Waits, without a buffer, until bytes or the end of the stream may have arrived.</summary>
    ValueTask WaitReadableAsync();

    /// <inheritdoc cref="ITransport.Receive"/>
    TransferStatus Receive(Span<byte> destination, out int bytes);

    /// <summary>Sends some of the bytes and returns their number, or 0 when the connection has ended.</summary>
    ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes);
}
