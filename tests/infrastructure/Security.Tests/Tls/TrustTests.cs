using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Tls;
using static KafkaCompatBroker.Security.Tests.Tls.TestCertificate;

namespace KafkaCompatBroker.Security.Tests.Tls;

/// <summary>Which client certificates a listener accepts.</summary>
public sealed class TrustTests : IDisposable
{
    private readonly TestListener _tls = new();
    private readonly TestCertificate _authority = Authority("authority");

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task A_pinned_certificate_cannot_sign_others_whatever_its_key_usage()
    {
        X509KeyUsageExtension signing = new(X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyCertSign, critical: false);
        TestCertificate[] pinned = [new("ann", null, 100, signing), new("bob", _authority, 100, signing)];
        _tls.Trust(pinned);
        foreach (TestCertificate client in pinned)
        {
            Assert.True(await _tls.AcceptsAsync(client));
            Assert.False(await _tls.AcceptsAsync(new TestCertificate("admin", client)));
            Assert.False(await _tls.AcceptsAsync(new TestCertificate(client.Certificate.Subject[3..], client)));
        }
    }

    [Fact]
    public async Task The_signature_decides_among_authorities_of_one_name()
    {
        TestCertificate renewed = Authority("authority");
        _tls.Trust(_authority, renewed);
        foreach (TestCertificate authority in (TestCertificate[])[_authority, renewed])
        {
            Assert.True(await _tls.AcceptsAsync(new TestCertificate("ann", authority)));
            Assert.True(await _tls.AcceptsAsync(new TestCertificate("ann", Authority("branch", authority))));
            Assert.False(await _tls.AcceptsAsync(new TestCertificate("ann", authority, days: -1)));
            Assert.False(await _tls.AcceptsAsync(new TestCertificate("ann", authority, 100, Usage(CertificateRules.ServerUsage))));
            Assert.False(await _tls.AcceptsAsync(new TestCertificate("admin", new TestCertificate("ann", authority))));
        }

        Assert.False(await _tls.AcceptsAsync(new TestCertificate("ann", Authority("authority"))));
    }

    [Fact]
    public async Task A_certificate_with_the_subject_of_its_authority_is_validated_like_any_other()
    {
        _tls.Trust(_authority);
        Assert.True(await _tls.AcceptsAsync(new TestCertificate("authority", _authority)));
        Assert.False(await _tls.AcceptsAsync(new TestCertificate("authority")));
        Assert.False(await _tls.AcceptsAsync(Authority("authority")));
        Assert.False(await _tls.AcceptsAsync(new TestCertificate("authority", _authority, days: -1)));
        Assert.False(await _tls.AcceptsAsync(new TestCertificate("authority", _authority, 100, Usage(CertificateRules.ServerUsage))));
        Assert.False(await _tls.AcceptsAsync(
            new TestCertificate("authority", _authority, 100, new X509Extension("1.2.3.4", [5, 0], true))));
    }

    [Fact]
    public async Task An_expired_anchor_is_refused_unlike_in_java()
    {
        TestCertificate expired = Authority("expired", days: -1);
        _tls.Trust(expired);
        Assert.False(await _tls.AcceptsAsync(new TestCertificate("ann", expired)));
    }

    [Fact]
    public async Task The_default_trust_store_of_java_counts_for_listeners_and_clients()
    {
        _tls.Properties[JavaOptions.TrustStore] = _tls.Write("default", _authority.Pem + _tls.Server.Pem);
        TestCertificate ann = new("ann", _authority);
        (string, string) noStore = ("ssl.truststore.certificates", "");
        Assert.True(await _tls.AcceptsAsync(ann, noStore, (JavaOptions.TrustStore, _tls.Properties[JavaOptions.TrustStore])));
        Assert.False(await _tls.AcceptsAsync(ann, noStore));
    }

    [Fact]
    public async Task The_trust_store_of_a_listener_replaces_that_of_the_node_in_any_form()
    {
        TestCertificate own = Authority("own");
        _tls.Properties["ssl.truststore.certificates"] = _authority.Pem;
        _tls.Properties["listener.name.tls.ssl.truststore.location"] = _tls.Write("own", own.Pem);
        Assert.True(await _tls.AcceptsAsync(new TestCertificate("ann", own)));
        Assert.False(await _tls.AcceptsAsync(new TestCertificate("ann", _authority)));
    }

    [Theory]
    [InlineData(JavaOptions.TrustStore, "/no/such/store")]
    [InlineData(JavaOptions.CheckRevocation, "true")]
    [InlineData("ssl.keystore.key", "besides the location")]
    public void A_setting_that_cannot_be_obeyed_is_refused_by_name(string name, string value)
    {
        _tls.Properties[name] = value;
        Assert.Contains(name, Assert.Throws<BrokerConfigException>(() => _tls.Listener).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_removed_authority_is_gone_while_a_new_key_store_is_refused()
    {
        TestCertificate removed = Authority("removed"), bob = new("bob", removed);
        _tls.Trust(_authority, removed);
        Assert.True(await _tls.AcceptsAsync(bob));
        _tls.Write("keys", new TestCertificate("another subject").KeyStore);
        _tls.Trust(_authority);
        Assert.False(await _tls.AcceptsAsync(bob));
        Assert.True(await _tls.AcceptsAsync(new TestCertificate("ann", _authority)));
        Assert.Contains("the subject was CN=server", Assert.Single(_tls.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_trust_store_whose_last_authority_is_deleted_trusts_no_certificate()
    {
        _tls.Trust(_authority);
        Assert.True(await _tls.AcceptsAsync(new TestCertificate("ann", _authority)));
        _tls.Dynamic["listener.name.tls.ssl.truststore.location"] = CertificateStoresTests.PathOf("emptied.p12");
        Assert.False(await _tls.AcceptsAsync(new TestCertificate("ann", _authority)));
    }

    [Fact]
    public async Task The_certificate_request_names_the_authorities_unless_that_would_keep_a_pinned_client_out()
    {
        _tls.Trust(_authority, Authority("second"));
        await _tls.ReadRequestAsync();
        Assert.Equal(["CN=authority", "CN=second"], _tls.NamedAuthorities.Order());
        _tls.Trust(_authority, new TestCertificate("pinned", Authority("untrusted")));
        await _tls.ReadRequestAsync();
        Assert.Empty(_tls.NamedAuthorities);
    }
}
