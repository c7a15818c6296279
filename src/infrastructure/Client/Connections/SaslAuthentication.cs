using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Client.Connections;

/// <summary>
/// One SASL authentication of a client, without input or output. The connection sends <see cref="Handshake"/>, gives each response to
/// <c>Next</c>, and sends the request that it returns, until that is null.
/// </summary>
internal sealed class SaslAuthentication(ISaslClient mechanism)
{
    public const short HandshakeVersion = 1;
    public const short AuthenticateVersion = 2;

    // The server closes a connection whose session has expired, so the rest of the lifetime is left for slow responses.
    private const double ReauthenticationShare = 0.8;

    private long _sessionLifetimeMs;

    public SaslHandshakeRequest Handshake => new() { Mechanism = mechanism.Mechanism };

    /// <summary>When to authenticate again (KIP-368), if this authentication ended at <paramref name="nowMs"/>.</summary>
    public long ReauthenticateAtMs(long nowMs) =>
        _sessionLifetimeMs > 0 ? nowMs + (long)(_sessionLifetimeMs * ReauthenticationShare) : long.MaxValue;

    /// <exception cref="ServerErrorException">The server does not have the mechanism.</exception>
    public SaslAuthenticateRequest? Next(SaslHandshakeResponse response) => response.ErrorCode == ErrorCode.None
        ? RequestWith(mechanism.First())
        : throw new ServerErrorException(
            response.ErrorCode,
            $"Client SASL mechanism '{mechanism.Mechanism}' not enabled in the server, enabled mechanisms are "
            + $"[{string.Join(", ", response.Mechanisms)}]");

    /// <exception cref="ServerErrorException">The server refused the credentials, or failed to prove its own.</exception>
    public SaslAuthenticateRequest? Next(SaslAuthenticateResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            throw new ServerErrorException(response.ErrorCode, mechanism.DescribeRefusal(response.ErrorMessage));
        }

        _sessionLifetimeMs = response.SessionLifetimeMs;
        try
        {
            return RequestWith(mechanism.Next(response.AuthBytes.Span));
        }
        catch (FormatException cause)
        {
            throw new ServerErrorException(ErrorCode.SaslAuthenticationFailed, cause.Message);
        }
    }

    private static SaslAuthenticateRequest? RequestWith(byte[]? message) => message is null ? null : new() { AuthBytes = message };
}
