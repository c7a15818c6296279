using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Network.Tls;

/// <summary>Puts accepted sockets behind TLS.</summary>
/// <param name="options">
/// Returns the current certificate, protocols and client requirements. Their validation callback rejects a client by throwing an <see
/// cref="System.Security.Authentication.InvalidCredentialException"/> with the reason.
/// </param>
/// <param name="time">Limits log lines.</param>
/// <param name="logger">Logs why handshakes fail.</param>
public sealed class TlsTransportFactory(Func<SslServerAuthenticationOptions> options, TimeProvider time, ILogger logger) : ITransportFactory
{
    private const int LinesPerSecondMax = 10;

    private readonly LogBudget _failures = new(LinesPerSecondMax, LinesPerSecondMax);

    /// <summary>A client that has not finished its handshake by then is closed.</summary>
    public TimeSpan HandshakeTimeMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Called with the peer and the reason of every handshake that fails; the log shows only some.</summary>
    public Action<EndPoint, string>? OnFailure { get; init; }

    /// <summary>How long a closing connection may take to send its TLS alert.</summary>
    internal TimeSpan ShutdownTimeout { get; } = TimeSpan.FromSeconds(1);

    internal Func<SslServerAuthenticationOptions> Options { get; } = options;

    public ITransport Create(Socket socket, EndPoint remote, ITransport? onReadinessLoop) =>
        new TlsTransport(socket, remote, this, onReadinessLoop is null ? new PortableSocket(socket) : new ReadinessSocket(onReadinessLoop));

    internal void Failed(EndPoint remote, string reason)
    {
        OnFailure?.Invoke(remote, reason);
        if (_failures.TryPass(time.MonotonicMs(), out long suppressed))
        {
            NetworkLog.HandshakeFailed(logger, remote, reason, suppressed);
        }
    }
}
