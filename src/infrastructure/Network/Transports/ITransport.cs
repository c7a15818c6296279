using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Network.Responses;

namespace KafkaCompatBroker.Network.Transports;

/// <summary>The result of a send or a receive.</summary>
public enum TransferStatus
{
    Done,
    WouldBlock,
    Closed,

    /// <summary>The file to be sent cannot be read, or was truncated.</summary>
    Unreadable,
}

/// <summary>Where a transport reports readiness; a report comes from the socket callback, each direction one at a time.</summary>
public interface ITransportEvents
{
    /// <summary>Limits the transport's handshake; null on a listener without such limits.</summary>
    ConnectionAuthentication? Authentication => null;

    void OnReadable();

    void OnSent(int bytes, TransferStatus status);

    /// <summary>A transport with a handshake has completed it; before the first bytes can be received.</summary>
    void OnHandshakeCompleted()
    {
    }
}

/// <summary>
/// The byte source and sink of a connection. It is readiness-based, so that an idle connection owns no buffer: the caller waits until bytes
/// are available, then reads them. Plaintext and TLS share this interface.
/// </summary>
public interface ITransport : IDisposable
{
    /// <summary>The peer's certificate; null when it presented none.</summary>
    X509Certificate2? PeerCertificate => null;

    /// <summary>When the thread that last reported readable bytes was woken, in Stopwatch ticks; 0 when unknown.</summary>
    long WokenTicks => 0;

    /// <summary>Whether it sends pieces that are <see cref="FileBytes"/> without reading them.</summary>
    bool SendsFiles => false;

    /// <summary>
    /// Whether the peer is known to have closed, even while nothing is being read. False when the transport cannot detect it.
    /// </summary>
    bool HasPeerClosed => false;

    void Start(ITransportEvents events);

    /// <summary>
    /// Takes what has arrived, without waiting. <c>Done</c> with 0 bytes never happens: the end of the stream is <c>Closed</c>.
    /// </summary>
    TransferStatus Receive(Span<byte> destination, out int bytes);

    /// <summary>True: there may be bytes now, no event follows. False: <see cref="ITransportEvents.OnReadable"/> follows.</summary>
    bool WaitReadable();

    /// <summary>Sends as much of the pieces, in order, as the socket accepts without waiting.</summary>
    TransferStatus Send(ReadOnlySpan<ReadOnlyMemory<byte>> pieces, out int bytes);

    /// <summary>
    /// Sends one piece, waiting for the peer as long as needed. True: done now (<paramref name="bytes"/>, or <c>Closed</c>).
    /// False: <see cref="ITransportEvents.OnSent"/> follows; the memory stays valid until then.
    /// </summary>
    bool SendWaiting(ReadOnlyMemory<byte> piece, out int bytes, out TransferStatus status);
}
