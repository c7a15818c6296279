using System.Buffers.Text;
using System.Text;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.Tests.OAuth;

public sealed class JwtTokenTests
{
    private const long WallClockMs = 1_800_000_000_000;
    private const string Good = """{"iss":"https://issuer","aud":"kafka","sub":"ann","exp":1800000100,"scope":"read write"}""";

    private static readonly JwtRules Rules = new("https://issuer", ["kafka"], 30_000, "sub");

    [Theory]
    [InlineData("""{"iss":"https://issuer","aud":"kafka","sub":"ann","exp":1800000100}""", "ann")]
    [InlineData("""{"iss":"https://issuer","aud":["x","kafka"],"sub":"ann","exp":1800000100.5}""", "ann")]
    [InlineData("""{"iss":"https://issuer","aud":"kafka","sub":"ann","exp":1799999980}""", "ann")]
    [InlineData("""{"iss":"https://issuer","aud":"kafka","sub":"ann","exp":1799999960}""", null)]
    [InlineData("""{"iss":"https://issuer","aud":"kafka","sub":"ann"}""", null)]
    [InlineData("""{"iss":"https://issuer","aud":"kafka","sub":"ann","exp":"1800000100"}""", null)]
    [InlineData("""{"iss":"https://other","aud":"kafka","sub":"ann","exp":1800000100}""", null)]
    [InlineData("""{"iss":"https://issuer","aud":"other","sub":"ann","exp":1800000100}""", null)]
    [InlineData("""{"iss":"https://issuer","aud":"kafka","sub":"","exp":1800000100}""", null)]
    [InlineData("""{"iss":"https://issuer","aud":"kafka","sub":"ann","exp":1800000100,"nbf":1800000050}""", null)]
    [InlineData("""{"iss":"https://issuer","aud":"kafka","sub":"\ud800","exp":1800000100}""", null)]
    public void Claims_decide(string claims, string? name) => Assert.Equal(name, Exchange(Rules).Evaluate(Showing(claims)).Identity?.Name);

    /// <summary>The expected names are those of the validator of Kafka 4.4, except that it refuses an empty scope.</summary>
    [Theory]
    [InlineData(""" "sub":"ann","iat":1,"scope":"a a" """, "ann")]
    [InlineData(""" "sub":"ann","iat":1,"scope":["a","A","a\u00a0"] """, "ann")]
    [InlineData(""" "sub":"ann","iat":1,"scope":[] """, "ann")]
    [InlineData(""" "sub":"ann","iat":1,"scope":7 """, "ann")]
    [InlineData(""" "sub":"ann","iat":1,"scope":"" """, "ann")]
    [InlineData(""" "sub":"ann","iat":1,"scope":[""] """, null)]
    [InlineData(""" "sub":"ann","iat":1,"scope":["a"," a"] """, null)]
    [InlineData(""" "sub":"ann","iat":1,"scope":["a",7] """, null)]
    [InlineData(""" "sub":"ann","iat":1800000090 """, "ann")]
    [InlineData(""" "sub":"ann","iat":1800000200 """, null)]
    [InlineData(""" "sub":"ann","iat":"1" """, null)]
    [InlineData(""" "sub":"ann","iat":-5 """, null)]
    [InlineData(""" "sub":"ann" """, null)]
    [InlineData(""" "sub":"ann","iat":1,"nbf":"9999999999" """, null)]
    [InlineData(""" "sub":" ann ","iat":1 """, "ann")]
    [InlineData(""" "sub":7,"iat":1 """, null)]
    [InlineData(""" "sub":"ann","sub":"root","iat":1 """, null)]
    public void Claims_of_an_issuer_are_read_as_kafka_reads_them(string claims, string? name) => Assert.Equal(
        name,
        Exchange(Rules with { IsForSigned = true })
            .Evaluate(Showing($$"""{"iss":"https://issuer","aud":"kafka","exp":1800000100,{{claims}}}""")).Identity?.Name);

    [Fact]
    public void A_token_with_a_critical_header_is_refused() => Assert.Contains(
        "crit", Rules.FindProblem(JwtToken.Parse($"{Encode("""{"crit":["x"],"x":1}""")}.{Encode(Good)}.")!, WallClockMs),
        StringComparison.Ordinal);

    [Fact]
    public void A_token_that_names_an_audience_is_not_for_a_listener_without_one()
    {
        Assert.Null(Exchange(Rules with { Audiences = [] }).Evaluate(Showing(Good)).Identity);
        Assert.NotNull(Exchange(Rules with { Audiences = [], TakesAnyAudience = true }).Evaluate(Showing(Good)).Identity);
    }

    [Theory]
    [InlineData(3_600, 2_970)]
    [InlineData(1_000, 700)]
    [InlineData(200, 165)]
    public void A_token_is_replaced_in_good_time(int lifeSeconds, int afterSeconds) => Assert.Equal(
        WallClockMs + (afterSeconds * 1000),
        new TokenRefresh(0.8, 0.05, 60_000, 300_000).DueMs(WallClockMs, WallClockMs + (lifeSeconds * 1000), 0.5));

    [Theory]
    [InlineData("")]
    [InlineData("a.b")]
    [InlineData("a.b.c.d")]
    [InlineData("!.!.!")]
    [InlineData("e30.W10.")]
    [InlineData("e30.e30.*")]
    public void Malformed_tokens_are_refused(string text) => Assert.Null(JwtToken.Parse(text));

    /// <summary>RFC 7628: an error in JSON first, and the refusal when the client has acknowledged it.</summary>
    [Fact]
    public void A_bad_token_is_refused_in_two_steps()
    {
        OAuthExchange exchange = Exchange(Rules);
        SaslStep error = exchange.Evaluate("n,,\u0001auth=Bearer bad\u0001\u0001"u8);
        Assert.Equal("""{"status":"invalid_token"}""", Encoding.UTF8.GetString(error.Response));
        Assert.Null(error.ErrorMessage);
        Assert.Equal("""{"status":"invalid_token"}""", exchange.Evaluate(Showing(Good)).ErrorMessage);
    }

    [Fact]
    public void Impersonation_is_refused() =>
        Assert.NotNull(Exchange(Rules).Evaluate([.. "n,a=bob"u8, .. Showing(Good).AsSpan(2)]).ErrorMessage);

    [Theory]
    [InlineData("write", "")]
    [InlineData("rule", """{"status":"insufficient_scope", "scope":"[rule]"}""")]
    public void A_scope_that_is_missing_is_named(string scope, string response) =>
        Assert.Equal(response, Encoding.UTF8.GetString(Exchange(Rules with { Scopes = [scope] }).Evaluate(Showing(Good)).Response));

    private static OAuthExchange Exchange(JwtRules rules) => new(rules, static _ => null, static () => WallClockMs);

    private static byte[] Showing(string claims) => new OAuthClient($"{Encode("{}")}.{Encode(claims)}.", [("x", "y")]).First();

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
}
