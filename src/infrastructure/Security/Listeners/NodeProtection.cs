using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.Listeners;

/// <summary>
/// Builds a node's security from its properties: TLS and SASL for its own listeners, and for its connections to other nodes.
/// </summary>
/// <param name="image">The latest metadata image, which has the users, tokens and dynamic properties of the cluster.</param>
/// <param name="time">Decides when sessions and tokens expire.</param>
/// <param name="warn">Logs certificates, stores and keys that are rejected.</param>
public sealed class NodeProtection(
    BrokerConfig config, Func<MetadataImage> image, TimeProvider time, FailingWork failing, Action<string> warn)
{
    private const string HttpListener = "HTTP";

    // A refused store must become a finding, also on a listener to which nobody connects.
    private static readonly TimeSpan StoreCheckInterval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, ListenerIdentity> _made = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, NodeSecurity> _clients = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<ListenerConfig, ListenerIdentity> _prepared = new();
    private readonly ConcurrentDictionary<string, NodeSecurity> _preparedClients = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _ownTokens = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<X509Certificate2, byte[][]> _issuers = [];
    private readonly ProvidedConfigs _provided = new(config.Resolver.StaticConfigs, time, warn);

    /// <summary>The security for connections to other brokers.</summary>
    public NodeSecurity ForBrokerConnections() =>
        ForConnectionsTo(config.InterBrokerListener, SecurityDefinitions.SaslMechanismInterBrokerProtocol, mayBeAlone: true);

    /// <summary>The security for connections to controllers.</summary>
    public NodeSecurity ForControllerConnections() =>
        ForConnectionsTo(config.ControllerListener, SecurityDefinitions.SaslMechanismControllerProtocol, mayBeAlone: config.IsController);

    /// <summary>Builds the TLS and SASL state of a listener.</summary>
    /// <exception cref="BrokerConfigException">A store, a user or a property is missing or invalid.</exception>
    public ListenerIdentity Of(ListenerConfig listener) =>
        _made[listener.Name] = _prepared.TryRemove(listener, out ListenerIdentity? ready) ? ready
            : Make(listener, PropertiesOf(listener.Name));

    /// <summary>Builds a listener's state now, for the next <see cref="Of"/>, so that no store or issuer is read twice.</summary>
    /// <inheritdoc cref="Of" path="/exception"/>
    public ListenerIdentity Prepare(ListenerConfig listener) => _prepared[listener] = Of(listener);

    /// <summary>The stores of a listener that has been closed are no longer checked.</summary>
    public void Forget(string listener) => _made.TryRemove(listener, out _);

    /// <summary>Builds the security for the next <see cref="ForBrokerConnections"/> now.</summary>
    public void PrepareBrokerConnections() => _preparedClients[config.InterBrokerListener] = ForBrokerConnections();

    /// <summary>Builds the security for the next <see cref="ForControllerConnections"/> now.</summary>
    public void PrepareControllerConnections() => _preparedClients[config.ControllerListener] = ForControllerConnections();

    /// <inheritdoc cref="ListenerConfig.Advertise"/>
    public NodeEndpoint Advertise(ListenerConfig listener, int boundPort) =>
        CertifiedName.Apply(listener, PropertiesOf(listener.Name)).Advertise(boundPort);

    /// <summary>Validates new dynamic configs for the listeners; returns the problem, or null. Reads files.</summary>
    /// <param name="changed">All dynamic configs after the change.</param>
    /// <param name="names">The configs that the request sets. A value may be unchanged if only its file is new.</param>
    public string? FindProblem(DynamicBrokerConfigs changed, IReadOnlyList<string> names) =>
        _provided.FindProblem(changed, names, resolved => FindProblemOfResolved(resolved, names));

    private string? FindProblemOfResolved(DynamicBrokerConfigs changed, IReadOnlyList<string> names)
    {
        try
        {
            SecurityChange change = new(config, _provided.Current(image().DynamicConfigsOf(config.NodeId)), changed, names, time);
            foreach (ListenerConfig listener in config.ListenersWith(changed))
            {
                if (_made.GetValueOrDefault(listener.Name) is { } open && open.SecurityProtocol == listener.SecurityProtocol)
                {
                    change.CheckListener(open, listener.IsLoopback, image);
                }
                else if (change.MayOpen(listener.Name))
                {
                    _ = Make(listener, new ListenerProperties(listener.Name, config.Resolver, () => changed));
                }
            }

            if (_made.GetValueOrDefault(HttpListener) is { } https) change.CheckListener(https, isLoopback: false, image);
            if (_made.GetValueOrDefault(RegistryConfig.ListenerName) is { } registry)
            {
                change.CheckListener(registry, isLoopback: false, image);
            }

            if (config.IsBroker) change.CheckClient(config.InterBrokerListener, SecurityDefinitions.SaslMechanismInterBrokerProtocol);
            change.CheckClient(config.ControllerListener, SecurityDefinitions.SaslMechanismControllerProtocol);
            return null;
        }
        catch (BrokerConfigException cause)
        {
            return cause.Message;
        }
    }

    /// <summary>The listeners that accept unauthenticated clients from other machines.</summary>
    public IReadOnlyList<string> FindUnauthenticatedListeners() =>
        config.Listeners.Where(listener => !listener.IsLoopback && !RequiresAuthentication(listener))
            .ToArray(static listener => $"{listener.Name}://{listener.Host}:{listener.Port}");

    /// <summary>Logs <see cref="FindWarnings"/> now and once a day, until the result is disposed.</summary>
    public IDisposable WatchCertificates()
    {
        LogWarnings();
        return Supervisor.Current.StartTimer(time, LogWarnings, TimeSpan.FromDays(1), TimeSpan.FromDays(1));

        void LogWarnings()
        {
            foreach (string warning in FindWarnings()) warn(warning);
        }
    }

    /// <summary>Reads the stores again whenever their files have changed, until the result is disposed.</summary>
    public IDisposable WatchStores() => Supervisor.Current.StartTimer(time, ReloadStores, StoreCheckInterval, StoreCheckInterval);

    /// <summary>Reads the stores again if their files have changed.</summary>
    public IEnumerable<ExpiringCertificate> FindExpiring() =>
        AllStores().SelectMany(store => store.FindExpiring(time.GetUtcNow())).Distinct();

    private void ReloadStores() => Workers.Run(() => AllStores().ForEach(static stores => stores.Now())).LogFailure("reload of stores");

    private List<TlsStores> AllStores() =>
    [
        .. _made.Values.Select(static listener => listener.Tls?.Stores).OfType<TlsStores>(),
        .. _clients.Values.Select(static client => client.Stores).OfType<TlsStores>(),
    ];

    /// <summary>The listeners that serve nodes or request certificates. Reads the stores again if their files have changed.</summary>
    public IEnumerable<ListenerTrust> DescribeTrust() =>
        from listener in _made.Values
        where listener.Tls is { } tls
            && (tls.RequestsCertificates || listener.Name == config.InterBrokerListener || listener.Name == config.ControllerListener)
        let contents = listener.Tls!.Stores.Now()
        where contents.Trusted is not null
        let path = contents.Own?.PathTo([]) ?? []
        orderby listener.Name
        select new ListenerTrust(
            listener.Name, [.. contents.Trusted!],
            contents.Trusted!.FirstOrDefault(ca => path.Any(link => link.Issuer == ca.Subject && CertificateRules.IsSignedBy(link, ca))));

    /// <summary>Certificates that have expired or expire soon, and listeners that trust more than an operator is likely to mean.</summary>
    public IEnumerable<string> FindWarnings()
    {
        return FindExpiring().Select(static certificate => certificate.Warning).Concat(
            from listener in _made.Values
            where listener.Name is not (HttpListener or RegistryConfig.ListenerName)
            where listener.Tls is { RequestsCertificates: true } tls && tls.Stores.Now().Trusted is null
            select $"Listener {listener.Name} has no truststore, so it accepts client certificates from every CA that the system "
                + "trusts: set ssl.truststore.location.");
    }

    /// <summary>
    /// What a node starts with, although clients or other nodes will fail: certificates that they reject, and issuers that do not respond.
    /// It covers the listeners that have been prepared, and waits for their issuers.
    /// </summary>
    public List<string> FindLaterFailures()
    {
        List<string> problems = [];
        foreach (ListenerConfig listener in config.Listeners)
        {
            if (_made.GetValueOrDefault(listener.Name) is not { } made) continue;
            made.Sasl?.Opened.Wait();
            if (made.Tls?.Stores.Now() is not { } stores) continue;
            string[] own = [.. ProblemsOf(listener, stores.Own)];
            problems.AddRange(own is [] && FindDistrust(listener, stores) is { } distrust ? [distrust] : own);
        }

        try
        {
            ConsoleIssuer.From(config, warn)?.WarnIfUnusable(warn);
        }
        catch (BrokerConfigException cause)
        {
            problems.Add(cause.Message);
        }

        return problems;
    }

    // The nodes of a cluster have their certificates from CAs that all of them trust. Self-signed ones may be trusted one by one.
    private string? FindDistrust(ListenerConfig listener, TlsStores.Contents stores)
    {
        bool isAlone = config is { IsController: true, QuorumVoters.Count: <= 1, QuorumBootstrapServers.Count: <= 1 };
        bool servesNodes = listener.IsController ? listener.Name == config.ControllerListener
            : listener.Name == config.InterBrokerListener && stores.Trusted is not null;
        if (isAlone || !servesNodes || stores.Own is not { } own || own.Certificate.Issuer == own.Certificate.Subject) return null;
        return stores.Distrusts(own) is not { } problem ? null
            : $"{listener.Name}: nodes cannot connect to each other, because the truststore does not accept this node's own certificate "
                + $"({problem}). Add the CA {own.Certificate.Issuer} to ssl.truststore.location.";
    }

    private ListenerIdentity Make(ListenerConfig listener, ListenerProperties properties)
    {
        // The class may be all that protects the listener on Apache Kafka.
        if (properties.FindMissingClass() is { } missing) throw new BrokerConfigException(missing);
        bool servesNodes = listener.IsController || listener.Name == config.InterBrokerListener;
        SaslListener? sasl = listener.HasSasl ? new(properties, listener.IsLoopback, image, time, warn) : null;
        TlsListener? tls =
            listener.HasTls ? new(properties, listener.HasSasl, warn) { Issuers = _issuers, ServesNodes = servesNodes } : null;
        string? mechanism = sasl is null ? null : config.Values.Get(listener.IsController
            ? SecurityDefinitions.SaslMechanismControllerProtocol : SecurityDefinitions.SaslMechanismInterBrokerProtocol) ?? "";
        return new(listener.Name, listener.IsController ? ApiListeners.Controller : ApiListeners.Broker, listener.SecurityProtocol)
        {
            Sasl = sasl,
            Tls = tls,
            ServesNodes = servesNodes,
            Nodes = servesNodes ? new(properties, mechanism, tls, () => OwnTokenFor(listener.Name), image) : null,
            FindProtectionProblem = FindProblem,
            ControllerSecurity = () => _clients.GetValueOrDefault(config.ControllerListener) ?? ForControllerConnections(),
        };
    }

    // A broker that only leads has connected to no other broker, but to a controller.
    private string? OwnTokenFor(string listener) => _ownTokens.GetValueOrDefault(listener) ?? _ownTokens.Values.FirstOrDefault();

    private IEnumerable<string> ProblemsOf(ListenerConfig listener, OwnCertificate? own)
    {
        if (own?.Certificate is not { } certificate) yield break;
        DateTime now = time.GetUtcNow().UtcDateTime;
        if (certificate.NotAfter.ToUniversalTime() < now)
        {
            yield return $"{listener.Name}: the certificate of {certificate.Subject} has expired on {certificate.NotAfter:yyyy-MM-dd}.";
        }

        if (certificate.NotBefore.ToUniversalTime() > now)
        {
            yield return $"{listener.Name}: {certificate.Subject} has a certificate that begins on {certificate.NotBefore:yyyy-MM-dd}.";
        }

        string host = Advertise(listener, listener.Port).Host;
        if (!certificate.MatchesHostname(host, allowWildcards: true, allowCommonName: true))
        {
            yield return $"{listener.Name}: the advertised host is {host}, which is no name in the certificate of {certificate.Subject}.";
        }
    }

    private NodeSecurity ForConnectionsTo(string listener, ConfigDefinition<string?> mechanism, bool mayBeAlone) =>
        _clients[listener] = _preparedClients.TryRemove(listener, out NodeSecurity? ready) ? ready
            : NodeSecurity.From(
                PropertiesOf(listener), config.SecurityProtocolOf(listener), config.Values.Get(mechanism) ?? "", time, warn, mayBeAlone)
            .With(config.Connector);

    private ListenerProperties PropertiesOf(string listener) =>
        new(listener, config.Resolver, () => _provided.Current(image().DynamicConfigsOf(config.NodeId)))
        {
            Failing = failing,
            OnToken = token => _ownTokens[listener] = token,
            IsProvided = name => _provided.IsProvided(name, image().DynamicConfigsOf(config.NodeId)),
        };

    public bool RequiresAuthentication(ListenerConfig listener)
    {
        if (listener.HasSasl && _made.GetValueOrDefault(listener.Name)?.Sasl is { } sasl) return !sasl.AcceptsUnsignedTokens;
        ListenerProperties properties = PropertiesOf(listener.Name);
        return listener.HasSasl
            ? !properties.Items("sasl.enabled.mechanisms").Contains(SaslMechanisms.OAuth) || TokenIssuer.RequiresSignatures(properties)
            : listener.HasTls && "required".Equals(properties.Text("ssl.client.auth")?.Trim(), StringComparison.OrdinalIgnoreCase);
    }
}
