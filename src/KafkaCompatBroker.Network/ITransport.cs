using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Network;

/// <summary>What a transfer came to.</summary>
public enum TransferStatus
{
    Done,
    WouldBlock,
    Closed,

    /// <summary>The file that was to be sent cannot be read, or was cut.</summary>
    Unreadable,
}

/// <summary>Where a transport reports readiness; a report comes from the socket callback, each direction one at a time.</summary>
public interface ITransportEvents
{
    /// <summary>Where a transport runs the steps of its handshake; null for wherever their bytes arrive.</summary>
    AuthenticationQueue? HandshakeQueue => null;

    void OnReadable();

    void OnSent(int bytes, TransferStatus status);

    /// <summary>A transport with a handshake has completed it; before the first bytes can be received.</summary>
    void OnHandshakeCompleted()
    {
    }
}

/// <summary>
/// The byte source and sink of a connection. Readiness-shaped, so that an idle connection owns no buffer: wait until there are
/// bytes, then take them. Plaintext is a socket; TLS decrypts behind the same face.
/// </summary>
public interface ITransport : IDisposable
{
    /// <summary>What the peer has shown to prove who it is; null when it has not.</summary>
    X509Certificate2? PeerCertificate => null;

    /// <summary>When the thread was woken that reported bytes last, in ticks of a Stopwatch; 0 when that is not known.</summary>
    long WokenTicks => 0;

    /// <summary>Whether it sends pieces that are <see cref="FileBytes"/> without reading them.</summary>
    bool SendsFiles => false;

    /// <summary>Whether the peer is known to have closed, also while nothing is being read. False where that cannot be told.</summary>
    bool HasPeerClosed => false;

    void Start(ITransportEvents events);

    /// <summary>
    /// Takes what has arrived, without waiting. <c>Done</c> with 0 bytes never happens: the end of the stream is <c>Closed</c>.
    /// </summary>
    TransferStatus Receive(Span<byte> destination, out int bytes);

    /// <summary>True: there may be bytes now, no event follows. False: <see cref="ITransportEvents.OnReadable"/> follows.</summary>
    bool WaitReadable();

    /// <summary>Sends the pieces in order as far as the peer takes them now, without waiting.</summary>
    TransferStatus Send(ReadOnlySpan<ReadOnlyMemory<byte>> pieces, out int bytes);

    /// <summary>
    /// Sends one piece, waiting for the peer as long as needed. True: done now (<paramref name="bytes"/>, or <c>Closed</c>).
    /// False: <see cref="ITransportEvents.OnSent"/> follows; the memory stays valid until then.
    /// </summary>
    bool SendWaiting(ReadOnlyMemory<byte> piece, out int bytes, out TransferStatus status);
}
