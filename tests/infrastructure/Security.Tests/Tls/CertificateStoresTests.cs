using System.Text;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Tests.Tls;

/// <summary>Stores that keytool and openssl have made; see Stores/make.</summary>
public sealed class CertificateStoresTests
{
    public static string PathOf(string name) => Path.Combine(AppContext.BaseDirectory, "Stores", name);

    public static byte[] Store(string name) => File.ReadAllBytes(PathOf(name));

    [Theory]
    [InlineData("openssl.p12", "storepass", null)]
    [InlineData("openssl.p12", "storepass", "unused")]
    [InlineData("legacy.p12", "storepass", null)]
    [InlineData("unencrypted.p12", "any", null)]
    [InlineData("empty-password.p12", "", null)]
    [InlineData("empty-password.p12", null, null)]
    [InlineData("key-password.p12", "storepass", "keypass1")]
    [InlineData("mixed.p12", "storepass", null)]
    [InlineData("mixed.jceks", "storepass", null)]
    [InlineData("bag-attributes.pem", null, "keypass1")]
    [InlineData("authority-first.pem", null, null)]
    [InlineData("traditional-aes.pem", null, "keypass1")]
    [InlineData("traditional-des.pem", null, "keypass1")]
    [InlineData("pbes1.pem", null, "keypass1")]
    [InlineData("curve-parameters.pem", null, null)]
    public void The_key_is_found_with_its_certificate(string name, string? storePassword, string? keyPassword)
    {
        OwnCertificate own = Assert.Single(CertificateStores.OpenKeys(Store(name), storePassword, keyPassword));
        Assert.Equal(("CN=node", true), (own.Certificate.Subject, own.Certificate.HasPrivateKey));
    }

    [Theory]
    [InlineData("openssl.p12", "wrong", null, "password of the store")]
    [InlineData("key-password.p12", "storepass", null, "ssl.key.password")]
    [InlineData("traditional-aes.pem", null, null, "ssl.key.password")]
    [InlineData("pbes1.pem", null, "wrong", "password of the key")]
    [InlineData("no-keys.p12", "storepass", null, "no private key")]
    [InlineData("ed25519.pem", null, null, "expected RSA or EC")]
    public void A_store_without_a_usable_key_is_refused_with_the_reason(string name, string? password, string? keyPassword, string reason)
    {
        FormatException refusal = Assert.Throws<FormatException>(() => CertificateStores.OpenKeys(Store(name), password, keyPassword));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("openssl.p12", "storepass", "CN=node")]
    [InlineData("key-password.p12", "storepass", "CN=node")]
    [InlineData("mixed.p12", "storepass", "CN=dsa CN=node CN=other")]
    [InlineData("mixed.jceks", null, "CN=dsa CN=node CN=other")]
    [InlineData("no-keys.p12", "storepass", "CN=authority")]
    [InlineData("readable.p12", null, "CN=authority")]
    [InlineData("trusted-certificate.pem", null, "CN=authority")]
    [InlineData("authority.der", null, "CN=authority")]
    public void The_authority_in_the_chain_of_a_key_is_not_trusted(string name, string? password, string expected) => Assert.Equal(
        expected.Split(' '), CertificateStores.OpenTrusted(Store(name), password).Select(static anchor => anchor.Subject).Order());

    [Fact]
    public void Pem_needs_no_line_breaks_but_a_damaged_block_is_not_skipped()
    {
        string pem = Encoding.ASCII.GetString(Store("authority-first.pem")), line = pem.ReplaceLineEndings("");
        Assert.Equal("CN=authority", Assert.Single(Assert.Single(CertificateStores.FromPem(line, line, null)).Chain).Subject);
        Assert.Throws<FormatException>(() => CertificateStores.OpenTrusted(Encoding.ASCII.GetBytes(pem.Insert(100, "!")), null));
    }
}
