using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Network;

/// <summary>
/// A socket behind TLS. The handshake has a deadline and blocks no thread. An idle connection pins no buffer of ours, because it waits with
/// a zero-byte read. After that wait, one read finds decrypted bytes and does not block.
/// </summary>
internal sealed class TlsTransport : ITransport
{
    // bad_certificate, fatal.
    private static readonly byte[] CertificateAlert = [21, 3, 3, 0, 2, 2, 42];

    private readonly Socket _socket;
    private readonly TlsWire _wire;
    private readonly SslStream _stream;
    private readonly EndPoint _remote;
    private readonly TlsTransportFactory _factory;
    private readonly Lock _gate = new();
    private ITransportEvents? _events;
    private Task<int>? _waitBegun;
    private bool _isOpen;
    private bool _isDistrusted;
    private bool _isWaitedFor;
    private volatile bool _mayRead;
    private volatile bool _isDisposed;

    public TlsTransport(Socket socket, EndPoint remote, TlsTransportFactory factory, ITransport? plaintext)
    {
        _socket = socket;
        _remote = remote;
        _factory = factory;
        _wire = new TlsWire(socket, plaintext);
        _stream = new SslStream(_wire);
    }

    public X509Certificate2? PeerCertificate => _isOpen ? _stream.RemoteCertificate as X509Certificate2 : null;

    public void Start(ITransportEvents events)
    {
        _events = events;
        _wire.Start();
        _ = OpenAsync(events);
    }

    public TransferStatus Receive(Span<byte> destination, out int bytes)
    {
        bytes = 0;
        if (!_mayRead) return TransferStatus.WouldBlock;
        _mayRead = false;
        try
        {
            bytes = _isOpen ? _stream.Read(destination) : 0;
            // One read gives one record.
            for (int more = bytes; more > 0 && bytes < destination.Length && _wire.HasUnread && IsDecrypted(); bytes += more)
            {
                more = _stream.Read(destination[bytes..]);
            }

            return bytes > 0 ? TransferStatus.Done : TransferStatus.Closed;
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            return TransferStatus.Closed;
        }
    }

    public bool WaitReadable()
    {
        lock (_gate)
        {
            if (!_isOpen && !_mayRead)
            {
                _isWaitedFor = true;
                return false;
            }
        }

        if (!_isOpen || (_waitBegun is null && IsDecrypted())) return _mayRead = true;
        (Task wait, _waitBegun) = (_waitBegun!, null);
        wait.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(() =>
        {
            // A failure is found again by the read that follows.
            _ = wait.Exception;
            _mayRead = true;
            _events!.OnReadable();
        });
        return false;
    }

    public TransferStatus Send(ReadOnlySpan<ReadOnlyMemory<byte>> pieces, out int bytes)
    {
        // Encryption happens while writing, so SendWaiting does all the sending.
        bytes = 0;
        return _isDisposed ? TransferStatus.Closed : TransferStatus.WouldBlock;
    }

    public bool SendWaiting(ReadOnlyMemory<byte> piece, out int bytes, out TransferStatus status)
    {
        (bytes, status) = (Math.Min(piece.Length, TlsWire.PlainBytesMax), TransferStatus.Done);
        try
        {
            _stream.Write(piece.Span[..bytes]);
            ValueTask write = _wire.SendAsync();
            if (!write.IsCompleted)
            {
                _ = FinishAsync(write, bytes);
                return false;
            }

            write.GetAwaiter().GetResult();
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            (bytes, status) = (0, TransferStatus.Closed);
        }

        return true;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            if (_isDisposed) return;
            _isDisposed = true;
        }

        _ = EndAsync();
    }

    private async Task OpenAsync(ITransportEvents events)
    {
        bool isOpen = false;
        try
        {
            using CancellationTokenSource deadline = new(_factory.HandshakeTimeMax);
            if (events.Authentication is { } authentication)
            {
                await _wire.WaitForBytesAsync(deadline.Token).ConfigureAwait(false);
                if (!await authentication.WaitForHandshakeAsync().WaitAsync(deadline.Token).ConfigureAwait(false))
                {
                    throw new IOException("The connection was closed before its handshake.");
                }

                _wire.Handshake = authentication;
            }

            await _stream.AuthenticateAsServerAsync(_factory.Options(), deadline.Token).ConfigureAwait(false);
            _wire.Handshake = null;
            events.OnHandshakeCompleted();
            isOpen = true;
        }
        catch (OperationCanceledException)
        {
            _factory.Failed(_remote, "the handshake took too long");
        }
        catch (Exception cause) when (cause is AuthenticationException or CryptographicException)
        {
            _isDistrusted = cause is InvalidCredentialException;
            _factory.Failed(_remote, cause.GetBaseException().Message);
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            // The client disconnected without a handshake, as health checks do.
        }

        bool isWaitedFor;
        lock (_gate)
        {
            _isOpen = isOpen;
            // Without a handshake the next read finds the end.
            _mayRead = !isOpen;
            isWaitedFor = _isWaitedFor;
        }

        if (isWaitedFor) events.OnReadable();
    }

    /// <summary>True when a read finds bytes or the end. Otherwise the wait for that has begun.</summary>
    private bool IsDecrypted()
    {
        try
        {
            Task<int> wait = _stream.ReadAsync(Memory<byte>.Empty).AsTask();
            if (!wait.IsCompletedSuccessfully) _waitBegun = wait;
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            // The read that follows finds it, too.
        }

        return _waitBegun is null;
    }

    private async Task FinishAsync(ValueTask write, int bytes)
    {
        TransferStatus status = TransferStatus.Done;
        try
        {
            await write.ConfigureAwait(false);
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            (bytes, status) = (0, TransferStatus.Closed);
        }

        _events!.OnSent(bytes, status);
    }

    /// <summary>Sends close_notify if the peer is still reading, so that it does not take the close for an attack.</summary>
    private async Task EndAsync()
    {
        try
        {
            if (_isOpen) await _stream.ShutdownAsync().WaitAsync(_factory.ShutdownTimeout).ConfigureAwait(false);
            // SslStream validates a certificate after the handshake and sends no alert, so the client would retry forever. The session keys
            // are not accessible, but even an unencrypted alert makes the client report a TLS failure rather than a network failure.
            if (_isDistrusted) await _socket.SendAsync(CertificateAlert).WaitAsync(_factory.ShutdownTimeout).ConfigureAwait(false);
        }
        catch (Exception cause) when (IsEnd(cause) || cause is TimeoutException)
        {
            // The peer closed first.
        }

        _wire.CloseSocket();
        await _stream.DisposeAsync().ConfigureAwait(false);
    }

    private static bool IsEnd(Exception cause) =>
        cause is IOException or ObjectDisposedException or InvalidOperationException or SocketException or OperationCanceledException
            or NotSupportedException;
}
