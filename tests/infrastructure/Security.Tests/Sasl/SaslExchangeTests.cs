using System.Text;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.Tests.Sasl;

public sealed class SaslExchangeTests
{
    private const string ServerNonce = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private const string First = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
    private const string Final = "c=biws,r=rOprNGfwEbeRWgbNEkqO" + ServerNonce + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";

    /// <summary>The example of RFC 7677.</summary>
    [Fact]
    public void Scram_matches_the_example_of_its_rfc()
    {
        ScramExchange exchange = Exchange();
        Assert.Equal(
            $"r=rOprNGfwEbeRWgbNEkqO{ServerNonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096", Encoding.UTF8.GetString(
                Take(exchange, First).Response));
        SaslStep end = Take(exchange, Final);
        Assert.Equal("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", Encoding.UTF8.GetString(end.Response));
        Assert.Equal("user", end.Identity?.Name);
    }

    [Theory]
    [InlineData("mine", true)]
    [InlineData("minemine", false)]
    public void Scram_takes_the_doubled_nonce_of_old_librdkafka_and_no_other(string before, bool isTaken)
    {
        ScramHash hash = ScramHash.Sha256;
        ScramCredential kept = ScramCredential.Of(hash, "pencil", [1], 1, new SaslIdentity("ann"));
        ScramExchange exchange = new(hash, (_, _) => kept, "yours");
        string challenge = Encoding.UTF8.GetString(exchange.Evaluate("n,,n=ann,r=mine"u8).Response);
        string last = $"c=biws,r={before}mineyours";
        byte[] proof = ScramHash.Xor(
            hash.Sign(hash.Salt("pencil", [1], 1), "Client Key"), hash.Sign(kept.StoredKey, $"n=ann,r=mine,{challenge},{last}"));
        Assert.Equal(isTaken, exchange.Evaluate(Encoding.UTF8.GetBytes($"{last},p={Convert.ToBase64String(proof)}")).Identity is not null);
    }

    [Theory]
    [InlineData("n,,n=other,r=abc", null)]
    [InlineData("p=tls-unique,,n=user,r=abc", null)]
    [InlineData("y,,n=user,r=abc", null)]
    [InlineData("n,a=other,n=user,r=abc", null)]
    [InlineData("n,,n=user,r=", null)]
    [InlineData("n,,n=us=er,r=abc", null)]
    [InlineData("", null)]
    [InlineData(First, "c=biws,r=rOprNGfwEbeRWgbNEkqO,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=")]
    [InlineData(First, "c=biws,r=rOprNGfwEbeRWgbNEkqO" + ServerNonce + ",p=AAAA")]
    [InlineData(First, "c=biws,r=rOprNGfwEbeRWgbNEkqO" + ServerNonce + ",p=eHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=")]
    [InlineData(First, "c=biws,r=rOprNGfwEbeRWgbNEkqO" + ServerNonce)]
    public void Scram_refuses_what_is_wrong(string first, string? last)
    {
        ScramExchange exchange = Exchange();
        SaslStep step = Take(exchange, first);
        if (last is not null) step = Take(exchange, last);
        Assert.NotNull(step.ErrorMessage);
        Assert.Null(step.Identity);
    }

    [Theory]
    [InlineData("\0ann\0secret", true)]
    [InlineData("ann\0ann\0secret", true)]
    [InlineData("bob\0ann\0secret", false)]
    [InlineData("\0Ann\0secret", false)]
    [InlineData("\0ann\0secret ", false)]
    [InlineData("\0nobody\0", false)]
    [InlineData("\0ann\0secret\0", false)]
    public void Plain_takes_three_parts_and_an_exact_password(string message, bool isRight)
    {
        PlainExchange exchange = new(new PlainUsers(new Dictionary<string, string> { ["user_ann"] = "secret", ["username"] = "admin" }));
        SaslStep step = exchange.Evaluate(Encoding.UTF8.GetBytes(message));
        Assert.Equal(isRight, step.Identity is not null);
        Assert.Equal(!isRight, step.ErrorMessage is not null);
    }

    private static ScramExchange Exchange() => new(
        ScramHash.Sha256,
        static (name, isTokenId) => name == "user" && !isTokenId
            ? ScramCredential.Of(
                ScramHash.Sha256, "pencil", Convert.FromBase64String("W22ZaJ0SNY7soEsUEjb6gQ=="), 4096, new SaslIdentity("user"))
            : null,
        ServerNonce);

    private static SaslStep Take(ScramExchange exchange, string message) => exchange.Evaluate(Encoding.UTF8.GetBytes(message));
}
