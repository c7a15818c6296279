using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.SignOn;

/// <summary>The issuer at which users of the console sign on, and the listener that accepts its tokens.</summary>
public sealed record ConsoleIssuer(string Listener, IssuerClient Client, SignOnConfig Config)
{
    /// <summary>
    /// Null if the node offers no sign-on. Only the properties file counts, or whoever may alter configs could have the client's secret
    /// sent to a server of their own.
    /// </summary>
    /// <exception cref="BrokerConfigException">No listener has an issuer, or it is unclear which is meant.</exception>
    public static ConsoleIssuer? From(BrokerConfig node, Action<string> warn)
    {
        if (!node.IsBroker || node.Observation.Console is not { SignOn: { } config, Mode: not ConsoleMode.Off } console) return null;
        (ListenerProperties Properties, string Issuer)[] usable =
        [
            .. from listener in node.Listeners
               where listener is { IsController: false, HasSasl: true } && listener.Name == (console.Listener ?? listener.Name)
               let own = new ListenerProperties(listener.Name, node.Resolver)
               let url = own.Text(TokenIssuer.IssuerProperty, SaslMechanisms.OAuth)?.Trim() ?? ""
               where own.Items("sasl.enabled.mechanisms").Contains(SaslMechanisms.OAuth) && url.Split("://") is ["https" or "http", _]
               orderby listener.Name == node.InterBrokerListener
               select (own, url),
        ];
        if (usable is not [var (properties, issuer), ..])
        {
            throw new BrokerConfigException(
                $"{SignOnConfig.ClientIdProperty}: the listener {console.Listener ?? "of the console"} needs OAUTHBEARER, and a URL as its "
                + $"{TokenIssuer.IssuerProperty}.");
        }

        if (usable.Any(other => other.Issuer != issuer))
        {
            throw new BrokerConfigException(
                $"{SignOnConfig.ClientIdProperty}: the listeners have different issuers. Set {ConsoleConfig.ListenerProperty}.");
        }

        if (properties.Items(TokenIssuer.AudienceProperty, SaslMechanisms.OAuth).Contains(config.ClientId))
        {
            warn($"Listener {properties.Listener} also accepts ID tokens, because {SignOnConfig.ClientIdProperty} is its audience: give "
                + $"the cluster a {TokenIssuer.AudienceProperty} of its own.");
        }

        if (Uri.TryCreate(issuer, UriKind.Absolute, out Uri? address) && address is { Scheme: "http", IsLoopback: false })
        {
            warn($"The issuer {issuer} has no HTTPS, so others on the network can read the console's secret and its users' tokens.");
        }

        IssuerClient client = new(issuer, config.ClientId, properties, warn)
        {
            Secret = config.Secret,
            Scope = config.Scope,
            Resource = config.Parameters.GetValueOrDefault("resource"),
        };
        return new(properties.Listener, client, config);
    }

    /// <summary>Waits for the issuer. A node starts without it, so a failure is only a warning.</summary>
    internal void WarnIfUnusable(Action<string> warn)
    {
        try
        {
            _ = Client.DiscoverAsync().GetAwaiter().GetResult().Endpoint("authorization_endpoint");
        }
        catch (IOException cause)
        {
            warn($"Nobody can sign on to the console. {cause.Message}");
        }
    }
}
