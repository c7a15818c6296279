using System.Buffers.Text;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security.Kerberos;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tests.OAuth;
using KafkaCompatBroker.Security.Tls;
using static KafkaCompatBroker.Security.Tests.Tls.CertificateStoresTests;

namespace KafkaCompatBroker.Security.Tests;

/// <summary>What operators write is read or rejected by a <see cref="FormatException"/>; what clients send never throws.</summary>
public sealed class ParserFuzzTests
{
    // For parsers that compile patterns or derive keys.
    private const int FewSeeds = 300;

    [Fact]
    public void Jaas_files() => Fuzz.Text(
        ["KafkaServer { /* c */ a.B required x=\"a\\\"b\\101\" y='${c}${{d}}' z=d; // e\n a.C optional; };"],
        static text => Reads(() => JaasText.ReadFile(text, static name => name)));

    [Fact]
    public void Jaas_properties() =>
        Fuzz.Text(["a.B required x=\"a\\n\" path=/a/b;"], static text => Reads(() => JaasText.ReadModule(text)));

    [Fact]
    public void Rules_for_certificates() => Fuzz.Text(
        [@"RULE:^CN=(?<user>.*?),O=(\w++)\/?$/${user}\@$2/L, DEFAULT", @"RULE:(?ix)\QCN\E=([a-z&&[^\x62\p{Lu}]]{1,3})\b.*/$1/"],
        static text => Reads(() => new PrincipalRules(text).NameOf("CN=a,O=b")), FewSeeds);

    [Fact]
    public void Rules_for_kerberos() => Fuzz.Text(
        ["RULE:[2:$1-$2@$0](.*@R)s/(.*)@R/$1/g/L"], static text => Reads(() => new KerberosRules([text], "R").NameOf("a/b@R")), FewSeeds);

    [Fact]
    public void Key_stores() => Fuzz.Bytes(
        [Store("unencrypted.p12"), Store("curve-parameters.pem"), Store("traditional-aes.pem"), Store("pbes1.pem")],
        static store => Reads(() => CertificateStores.OpenKeys(store, null, "keypass1")), FewSeeds);

    /// <summary>Without a password no checksum stops the damage before it reaches the entries.</summary>
    [Fact]
    [Trait("Group", "Slow")]
    public void Trust_stores() => Fuzz.Bytes(
        [Store("readable.p12"), Store("mixed.jceks"), Store("trusted-certificate.pem"), Store("authority.der")],
        static store => Reads(() => CertificateStores.OpenTrusted(store, null)));

    [Fact]
    public void Subjects_of_certificates() => Fuzz.Bytes(
        [new X500DistinguishedName("CN=Jürgen, O=\"a, b\", E=a@b.c, C=DE").RawData],
        static subject => Fuzz.RunsWithout<AsnContentException>(() => DistinguishedName.Print(subject)));

    [Fact]
    public void Key_sets()
    {
        using ECDsa curve = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string edwards = $$"""{"kty":"OKP","crv":"Ed25519","x":"{{new string('A', 43)}}","key_ops":["verify"]}""";
        JwtToken token = JwtToken.Parse(JwtKeysTests.SignedByRsa())!;
        Fuzz.Text(
            [$$"""{"keys":[{{JwtKeysTests.RsaKey(more: ",\"use\":\"sig\"")}},{{JwtKeysTests.CurveKey(curve)}},{{edwards}}]}"""],
            text => Reads(() => JwtKeys.Parse(text).FindSignatureProblem(token)), FewSeeds);
    }

    [Fact]
    public void Headers_of_tokens() => Fuzz.Bytes(
        ["""{"alg":"none","kid":"k","typ":"JWT","x5t":"a"}"""u8.ToArray()],
        static header => Authenticates(header, """{"sub":"ann","aud":"kafka","iss":"i","exp":9,"scope":"s"}"""u8.ToArray()));

    [Fact]
    public void Claims_of_tokens() => Fuzz.Bytes(
        ["""{"sub":"ann","aud":["a","kafka"],"iss":"i","exp":99.5,"nbf":0,"iat":0,"jti":"j","scope":"s t","x":{"y":[1]}}"""u8.ToArray()],
        static claims => Authenticates("{}"u8.ToArray(), claims));

    [Fact]
    public void Bearer_messages()
    {
        JwtKeys keys = JwtKeys.Parse($$"""{"keys":[{{JwtKeysTests.RsaKey()}}]}""");
        Fuzz.Bytes([Encoding.UTF8.GetBytes($"n,a=ann,\u0001auth=Bearer {JwtKeysTests.SignedByRsa()}\u0001x=y\u0001\u0001")], message =>
        {
            OAuthExchange exchange = new(new(null, [], 0, "sub") { IsForSigned = true }, keys.FindSignatureProblem, static () => 1);
            return IsOnly("ann", exchange.Evaluate(message));
        });
    }

    [Fact]
    public void Plain_messages()
    {
        PlainUsers users = new(new Dictionary<string, string> { ["user_ann"] = "secret" });
        Fuzz.Bytes(["ann\0ann\0secret"u8.ToArray()], message => IsOnly("ann", new PlainExchange(users).Evaluate(message)));
    }

    [Fact]
    public void Scram_messages()
    {
        ScramCredential stored = ScramCredential.Of(ScramHash.Sha256, "pencil", [1], 1, new SaslIdentity("a,n"));
        ScramClient client = new(ScramHash.Sha256, "a,n", "pencil", "client");
        byte[] last = client.Next(Begin().Evaluate(client.First()).Response)!;
        Fuzz.Bytes([client.First()], first => Begin().Evaluate(first).ErrorMessage is null);
        Fuzz.Bytes([last], message =>
        {
            ScramExchange exchange = Begin();
            exchange.Evaluate(client.First());
            return IsOnly("a,n", exchange.Evaluate(message));
        });

        ScramExchange Begin() => new(ScramHash.Sha256, (_, _) => stored, "server");
    }

    private static bool Reads(Action parse) => Fuzz.RunsWithout<FormatException>(parse);

    // Damage may leave a message valid, but never turns it into that of another user.
    private static bool IsOnly(string user, SaslStep step)
    {
        Assert.Equal(user, step.Identity?.Name ?? user);
        return step.Identity is not null;
    }

    private static bool Authenticates(byte[] header, byte[] claims) =>
        new OAuthExchange(new("i", ["kafka"], 0, "sub") { Scopes = ["s"] }, static _ => null, static () => 1)
            .Evaluate(new OAuthClient($"{Base64Url.EncodeToString(header)}.{Base64Url.EncodeToString(claims)}.", []).First())
            .Identity is not null;
}
