using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Tls;

/// <summary>
/// A socket behind TLS. The handshake has a deadline and blocks no thread. Afterwards SslStream is read only while a whole record is at
/// hand, so no call into it waits, and an idle connection holds no buffer.
/// </summary>
internal sealed class TlsTransport : ITransport
{
    // bad_certificate, fatal.
    private static readonly byte[] CertificateAlert = [21, 3, 3, 0, 2, 2, 42];

    private readonly IAsyncSocket _socket;
    private readonly TlsRecords _input;
    private readonly SendBuffer _output;
    private readonly CiphertextStream _ciphertext;
    private readonly BufferedSender _sender;
    private readonly Action _onReadable;
    private readonly SslStream _stream;
    private readonly EndPoint _remote;
    private readonly TlsTransportFactory _factory;
    private readonly Lock _gate = new();
    private ITransportEvents? _events;
    private NodeValueTaskAwaiter _wait;
    private volatile bool _isOpen;
    private bool _isDistrusted;
    private bool _isWaitedFor;
    private bool _isDisposed;

    // The handshake or a read has failed, or the peer has sent close_notify.
    private volatile bool _hasEnded;

    // The last read filled its destination, so SslStream may hold the rest of a record.
    private bool _mayHavePlaintext;

    public TlsTransport(Socket socket, EndPoint remote, TlsTransportFactory factory, IAsyncSocket asyncSocket)
    {
        _socket = asyncSocket;
        _remote = remote;
        _factory = factory;
        _input = new(asyncSocket);
        _output = new(asyncSocket);
        _ciphertext = new(socket, _input, _output);
        _stream = NodeSslStream.Create(_ciphertext);
        _sender = new(_output, TryEncrypt);
        _onReadable = OnReadable;
    }

    public bool HasPeerClosed => _socket.HasPeerClosed;

    public X509Certificate2? PeerCertificate => _isOpen ? _stream.RemoteCertificate as X509Certificate2 : null;

    public void Start(ITransportEvents events)
    {
        _events = events;
        _socket.Start();
        OpenAsync(events).LogFailure("TLS handshake");
    }

    public TransferStatus Receive(Span<byte> destination, out int bytes)
    {
        bytes = 0;
        if (_isOpen && !_hasEnded)
        {
            bool isAuthenticated = _events!.Authentication is not { IsPending: true };
            if (!_input.HasWholeRecord && !_input.HasInvalidRecord) _input.Receive(isAuthenticated);
            bytes = Decrypt(destination);
            _hasEnded |= bytes == 0 && (_input.HasEnded || _input.HasInvalidRecord);
        }

        return bytes > 0 ? TransferStatus.Done : _hasEnded ? TransferStatus.Closed : TransferStatus.WouldBlock;
    }

    public bool WaitReadable()
    {
        if (!_isOpen)
        {
            lock (_gate) return !(_isWaitedFor = !_isOpen && !_hasEnded);
        }

        if (_hasEnded || _mayHavePlaintext || _input.HasWholeRecord || _input.HasInvalidRecord) return true;
        ValueTask wait = _input.WaitAsync();
        _wait = wait.WithoutHostPool();
        bool isReadable = _wait.IsCompleted;
        if (isReadable) _wait.GetResult();
        else _wait.UnsafeOnCompleted(_onReadable);
        return isReadable;
    }

    public TransferStatus Send(ReadOnlySpan<ReadOnlyMemory<byte>> pieces, out int bytes) => _sender.Send(pieces, out bytes);

    public bool SendWaiting(ReadOnlyMemory<byte> piece, out int bytes, out TransferStatus status) =>
        _sender.SendWaiting(piece, _events!, out bytes, out status);

    public void Dispose()
    {
        lock (_gate)
        {
            if (_isDisposed) return;
            _isDisposed = true;
        }

        EndAsync().IgnoreFailure();
    }

    private async Task OpenAsync(ITransportEvents events)
    {
        bool isOpen = false;
        using CancellationTokenSource deadline = new(_factory.HandshakeTimeMax, Workers.Time);
        try
        {
            using (deadline.Token.UnsafeRegister(static socket => ((IAsyncSocket)socket!).Dispose(), _socket))
            {
                await HandshakeAsync(events, deadline.Token).WithoutHostPool();
            }

            events.OnHandshakeCompleted();
            isOpen = true;
        }
        catch (Exception cause) when (deadline.IsCancellationRequested && (IsEnd(cause) || cause is AuthenticationException))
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
        catch (Exception cause)
        {
            _factory.Failed(_remote, $"{cause.GetType().Name}: {cause.Message}");
        }

        bool isWaitedFor;
        lock (_gate)
        {
            _isOpen = isOpen;
            _hasEnded = !isOpen;
            isWaitedFor = _isWaitedFor;
        }

        if (isWaitedFor) events.OnReadable();
    }

    private async Task HandshakeAsync(ITransportEvents events, CancellationToken deadline)
    {
        // Nothing is received before the admission, so a connection that waits for it holds no buffer.
        await _socket.WaitReadableAsync().WithoutHostPool();
        if (events.Authentication is { } authentication)
        {
            if (!await authentication.WaitForHandshakeAsync().WaitAsync(deadline).WithoutHostPool())
            {
                throw new IOException("The connection was closed before its handshake.");
            }

            _ciphertext.Handshake = authentication;
        }

        _input.Receive(isAuthenticated: false);
        await NodeSslStream.HandshakeAsync(_stream, () => _stream.AuthenticateAsServerAsync(_factory.Options(), deadline))
            .WithoutHostPool();
        _ciphertext.Handshake = null;
    }

    private int Decrypt(Span<byte> destination)
    {
        int bytes = 0;
        try
        {
            while (bytes < destination.Length && !_hasEnded && (_mayHavePlaintext || _input.HasWholeRecord))
            {
                int more = _stream.Read(destination[bytes..]);
                bytes += more;
                _hasEnded = more == 0;
                _mayHavePlaintext = bytes == destination.Length;
            }
        }
        catch (CiphertextStream.NoRecordException)
        {
            // Nothing was left of the last record, or it had no data, as a key update.
            _mayHavePlaintext = false;
        }
        catch (Exception cause) when (IsEnd(cause) || cause is CryptographicException or AuthenticationException)
        {
            _hasEnded = true;
        }

        return bytes;
    }

    private void OnReadable()
    {
        _wait.GetResult();
        _events!.OnReadable();
    }

    private bool TryEncrypt(ReadOnlySpan<byte> plaintext)
    {
        try
        {
            _stream.Write(plaintext);
            return true;
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            return false;
        }
    }

    /// <summary>Sends close_notify if the peer is still reading, so that it does not take the close for an attack.</summary>
    private async Task EndAsync()
    {
        try
        {
            if (_isOpen) await _stream.ShutdownAsync().WaitAsync(_factory.ShutdownTimeout, Workers.Time).WithoutHostPool();
            // SslStream validates a certificate after the handshake and sends no alert, so the client would retry forever. The session keys
            // are not accessible, but even an unencrypted alert makes the client report a TLS failure rather than a network failure.
            if (_isDistrusted)
            {
                await _ciphertext.WriteAsync(CertificateAlert).AsTask().WaitAsync(_factory.ShutdownTimeout, Workers.Time).WithoutHostPool();
            }
        }
        catch (Exception cause) when (IsEnd(cause) || cause is TimeoutException or CryptographicException or AuthenticationException)
        {
            // The peer closed first, or a damaged record has ended the session.
        }
        finally
        {
            // What a failed session throws depends on the system's TLS library, and nobody else closes the socket.
            _socket.Dispose();
            await _stream.DisposeAsync().WithoutHostPool();
        }
    }

    private static bool IsEnd(Exception cause) =>
        cause is IOException or ObjectDisposedException or InvalidOperationException or SocketException or OperationCanceledException
            or NotSupportedException;
}
