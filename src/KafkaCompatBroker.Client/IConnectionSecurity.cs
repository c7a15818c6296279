using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Client;

/// <summary>How a connection is protected, and how the client says who it is.</summary>
public interface IConnectionSecurity
{
    /// <summary>Puts a new connection behind TLS where that is wanted.</summary>
    /// <exception cref="IOException">The other side is not who it should be.</exception>
    Stream Secure(Stream connection, string host);

    /// <summary>Begins a log-in at a host; null where clients do not log in.</summary>
    ISaslClient? BeginLogIn(string host);
}
