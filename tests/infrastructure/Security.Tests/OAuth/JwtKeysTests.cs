using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Security.Tests.OAuth;

public sealed class JwtKeysTests
{
    private static readonly RSA Rsa = RSA.Create(2048);

    public static string RsaKey(RSA? key = null, string more = "") =>
        $$"""{"kty":"RSA","kid":"k","e":"AQAB","n":"{{Base64Url.EncodeToString((key ?? Rsa).ExportParameters(false).Modulus)}}"{{more}}}""";

    public static string CurveKey(ECDsa key)
    {
        ECPoint point = key.ExportParameters(includePrivateParameters: false).Q;
        (string x, string y) = (Base64Url.EncodeToString(point.X), Base64Url.EncodeToString(point.Y));
        return $$"""{"kty":"EC","kid":"k","crv":"P-{{key.KeySize}}","x":"{{x}}","y":"{{y}}"}""";
    }

    public static string SignedByRsa(string algorithm = "RS256", RSA? key = null) => Token(algorithm, bytes => (key ?? Rsa).SignData(
        bytes, new HashAlgorithmName($"SHA{algorithm[2..]}"), algorithm[0] == 'P' ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1));

    [Theory]
    [InlineData("RS256")]
    [InlineData("RS512")]
    [InlineData("PS384")]
    public void A_signature_is_valid_for_its_key_and_text_only(string algorithm)
    {
        string token = SignedByRsa(algorithm);
        using RSA other = RSA.Create(2048);
        Assert.Null(Problem(token, RsaKey()));
        Assert.NotNull(Problem(token, RsaKey(other)));
        Assert.NotNull(Problem(token.Replace(token.Split('.')[1], "e30", StringComparison.Ordinal), RsaKey()));
        Assert.NotNull(Problem(token[..(token.LastIndexOf('.') + 1)], RsaKey()));
    }

    [Theory]
    [InlineData("""{"kty":"RSA","kid":"bare","x5c":["AAAA"]}""")]
    [InlineData("""{"kty":"RSA","kid":7,"n":"!","e":5}""")]
    [InlineData("""{"kty":"EC","kid":"k","crv":"P-256","x":"AAAA","y":"AAAA"}""")]
    [InlineData("""{"kty":"AKP","alg":"ML-DSA-44"}""")]
    [InlineData("""{"use":["sig"]}""")]
    [InlineData("null")]
    public void An_unusable_key_does_not_affect_the_others(string unusable) => Assert.Null(Problem(SignedByRsa(), unusable, RsaKey()));

    [Theory]
    [InlineData(""","use":"sig","key_ops":["verify"],"x5c":["AAAA"]""", true)]
    [InlineData(""","use":"enc" """, false)]
    [InlineData(""","key_ops":["encrypt"]""", false)]
    public void Only_a_key_for_signatures_verifies(string fields, bool isValid) =>
        Assert.Equal(isValid, Problem(SignedByRsa(), RsaKey(more: fields)) is null);

    [Theory]
    [InlineData("RS256", "RS256", true)]
    [InlineData("RS256", "RS512", false)]
    [InlineData("PS256", "RS256", false)]
    [InlineData("RSA-OAEP", "RS256", false)]
    public void A_key_that_names_an_algorithm_serves_no_other(string ofKey, string ofToken, bool isValid) =>
        Assert.Equal(isValid, Problem(SignedByRsa(ofToken), RsaKey(more: $",\"alg\":\"{ofKey}\"")) is null);

    [Theory]
    [InlineData(1024)]
    [InlineData(2040)]
    public void A_short_rsa_key_verifies_nothing(int bits)
    {
        using RSA key = RSA.Create(bits);
        Assert.Contains("fewer than 2048 bits", Problem(SignedByRsa(key: key), RsaKey(key)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(256, "ES256", true)]
    [InlineData(521, "ES512", true)]
    [InlineData(256, "ES384", false)]
    [InlineData(384, "ES256", false)]
    public void A_curve_serves_its_own_algorithm_only(int bits, string algorithm, bool isValid)
    {
        using ECDsa key = ECDsa.Create(ECCurve.CreateFromFriendlyName($"nistP{bits}"));
        string token = Token(algorithm, bytes => key.SignData(bytes, new HashAlgorithmName($"SHA{algorithm[2..]}")));
        Assert.Equal(isValid, Problem(token, CurveKey(key)) is null);
    }

    [Fact]
    public void A_shared_secret_verifies_but_a_public_key_is_no_secret()
    {
        byte[] secret = Rsa.ExportParameters(false).Modulus!;
        string token = Token("HS256", bytes => HMACSHA256.HashData(secret, bytes));
        Assert.Null(Problem(token, $$"""{"kty":"oct","kid":"k","k":"{{Base64Url.EncodeToString(secret)}}"}"""));
        Assert.NotNull(Problem(token, RsaKey(more: $",\"k\":\"{Base64Url.EncodeToString(secret)}\"")));
        Assert.NotNull(Problem(Token("none", static _ => []), RsaKey()));
    }

    /// <summary>Keys and signatures of openssl.</summary>
    [Theory]
    [InlineData(
        "Ed25519", "txmeYxftWA093cgl6dFvGCUFB7Jhv8Ux3sNHHW-ahMs",
        "WaiKHQODLDRCdb4nxtXs6A6mSFNiI-S0pamcCyk7dNOVS6KBkdyd_2DFSRVDoeBUk79pcDEnFPokWuBW04x3BA")]
    [InlineData(
        "Ed448", "bSKk0QtjJa2TMOJpsPSk4pG05T9mHLT9B6YdOzU4MCA72eQ57kiI8dQ8O6T_SgrmWWDGRsJJwyoA",
        "Iq-gUZ4vQQms3rDXplSFCm6XhaH0JpPRW7G0a5N0w-pbfrclg4B6yvmrNmMNcAg-gVlJoJyw9ZCAhjQDFHmRGuJugXtk8yCDC3Pq"
        + "qb6AfHGOxxYabwAli542b5Lja2AcNHL7-3wV5CEp2DABI3HGNRQA")]
    public void Edwards_curves_verify_where_openssl_is(string curve, string publicKey, string signature)
    {
        string key = $$"""{"kty":"OKP","kid":"k","crv":"{{curve}}","x":"{{publicKey}}"}""";
        Assert.Equal(OperatingSystem.IsLinux(), Problem($"eyJhbGciOiJFZERTQSJ9.e30.{signature}", key) is null);
        Assert.NotNull(Problem($"eyJhbGciOiJFZERTQSJ9.eyB9.{signature}", key));
    }

    private static string Token(string algorithm, Func<byte[], byte[]> sign) => JwtToken.Compose(
        new JsonObject { ["alg"] = algorithm, ["kid"] = "k" }, new JsonObject { ["sub"] = "ann", ["iat"] = 0, ["exp"] = 9 }, sign);

    private static string? Problem(string token, params string[] keys) =>
        JwtKeys.Parse($$"""{"keys":[{{string.Join(',', keys)}}]}""").FindSignatureProblem(JwtToken.Parse(token)!);
}
