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

        _ = TokenIssuer.From(new("PEOPLE", new ConfigResolver(given)), TimeProvider.System, warnings.Enqueue);

        Assert.Equal(warns, warnings.Any(static warning => warning.Contains("would accept unsigned tokens", StringComparison.Ordinal)));
    }
}
