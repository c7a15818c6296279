using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network;

/// <summary>
/// A socket behind TLS, with a pipe of ciphertext in each direction. The handshake has a deadline and blocks no thread. An idle connection
/// holds no buffer, because it waits with a zero-byte read. After that wait, one read finds decrypted bytes and does not block.
/// </summary>
internal sealed class TlsTransport : ITransport
{
    // bad_certificate, fatal.
    private static readonly byte[] CertificateAlert = [21, 3, 3, 0, 2, 2, 42];

    private readonly IPipeSocket _socket;
    private readonly ReceivePipe _input;
    private readonly SendPipe _output;
    private readonly CiphertextStream _ciphertext;
    private readonly PipeSender _sender;
    private readonly Action _onDecrypted;
    private readonly SslStream _stream;
    private readonly EndPoint _remote;
    private readonly TlsTransportFactory _factory;
    private readonly Lock _gate = new();
    private ITransportEvents? _events;
    private NodeValueTaskAwaiter<int> _wait;
    private bool _isWaitBegun;
    private bool _isOpen;
    private bool _isDistrusted;
    private bool _isWaitedFor;
    private volatile bool _mayRead;
    private bool _isDisposed;

    public TlsTransport(Socket socket, EndPoint remote, TlsTransportFactory factory, IPipeSocket pipeSocket)
    {
        _socket = pipeSocket;
        _remote = remote;
        _factory = factory;
        _input = new(pipeSocket);
        _output = new(pipeSocket);
        _ciphertext = new(socket, _input, _output);
        _stream = NodeSslStream.Create(_ciphertext);
        _sender = new(_output, TryEncrypt);
        _onDecrypted = OnDecrypted;
    }

    public bool HasPeerClosed => _input.HasPeerClosed;

    public X509Certificate2? PeerCertificate => _isOpen ? _stream.RemoteCertificate as X509Certificate2 : null;

    public void Start(ITransportEvents events)
    {
        _events = events;
        _socket.Start();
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
            for (int more = bytes; more > 0 && bytes < destination.Length && _input.IsReadable() && IsDecrypted(); bytes += more)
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

        if (!_isOpen || (!_isWaitBegun && IsDecrypted())) return _mayRead = true;
        _isWaitBegun = false;
        if (_wait.IsCompleted)
        {
            EndWait();
            return _mayRead = true;
        }

        _wait.UnsafeOnCompleted(_onDecrypted);
        return false;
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

        _ = EndAsync();
    }

    private async Task OpenAsync(ITransportEvents events)
    {
        bool isOpen = false;
        using CancellationTokenSource deadline = new(_factory.HandshakeTimeMax, Workers.Time);
        try
        {
            using (deadline.Token.UnsafeRegister(static socket => ((IPipeSocket)socket!).Dispose(), _socket))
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

        _input.Start(events, isReadable: true);
        await NodeSslStream.HandshakeAsync(_stream, () => _stream.AuthenticateAsServerAsync(_factory.Options(), deadline))
            .WithoutHostPool();
        _ciphertext.Handshake = null;
    }

    /// <summary>True when a read finds bytes or the end. Otherwise the wait for that has begun.</summary>
    private bool IsDecrypted()
    {
        try
        {
            ValueTask<int> wait = _stream.ReadAsync(Memory<byte>.Empty);
            _wait = wait.WithoutHostPool();
        }
        catch (Exception cause) when (IsEnd(cause))
        {
            // The read that follows finds it, too.
            return true;
        }

        _isWaitBegun = !_wait.IsCompleted;
        if (!_isWaitBegun) EndWait();
        return !_isWaitBegun;
    }

    private void EndWait()
    {
        try
        {
            _wait.GetResult();
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            // Nothing may be thrown at the pipe's loop, which calls this. The read that follows finds the failure again.
        }
    }

    private void OnDecrypted()
    {
        EndWait();
        _mayRead = true;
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
            _output.Complete();
            await _stream.DisposeAsync().WithoutHostPool();
        }
    }

    private static bool IsEnd(Exception cause) =>
        cause is IOException or ObjectDisposedException or InvalidOperationException or SocketException or OperationCanceledException
            or NotSupportedException;
}
