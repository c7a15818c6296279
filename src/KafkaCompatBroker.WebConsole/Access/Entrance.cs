using System.Net;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>
/// The listener by which visitors of the console come into the cluster. They are its clients like any other, and never have the node's
/// rights. Those whom only their certificate or their address sets apart come by an <see cref="Introduction"/>.
/// </summary>
internal sealed class Entrance
{
    private readonly IConsoleNode _node;
    private readonly TlsClient? _tls;

    public Entrance(IConsoleNode node, ListenerIdentity listener)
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

    public bool KnowsVisitors => NeedsLogIn || TakesCertificates;

    public bool TakesPasswords => Offers(Listener, static name => name == SaslMechanisms.Plain || ScramHash.Of(name) is not null);

    public bool TakesTokens => Offers(Listener, static name => name == SaslMechanisms.OAuth);

    public TimeSpan FailureDelay => Listener.Sasl?.FailureDelay ?? TimeSpan.Zero;

    /// <summary>
    /// The listener that the operator has named, else one with a log-in. An open one only where nothing is secured: beside secured ones
    /// it is meant for brokers, and guarded by the network.
    /// </summary>
    /// <exception cref="RefusedCallException">There is none for the console.</exception>
    public static ListenerIdentity Choose(IConsoleNode node)
    {
        IReadOnlyDictionary<string, IPEndPoint> open = node.Endpoints;
        // That of the brokers last: the users of people are at the others, and without users it is the one that surely reaches all.
        List<ListenerIdentity> usable =
        [
            .. node.Listeners.Where(one => open.ContainsKey(one.Name) && one.Tls is not { RequiresCertificates: true })
                .Where(static one => one.Sasl is null || Offers(one, static name => name != SaslMechanisms.Kerberos))
                .OrderBy(one => (one.Name == node.Config.InterBrokerListener, one.Name)),
        ];
        if (node.Config.Observation.Console.Listener is { } named)
        {
            if (node.Https is { } https && https.Name == named)
            {
                return https.Tls!.AsksForCertificates ? https : throw RefusedCallException.Forbidden(
                    $"{ConsoleConfig.ListenerProperty}={named} needs listener.name.http.ssl.client.auth=requested or required.");
            }

            return usable.Find(one => one.Name == named) ?? throw RefusedCallException.Forbidden(
                $"{ConsoleConfig.ListenerProperty}: this broker has no listener {named} for clients without a certificate or a ticket.");
        }

        // Closed listeners count, too: one that is just being moved must not open the console for a moment.
        bool isSecured = node.Authorizer is not null
            || node.Listeners.Any(static one => one.Sasl is not null || one.Tls is { AsksForCertificates: true });
        ListenerIdentity? chosen = isSecured ? usable.Find(static one => one.Sasl is not null) : usable.LastOrDefault();
        return chosen ?? throw RefusedCallException.Forbidden(
            "This cluster is secured, and this broker has no listener where a password or a token is enough. Add one with SASL, or set "
            + $"{ConsoleConfig.ListenerProperty}: to HTTP for certificates of browsers, or to a listener that every visitor may use.");
    }

    /// <summary>Who a visitor is where nobody logs in.</summary>
    /// <exception cref="RefusedCallException">A certificate is needed, and there is none that names a user.</exception>
    public Principal Identify(Visit visit)
    {
        if (!TakesCertificates) return Principal.Anonymous;

        // Other nodes have an authorizer then, and would give the visitor the rights of this one.
        if (_node.Authorizer is null && _node.Image.Acls.Count > 0)
            throw RefusedCallException.Forbidden("The cluster has ACLs and this broker has no authorizer: set authorizer.class.name.");
        return visit.Certificate is { } shown && Listener.Tls!.PrincipalOf(shown) is { } named ? named
            : throw RefusedCallException.Forbidden("This console knows its users by their certificates: import yours into the browser.");
    }

    /// <summary>Null when the listener refuses the client.</summary>
    public SaslIdentity? Identify(ISaslClient client) => Credentials.Authenticate(Listener.Sasl, client);

    /// <param name="logIn">How the visitor logs in; null where nobody does.</param>
    public ClusterLink Connect(Func<ISaslClient>? logIn) => new(_node, new PeerListener(Listener.Name, NodeSecurity.ForUser(_tls, logIn)));

    /// <summary>On connections of this node.</summary>
    public ClusterLink Introduce(Principal visitor, IPAddress host) => new(_node, _node.ListenerFor(visitor, host));

    private static bool Offers(ListenerIdentity listener, Func<string, bool> mechanism) => listener.Sasl?.Mechanisms.Any(mechanism) == true;
}
