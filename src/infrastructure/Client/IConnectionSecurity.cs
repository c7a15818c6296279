using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Client;

/// <summary>How a client encrypts a connection and authenticates on it.</summary>
public interface IConnectionSecurity
{
    /// <summary>Wraps a new connection in TLS, if configured.</summary>
    /// <exception cref="IOException">The server's identity could not be verified.</exception>
    Stream Secure(Stream connection, string host);

    /// <summary>Begins SASL authentication with a host; null without SASL.</summary>
    ISaslClient? BeginAuthentication(string host);
}
