using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.Tests;

public sealed class NodeSecurityTests
{
    [Fact]
    public async Task A_node_authenticates_with_the_password_that_was_set_last()
    {
        const string Property = "listener.name.nodes.plain.sasl.jaas.config";
        Dictionary<string, string> ofFile = new() { [Property] = "a.B required username=node password=old;" }, dynamic = [];
        ListenerProperties properties =
            new("NODES", new ConfigResolver(ofFile), () => DynamicBrokerConfigs.None with { OfBroker = dynamic });
        NodeSecurity security = NodeSecurity.From(properties, "SASL_PLAINTEXT", "PLAIN", TimeProvider.System, Assert.Fail);
        dynamic[Property] = "a.B required username=node password=new;";
        ISaslClient? client = await security.BeginAuthenticationAsync("localhost", CancellationToken.None);
        Assert.Equal(new PlainClient("node", "new").First(), client!.First());
    }

    [Theory]
    [InlineData("file:/other,file:/token", true)]
    [InlineData("file:/other", false)]
    public void A_list_of_allowed_issuer_urls_is_obeyed(string allowed, bool isAccepted)
    {
        ListenerProperties properties = ListenerProperties.OfClient(new Dictionary<string, string>
        {
            ["sasl.jaas.config"] = "a.OAuthBearerLoginModule required;",
            ["sasl.login.callback.handler.class"] = "a.OAuthBearerLoginCallbackHandler",
            ["sasl.oauthbearer.token.endpoint.url"] = "file:/token",
            [JavaOptions.AllowedOAuthUrls] = allowed,
        });
        Exception? refusal = Record.Exception(
            () => NodeSecurity.From(properties, "SASL_PLAINTEXT", "OAUTHBEARER", TimeProvider.System, Assert.Fail));
        Assert.Equal(isAccepted ? null : typeof(BrokerConfigException), refusal?.GetType());
    }
}
