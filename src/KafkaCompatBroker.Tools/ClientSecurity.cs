using KafkaCompatBroker.Client;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Tools;

/// <summary>
/// TLS and SASL authentication as the client properties configure them, with the code that nodes use to connect to each other.
/// </summary>
internal sealed class ClientSecurity(NodeSecurity security) : IConnectionSecurity
{
    public Stream Secure(Stream connection, string host)
    {
        Task<Stream> handshake = security.SecureAsync(connection, host, CancellationToken.None);
        return Task.WaitAny([handshake], connection.ReadTimeout) == 0 ? handshake.GetAwaiter().GetResult()
            : throw new TimeoutException($"{host} did not finish the SSL handshake in {connection.ReadTimeout} ms.");
    }

    public ISaslClient? BeginAuthentication(string host)
    {
        try
        {
            return security.BeginAuthenticationAsync(host, CancellationToken.None).GetAwaiter().GetResult();
        }
        catch (IOException cause)
        {
            // The failure is on the client's side, so a retry would only make the user wait.
            throw new ServerErrorException(ErrorCode.SaslAuthenticationFailed, cause.Message);
        }
    }

    /// <summary>Returns null for PLAINTEXT connections.</summary>
    /// <exception cref="ToolFailure">The properties require something that is not available.</exception>
    public static ClientSecurity? Read(ToolContext context, IReadOnlyDictionary<string, string> properties)
    {
        string protocol = (properties.GetValueOrDefault("security.protocol") ?? "PLAINTEXT").Trim().ToUpperInvariant();
        if (protocol == "PLAINTEXT") return null;
        if (protocol is not ("SSL" or "SASL_PLAINTEXT" or "SASL_SSL"))
        {
            throw new ToolFailure(
                $"Invalid value {protocol} for configuration security.protocol: String must be one of (case insensitive): SASL_SSL, "
                + "PLAINTEXT, SSL, SASL_PLAINTEXT");
        }

        string mechanism = (properties.GetValueOrDefault("sasl.mechanism") ?? SaslMechanisms.Kerberos).Trim();
        Dictionary<string, string> own = new(properties);
        if (SecurityPluginClasses.Find(own) is { } missing) throw new ToolFailure(missing);
        foreach ((string name, string value) in context.SystemProperties) own[name] = value;
        return new ClientSecurity(NodeSecurity.From(
            ListenerProperties.OfClient(own), protocol, mechanism, context.Time, problem => context.Log("WARN", problem)));
    }
}
