using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Tests.Tls;

public sealed class TlsListenerTests : IDisposable
{
    private const string Suites = "ssl.cipher.suites";
    private const string Tls12Suite = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";

    private readonly TestListener _tls = new();

    public TlsListenerTests() => _tls.Properties["ssl.client.auth"] = "none";

    public void Dispose() => _tls.Dispose();

    [Theory]
    [InlineData(Tls12Suite, "TLSv1.3")]
    [InlineData("TLS_AES_256_GCM_SHA384", "TLSv1.2")]
    public async Task Suites_of_one_version_mean_that_version(string suite, string otherVersion)
    {
        Assert.True(await _tls.AcceptsAsync(null, (Suites, suite)));
        _tls.Dynamic[Suites] = suite;
        Assert.True(await _tls.AcceptsAsync(null));
        Assert.False(await _tls.AcceptsAsync(null, ("ssl.enabled.protocols", otherVersion)));
    }

    [Theory]
    [InlineData("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "TLSv1.2,TLSv1.3")]
    [InlineData(Tls12Suite, "TLSv1.3")]
    [InlineData("4866", "TLSv1.3")]
    public void Suites_with_which_no_handshake_succeeds_are_refused(string suite, string versions)
    {
        (_tls.Properties[Suites], _tls.Properties["ssl.enabled.protocols"]) = (suite, versions);
        Assert.Contains(Suites, Assert.Throws<BrokerConfigException>(() => _tls.Listener).Message, StringComparison.Ordinal);
    }

    /// <summary>Which of the two depends on the security level of the system's OpenSSL.</summary>
    [Fact]
    public async Task An_old_certificate_is_served_or_refused_by_its_file()
    {
        string path = _tls.Properties["ssl.keystore.location"] = CertificateStoresTests.PathOf("sha1.pem");
        if (Record.Exception(() => _tls.Listener) is { } refusal)
        {
            Assert.Contains($"{path}: no handshake succeeds", refusal.Message, StringComparison.Ordinal);
            return;
        }

        Assert.True(await _tls.AcceptsAsync(null, ("ssl.truststore.certificates", File.ReadAllText(path))));
    }

    [Fact]
    public void Of_several_keys_a_valid_one_for_servers_is_served()
    {
        TestCertificate forClients = new("client", null, 100, TestCertificate.Usage(CertificateRules.ClientUsage));
        _tls.Write("keys", new TestCertificate("old", days: -1).KeyStore + forClients.KeyStore + _tls.Server.KeyStore);
        Assert.Equal("CN=server", _tls.Listener.Stores.Now().Own!.Certificate.Subject);
    }

    [Fact]
    public void Expiry_is_reported_ahead_of_time_and_when_an_expired_certificate_is_installed()
    {
        TlsStores stores = _tls.Listener.Stores;
        Assert.Empty(stores.FindExpiring(DateTimeOffset.UtcNow));
        Assert.Contains(
            "CN=server expires on", Assert.Single(stores.FindExpiring(DateTimeOffset.UtcNow.AddDays(90))).Text, StringComparison.Ordinal);
        _tls.Write("keys", new TestCertificate("server", TestCertificate.Authority("branch", days: -1)).KeyStore);
        stores.Now();
        Assert.Contains("CN=branch has expired on", Assert.Single(_tls.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dynamic_changes_apply_to_the_next_handshake_and_an_unusable_one_changes_nothing()
    {
        TestCertificate ann = new("Ann");
        _tls.Trust(ann);
        Assert.True(await _tls.AcceptsAsync(null));
        _tls.Dynamic["listener.name.tls.ssl.client.auth"] = "required";
        _tls.Dynamic["listener.name.tls.ssl.principal.mapping.rules"] = "RULE:CN=(.*)/$1/L";
        Assert.False(await _tls.AcceptsAsync(null));
        Assert.True(await _tls.AcceptsAsync(ann));
        Assert.Equal("ann", _tls.Listener.PrincipalOf(ann.Certificate)!.Name);

        _tls.Dynamic["listener.name.tls.ssl.client.auth"] = "sometimes";
        Assert.False(await _tls.AcceptsAsync(null));
        Assert.Contains("keeps its previous security settings", Assert.Single(_tls.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unusable_cipher_suite_does_not_hold_back_the_check_of_certificates()
    {
        _tls.Trust(new TestCertificate("Ann"));
        Assert.True(await _tls.AcceptsAsync(null));
        _tls.Dynamic["listener.name.tls.ssl.client.auth"] = "required";
        _tls.Dynamic[Suites] = "UNKNOWN";

        Assert.False(await _tls.AcceptsAsync(null));
    }
}
