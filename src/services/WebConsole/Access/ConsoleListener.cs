using System.Net;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>
/// The Kafka listener through which users of the console reach the cluster. They are ordinary clients of it and never have the node's
/// rights. For a user identified by certificate or host, the node opens the connection and hands it over.
/// </summary>
internal sealed class ConsoleListener
{
    private readonly IConsoleNode _node;
    private readonly TlsClient? _tls;

    public ConsoleListener(IConsoleNode node, ListenerIdentity listener)
    {
        _node = node;
        Listener = listener;
        if (listener.Tls is null || TakesCertificates) return;
        ListenerProperties properties =
            new(listener.Name, node.Config.Resolver, () => node.Image.DynamicConfigsOf(node.Config.NodeId));
        _tls = new TlsClient(properties, reason => ConsoleLog.ProtectionRefused(node.Logger, reason)) { IsForUser = true };
    }

    public ListenerIdentity Listener { get; }

    public bool NeedsLogIn => Listener.Sasl is not null;

    public bool TakesCertificates => Listener == _node.Https;

    public bool AuthenticatesUsers => NeedsLogIn || TakesCertificates;

    public bool TakesPasswords => Offers(Listener, static name => name == SaslMechanisms.Plain || ScramHash.Of(name) is not null);

    public bool TakesTokens => Offers(Listener, static name => name == SaslMechanisms.OAuth);

    /// <summary>
    /// The listener that the operator has named, else those with SASL, by preference. An open listener is chosen only when nothing is
    /// secured: beside secured listeners it is meant for brokers and protected by the network.
    /// </summary>
    /// <exception cref="RefusedCallException">There is none for the console.</exception>
    public static List<ListenerIdentity> Choose(IConsoleNode node, string? signOnListener = null)
    {
        IReadOnlyDictionary<string, IPEndPoint> open = node.Endpoints;
        List<ListenerIdentity> usable =
        [
            .. ByPreference(node, signOnListener, node.Listeners)
                .Where(listener => open.ContainsKey(listener.Name) && listener.Tls is not { RequiresCertificates: true })
                .Where(static listener => listener.Sasl is null || Offers(listener, static name => name != SaslMechanisms.Kerberos)),
        ];
        if ((signOnListener ?? node.Config.Observation.Console.Listener) is { } named)
        {
            if (node.Https is { } https && https.Name == named)
            {
                return https.Tls!.RequestsCertificates ? [https] : throw RefusedCallException.Forbidden(
                    $"{ConsoleConfig.ListenerProperty}={named} needs listener.name.http.ssl.client.auth=requested or required.");
            }

            return usable.FindAll(listener => listener.Name == named) is [_] one ? one : throw RefusedCallException.Forbidden(
                $"{ConsoleConfig.ListenerProperty}: this broker has no listener {named} for clients without a certificate or a ticket.");
        }

        List<ListenerIdentity> chosen =
            HttpAuthenticator.IsSecured(node) ? usable.FindAll(static listener => listener.Sasl is not null) : [.. usable.TakeLast(1)];
        return chosen is not [] ? chosen : throw RefusedCallException.Forbidden(
            "This cluster is secured, and this broker has no listener where a password or a token is enough. Add one with SASL, or set "
            + $"{ConsoleConfig.ListenerProperty}: to HTTP for certificates of browsers, or to a listener that every user may use.");
    }

    /// <summary>The first of the chosen listeners that the sender of a request could use.</summary>
    /// <exception cref="RefusedCallException">There is none, or its credentials would cross the network unencrypted.</exception>
    public static ListenerIdentity For(IConsoleNode node, List<ListenerIdentity> chosen, HttpRequest request)
    {
        ListenerIdentity listener = chosen.Find(each => each.Sasl is null || ListenerReach.Includes(node, each, request))
            ?? throw RefusedCallException.Forbidden($"The console's listener {ListenerReach.Explain(chosen[0], request)}.");
        bool isEncrypted = node.Https is not null && request.Listener == HttpService.HttpListener;
        return listener is not { Sasl: not null, Tls: not null } || isEncrypted || node.Config.Observation.Console.Mode == ConsoleMode.Full
            || RequestOrigin.IsThisMachine(request) || RequestOrigin.IsOfKnownProxy(request, node.Config)
            ? listener
            : throw RefusedCallException.Forbidden(
                $"Listener {listener.Name} uses TLS, so other machines cannot log in over plain HTTP. Set http.ssl.enable=true, or use a "
                + $"proxy with TLS that sets X-Forwarded-For and whose name is in {ConsoleConfig.HostsProperty}. If the network is safe, "
                + $"as for a container on your machine, set {ConsoleConfig.ModeProperty}=full.");
    }

    /// <summary>
    /// The console's listener comes first. The inter-broker listener comes last of those that it can use: people have their accounts on
    /// the others, but only it surely reaches all brokers.
    /// </summary>
    public static IEnumerable<ListenerIdentity> ByPreference(
        IConsoleNode node, string? signOnListener, IEnumerable<ListenerIdentity> listeners) => listeners.OrderBy(listener => (
            listener.Name != (signOnListener ?? node.Config.Observation.Console.Listener), listener.Tls is { RequiresCertificates: true },
            listener.Name == node.Config.InterBrokerListener, listener.Name));

    /// <summary>The principal of a caller on a listener without SASL.</summary>
    /// <exception cref="RefusedCallException">A certificate is needed, and there is none that names a user.</exception>
    public Principal Identify(Caller caller)
    {
        if (!TakesCertificates) return Principal.Anonymous;

        // Other nodes have an authorizer then, and would give the user the rights of this one.
        if (_node.Authorizer is null && _node.Image.Acls.Count > 0)
        {
            throw RefusedCallException.Forbidden("The cluster has ACLs and this broker has no authorizer: set authorizer.class.name.");
        }

        return _node.Authenticator.Identify(HttpService.Console, caller.Request, Listener.Tls)
            ?? throw RefusedCallException.Forbidden(caller.Request.ClientCertificate is null
                ? "This console knows its users by their certificates: import yours into the browser."
                : "This certificate names no user. The log of the node says why, and what to set.");
    }

    /// <param name="logIn">How the user logs in; null where nobody does.</param>
    public ClusterLink Connect(Func<ISaslClient>? logIn) =>
        new(_node, new PeerListener(Listener.Name, NodeSecurity.ForUser(_tls, logIn).With(_node.Config.Connector)));

    /// <summary>Uses connections that this node authenticates and then hands over to the user.</summary>
    public ClusterLink Introduce(Principal user, IPAddress host) => new(_node, _node.ListenerFor(user, host));

    private static bool Offers(ListenerIdentity listener, Func<string, bool> mechanism) => listener.Sasl?.Mechanisms.Any(mechanism) == true;
}
