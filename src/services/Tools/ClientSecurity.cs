using KafkaCompatBroker.Client;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Tools;

/// <summary>
/// TLS and SASL authentication as the client properties configure them, with the code that nodes use to connect to each other.
/// </summary>
internal sealed class ClientSecurity(NodeSecurity security, Func<string, ISaslClient>? beginMskLogin = null) : IConnectionSecurity
{
    private const string LoginHandler = "sasl.login.callback.handler.class";
    private const string ClientHandler = "sasl.client.callback.handler.class";
    private const string MskOAuthHandler = "software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler";
    private const string MskIamHandler = "software.amazon.msk.auth.iam.IAMClientCallbackHandler";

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
            return beginMskLogin?.Invoke(host) ?? security.BeginAuthenticationAsync(host, CancellationToken.None).GetAwaiter().GetResult();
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
        bool usesMsk = protocol != "SSL" && TakeMskHandlers(own, mechanism);
        if (SecurityPluginClasses.Find(own) is { } missing) throw new ToolFailure(missing);
        foreach ((string name, string value) in context.SystemProperties) own[name] = value;
        ListenerProperties client = ListenerProperties.OfClient(own);
        NodeSecurity security = NodeSecurity.From(
            client, usesMsk ? protocol["SASL_".Length..] : protocol, mechanism, context.Time, problem => context.Log("WARN", problem));
        if (!usesMsk) return new ClientSecurity(security);

        var createLogin = context.CreateMskLogin ?? throw new ToolFailure("Only the executable kafka-broker supports IAM for Amazon MSK.");
        JaasModule module = client.JaasModule(mechanism) ?? throw new ToolFailure(client.MissingModule(mechanism));
        return new ClientSecurity(security, createLogin(mechanism, module));
    }

    /// <summary>Whether the properties ask for MSK's log-in with IAM. If so, removes the Java classes whose work it does.</summary>
    private static bool TakeMskHandlers(Dictionary<string, string> properties, string mechanism)
    {
        bool isOAuth = mechanism == SaslMechanisms.OAuth && properties.GetValueOrDefault(LoginHandler) == MskOAuthHandler;
        if (!isOAuth && mechanism != SaslMechanisms.MskIam) return false;
        foreach (string name in (string[])[LoginHandler, ClientHandler])
        {
            if (properties.GetValueOrDefault(name) is MskOAuthHandler or MskIamHandler) properties.Remove(name);
        }

        return true;
    }
}
