using System.Collections.Concurrent;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security.OAuth;

namespace KafkaCompatBroker.Security.Tests;

public sealed class TokenIssuerTests
{
    [Theory]
    [InlineData("listener.name.people.oauthbearer.", false)]
    [InlineData("listener.name.other.oauthbearer.", true)]
    [InlineData("", true)]
    public void A_listener_warns_unless_the_validator_is_named_where_Apache_Kafka_looks_for_it(string prefix, bool warns)
    {
        Dictionary<string, string> given = new()
        {
            ["sasl.oauthbearer.jwks.endpoint.url"] = "file:/no/keys",
            ["sasl.oauthbearer.expected.issuer"] = "company",
            [$"{prefix}sasl.server.callback.handler.class"] = "a.OAuthBearerValidatorCallbackHandler",
        };
        ConcurrentQueue<string> warnings = [];

        _ = TokenIssuer.From(new("PEOPLE", new ConfigResolver(given)), isLoopback: false, TimeProvider.System, warnings.Enqueue);

        Assert.Equal(warns, warnings.Any(static warning => warning.Contains("would accept unsigned tokens", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("", "", false, false)]
    [InlineData("clientId=node", "", false, false)]
    [InlineData("", "", true, true)]
    [InlineData("unsecuredLoginStringClaim_sub=node", "", false, true)]
    [InlineData("unsecuredValidatorAllowableClockSkewMs=0", "", false, true)]
    [InlineData("", "sasl.server.callback.handler.class=a.OAuthBearerUnsecuredValidatorCallbackHandler", false, true)]
    [InlineData("unsecuredLoginStringClaim_sub=node", "sasl.oauthbearer.expected.issuer=company", true, false)]
    [InlineData("unsecuredLoginStringClaim_sub=node", "sasl.oauthbearer.expected.audience=kafka", true, false)]
    [InlineData("unsecuredLoginStringClaim_sub=node", "sasl.oauthbearer.jwks.endpoint.url=file:/no/keys", true, false)]
    public void Unsigned_tokens_need_an_opt_in_or_loopback_and_no_issuer(string options, string line, bool isLoopback, bool accepts)
    {
        Dictionary<string, string> given = new()
        {
            ["sasl.enabled.mechanisms"] = "OAUTHBEARER",
            ["listener.name.people.oauthbearer.sasl.jaas.config"] = $"a.OAuthBearerLoginModule required {options};",
        };
        if (line.Split('=') is [var name, var value]) given[name] = value;
        ConcurrentQueue<string> warnings = [];
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        string token = UnsecuredToken.Of(new("a", new Dictionary<string, string> { ["unsecuredLoginStringClaim_sub"] = "eve" }), nowMs);

        TokenIssuer issuer = TokenIssuer.From(new("PEOPLE", new ConfigResolver(given)), isLoopback, TimeProvider.System, warnings.Enqueue)!;

        Assert.Equal(accepts, issuer.Begin().Evaluate(new OAuthClient(token, []).First()).Identity is not null);
        Assert.Equal(accepts, issuer.AcceptsUnsignedTokens);
        Assert.Equal(!accepts, warnings.Any(static warning => warning.Contains("refuses every token", StringComparison.Ordinal)));
    }
}
