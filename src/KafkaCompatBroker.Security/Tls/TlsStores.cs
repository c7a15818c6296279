using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Configuration;
using static KafkaCompatBroker.Security.OperatorInput;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>
/// The stores of one listener, or of this node as a client: opened once, and again when one of their files changes. A new store that cannot
/// be opened, or whose names are others, leaves the old one in use.
/// </summary>
public sealed class TlsStores
{
    private const string KeyLocation = "ssl.keystore.location";
    private const string TrustLocation = "ssl.truststore.location";

    private static readonly string[] Renewable =
    [
        KeyLocation, TrustLocation, "ssl.keystore.password", "ssl.key.password", "ssl.truststore.password", "ssl.keystore.key",
        "ssl.keystore.certificate.chain", "ssl.truststore.certificates",
    ];

    private readonly ListenerProperties _properties;
    private readonly Action<string> _refused;
    private readonly Lock _gate = new();
    private volatile Contents _contents;

    /// <param name="properties">Where the stores are.</param>
    /// <param name="refused">Told why a store that changed is not used.</param>
    /// <exception cref="BrokerConfigException">A store cannot be opened.</exception>
    public TlsStores(ListenerProperties properties, Action<string> refused)
    {
        _properties = properties;
        _refused = refused;
        _contents = Open();
    }

    /// <summary>What is in them now. The same object as long as nothing changes.</summary>
    public Contents Now()
    {
        Contents known = _contents;
        long stamp = Stamp();
        if (known.Stamp == stamp) return known;
        lock (_gate)
        {
            if (!ReferenceEquals(known, _contents)) return _contents;
            try
            {
                Contents opened = Open();
                RequireSameNames(known.Own, opened.Own);
                return _contents = opened;
            }
            catch (BrokerConfigException cause)
            {
                _refused(cause.Message);
                return _contents = known with { Stamp = stamp };
            }
        }
    }

    /// <summary>Checks that the stores of other properties could take the place of these.</summary>
    /// <param name="changed">The other properties.</param>
    /// <param name="isBetweenBrokers">Brokers change one by one, so the old stores and the new ones must trust each other.</param>
    /// <exception cref="BrokerConfigException">They could not.</exception>
    public void CheckChange(ListenerProperties changed, bool isBetweenBrokers)
    {
        (Contents now, Contents then) = (Now(), new TlsStores(changed, _refused)._contents);
        RequireSameNames(now.Own, then.Own);
        if (isBetweenBrokers && (now.Distrusts(then.Own!) ?? then.Distrusts(now.Own!)) is { } problem && now.Distrusts(now.Own!) is null)
            throw new BrokerConfigException($"Brokers could not reach each other any more: {problem}.");
    }

    // The stamp first: a file that changes while it is read is read again.
    private Contents Open() => new(Stamp: Stamp(), Own: OpenKeys(), Trusted: OpenTrusted());

    private OwnCertificate? OpenKeys()
    {
        string? keyPassword = _properties.Text("ssl.key.password");
        if (_properties.Text("ssl.keystore.key") is { Length: > 0 } key)
        {
            string chain = _properties.Text("ssl.keystore.certificate.chain") ?? "";
            return Read("ssl.keystore.key", () => CertificateStores.FromPem(chain, key, keyPassword));
        }

        return _properties.Text(KeyLocation) is { Length: > 0 } path
            ? Read($"{KeyLocation}={path}", () =>
                CertificateStores.OpenKeys(File.ReadAllBytes(path), _properties.Text("ssl.keystore.password"), keyPassword))
            : null;
    }

    private X509Certificate2Collection? OpenTrusted()
    {
        if (_properties.Text("ssl.truststore.certificates") is { Length: > 0 } pem)
            return Read("ssl.truststore.certificates", () => CertificateStores.OpenTrusted(System.Text.Encoding.UTF8.GetBytes(pem), null));
        return _properties.Text(TrustLocation) is { Length: > 0 } path
            ? Read($"{TrustLocation}={path}", () =>
                CertificateStores.OpenTrusted(File.ReadAllBytes(path), _properties.Text("ssl.truststore.password")))
            : null;
    }

    private void RequireSameNames(OwnCertificate? old, OwnCertificate? renewed)
    {
        if (old?.Certificate is not { } before) return;
        X509Certificate2 after = renewed?.Certificate ?? throw new BrokerConfigException($"{KeyLocation}: a key store cannot be removed.");
        if (!before.Subject.Equals(after.Subject, StringComparison.OrdinalIgnoreCase) && !_properties.IsOn("ssl.allow.dn.changes"))
            throw new BrokerConfigException($"{KeyLocation}: the subject was {before.Subject} and is {after.Subject} now.");
        if (NamesOf(before).Except(NamesOf(after)).FirstOrDefault() is { } lost && !_properties.IsOn("ssl.allow.san.changes"))
            throw new BrokerConfigException($"{KeyLocation}: the new certificate lacks the alternative name {lost}.");
    }

    private static IEnumerable<string> NamesOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(static one =>
            one.EnumerateDnsNames().Concat(one.EnumerateIPAddresses().Select(static address => address.ToString())));

    /// <summary>Of what operators may set again, and of the files.</summary>
    private long Stamp()
    {
        HashCode stamp = new();
        foreach (string name in Renewable) stamp.Add(_properties.Text(name));
        stamp.Add(StampOf(KeyLocation));
        stamp.Add(StampOf(TrustLocation));
        return stamp.ToHashCode();
    }

    private DateTime StampOf(string location)
    {
        if (_properties.Text(location) is not { Length: > 0 } path) return default;
        try
        {
            // Opened, so that links are followed: Kubernetes and certbot renew what a link points to.
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            return File.GetLastWriteTimeUtc(file);
        }
        catch (Exception cause) when (IsUnreadable(cause))
        {
            return default;
        }
    }

    /// <param name="Own">The certificate that this node shows; null when it has none.</param>
    /// <param name="Trusted">Whom it trusts; null for those whom the system trusts.</param>
    /// <param name="Stamp">Tells one state of the files from another.</param>
    public sealed record Contents(OwnCertificate? Own, X509Certificate2Collection? Trusted, long Stamp)
    {
        /// <summary>The own certificate, ready for handshakes.</summary>
        public SslStreamCertificateContext? Shown { get; } =
            Own is null ? null : SslStreamCertificateContext.Create(Own.Certificate, Own.Chain, offline: true);

        internal string? Distrusts(OwnCertificate peer)
        {
            using X509Chain chain = new() { ChainPolicy = PeerTrust.PolicyOf(Trusted) };
            chain.ChainPolicy.ExtraStore.AddRange(peer.Chain);
            chain.Build(peer.Certificate);
            return PeerTrust.ProblemOf(peer.Certificate, chain, Trusted);
        }
    }
}
